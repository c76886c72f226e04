// alert/cause/cause_recorder.hpp: records each diagnosis with its start and end, for all views of
// the past.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "model/cluster_view.hpp"
#include "model/event.hpp"
#include "model/recorded_cause.hpp"

namespace etcdmon::alert {

struct LeadingWrites;
struct RisenReads;

/// The diagnoses of one cluster: the one of its status, and those of its alerts. Rises of writes
/// and reads are always recorded too, other observations only while a problem has no known cause.
///
/// Threads: one owner.
class CauseRecorder {
 public:
  /// A cause is recorded once it has held for this long, or is the first to explain an alert
  /// that fires.
  static constexpr std::chrono::seconds kHolds{10};
  /// A cause that returns within this time has not ended.
  static constexpr std::chrono::seconds kReturnsWithin{60};
  /// Ended records that are kept for recent().
  static constexpr std::size_t kMostEnded = 100;

  /// Call it with each view, once that has its alerts. Adds the starts and ends to `events`, with
  /// the times at which they happened.
  void note(const model::ClusterView& view, const model::Diagnosis& of_status,
            std::vector<model::Event>& events);
  /// For ClusterView::causes.
  const model::RecordedCausesPtr& current() const { return current_; }
  /// The current records and those that ended last, the oldest first. They change with current().
  std::vector<model::RecordedCause> recent() const;
  /// recent() has all records that began at this time or later.
  WallTime complete_since() const { return complete_since_.value_or(WallTime::max()); }
  /// Because the cluster is no longer monitored.
  void end_all(const std::string& cluster, std::vector<model::Event>& events);

  /// What a successor needs for restore(); nullopt: the last result is still good enough.
  std::optional<std::vector<model::RecordedCause>> take_unsaved(SteadyTime now);
  /// Each cause continues if it is found again soon. Otherwise it ends when it was last seen.
  void restore(std::vector<model::RecordedCause> saved, Now now);

 private:
  struct Entry {
    model::RecordedCause record{};
    SteadyTime first_found{};
    SteadyTime whole_at{};  ///< when it was last found on all of its members
    WallTime last_found{};
    SteadyTime ends_at{};    ///< unless it is found again
    double peak = 0;         ///< of an observation, whose record has the text of its peak
    bool is_found = false;   ///< in this step
    bool is_urgent = false;  ///< it need not hold
    bool is_recorded = false;
    bool may_continue = true;  ///< false: what is found now is a new one
  };

  /// A cause with other members, or another culprit, is a new record.
  Entry& found(const model::Diagnosis& diagnosis, Now now, model::RisenLoad load = {});
  /// The diagnosis of the recorded cause of which `part` names only some disks; nullptr: none.
  const model::Diagnosis* whole_of(const model::Diagnosis& part, SteadyTime now) const;
  void found_cause(model::Diagnosis diagnosis, const model::Alert* alert,
                   const model::ClusterView& view);
  void found_writes(const LeadingWrites& writes, Now now);
  void found_reads(const RisenReads& reads, Now now);
  void found_observations(const model::ClusterView& view);
  /// False: the entry is over.
  bool advance(Entry& entry, const model::ClusterView& view, std::vector<model::Event>& events);
  void note_change(const Entry& entry);
  void remember_ended(const model::RecordedCause& record);
  void publish();

  std::vector<Entry> entries_;
  std::vector<model::RecordedCause> ended_;
  std::optional<WallTime> complete_since_;
  model::RecordedCausesPtr current_;
  bool is_outdated_ = false;  ///< `current_`
  bool is_unsaved_ = false;
  SteadyTime saved_at_{};
  WallTime ended_rise_{};  ///< the start of the last rise of writes that is over
};

}  // namespace etcdmon::alert
