#include "alert/routing/incident_list.hpp"

#include <algorithm>
#include <functional>
#include <tuple>

#include <fmt/format.h>

namespace etcdmon::alert {

void IncidentList::put(IncidentRecord record, WallTime now) {
  auto& incident = record.incident;
  if (const auto* const known = find_record(incident.id)) {
    incident.notes = known->incident.notes;
    if (const auto& before = known->incident.analysis;
        before && incident.ended_at && incident.ended_at == known->incident.ended_at) {
      auto& analysis = incident.analysis ? *incident.analysis : incident.analysis.emplace();
      analysis.ended_by = before->ended_by;
      analysis.budget = before->budget;
      if (before->is_restore()) analysis.cause = before->cause;
    }
    if (record == *known) return;
  }
  note_change(incident.id);
  replace(std::move(record));
  while (ended_.size() > kMostEnded && ended_.begin()->first + kIncidentReopens <= now) {
    const auto id = ended_.extract(ended_.begin()).value().second;
    records_.erase(id);
    note_change(id);
  }
}

void IncidentList::replace(IncidentRecord record) {
  auto& kept = records_[record.incident.id];
  const auto& incident = kept.incident;
  if (incident.ended_at) ended_.erase({*incident.ended_at, incident.id});
  kept = std::move(record);
  if (incident.ended_at) ended_.emplace(*incident.ended_at, incident.id);
}

Result<void> IncidentList::add_note(std::string_view id, model::IncidentNote note) {
  const auto found = records_.find(id);
  if (found == records_.end())
    return Error{ErrorCode::kNotFound, fmt::format("there is no incident \"{}\"", id)};
  auto& notes = found->second.incident.notes;
  // An incident is acknowledged by acknowledging each of its alerts.
  if (!notes.empty() && notes.back() == note) return {};
  if (notes.size() >= kMostNotes && note.accepted_loss.empty())
    return Error{ErrorCode::kResourceExhausted,
                 fmt::format("incident {} has {} notes, which is the maximum", id, kMostNotes)};
  notes.push_back(std::move(note));
  note_change(found->first);
  return {};
}

void IncidentList::set_outcome(std::string_view id, IncidentOutcome outcome) {
  const auto found = records_.find(id);
  if (found == records_.end() || !found->second.incident.ended_at) return;
  auto& known = found->second.incident.analysis;
  auto analysis = known.value_or(model::IncidentAnalysis{});
  analysis.ended_by = std::move(outcome.ended_by);
  analysis.budget = outcome.budget;
  if (outcome.restore) analysis.cause = *std::move(outcome.restore);
  if (known == analysis) return;
  known = std::move(analysis);
  note_change(found->first);
}

void IncidentList::restore(std::vector<IncidentRecord> records) {
  ++version_;
  for (auto& record : records) replace(std::move(record));
}

const IncidentRecord* IncidentList::find_record(std::string_view id) const {
  const auto found = records_.find(id);
  return found == records_.end() ? nullptr : &found->second;
}

const model::Incident* IncidentList::find(std::string_view id) const {
  const auto* const record = find_record(id);
  return record == nullptr ? nullptr : &record->incident;
}

std::vector<const model::Incident*> IncidentList::all() const {
  std::vector<const model::Incident*> all;
  all.reserve(records_.size());
  for (const auto& [id, record] : records_) all.push_back(&record.incident);
  std::ranges::sort(all, std::greater(), [](const model::Incident* incident) {
    return std::tuple(!incident->ended_at, incident->started_at);
  });
  return all;
}

IncidentList::Changes IncidentList::take_changes() {
  Changes changes;
  for (const auto& id : std::exchange(changed_, {})) {
    const auto* const record = find_record(id);
    changes.emplace(id, record == nullptr ? std::nullopt : std::optional(*record));
  }
  return changes;
}

void IncidentList::note_change(const std::string& id) {
  changed_.insert(id);
  ++version_;
}

}  // namespace etcdmon::alert
