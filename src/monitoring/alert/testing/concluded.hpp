// alert/testing/concluded.hpp: the conclusion of a view that a test has constructed.
#pragma once

#include <utility>

#include "alert/cause/diagnosis.hpp"
#include "alert/problem/present_problems.hpp"
#include "alert/words/conclusion/conclusion.hpp"
#include "alert/words/conclusion/lead.hpp"

namespace etcdmon::alert {

inline RankedView ranked_view_of(const model::ClusterView& view) {
  return rank_view(view, reported_problems(view), diagnose(symptoms_of(view)));
}

/// It keeps the problem and the step of the lead, which only an engine can choose.
inline model::ClusterView concluded(model::ClusterView view) {
  view.conclusion = conclude(view, ranked_view_of(view), view.conclusion.lead);
  return view;
}

/// `input` was that of the engine's last step.
inline model::ClusterView concluded(model::ClusterView view, Engine& engine,
                                    const RuleInput& input) {
  view.alerts = engine.active();
  view.conclusion.lead = choose_lead(view, ranked_view_of(view), engine, input);
  return concluded(std::move(view));
}

inline model::Headline headline_of(const model::ClusterView& view) {
  return concluded(view).conclusion.headline;
}

}  // namespace etcdmon::alert
