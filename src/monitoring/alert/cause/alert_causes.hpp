// alert/cause/alert_causes.hpp: gives the alerts of one engine their causes, and keeps the facts
// that decide their next steps.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "alert/cause/facts.hpp"
#include "alert/engine/engine.hpp"

namespace etcdmon::alert {

/// Pure but for its state. Threads: those of the engine.
class AlertCauses {
 public:
  void set_filling(const Filling& filling);

  /// Call it after each Engine::step(), with its input and its events. If a problem has ended and
  /// the next fault begins before the alert has resolved, the alert fires anew, with an event.
  void step(Engine& engine, const RuleInput& input, std::vector<model::AlertEvent>& events);

  /// Unless a problem is urgent, step() renews them only every few seconds.
  const AdviceFacts& facts() const { return facts_; }
  /// See common_revision(). It belongs to facts().
  std::int64_t revision() const { return revision_; }
  /// Whether facts() may differ from those before the last step.
  bool has_news() const { return has_news_; }
  /// Needs no step.
  AdviceFacts facts_of(const RuleInput& input) const;

 private:
  void update(const RuleInput& input, bool is_urgent);

  Filling filling_;
  AdviceFacts facts_;
  std::int64_t revision_ = 0;
  std::optional<SteadyTime> changed_at_;  ///< nullopt: the next step must renew the facts
  bool has_news_ = false;
};

}  // namespace etcdmon::alert
