// alert/incident/incident_book.hpp: which alerts belong to one incident.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "alert/incident/join_reason.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "model/alert.hpp"
#include "model/incident.hpp"
#include "promql/label_matcher.hpp"

namespace etcdmon::alert {

/// An incident with what a restart must not forget.
struct IncidentRecord {
  model::Incident incident;
  promql::Labels
      opened_by;  ///< the labels of the alert that opened it: they decide its group of messages
};

/// An incident is a set of problems that share a cause, or of outages that overlap. An alert that
/// begins to fire joins the incident to which it has the strongest JoinReason, or else opens one.
///
/// Pure but for its state. Threads: the loop only.
class IncidentBook {
 public:
  /// The same kind of problem continues an incident if it fires this soon after the end.
  static constexpr std::chrono::minutes kReopens{10};
  /// Ended incidents that are listed.
  static constexpr std::size_t kMostEnded = 1'000;
  /// Of one incident.
  static constexpr std::size_t kMostNotes = 200;

  /// The alert fires, or fires with another severity or text. If it fires anew for the next fault,
  /// it
  /// leaves its incident.
  const IncidentRecord& put(const model::Alert& alert, Now now);
  /// The same for an alert that has fired before, and usually has only a new value.
  void update(const model::Alert& alert, Now now);
  void resolve(const model::Alert& alert, Now now);
  /// A time without quorum, which may be too short for an alert. It counts for the incident that
  /// QuorumLost would join, even if that one opens only later.
  void note_outage(const std::string& cluster, model::Outage outage);
  /// They count for the last incident that slowed or stopped requests until shortly before `since`.
  void add_expired_leases(std::string_view cluster, std::int64_t leases, WallTime since);
  /// Ids of alerts that belong to another incident since the last call: those of which the cause
  /// has ended, and that the alert of the last put() explains.
  std::vector<std::string> take_moved() { return std::exchange(moved_, {}); }
  /// Of an alert that fires. nullptr: there is none.
  const IncidentRecord* of(std::string_view alert_id) const;

  /// The id of the open incident that the alert belongs to. Empty: there is none.
  std::string open_incident_of(std::string_view alert_id) const;

  /// By id. nullptr: unknown.
  const model::Incident* find(std::string_view id) const;
  /// Open ones first, then the newest first. Valid until the next change.
  std::vector<const model::Incident*> all() const;
  /// Increases when all() changes.
  std::uint64_t version() const { return version_; }

  /// Errors: kNotFound: there is no such incident; kResourceExhausted: it has kMostNotes.
  Result<void> add_note(std::string_view id, model::IncidentNote note);
  /// Ignored if there is no such incident.
  void set_analysis(std::string_view id, model::IncidentAnalysis analysis);

  /// Before the first put(), which must follow for all alerts that still fire; then end_missing().
  void restore(std::vector<IncidentRecord> records);
  /// Ends incidents of which no alert fires any more.
  void end_missing(Now now);

  /// Since the last call, by id; nullopt: forgotten.
  using Changes = std::map<std::string, std::optional<IncidentRecord>>;
  Changes take_changes();

 private:
  struct Part {
    std::string incident;  ///< its id
    Problem problem{.fires = false};
    std::optional<WallTime> fired_at{};
    bool is_restored = false;  ///< it was saved as part of its incident, and put() is still to come
    std::optional<WallTime> stops_writes_since{};  ///< if it does now
  };
  struct Match {
    JoinReason reason = JoinReason::kNone;
    std::string incident{};  ///< its id
  };
  struct Entry {
    IncidentRecord record;
    std::size_t firing = 0;  ///< the number of its alerts that fire
  };
  using Parts = std::map<std::string, Part, std::less<>>;

  Part& join(const model::Alert& alert, std::string_view left, Now now);
  Match best_match(const std::string& cluster, const std::string& alert_id, const Problem& added,
                   std::string_view left = {}) const;
  JoinReason reason_to_join(const std::string& known_id, const Problem& added) const;
  void name_after(const model::Alert& alert, bool is_news, model::Incident& incident) const;
  Entry& open(const model::Alert& alert, Now now);
  void move(const std::string& alert_id, Part& part, Entry& to);
  void take_consequences(const model::Alert& cause, Now now);
  void count(Entry& entry, Part& part, bool fires);
  void count_outage(const model::Alert& alert, Part& part, model::Incident& incident);
  void claim_outages(const model::Alert& alert, model::Incident& incident);
  void end(Entry& entry, Now now);
  void forget_old(Now now);
  void note_change(const std::string& id);

  std::map<std::string, Entry, std::less<>> entries_;  ///< by id
  Parts parts_;  ///< by alert id: those that fire, and those of incidents that can be reopened
  /// Ids of the alerts in `parts_` that built-in rules have raised, by cluster.
  std::map<std::string, std::set<std::string>> built_in_;
  std::set<std::pair<SteadyTime, std::string>> reopenable_;  ///< have just ended; by time
  std::set<std::pair<WallTime, std::string>> ended_;         ///< for good; by time
  std::map<std::string, model::Outages> unclaimed_;          ///< without an incident; by cluster
  std::set<std::string> changed_;
  std::vector<std::string> moved_;
  std::uint64_t version_ = 0;
};

}  // namespace etcdmon::alert
