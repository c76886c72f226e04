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
/// are open, it belongs to those of whose problem it is typical, and otherwise to all.
///
/// Lifetime: it refers to the incidents.
class Neighbours {
 public:
  /// `all` may include `incident`, and those of other clusters.
  Neighbours(const model::Incident& incident, std::span<const model::Incident* const> all);

  void remove_their_events(std::vector<store::EventLogEntry>& events) const;
  /// When the last problem ended before this one began; nullopt: there was none.
  std::optional<WallTime> last_end_before() const;

 private:
  const model::Incident& incident_;
  std::vector<const model::Incident*> others_;
};

}  // namespace etcdmon::insight
