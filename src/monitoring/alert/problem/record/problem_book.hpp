// alert/problem/record/problem_book.hpp: decides when each problem of a cluster begins and ends,
// how long it has lasted, and what explains it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "alert/engine/engine_state.hpp"
#include "alert/problem/first_look.hpp"
#include "alert/problem/occurrences.hpp"
#include "alert/problem/problem_change.hpp"
#include "alert/problem/record/problem_record.hpp"
#include "model/cluster_view.hpp"
#include "model/event.hpp"

namespace etcdmon::alert {

class IncidentBook;  // alert/problem/incident/incident_book.hpp
struct RuleInput;    // alert/rules/rule_input.hpp

/// It belongs to one engine, and has a record for each problem whose alerts fire or have resolved
/// lately. An evaluation calls it in this order:
///
///     date()    before the rules  what the monitor has not seen
///     follow()  after the engine  for incidents
///     note()    with the view     for the status and the event log
///     step()    last              for notifications
///
/// Alerts that are not about a judged cluster need only follow() and step().
///
/// Pure but for its state. Threads: one owner.
class ProblemBook {
 public:
  /// Thousands of users' alerts may have new values at once. The rest follow in the next steps.
  static constexpr std::size_t kMostValuesAtOnce = 250;

  ProblemBook() = default;
  ~ProblemBook() = default;
  ProblemBook(ProblemBook&&) = default;
  ProblemBook& operator=(ProblemBook&&) = default;

  /// Call it with each judgement. Sets Assessment::first_look, and dates the verdicts that continue
  /// a saved problem from its start. Returns the blind spot for the event log, once the first look
  /// is over.
  std::optional<BlindSpot> date(model::Assessment& assessment);

  /// `alerts`: after the `events`. Returns the changes in the order in which they happened.
  std::vector<ProblemChange> follow(std::span<const model::AlertEvent> events,
                                    const EngineState& alerts, Now now) {
    return firing_.follow(events, alerts, now);
  }

  /// Call it once the view has its alerts and its maintenance. Sets ClusterView::problems, and
  /// returns the occurrences that are complete, for the event log.
  std::vector<Problem> note(model::ClusterView& view);
  /// What the last note() has found in its view. Those that have ended have `until`.
  const std::vector<Problem>& reported() const { return reported_; }

  /// The result of one step of the engine.
  struct Step {
    std::span<const model::AlertEvent> events{};
    const EngineState& alerts;
    const IncidentBook& incidents;  ///< has followed the step
    /// With the alerts. nullptr, here and below: they are not about a cluster that is judged.
    const model::ClusterView* view = nullptr;
    const RuleInput* input = nullptr;
    std::span<const model::Event> changes{};  ///< of the cluster
  };
  /// Returns the records that have changed. A problem whose alerts have disappeared without an
  /// event is over.
  std::vector<ProblemPtr> step(const Step& step, Now now);

  /// A record from before a restart. The next step returns it.
  void restore(const ProblemRecord& saved);
  /// The alerts that fired before a restart, the oldest first, for IncidentBook::restore().
  std::vector<ProblemChange> resume(const EngineState& alerts, Now now) {
    return firing_.resume(alerts, now);
  }
  /// Begins the first look. `watched_until`: nullopt if the cluster was never watched before.
  void restore(SavedProblems saved, std::optional<WallTime> watched_until, Now now);
  /// For a single check: all problems that it finds may have begun earlier.
  void look_only_once(Now now) { look_ = FirstLook::without_end(now); }
  /// For restore(); nullopt: the last result is still good enough. While a problem is young, this
  /// also returns a result every few seconds, so that a crash loses little of its length.
  std::optional<SavedProblems> take_unsaved(Now now) { return occurrences_.take_unsaved(now); }

 private:
  struct Entry {
    ProblemRecord record;
    std::optional<SteadyTime> forgotten_at{};  ///< if it is over
    ProblemPtr published{};                    ///< as step() has last returned it
    bool is_touched = false;                   ///< it is in `touched_`

    bool has_news() const { return !published || may_be_news(*published, record); }
  };
  struct Known {
    Entry* entry = nullptr;
    model::AlertPtr shown{};  ///< AlertRecord::shown, when it was last read
  };

  void note_resolved(const model::Alert& alert, const Step& step, Now now);
  void follow_alerts(const Step& step, Now now);
  void note_not_firing(const std::string& id, Entry& entry, bool is_pending, const Step& step,
                       Now now);
  void note_firing(const AlertRecord& fired, const Step& step, Now now);
  void judge_built_in(const Step& step, Now now);
  void judge_firing(const AlertRecord& fired, ProblemRecord& record, Report& report,
                    const Step& step, Now now);
  void note_departures(const Step& step);
  void note_members(const Step& step, Now now);
  void forget_old(Now now);
  std::vector<ProblemPtr> take_changes(Now now);
  Entry& entry_of(const model::Alert& alert);
  void touch(Entry& entry);
  std::vector<Entry*> built_in();

  std::optional<FirstLook> look_;  ///< nullopt: the monitor has missed nothing
  FiringProblems firing_;
  Occurrences occurrences_;
  std::vector<Problem> reported_;
  /// Users' problems come last. The entries do not move, also if the book does.
  std::map<std::pair<bool, ProblemKey>, Entry> entries_;
  std::map<std::string, Known> known_;  ///< by alert id: all that have a report
  std::vector<Entry*> touched_;         ///< since the last step
  std::set<std::pair<SteadyTime, std::pair<bool, ProblemKey>>> over_;  ///< by when it is forgotten
  /// The list of which all alerts have been read; nullopt: some have not.
  std::optional<model::AlertList> read_;
  std::optional<std::vector<std::string>> missing_;  ///< members, at the last step
  WallTime missing_since_{};
};

}  // namespace etcdmon::alert
