// evaluation/evaluate.hpp: the one function that decides what is true about a cluster.
#pragma once

#include <chrono>
#include <optional>
#include <vector>

#include "evaluation/input.hpp"
#include "evaluation/state.hpp"
#include "model/event.hpp"

namespace etcdmon::evaluation {

/// How long alerts wait for the members after the start.
inline constexpr std::chrono::seconds kFirstAnswersTimeout{5};

/// What has happened since the last evaluation, the oldest first.
struct Events {
  std::vector<model::Event> cluster{};  ///< elections, restarts, starts and ends of causes, ...
  std::vector<model::AlertEvent> alerts{};
  /// See alert::IncidentBook::take_changes().
  std::vector<alert::IncidentRecord> incidents{};
  std::vector<alert::Problem> problems{};        ///< the records of those that have ended
  std::vector<alert::ProblemPtr> records{};      ///< see alert::ProblemBook::step()
  std::optional<alert::BlindSpot> blind_spot{};  ///< once after a start of the monitor
  /// The causes that have not ended, whenever they should be saved for a restart.
  std::optional<std::vector<model::RecordedCause>> open_causes{};
};

/// What the next input should have.
struct Requests {
  bool metrics_soon = false;  ///< the next pages of /metrics decide whether links are cut
  /// The rules wait until Input::recovery is for this damage, so that the first notification names
  /// the backup.
  DataDamage recovery = DataDamage::kNone;
};

struct Output {
  model::ClusterViewPtr view{};
  /// False: the view of the predecessor stays valid, since the first answers have not arrived.
  bool is_published = false;
  Events events{};
  Requests wants{};
};

struct Evaluation {
  State state;
  Output output;
};

/// Pure: it reads no clock and calls no service, so a recorded input gives the same view again.
Evaluation evaluate(State state, Input input, const alert::Thresholds& thresholds);

/// Ends all alerts, incidents and causes, because the cluster is no longer monitored.
Events end_all(State& state, Now now);

}  // namespace etcdmon::evaluation
