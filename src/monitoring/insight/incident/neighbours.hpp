// insight/incident/neighbours.hpp: tells an incident from those before, beside and after it. Pure.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "base/clock.hpp"
#include "model/incident.hpp"
#include "store/history/events.hpp"

namespace etcdmon::insight {

/// The other incidents of a cluster. The page of an incident also shows the events around it, since
/// any of them may matter. An event between two incidents belongs to the nearer one. While several
/// are open, it belongs to all, unless it is typical of one of them: then it belongs only to those
/// that it may explain.
///
/// Lifetime: it refers to the incidents.
class Neighbours {
 public:
  /// `all` may include `incident`, and those of other clusters.
  Neighbours(const model::Incident& incident, std::span<const model::Incident* const> all);

  /// Removes the events of the other incidents from `events`, and returns them.
  std::vector<store::EventLogEntry> take_their_events(
      std::vector<store::EventLogEntry>& events) const;
  /// When the last problem ended before this one began; nullopt: there was none.
  std::optional<WallTime> last_end_before() const;

 private:
  bool is_theirs(const store::EventLogEntry& event) const;

  const model::Incident& incident_;
  std::vector<const model::Incident*> others_;
};

}  // namespace etcdmon::insight
