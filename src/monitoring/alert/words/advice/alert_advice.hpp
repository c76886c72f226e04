// alert/words/advice/alert_advice.hpp: what to do next about the alerts of a cluster, from its
// present state.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "alert/cause/facts.hpp"
#include "alert/engine/step_key.hpp"
#include "alert/rules/rule_input.hpp"
#include "model/advice.hpp"
#include "model/alert.hpp"
#include "model/conclusion.hpp"

namespace etcdmon::alert {

/// A next step depends on the rule and on the state of the cluster, not on the measured value.
class AlertAdvice {
 public:
  /// `access`: for the commands.
  explicit AlertAdvice(EtcdAccess access) : access_(std::move(access)) {}

  const EtcdAccess& access() const { return access_; }
  void set_filling(const Filling& filling) {
    if (filling == filling_) return;
    filling_ = filling;
    changed_at_.reset();
  }

  /// True if next steps may differ from those after the last update. Otherwise than `is_urgent`,
  /// the state of the cluster is read only every few seconds.
  bool update(const RuleInput& input, bool is_urgent);
  /// As of the last update. Empty if the problem of the alert is over. Sets `basis` to what the
  /// step rests on.
  model::Advice of(const model::Alert& alert, StepKey& step_key) const;
  /// Needs no update.
  model::Advice of(const model::Verdict& verdict, const RuleInput& input) const;
  /// For a known cause whose problem no alert reports, and which was first found at `since`. Needs
  /// no update.
  model::Lead of(const model::Diagnosis& cause, WallTime since, const RuleInput& input) const;

 private:
  EtcdAccess access_;
  Filling filling_;
  AdviceFacts facts_;
  std::int64_t revision_ = 0;             ///< see common_revision()
  std::optional<SteadyTime> changed_at_;  ///< nullopt: the next update must read the state
};

}  // namespace etcdmon::alert
