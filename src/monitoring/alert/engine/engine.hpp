// alert/engine/engine.hpp: rules over time: pending, firing, resolved.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "alert/engine/engine_state.hpp"
#include "alert/engine/user_rules.hpp"
#include "alert/rules/rule.hpp"
#include "model/alert.hpp"

namespace etcdmon::alert {

/// The status of a rule, for lists of rules.
struct RuleStatus {
  const ActiveRule* rule = nullptr;
  bool has_data = false;            ///< always true for rules on findings
  std::optional<double> value;      ///< the worst value of the last evaluation
  std::string subject;              ///< subject of that value
  std::optional<double> threshold;  ///< limit that follows from the cluster and is not configured
  std::vector<std::string> missing_series;  ///< series that a user rule needs and no member has
  std::string fault;                        ///< why a user rule cannot be evaluated
  std::size_t pending = 0;
  std::size_t firing = 0;
};

/// The alerts of one cluster.
///
/// Pure except for its state: the same steps give the same events. A finding becomes pending, fires
/// after it has held for the rule's wait without a gap, and resolves `keep` after it was last
/// found. Each severity has its own wait, so a warning can become critical by time alone. All times
/// use the steady clock, so a changed wall clock has no effect.
///
/// Threads: the loop only.
// lint: allow(members): two of them are buffers
class Engine {
 public:
  /// After about this many events, the remaining user rules are left to the next step, which is due
  /// soon. Routing and saving them takes a few milliseconds.
  static constexpr std::size_t kEventsPerStep = 64;

  /// `labels`: those of the cluster.
  explicit Engine(std::string cluster, const std::vector<ActiveRule>& rules = default_rules(),
                  promql::Labels labels = {});

  /// Evaluates all rules. Events are in the order of the rules, the built-in ones first.
  std::vector<model::AlertEvent> step(Now now, const RuleInput& seen);

  /// When the next step can cause an event without new data, because a wait or an alert ends. As of
  /// the last step; nullopt: never.
  std::optional<SteadyTime> next_due() const;

  /// Sets Alert::incident of these alerts.
  void set_incidents(const IncidentIds& incidents);

  /// Pending and firing alerts, the most severe first, then by rule and subject.
  const model::AlertList& active();
  /// The alert with this id, if the last step has found its condition; otherwise nullptr.
  const model::Alert* found_alert(const std::string& id) const;
  /// As of the last step, in the same order as events. Valid until the next set_rules().
  std::vector<RuleStatus> status() const;

  /// Changes the limits from the next step on. Alerts of disabled rules resolve then.
  void set_rules(const std::vector<ActiveRule>& rules);
  /// Resolves all alerts and drops the rules, because the cluster is no longer watched.
  std::vector<model::AlertEvent> end_all(Now now);

  /// For the later stages, which add causes and next steps. `add(rule, record)` is called for each
  /// alert of a built-in rule, and returns whether it has changed the alert.
  void complete_alerts(const auto& add) {
    for (const auto& slot : std::span(slots_).first(built_in_)) {
      for (auto* const record : slot.records) {
        if (add(*slot.active.rule, *record)) touch(*record);
      }
    }
  }

  const EngineState& state() const { return state_; }
  /// Until `grace_until`, alerts that are not found neither resolve nor disappear: after a
  /// restart, rules may need some time to get their data.
  void restore(EngineState state, SteadyTime grace_until = {});

 private:
  using Events = std::vector<model::AlertEvent>;
  using Records = std::vector<AlertRecord*>;
  struct Slot {
    ActiveRule active;
    Records records;  ///< alerts of this rule, which are in state_; by subject
    const UserRules::Slot* asked = nullptr;  ///< the evaluation of a user rule
    std::uint64_t evaluation = 0;  ///< number of the last evaluation, from which `held` follows
    Records held;                  ///< what it found
    bool has_data = true;
    bool is_blind = false;  ///< a built-in rule without data although all members answer
    std::optional<double> worst;
    std::optional<double> limit;  ///< its limit, if that follows from the cluster
    std::string worst_subject;
  };

  struct BlindRules {
    std::vector<BlindRule> rules;
    bool outdated = true;  ///< a rule has lost or gained its data since `rules` was computed
  };
  /// The result of active().
  struct Published {
    model::AlertList alerts;
    Records order;          ///< all of state_ in display order; empty: must be sorted again
    bool outdated = false;  ///< an alert has changed since `alerts` was computed
  };
  struct DueTimes {
    SteadyTime built_in = SteadyTime::max();
    SteadyTime users = SteadyTime::max();  ///< of user rules
  };

  void evaluate(Slot& slot, Now now, const RuleInput& input, Events& events);
  void measure(Slot& slot, Now now, const RuleInput& input, Events& events);
  void note_readings(Slot& slot, const RuleInput& input);
  void evaluate_user_rules(Now now, const RuleInput& input, Events& events);
  bool evaluate_user_rule(Slot& slot, Now now, const RuleInput& input, Events& events);
  void take_evaluation(Slot& slot, Now now, const RuleInput& input, Events& events);
  void found(Slot& slot, Finding finding, Now now, const RuleInput& input, Events& events);
  void renew(AlertRecord& record, Finding finding);
  promql::Labels labels_of(const model::Alert& alert, const Finding& finding) const;
  bool relabel(AlertRecord& record, const Finding& finding, model::Severity severity);
  AlertRecord& record_of(Slot& slot, const Finding& finding, Now now, const RuleInput& input,
                         Events& events);
  void skip_unobserved_time(AlertRecord& record, Now now);
  /// `present`: the severity of the last minute; an alert neither starts nor becomes more severe
  /// beyond it. nullopt: the last minute was within all limits.
  void hold(const Slot& slot, AlertRecord& record, model::Severity severity, Now now,
            Events& events, std::optional<model::Severity> present);
  static std::string severity_label(const Slot& slot, const AlertRecord& record,
                                    model::Severity severity);
  void update_severity(const Slot& slot, AlertRecord& record, model::Severity severity, Now now,
                       Events& events);
  bool yields(const Slot& slot, const model::Alert& alert) const;
  void find_blind_rules(const RuleInput& seen);
  bool is_unread(const model::Alert& alert, const RuleInput& input) const;
  static bool may_continue(AlertRecord& record, const Slot& slot, const RuleInput& input);
  bool has_pending_cause(const model::Alert& alert) const;
  void resolve(AlertRecord& record, std::string summary, Now now, Events& events);
  void resolve_missing(Slot& slot, Now now, const RuleInput& input, Events& events);
  void resolve_unknown_rules(Now now, Events& events);
  void index();
  void touch(AlertRecord& record);
  void reorder();

  std::string cluster_;
  promql::Labels labels_;
  std::vector<Slot> slots_;  ///< built-in rules first, then user rules
  std::size_t built_in_ = 0;
  EngineState state_;
  RuleMemory memory_;
  UserRules user_rules_;
  bool has_unknown_rules_ = false;  ///< state_ may contain alerts of rules that no longer exist
  BlindRules blind_;
  Published published_;
  DueTimes due_;
  bool indexed_ = false;  ///< in this step
  SteadyTime last_step_{};
  SteadyTime grace_until_{};
  // Reused, to avoid allocations in each step.
  std::vector<Finding> findings_;
  std::vector<Reading> readings_;
};

}  // namespace etcdmon::alert
