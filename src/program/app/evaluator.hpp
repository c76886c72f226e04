// app/evaluator.hpp: feeds the evaluation of one cluster, and hands its alerts to the notifier.
#pragma once

#include <functional>

#include "evaluation/evaluate.hpp"

namespace etcdmon::notify {
class AlertNotifier;
}

namespace etcdmon::app {

/// One part of an input answers the previous output: the step that recovers lost data. If that was
/// requested, the same observation is evaluated again at once, so that no published view lacks it.
///
/// The monitor, the replays and the simulated week all run this.
struct Evaluator {
  evaluation::State state;
  alert::Thresholds thresholds{};
  notify::AlertNotifier* notifier = nullptr;  ///< null: alerts are neither saved nor sent
  /// Answers evaluation::Requests::recovery.
  std::function<model::Advice()> find_recovery{};
  /// Gets each input before it is evaluated.
  std::function<void(const evaluation::Input&)> on_input{};

  /// The last view, and the events of both evaluations.
  evaluation::Output step(evaluation::Input input);

  evaluation::DataDamage damage = evaluation::DataDamage::kNone;  ///< as last requested
};

}  // namespace etcdmon::app
