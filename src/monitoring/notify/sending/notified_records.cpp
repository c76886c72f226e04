#include "notify/sending/notified_records.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <stdexcept>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/rule.hpp"
#include "notify/detail/json_text.hpp"
#include "notify/sending/released_groups.hpp"
#include "notify/sending/stored_times.hpp"
#include "store/alert_json.hpp"

namespace etcdmon::notify {

namespace {

using alert::SentProblem;
using alert::ShownAlert;
using detail::Json;

// In the order of their enumerators.
constexpr std::array kShownAs{"known", "listed", "dropped", "ended"};
constexpr std::array kShownStates{"open", "end_shown", "closed"};
constexpr std::array kDeliveries{"assumed", "failed", "due"};

template <class Enum>
const char* name_in(const auto& names, Enum value) {
  return names.at(static_cast<std::size_t>(value));
}

template <class Enum>
Enum value_in(const auto& names, const Json& json) {
  const auto found = std::ranges::find(names, json.get<std::string>());
  return static_cast<Enum>(found == names.end() ? 0 : found - names.begin());
}

void put_time(Json& json, const char* key, const std::optional<WallTime>& time) {
  if (time) json[key] = count_of(*time);
}

std::optional<WallTime> time_in(const Json& json, const char* key) {
  const auto found = json.find(key);
  return found == json.end() ? std::nullopt : std::optional(time_of(found->get<std::int64_t>()));
}

Json encode(const ShownAlert& shown) {
  const auto& group = *shown.group;
  Json json{{"id", shown.id},
            {"group", group.key},
            {"route", group.route},
            {"group_labels", group.labels},
            {"state", name_in(kShownStates, shown.state)},
            {"impact", model::name_of(shown.stage.impact)},
            {"severity", model::name_of(shown.stage.severity)},
            {"highest", model::name_of(shown.highest)}};
  if (!group.only_alert.empty()) json["only_alert"] = group.only_alert;
  if (shown.stage.slowness > 0) json["slowness"] = shown.stage.slowness;
  if (shown.stage.is_absent) json["is_absent"] = true;
  if (!shown.answers.empty()) json["answers"] = shown.answers;
  if (!shown.labels.empty()) json["labels"] = shown.labels;
  return json;
}

ShownAlert decode_shown(const Json& json) {
  alert::Group group{.key = json.at("group").get<std::string>(),
                     .route = json.at("route").get<std::string>(),
                     .labels = json.at("group_labels").get<promql::Labels>(),
                     .only_alert = json.value("only_alert", "")};
  return {.id = json.at("id").get<std::string>(),
          .group = std::make_shared<const alert::Group>(std::move(group)),
          .state = value_in<ShownAlert::State>(kShownStates, json.at("state")),
          .stage = {.impact = model::parse_impact(json.at("impact").get<std::string>()),
                    .severity = store::parse_severity(json.at("severity").get<std::string>()),
                    .slowness = json.value("slowness", 0.0),
                    .is_absent = json.value("is_absent", false)},
          .highest = store::parse_severity(json.at("highest").get<std::string>()),
          .answers = json.value("answers", std::vector<std::string>()),
          .labels = json.value("labels", promql::Labels())};
}

Json encode(const alert::ReaderId& reader, const SentProblem& told) {
  Json json{{"channel", reader.channel},
            {"belief", name_in(kShownAs, told.shown_as)},
            {"incident", told.incident},
            {"incident_id", told.incident_id},
            {"since", count_of(told.since)},
            {"at", count_of(told.at.wall)},
            {"acknowledged_at", count_of(told.acknowledged_at)},
            {"delivery", name_in(kDeliveries, told.delivery)}};
  if (!reader.alert_id.empty()) json["alert_id"] = reader.alert_id;
  if (told.is_relapse) json["is_relapse"] = true;
  if (told.is_escalated) json["is_escalated"] = true;
  if (const auto& page = told.page; page != alert::Page{})
    json["page"] = {{"key", page.key},
                    {"first_key", page.first_key},
                    {"destination", page.destination},
                    {"opened_at", count_of(page.opened_at)},
                    {"is_return", page.is_return}};
  for (const auto& shown : told.alerts) json["alerts"].push_back(encode(shown));
  return json;
}

SentProblem decode_told(const Json& json, Now now) {
  SentProblem told{.shown_as = value_in<alert::ShownAs>(kShownAs, json.at("belief")),
                   .incident = json.at("incident").get<std::string>(),
                   .incident_id = json.at("incident_id").get<std::string>(),
                   .since = time_of(json.at("since")),
                   .at = moment_of(time_of(json.at("at")), now),
                   .acknowledged_at = time_of(json.at("acknowledged_at")),
                   .is_relapse = json.value("is_relapse", false),
                   .is_escalated = json.value("is_escalated", false),
                   .delivery = value_in<alert::Delivery>(kDeliveries, json.at("delivery"))};
  if (const auto page = json.find("page"); page != json.end())
    told.page = {.key = page->at("key").get<std::string>(),
                 .first_key = page->at("first_key").get<std::string>(),
                 .destination = page->at("destination").get<std::string>(),
                 .opened_at = time_of(page->at("opened_at")),
                 .is_return = page->at("is_return").get<bool>()};
  for (const auto& shown : json.at("alerts")) told.alerts.push_back(decode_shown(shown));
  return told;
}

// The book derives the rest from the alerts.
Json encode(const alert::Report& report) {
  Json json{{"alert", store::to_json(*report.alert)},
            {"incident", report.incident.key},
            {"incident_id", report.incident.id},
            {"severity_since", count_of(report.severity_since)},
            {"present_since", count_of(report.present_since)}};
  if (!report.fires()) json["end"] = report.end;
  return json;
}

alert::Report decode_report(const Json& json) {
  auto parsed = store::parse_alert(json.at("alert").get<std::string>());
  if (!parsed) throw std::invalid_argument(parsed.error().message);
  auto report = saved_report(*std::move(parsed), json.value("end", ""));
  report.incident = {.key = json.at("incident").get<std::string>(),
                     .id = json.at("incident_id").get<std::string>()};
  report.severity_since = time_of(json.at("severity_since"));
  report.present_since = time_of(json.at("present_since"));
  return report;
}

alert::NotifiedProblem decode_problem(const Json& json, Now now) {
  const auto& reports = json.at("reports");
  auto record = record_with(decode_report(reports.at(0)));
  for (std::size_t i = 1; i < reports.size(); ++i)
    record.reports.push_back(decode_report(reports.at(i)));
  for (const auto& span : json.value("spans", Json::array()))
    record.spans.add({time_of(span.at(0)), time_of(span.at(1))});
  record.since = time_in(json, "since").value_or(WallTime());
  record.paused_at = time_in(json, "paused_at");
  record.returned_at = time_in(json, "returned_at");
  alert::NotifiedProblem problem{std::make_shared<const alert::ProblemRecord>(std::move(record))};
  for (const auto& each : json.at("told")) {
    auto told = decode_told(each, now);
    const auto is_reported = [&problem](const ShownAlert& shown) {
      return problem.record->find(shown.id) != nullptr;
    };
    if (told.alerts.empty() || !std::ranges::all_of(told.alerts, is_reported))
      throw std::invalid_argument("a channel was told of an alert that the problem does not have");
    problem.told.emplace(
        alert::ReaderId{each.at("channel").get<std::string>(), each.value("alert_id", "")},
        std::move(told));
  }
  return problem;
}

Error damage_in(const store::Record& record, const std::exception& error) {
  return {ErrorCode::kDataLoss,
          fmt::format("{} {}: {}", name_of(record.kind), record.key, error.what())};
}

}  // namespace

store::RecordKey record_key_of(const alert::ProblemId& id) {
  const auto& [family, rule, subject] = id.key;
  return {
      store::Kind::kNotified,
      fmt::format("{}/{}/{}", id.cluster, rule.empty() ? alert::rule_for(family) : rule, subject)};
}

store::Record record_of(const alert::NotifiedProblem& problem) {
  const auto& record = *problem.record;
  Json json{{"reports", Json::array()}, {"told", Json::array()}};
  for (const auto& report : record.reports) json["reports"].push_back(encode(report));
  for (const auto& span : record.spans.ended)
    json["spans"].push_back(Json::array({count_of(span.since), count_of(span.until)}));
  put_time(json, "since", record.since);
  put_time(json, "paused_at", record.paused_at);
  put_time(json, "returned_at", record.returned_at);
  for (const auto& [reader, told] : problem.told) json["told"].push_back(encode(reader, told));
  return {store::Kind::kNotified, record_key_of(alert::id_of(record)).key, detail::text_of(json)};
}

Result<NotifiedRecords> parse_notified(std::span<const store::Record> records, Now now,
                                       const alert::RoutingOptions& options) {
  NotifiedRecords read;
  ReleasedGroups released(options, now);
  for (const auto& record : records) {
    try {
      if (record.kind == store::Kind::kGroup) {
        released.add_group(record);
        read.migration.remove.push_back({record.kind, record.key});
        continue;
      }
      auto problem = decode_problem(Json::parse(record.body), now);
      auto id = alert::id_of(*problem.record);
      // The catalogue of rules decides the key.
      if (record_key_of(id).key != record.key) {
        read.migration.remove.push_back({record.kind, record.key});
        read.migration.put.push_back(record_of(problem));
      }
      read.problems.emplace(std::move(id), std::move(problem));
    } catch (const Json::exception& error) {
      return damage_in(record, error);
    } catch (const std::invalid_argument& error) {
      return damage_in(record, error);
    }
  }
  // After a downgrade, there are both kinds of record, and the groups are newer.
  released.move_to(read);
  return read;
}

}  // namespace etcdmon::notify
