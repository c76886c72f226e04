// alert/problem/maintenance/expected_alerts.hpp: which alerts planned work causes, so that they are
// not sent. Pure.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "alert/rules/rule.hpp"
#include "base/clock.hpp"
#include "base/ids.hpp"
#include "model/maintenance.hpp"
#include "promql/label_matcher.hpp"

namespace etcdmon::alert {

/// A chosen member that is down for longer is reported.
inline constexpr std::chrono::minutes kLongestStop{30};
/// The same for a member that goes down out of turn. It is reported as soon as any other member
/// would be, so a quick restart in another order does not release the alerts about the cluster.
inline constexpr auto kLongestStopOutOfTurn = Rule::kAbsence;

/// Whether this member is down although it was not the next one to be stopped. It keeps the state
/// kWaits until it is back.
bool is_down_out_of_turn(const model::MaintainedMember& member);

/// Whether the maintenance explains that this member is down.
bool is_excused(const model::Maintenance& maintenance, MemberId member, WallTime now);

/// Whether the maintenance causes such an alert, or such a finding. Never a lost quorum, a missing
/// leader, damaged data or a full database.
bool is_expected(const model::Maintenance& maintenance, std::string_view rule,
                 std::string_view subject, WallTime now);

/// Matchers of the silences that mute exactly these alerts: one list for the chosen members, and
/// one for the cluster. Empty lists: nothing of this kind is expected now.
struct ExpectedAlerts {
  std::vector<promql::LabelMatcher> of_members{};
  std::vector<promql::LabelMatcher> of_cluster{};
};
ExpectedAlerts expected_alerts(const model::Maintenance& maintenance, WallTime now);

/// The rules whose alerts are not sent.
std::vector<const Rule*> expected_rules();

/// What is still sent, one phrase each.
std::vector<std::string> describe_still_sent(const model::Maintenance& maintenance,
                                             const std::vector<std::string>& all_members);

}  // namespace etcdmon::alert
