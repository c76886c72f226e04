#include "maintenance/maintenance_record.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <exception>
#include <optional>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/rfc3339.hpp"
#include "store/alert_json.hpp"
#include "store/history/events.hpp"

namespace etcdmon::maintenance {

namespace {

using model::MaintainedMember;
using model::Maintenance;
using nlohmann::json;
using State = MaintainedMember::State;

json time_or_null(const std::optional<WallTime>& time) {
  return time ? json(to_rfc3339(*time)) : json();
}

std::optional<WallTime> optional_time(const json& from, const char* key) {
  const auto found = from.find(key);
  if (found == from.end() || found->is_null()) return std::nullopt;
  const auto time = parse_rfc3339(found->get<std::string>());
  if (!time) throw std::invalid_argument(time.error().message);
  return *time;
}

WallTime time_in(const json& from, const char* key) {
  const auto time = optional_time(from, key);
  if (!time) throw std::invalid_argument(fmt::format("{} is missing", key));
  return *time;
}

State parse_state(const std::string& name) {
  constexpr std::array kAll{State::kWaits, State::kStopped, State::kCatchesUp, State::kDone};
  const auto found =
      std::ranges::find_if(kAll, [&name](State state) { return name_of(state) == name; });
  if (found == kAll.end()) throw std::invalid_argument(fmt::format("unknown state {}", name));
  return *found;
}

json to_document(const MaintainedMember& member) {
  json out{{"id", to_hex(member.id)},
           {"name", member.name},
           {"state", name_of(member.state)},
           {"stopped_at", time_or_null(member.stopped_at)},
           {"back_at", time_or_null(member.back_at)},
           {"done_at", time_or_null(member.done_at)},
           {"version_before", member.version_before}};
  if (member.process_start) out["started_before"] = *member.process_start;
  return out;
}

MaintainedMember read_member(const json& from) {
  MaintainedMember member{
      .id = MemberId{std::stoull(from.at("id").get<std::string>(), nullptr, 16)},
      .name = from.at("name").get<std::string>(),
      .state = parse_state(from.at("state").get<std::string>()),
      .stopped_at = optional_time(from, "stopped_at"),
      .back_at = optional_time(from, "back_at"),
      .done_at = optional_time(from, "done_at"),
      .version_before = from.at("version_before").get<std::string>()};
  if (const auto start = from.find("started_before"); start != from.end())
    member.process_start = start->get<double>();
  return member;
}

json to_document(const model::UnsentAlert& alert) {
  return {{"alert_id", alert.alert_id},    {"rule", alert.rule},
          {"subject", alert.subject},      {"severity", name_of(alert.severity)},
          {"resolved", alert.is_resolved}, {"text", alert.text},
          {"at", to_rfc3339(alert.at)}};
}

model::UnsentAlert read_unsent(const json& from) {
  return {.alert_id = from.at("alert_id").get<std::string>(),
          .rule = from.at("rule").get<std::string>(),
          .subject = from.at("subject").get<std::string>(),
          .severity = store::parse_severity(from.at("severity").get<std::string>()),
          .is_resolved = from.at("resolved").get<bool>(),
          .text = from.at("text").get<std::string>(),
          .at = time_in(from, "at")};
}

json to_document(const Maintenance& maintenance) {
  json out{{"id", maintenance.id},
           {"cluster", maintenance.cluster},
           {"starts_at", to_rfc3339(maintenance.starts_at)},
           {"until", to_rfc3339(maintenance.until)},
           {"by", maintenance.by},
           {"reason", maintenance.reason},
           {"ended_at", time_or_null(maintenance.ended_at)},
           {"ended_by", maintenance.ended_by},
           {"members", json::array()},
           {"unsent", json::array()}};
  for (const auto& member : maintenance.members) out["members"].push_back(to_document(member));
  for (const auto& alert : maintenance.unsent) out["unsent"].push_back(to_document(alert));
  if (const auto& pause = maintenance.longest_pause)
    out["pause"] = {{"seconds", std::chrono::duration<double>(pause->length).count()},
                    {"at", to_rfc3339(pause->at)}};
  return out;
}

Maintenance read_maintenance(const json& from) {
  Maintenance maintenance{.id = from.at("id").get<std::string>(),
                          .cluster = from.at("cluster").get<std::string>(),
                          .members = {},
                          .starts_at = time_in(from, "starts_at"),
                          .until = time_in(from, "until"),
                          .by = from.at("by").get<std::string>(),
                          .reason = from.at("reason").get<std::string>(),
                          .ended_at = optional_time(from, "ended_at"),
                          .ended_by = from.at("ended_by").get<std::string>()};
  for (const auto& member : from.at("members")) maintenance.members.push_back(read_member(member));
  for (const auto& alert : from.at("unsent")) maintenance.unsent.push_back(read_unsent(alert));
  if (const auto pause = from.find("pause"); pause != from.end())
    maintenance.longest_pause =
        model::WritePause{.length = std::chrono::duration_cast<Duration>(
                              std::chrono::duration<double>(pause->at("seconds").get<double>())),
                          .at = time_in(*pause, "at")};
  return maintenance;
}

}  // namespace

std::string to_json(const MaintenanceRecord& record) {
  json out{{"members_silence", record.members_silence},
           {"cluster_silence", record.cluster_silence},
           {"announced", record.is_announced},
           {"all", json::array()}};
  for (const auto& each : record.all) out["all"].push_back(to_document(each));
  return out.dump(-1, ' ', false, json::error_handler_t::replace);
}

Result<MaintenanceRecord> parse_maintenance(std::string_view text) {
  try {
    const auto document = json::parse(text);
    MaintenanceRecord record{.all = {},
                             .members_silence = document.at("members_silence").get<std::string>(),
                             .cluster_silence = document.at("cluster_silence").get<std::string>(),
                             .is_announced = document.at("announced").get<bool>()};
    for (const auto& each : document.at("all")) record.all.push_back(read_maintenance(each));
    return record;
  } catch (const std::exception& error) {
    return Error{ErrorCode::kDataLoss,
                 fmt::format("the saved maintenance is corrupt: {}", error.what())};
  }
}

}  // namespace etcdmon::maintenance
