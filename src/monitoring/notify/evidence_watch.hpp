// notify/evidence_watch.hpp: notices the changes of an engine's alerts that have no event.
#pragma once

#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "alert/engine_state.hpp"

namespace etcdmon::notify {

/// Most steps change only values, which a router does not need at once.
class EvidenceWatch {
 public:
  /// Whether a pending alert has disappeared since the last call, or the problem of a firing one
  /// has gone or returned.
  bool has_changed(const alert::EngineState& alerts) {
    bool changed = last_.size() != alerts.size();
    last_.resize(alerts.size());
    std::size_t i = 0;
    for (const auto& [id, record] : alerts) {
      const bool fires = record.alert.state == model::AlertState::kFiring;
      const auto evidence = fires ? std::optional(record.alert.evidence) : std::nullopt;
      if (std::exchange(last_[i++], evidence) != evidence) changed = true;
    }
    return changed;
  }

 private:
  std::vector<std::optional<model::Evidence>> last_;  ///< nullopt: the alert is pending
};

}  // namespace etcdmon::notify
