// alert/words/headline/ranked_view.hpp: the problems of a cluster in their order, and its headline.
// Pure.
#pragma once

#include <optional>

#include "alert/problem/problem.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::alert {

struct RankedView {
  model::Diagnosis diagnosis;
  Problems problems;
  /// It names the worst problem, or an ended one if that was a loss.
  model::Headline headline{};
  std::optional<Problem> named{};  ///< by the headline; nullopt: none is
};

/// `diagnosis`: what diagnose() finds in the view.
/// `reported`: ProblemBook::reported().
RankedView rank_view(const model::ClusterView& cluster, std::vector<Problem> reported,
                     model::Diagnosis diagnosis);

/// The first problem decides the texts, and all present ones the level and the tone.
/// Precondition: there is a problem, present or ended.
model::Headline describe_first(const Problems& problems);

}  // namespace etcdmon::alert
