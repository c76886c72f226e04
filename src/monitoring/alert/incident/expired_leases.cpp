// Leases that have expired because of an incident.
#include "alert/incident/incident_book.hpp"

namespace etcdmon::alert {

void IncidentBook::add_expired_leases(std::string_view cluster, std::int64_t leases,
                                      WallTime since) {
  // A client that has lost its session stops renewing, and its lease expires one TTL later.
  constexpr std::chrono::seconds kExpiresWithin{90};
  model::Incident* last = nullptr;
  for (auto& [id, entry] : entries_) {
    auto& incident = entry.record.incident;
    const auto& effect = incident.effect;
    const auto until = effect.until ? effect.until : incident.ended_at;
    const bool has_stalled = effect.level > model::Impact::kNone ||
                             ref_of(effect.rule, {}).kind == ProblemKind::kMonitorIsolated;
    if (incident.cluster == cluster && has_stalled &&
        (!until || since - *until <= kExpiresWithin) &&
        (last == nullptr || incident.started_at > last->started_at))
      last = &incident;
  }
  if (last == nullptr) return;
  last->expired_leases += leases;
  note_change(last->id);
}

}  // namespace etcdmon::alert
