// alert/engine/alerts_source.hpp: the alerts of a cluster as the series ALERTS and
// ALERTS_FOR_STATE, for rules that depend on other rules.
#pragma once

#include <deque>
#include <string_view>

#include "alert/engine/engine_state.hpp"
#include "promql/value.hpp"

namespace etcdmon::alert {

/// True for the series that come from alerts, not from a member.
bool is_of_alerts(std::string_view metric);

/// Other series come from `members`. Only current alerts are known, so a range is always empty.
/// `now` is the time of the evaluation. At this time, the state of an alert counts and not its
/// times, because the wall clock may have been set back since.
///
/// Lifetime: one round of evaluations; the references must outlive it.
class AlertsSource final : public promql::Source {
 public:
  AlertsSource(const promql::Source& members, const EngineState& alerts, promql::Millis now)
      : members_(members), alerts_(alerts), now_(now) {}

  void newest(const promql::Selector& selector, promql::Millis at,
              const TakeNewest& take) const override;
  void between(const promql::Selector& selector, promql::Millis from, promql::Millis to,
               const TakeRange& take) const override {
    members_.between(selector, from, to, take);
  }

 private:
  const promql::Source& members_;
  const EngineState& alerts_;
  promql::Millis now_;
  mutable std::deque<promql::LabelsPtr> labels_;  ///< those that were passed to `take`
};

}  // namespace etcdmon::alert
