// alert/rules/built_in/declare.hpp: the built-in rules of each subject, and short forms for their
// declarations and texts.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "alert/rules/readings.hpp"
#include "alert/rules/rule.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

std::vector<Rule> quorum_rules();
std::vector<Rule> leader_rules();
std::vector<Rule> network_rules();
std::vector<Rule> data_rules();
std::vector<Rule> member_rules();
std::vector<Rule> busy_member_rules();
std::vector<Rule> spare_member_rules();
std::vector<Rule> access_rules();
std::vector<Rule> version_rules();
std::vector<Rule> certificate_rules();
std::vector<Rule> monitor_rules();
std::vector<Rule> disk_rules();
std::vector<Rule> election_rules();
std::vector<Rule> request_rules();
std::vector<Rule> client_rules();
std::vector<Rule> queue_rules();
std::vector<Rule> failed_request_rules();
std::vector<Rule> database_rules();
std::vector<Rule> prefix_growth_rules();
std::vector<Rule> backup_rules();
std::vector<Rule> repair_rules();
std::vector<Rule> trend_rules();
std::vector<Rule> dead_rule_rules();

inline constexpr std::nullopt_t kOff = std::nullopt;

/// The same wait for every severity.
constexpr Waits all(std::chrono::seconds wait) {
  return {wait, wait, wait};
}

/// The settings of a rule on findings.
constexpr Tuning after(Waits wait, std::chrono::seconds keep) {
  return {.limits = {}, .wait = wait, .keep = keep, .severity = {}};
}
constexpr Tuning after(std::chrono::seconds wait, std::chrono::seconds keep) {
  return after(all(wait), keep);
}

/// The settings of a rule that measures. `limits` in the order info, warning, critical.
constexpr Tuning beyond(const Limits& limits, Waits wait) {
  return {.limits = limits, .wait = wait, .keep = std::chrono::seconds(60), .severity = {}};
}
constexpr Tuning beyond(const Limits& limits, std::chrono::seconds wait) {
  return beyond(limits, all(wait));
}

using model::Verb;

inline RuleAdvice on_member(std::string_view text, std::string_view script) {
  return {.text = text, .place = Place::kMember, .script = script};
}
inline RuleAdvice on_monitor(std::string_view text, std::string_view script) {
  return {.text = text, .place = Place::kMonitor, .script = script};
}
/// `filter`: " | grep panic"
inline RuleAdvice in_log(std::string_view text, std::string_view filter) {
  return {.text = text, .place = Place::kLog, .script = filter};
}
inline RuleAdvice with_command(std::string_view text, model::Command command) {
  return {.text = text, .command = std::move(command)};
}
inline RuleAdvice without_command(std::string_view text) {
  return {.text = text};
}
inline constexpr std::string_view kLoadCommand = "top -b -n 1 | head -n 15; vmstat 1 3";

/// `part` as a percentage of `whole`.
constexpr Chart share_of(model::Metric part, model::Metric whole) {
  return {.metric = part, .factor = 0.01, .whole = whole};
}
/// Shows when it happened; the rule has no threshold on this metric.
constexpr Chart only(model::Metric metric) {
  return {.metric = metric, .factor = 0};
}

/// "infra1": the member that was measured.
inline std::string short_name(const Breach& breach) {
  return subject_of(breach.input.seen.members[breach.member]);
}

/// "infra1 of prod"
inline std::string full_name(const Breach& breach) {
  return fmt::format("{} of {}", short_name(breach), breach.cluster());
}

/// "1 watcher", "12 watchers"
inline std::string counted(double count, std::string_view thing) {
  return fmt::format("{} {}{}", human_number(count), thing, count == 1 ? "" : "s");
}

}  // namespace etcdmon::alert
