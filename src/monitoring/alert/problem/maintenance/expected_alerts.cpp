#include "alert/problem/maintenance/expected_alerts.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include "base/assert.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

namespace {

using model::MaintainedMember;
using model::Maintenance;

bool is_late(const MaintainedMember& member, WallTime starts_at, WallTime now) {
  if (is_down_out_of_turn(member)) return now - *member.stopped_at >= kLongestStopOutOfTurn;
  return member.state == MaintainedMember::State::kStopped && member.stopped_at &&
         now - std::max(*member.stopped_at, starts_at) >= kLongestStop;
}

promql::LabelMatcher matcher(std::string name, promql::LabelMatcher::Op op, std::string value) {
  auto made = promql::LabelMatcher::make(std::move(name), op, std::move(value));
  ETCDMON_ASSERT(made);
  return *std::move(made);
}

std::vector<promql::LabelMatcher> matchers_for(const Maintenance& maintenance,
                                               bool Relations::* relation) {
  using Op = promql::LabelMatcher::Op;
  std::vector<promql::LabelMatcher> all;
  all.push_back(matcher("cluster", Op::kEqual, maintenance.cluster));
  all.push_back(matcher("alertname", Op::kMatches, names_of_rules(relation)));
  return all;
}

}  // namespace

bool is_down_out_of_turn(const MaintainedMember& member) {
  return member.state == MaintainedMember::State::kWaits && member.stopped_at && !member.back_at;
}

bool is_excused(const Maintenance& maintenance, MemberId member, WallTime now) {
  const auto& members = maintenance.members;
  const auto found = std::ranges::find(members, member, &MaintainedMember::id);
  return found != members.end() && !is_late(*found, maintenance.starts_at, now);
}

bool is_expected(const Maintenance& maintenance, std::string_view rule, std::string_view subject,
                 WallTime now) {
  const auto* const known = find_rule(rule);
  if (known == nullptr) return false;
  if (known->relations.caused_by_maintenance) return !maintenance.has_unplanned_loss;
  if (!known->relations.caused_by_stopped_member) return false;
  const auto member = std::ranges::find(maintenance.members, subject, &MaintainedMember::name);
  return member != maintenance.members.end() && !is_late(*member, maintenance.starts_at, now);
}

ExpectedAlerts expected_alerts(const Maintenance& maintenance, WallTime now) {
  ExpectedAlerts expected;
  std::vector<std::string> names;
  for (const auto& member : maintenance.members) {
    if (!is_late(member, maintenance.starts_at, now))
      names.push_back(re2::RE2::QuoteMeta(member.name));
  }
  std::ranges::sort(names);
  if (!names.empty()) {
    expected.of_members = matchers_for(maintenance, &Relations::caused_by_stopped_member);
    expected.of_members.push_back(matcher("subject", promql::LabelMatcher::Op::kMatches,
                                          fmt::format("{}", fmt::join(names, "|"))));
  }
  if (!maintenance.has_unplanned_loss)
    expected.of_cluster = matchers_for(maintenance, &Relations::caused_by_maintenance);
  return expected;
}

std::vector<const Rule*> expected_rules() {
  std::vector<const Rule*> rules;
  for (const auto& rule : catalogue()) {
    if (rule.relations.caused_by_stopped_member || rule.relations.caused_by_maintenance)
      rules.push_back(&rule);
  }
  return rules;
}

std::vector<std::string> describe_still_sent(const Maintenance& maintenance,
                                             const std::vector<std::string>& all_members) {
  std::vector<std::string> texts{
      "Quorum is lost, or there is no leader",
      fmt::format("A selected member is down out of turn, or for more than {} min",
                  kLongestStop.count())};
  std::vector<std::string> others;
  for (const auto& name : all_members) {
    if (std::ranges::find(maintenance.members, name, &MaintainedMember::name) ==
        maintenance.members.end())
      others.push_back(name);
  }
  if (!others.empty()) texts.push_back(fmt::format("{}: everything", model::join_names(others)));
  texts.push_back(
      fmt::format("All other alerts of {}: disks, database, data", maintenance.cluster));
  return texts;
}

}  // namespace etcdmon::alert
