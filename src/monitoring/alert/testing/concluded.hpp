// alert/testing/concluded.hpp: the stages after the engine, for what a test has constructed.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "alert/cause/diagnosis.hpp"
#include "alert/problem/present_problems.hpp"
#include "alert/words/alert_texts.hpp"
#include "alert/words/conclusion/conclusion.hpp"
#include "alert/words/conclusion/lead.hpp"
#include "alert/words/headline/headline.hpp"
#include "alert/words/headline/incident_summary.hpp"
#include "alert/words/notified_alert.hpp"

namespace etcdmon::alert {

/// An engine with the later stages of its alerts, as evaluate() runs them.
struct WordedEngine : Engine {
  explicit WordedEngine(std::string cluster, const std::vector<ActiveRule>& rules = default_rules(),
                        EtcdAccess etcd_access = {}, promql::Labels labels = {})
      : Engine(std::move(cluster), rules, std::move(labels)), access(std::move(etcd_access)) {}

  std::vector<model::AlertEvent> step(Now now, const RuleInput& input) {
    auto events = Engine::step(now, input);
    causes.step(*this, input, events);
    word_alerts(*this, causes, access, events);
    return events;
  }

  AlertCauses causes;
  EtcdAccess access;
};

inline RankedView ranked_view_of(const model::ClusterView& view) {
  return rank_view(view, reported_problems(view), diagnose(symptoms_of(view)));
}

/// It keeps the problem and the step of the lead, which only an engine can choose.
inline model::ClusterView concluded(model::ClusterView view) {
  view.conclusion = conclude(view, ranked_view_of(view), view.conclusion.lead);
  return view;
}

/// `input` was that of the engine's last step.
inline model::ClusterView concluded(model::ClusterView view, WordedEngine& engine,
                                    const RuleInput& input) {
  view.alerts = engine.active();
  view.conclusion.lead =
      choose_lead(view, ranked_view_of(view), {engine, engine.causes, engine.access, input});
  return concluded(std::move(view));
}

inline model::Headline headline_of(const model::ClusterView& view) {
  return concluded(view).conclusion.headline;
}

}  // namespace etcdmon::alert
