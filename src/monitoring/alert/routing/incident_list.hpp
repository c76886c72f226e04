// alert/routing/incident_list.hpp: the incidents of all clusters, with their notes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "alert/problem/incident/incident_record.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::alert {

/// What the history says after the end of an incident. See model::IncidentAnalysis.
struct IncidentOutcome {
  std::string ended_by{};
  std::optional<model::ErrorBudget> budget{};
  std::optional<model::Diagnosis> restore{};  ///< the cause, which shows only afterwards
};

/// Keeps what the evaluations have decided, and what is added to it later.
///
/// Threads: the loop only.
class IncidentList {
 public:
  /// More ended incidents are kept only while they can be reopened.
  static constexpr std::size_t kMostEnded = 1'000;
  /// Of one incident.
  static constexpr std::size_t kMostNotes = 200;

  /// A known incident keeps its notes, and its outcome unless it was reopened.
  void put(IncidentRecord record, WallTime now);
  /// Errors: kNotFound: there is no such incident; kResourceExhausted: it has kMostNotes,
  /// and `note` does not accept a loss.
  Result<void> add_note(std::string_view id, model::IncidentNote note);
  /// Ignored unless there is such an incident, and it has ended.
  void set_outcome(std::string_view id, IncidentOutcome outcome);
  /// These are saved already, so they are not changes.
  void restore(std::vector<IncidentRecord> records);

  /// By id, here and below. nullptr: unknown.
  const IncidentRecord* find_record(std::string_view id) const;
  const model::Incident* find(std::string_view id) const;
  /// Open ones first, then the newest first. Valid until the next change.
  std::vector<const model::Incident*> all() const;
  /// Increases when all() changes.
  std::uint64_t version() const { return version_; }

  /// Since the last call, by id; nullopt: forgotten.
  using Changes = std::map<std::string, std::optional<IncidentRecord>>;
  Changes take_changes();
  bool has_changes() const { return !changed_.empty(); }

 private:
  void replace(IncidentRecord record);
  void note_change(const std::string& id);

  std::map<std::string, IncidentRecord, std::less<>> records_;  ///< by id
  std::set<std::pair<WallTime, std::string>> ended_;            ///< by time
  std::set<std::string> changed_;
  std::uint64_t version_ = 0;
};

}  // namespace etcdmon::alert
