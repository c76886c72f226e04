// alert/problem/incident/incident_book.hpp: which problems belong to one incident, and what caused
// it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "alert/cause/cause_recorder.hpp"
#include "alert/engine/engine_state.hpp"
#include "alert/problem/incident/incident_record.hpp"
#include "alert/problem/incident/join_reason.hpp"
#include "alert/problem/problem_change.hpp"
#include "base/clock.hpp"
#include "model/alert.hpp"

namespace etcdmon::alert {

/// An incident is a set of problems that share a cause, or of outages that overlap. An alert that
/// begins to fire joins the incident to which it has the strongest JoinReason, or else opens one.
///
/// The ProblemBook decides when a problem begins and ends, and what its cause is.
///
/// It belongs to one engine, and has the incidents that are open or can be reopened. Notes and the
/// ended ones are in the IncidentList, which gets its changes.
///
/// Pure but for its state. Threads: one owner.
class IncidentBook {
 public:
  /// `changes`: what ProblemBook::follow() has made of the `events`. Sets Alert::incident in the
  /// events, and returns the alerts for Engine::set_incidents().
  IncidentIds step(std::span<const ProblemChange> changes, std::span<model::AlertEvent> events,
                   Now now);
  /// Chooses the causes of the incidents for which something has changed. An incident keeps the one
  /// that it has when it ends.
  void find_causes(const EngineState& alerts, const CauseRecorder& causes);
  /// The incidents that have changed since the last call, or whose alerts had an event.
  std::vector<IncidentRecord> take_changes();

  /// A time without quorum, which may be too short for an alert. It counts for the incident that
  /// QuorumLost would join, even if that one opens only later.
  void note_outage(const std::string& cluster, model::Outage outage);
  /// They count for the last incident that slowed or stopped requests until shortly before `since`.
  void add_expired_leases(std::string_view cluster, std::int64_t leases, WallTime since);

  /// Of an alert that fires, or has just resolved. nullptr: there is none.
  const IncidentRecord* of(std::string_view alert_id) const;
  /// By id. nullptr: unknown.
  const model::Incident* find(std::string_view id) const;
  /// What a successor needs for restore().
  std::vector<IncidentRecord> open_incidents() const;
  /// Continues the `open` incidents from before a restart, and ends those of which no alert fires.
  /// `firing`: from ProblemBook::resume(). Returns the incident of each of them.
  IncidentIds restore(std::vector<IncidentRecord> open, std::span<const ProblemChange> firing,
                      Now now);

 private:
  /// A problem in an incident, as its last ProblemChange has described it.
  struct Member {
    std::string incident;  ///< its id
    Problem problem{.fires = false};
    std::optional<WallTime> outage_since{};
    bool is_restored =
        false;  ///< it was saved with its incident, and its ProblemChange is still to come
  };
  struct Match {
    JoinReason reason = JoinReason::kNone;
    std::string incident{};  ///< its id
  };
  struct Entry {
    IncidentRecord record;
    std::size_t firing = 0;  ///< the number of its alerts that fire
  };

  void put(const ProblemChange& change, std::string_view left, Now now);
  void update(const ProblemChange& change, Now now);
  void resolve(const ProblemChange& change, Now now);
  void copy_times(const ProblemChange& change, Member& member);
  Member& join(const ProblemChange& change, std::string_view left, Now now);
  bool has_other_source(const std::string& cluster, const Problem& counted) const;
  Match best_match(const std::string& cluster, const Problem& added,
                   std::string_view left = {}) const;
  JoinReason reason_to_join(const std::string& known_id, const Problem& added) const;
  void name_after(const ProblemChange& change, bool is_news, model::Incident& incident) const;
  Entry& open(const model::Alert& alert, Now now);
  void move(const std::string& alert_id, Member& member, Entry& to);
  void take_consequences(const model::Alert& cause, Now now);
  void add_outage(const ProblemChange& change, model::Incident& incident) const;
  void claim_outages(const Problem& problem, model::Incident& incident);
  void end(Entry& entry, Now now);
  void forget_old(Now now);
  void note_change(const std::string& id);

  std::map<std::string, Entry, std::less<>> entries_;  ///< by id
  /// By alert id: those that fire, and those of incidents that can be reopened.
  std::map<std::string, Member, std::less<>> members_;
  /// Ids of the alerts in `members_` that built-in rules have raised, by cluster.
  std::map<std::string, std::set<std::string>> built_in_;
  std::set<std::pair<SteadyTime, std::string>> reopenable_;  ///< have just ended; by time
  std::map<std::string, model::Outages> unclaimed_;          ///< without an incident; by cluster
  std::set<std::string> changed_;                            ///< for take_changes()
  std::set<std::string> unexplained_;                        ///< for find_causes()
  model::RecordedCausesPtr known_causes_;                    ///< at the last find_causes()
  /// Ids of the alerts that have joined another incident in this step.
  std::vector<std::string> moved_;
};

}  // namespace etcdmon::alert
