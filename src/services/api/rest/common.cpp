#include "api/rest/common.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <string>

namespace etcdmon::api::rest {

namespace {

using model::AlarmType;

std::array<int, 3> numbers_of(std::string_view version) {
  std::array<int, 3> numbers{};
  const auto* at = version.data();
  const auto* const end = at + version.size();
  for (auto& number : numbers) {
    const auto [next, error] = std::from_chars(at, end, number);
    if (error != std::errc{} || next == end || *next != '.') break;
    at = next + 1;
  }
  return numbers;
}

}  // namespace

void write_time(JsonWriter& json, std::string_view name, WallTime time) {
  json.member_or_null(name, time == WallTime{} ? std::string() : to_rfc3339(time));
}

void write_time(JsonWriter& json, std::string_view name, std::optional<WallTime> time) {
  write_time(json, name, time.value_or(WallTime{}));
}

void write_time(JsonWriter& json, std::string_view name, const Now& at, SteadyTime time) {
  write_time(json, name, time == SteadyTime{} ? WallTime{} : at.wall - (at.steady - time));
}

double milliseconds(Duration duration) {
  return std::chrono::duration<double, std::milli>(duration).count();
}

double seconds(Duration duration) {
  return std::chrono::duration<double>(duration).count();
}

std::optional<double> seconds_since(const Now& at, SteadyTime since) {
  if (since == SteadyTime{}) return std::nullopt;
  return std::max(0.0, seconds(at.steady - since));
}

std::string_view state_of(const model::ClusterView& view) {
  if (!view.assessment.healthy) return "unknown";
  return *view.assessment.healthy ? "healthy" : "unhealthy";
}

std::string display_name(const model::MemberFacts& facts) {
  if (!facts.entry.name.empty()) return facts.entry.name;
  if (!facts.endpoint.empty()) return facts.endpoint;
  return to_hex(facts.entry.id);
}

std::string_view role_of(const model::MemberFacts& facts, const model::MemberAssessment& judged) {
  if (facts.entry.id.none()) return "unknown";
  if (judged.reach == model::Reach::kUnstarted) return "unstarted";
  if (facts.entry.learner) return "learner";
  return judged.leader ? "leader" : "follower";
}

const model::MemberDisplay& display_of(const model::ClusterView& view, std::size_t member) {
  static const model::MemberDisplay kNotEvaluated;
  const auto& displays = view.conclusion.members;
  return member < displays.size() ? displays[member] : kNotEvaluated;
}

std::string name_in(const model::ClusterView& view, MemberId id) {
  if (id.none()) return {};
  for (const auto& member : view.observation.members) {
    if (member.entry.id == id) return display_name(member);
  }
  return {};
}

std::string_view name_of(AlarmType type) {
  switch (type) {
    case AlarmType::kNospace:
      return "NOSPACE";
    case AlarmType::kCorrupt:
      return "CORRUPT";
    case AlarmType::kUnknown:
      return "UNKNOWN";
  }
  return "UNKNOWN";
}

std::pair<std::string, std::string> version_range(const model::Observation& seen) {
  std::pair<std::string, std::string> range;
  for (const auto& member : seen.members) {
    if (!member.status || member.status->version.empty()) continue;
    const auto& version = member.status->version;
    if (range.first.empty() || numbers_of(version) < numbers_of(range.first)) range.first = version;
    if (range.second.empty() || numbers_of(range.second) < numbers_of(version)) {
      range.second = version;
    }
  }
  return range;
}

void write_headline(JsonWriter& json, const model::Headline& headline) {
  json.key("headline").begin_object();
  json.member("text", headline.text).member("impact", headline.impact);
  json.member("tone", name_of(headline.tone));
  write_time(json, "since", headline.since);
  write_time(json, "until", headline.until);
  json.end_object();
}

void write_advice(JsonWriter& json, const model::Advice& advice) {
  json.member("text", advice.text);
  json.member_or_null("host", advice.host);
  json.member_or_null("command", advice.command);
  json.member_or_null("touches", advice.touches);
  json.member_or_null("where", advice.lead_in());
  json.member_or_null("then", advice.then);
  json.member_or_null("then_command", advice.then_command);
}

void write_heading(JsonWriter& json, const model::ClusterView& view) {
  json.member("cluster", view.cluster);
  json.member("view_version", view.version);
  write_time(json, "timestamp", view.observation.at.wall);
}

}  // namespace etcdmon::api::rest
