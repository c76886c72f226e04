#include <cmath>
#include <optional>
#include <string>

#include <nlohmann/json.hpp>

#include "base/clock.hpp"
#include "insight/report/document.hpp"
#include "insight/report/formats.hpp"

namespace etcdmon::insight {

namespace {

using Object = nlohmann::ordered_json;

Object text_or_null(const std::string& text) {
  return text.empty() ? Object() : Object(text);
}

Object time_or_null(const std::optional<WallTime>& time) {
  return time ? Object(to_rfc3339(*time)) : Object();
}

Object seconds_or_null(const std::optional<Duration>& time) {
  return time ? Object(std::chrono::duration<double>(
                           std::chrono::round<std::chrono::milliseconds>(*time))
                           .count())
              : Object();
}
Object percent_or_null(const std::optional<double>& percent) {
  constexpr double kDigits = 1e4;
  return percent ? Object(std::round(*percent * kDigits) / kDigits) : Object();
}

Object to_object(const ClusterReport& cluster) {
  Object objectives = Object::array();
  for (const auto& each : cluster.objectives) {
    objectives.push_back({{"name", each.name},
                          {"required", each.required},
                          {"target_percent", each.target_percent},
                          {"actual_percent", percent_or_null(each.actual_percent)},
                          {"writes_percent", percent_or_null(each.writes_percent)},
                          {"met", each.is_met ? Object(*each.is_met) : Object()},
                          {"budget_left_percent", percent_or_null(each.budget_left_percent)},
                          {"evidence", each.evidence}});
  }
  return {{"name", cluster.name}, {"state", cluster.state}, {"objectives", std::move(objectives)}};
}

Object to_object(const IncidentReport& incident) {
  return {{"id", incident.id},
          {"cluster", incident.cluster},
          {"title", incident.title},
          {"severity", name_of(incident.severity)},
          {"started_at", to_rfc3339(incident.started)},
          {"detected_after_seconds", seconds_or_null(incident.detected)},
          {"acknowledged_after_seconds", seconds_or_null(incident.acknowledged)},
          {"resolved_after_seconds", seconds_or_null(incident.resolved)},
          {"alerts", incident.alerts},
          {"cause", incident.cause.empty() ? Object() : Object(incident.cause)}};
}

Object to_object(const NoisyRule& rule) {
  return {{"cluster", rule.cluster},
          {"rule", rule.rule},
          {"alerts", rule.alerts},
          {"median_duration_seconds", seconds_or_null(rule.median)},
          {"proposal", text_or_null(rule.proposal)},
          {"reason", rule.reason}};
}

Object to_object(const CapacityReport& each) {
  return {{"cluster", each.cluster},
          {"what", each.what},
          {"member", each.member},
          {"used", each.used},
          {"limit", each.limit},
          {"unit", each.unit},
          {"used_percent", percent_or_null(each.percent())},
          {"forecast", text_or_null(each.forecast)},
          {"source", each.source}};
}

Object to_object(const PendingWork& item) {
  return {{"cluster", item.cluster},
          {"subject", item.subject},
          {"text", item.text},
          {"due_at", time_or_null(item.due)},
          {"source", item.source}};
}

Object to_object(const BackupReport& each) {
  const auto count = [&](std::size_t BackupCounts::* member) {
    return each.counts ? Object(*each.counts.*member) : Object();
  };
  return {{"cluster", each.cluster},
          {"stored", count(&BackupCounts::stored)},
          {"restored", count(&BackupCounts::restored)},
          {"failed", count(&BackupCounts::failed)},
          {"newest_at", time_or_null(each.newest.last)},
          {"verification", text_or_null(each.newest.verification)},
          {"trouble", text_or_null(each.newest.trouble)},
          {"rpo_seconds", seconds_or_null(each.loss)}};
}

template <class T>
Object to_array(const std::vector<T>& items) {
  Object array = Object::array();
  for (const auto& item : items) array.push_back(to_object(item));
  return array;
}

}  // namespace

std::string report_json(const Report& report) {
  const Object object{{"from", to_rfc3339(report.from)},
                      {"to", to_rfc3339(report.to)},
                      {"made_at", to_rfc3339(report.made_at)},
                      {"made_by", report.monitor},
                      {"summary", to_document(report).summary},
                      {"clusters", to_array(report.clusters)},
                      {"incidents", to_array(report.incidents)},
                      {"more_incidents", report.more_incidents},
                      {"noisy_rules", to_array(report.noisy_rules)},
                      {"capacity", to_array(report.capacity)},
                      {"work", to_array(report.work)},
                      {"backups", to_array(report.backups)}};
  // Names may contain invalid UTF-8.
  return object.dump(-1, ' ', false, Object::error_handler_t::replace);
}

}  // namespace etcdmon::insight
