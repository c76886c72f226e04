#include <array>

#include <nlohmann/json.hpp>

#include "alert/rules/rule.hpp"
#include "etcdlog/explanation.hpp"

namespace etcdmon::etcdlog {

namespace {

using nlohmann::json;

json text_or_null(std::string_view text) {
  return text.empty() ? json() : json(text);
}

json time_or_null(std::optional<WallTime> at) {
  return at ? json(to_rfc3339(*at)) : json();
}

json fields_of(const KnownMessage& message, const NextStep& next) {
  return {{"message", message.name()},
          {"kind", model::name_of(message.kind)},
          {"severity", model::name_of(message.severity)},
          {"headline", message.headline},
          {"meaning", message.meaning},
          {"next", {{"text", next.text}, {"command", text_or_null(next.command)}}},
          {"runbook", message.runbook.empty() ? json() : json(alert::runbook_of(message.runbook))},
          {"written_by", message.written_by.empty() ? "etcd" : message.written_by},
          {"etcd_versions", message.written_by.empty() ? json(versions_of(message)) : json()},
          {"level", text_or_null(message.written_by.empty() ? name_of(message.level) : "")}};
}

json findings_of(const Explanation& explanation) {
  json findings = json::array();
  for (const auto& problem : explanation.problems) {
    auto out = fields_of(*problem.message, problem.next);
    out["first"] = time_or_null(problem.first);
    out["last"] = time_or_null(problem.last);
    out["count"] = problem.count;
    out["episodes"] = problem.episodes;
    out["members"] = problem.members;
    out["line"] = problem.line;
    out["cause"] = problem.cause ? json(*problem.cause) : json();
    constexpr std::array kStandings{"open", "diagnosed", "solved"};
    out["standing"] = kStandings.at(static_cast<std::size_t>(problem.standing));
    findings.push_back(std::move(out));
  }
  return findings;
}

}  // namespace

std::string known_messages_json(const distribution::Distribution& run_by) {
  json all = json::array();
  for (const auto& message : known_messages()) {
    json texts = json::array();
    for (const auto& [text, first, last] : message.texts)
      texts.push_back({{"text", text}, {"first_minor", first}, {"last_minor", last}});
    all.push_back(fields_of(message, next_step(message, run_by)));
    all.back()["texts"] = std::move(texts);
  }
  return all.dump(2);
}

std::string to_json(const Explanation& explanation) {
  json unknown = json::array();
  for (const auto& [text, level, count] : explanation.unknown)
    unknown.push_back({{"text", text}, {"level", name_of(level)}, {"count", count}});
  json groups = json::array();
  for (const auto& group : explanation.slow_requests)
    groups.push_back({{"client", text_or_null(group.client)},
                      {"operation", group.operation},
                      {"key", text_or_null(group.key)},
                      {"count", group.count},
                      {"total_bytes", group.bytes},
                      {"slowest_seconds", std::chrono::duration<double>(group.slowest).count()}});
  const json page{{"first", time_or_null(explanation.first)},
                  {"last", time_or_null(explanation.last)},
                  {"lines",
                   {{"total", explanation.lines},
                    {"explained", explanation.explained_lines},
                    {"omitted", explanation.omitted_lines},
                    {"unknown", explanation.unknown_lines},
                    {"ordinary", explanation.ordinary_lines()},
                    {"unclassified", explanation.unclassified_lines}}},
                  {"findings", findings_of(explanation)},
                  {"omitted_findings", explanation.omitted_problems},
                  {"omitted_critical_findings", explanation.omitted_critical_problems},
                  {"unknown", std::move(unknown)},
                  {"slow_requests", std::move(groups)},
                  {"other_slow_requests", explanation.other_slow_requests},
                  {"distribution", text_or_null(explanation.run_by->name)},
                  {"notes", explanation.notes}};
  return page.dump();
}

}  // namespace etcdmon::etcdlog
