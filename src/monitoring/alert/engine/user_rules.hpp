// alert/engine/user_rules.hpp: evaluates the user rules of one cluster when there is new data.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "alert/engine/engine_state.hpp"
#include "alert/engine/live_source.hpp"
#include "alert/rules/user/user_rule.hpp"

namespace etcdmon::alert {

/// Limits each step, so that the loop is not blocked; the remaining rules are first in the next
/// step.
///
/// Threads: one owner.
class UserRules {
 public:
  /// Values read in one step; about two milliseconds.
  static constexpr std::size_t kMostPerStep = 100'000;
  /// A rule is evaluated again after this time even without new data, because windows move and
  /// time() changes.
  static constexpr Duration kAtLeast = std::chrono::seconds(15);

  struct Slot {
    UserRulePtr rule;
    UserRuleResult result;
    std::uint64_t evaluations = 0;  ///< number of evaluations, which identifies the newest
    std::uint64_t version = 0;      ///< version of the series at the last evaluation
    std::uint64_t layout = 0;       ///< layout of the series when `missing_series` was set
    SteadyTime at;
    std::vector<std::string>
        missing_series;  ///< series that no member has: `metric{label="value"}`
  };

  /// The result of a step.
  struct News {
    bool evaluated = false;     ///< at least one rule was evaluated
    bool data_changed = false;  ///< a rule has lost or gained data that it needs
  };

  void set(const std::vector<ActiveRule>& rules);
  /// `alerts`: the current alerts of the cluster, for rules that depend on them.
  News step(Now now, const LiveSource& source, const EngineState& alerts);
  /// nullptr: unknown rule. Valid until the next set().
  const Slot* find(const UserRule* rule) const;
  const std::vector<Slot>& slots() const { return slots_; }

 private:
  std::vector<Slot> slots_;
  std::size_t next_ = 0;
  std::uint64_t version_ = 0;  ///< of the series at the last step
  SteadyTime due_;             ///< when a step is due without new data
};

/// An element of the result as a finding for the engine; it has no subject yet.
Finding finding_of(const UserRules::Slot& slot, const promql::Element& element,
                   std::string_view cluster);
/// The current findings, in the order of slot.result.found.
std::vector<Finding> findings_of(const UserRules::Slot& slot, const std::string& tag,
                                 std::string_view cluster);
/// Whether `element` is from the member that the alert is about, although it names only an address:
/// after a restart of the monitor, a member that is down may not be known yet.
bool is_unnamed_series_of(const model::Alert& alert, const promql::Labels& element);
/// Data that only a new alert needs: subject and labels.
void introduce(Finding& finding, const UserRule& rule, const promql::Element& element,
               const RuleInput& input);

}  // namespace etcdmon::alert
