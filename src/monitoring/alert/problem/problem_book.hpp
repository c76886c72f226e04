// alert/problem/problem_book.hpp: decides when each problem of a cluster begins and ends, how long
// it has lasted, and what explains it.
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

#include "alert/engine_state.hpp"
#include "alert/problem/problem_record.hpp"
#include "model/cluster_view.hpp"
#include "model/event.hpp"

namespace etcdmon::alert {

class IncidentBook;  // alert/incident/incident_book.hpp
struct RuleInput;    // alert/rule_input.hpp

/// It belongs to one engine, and has a record for each problem whose alerts fire or have resolved
/// lately.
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

 private:
  struct Entry {
    ProblemRecord record;
    std::optional<SteadyTime> forgotten_at{};  ///< if it is over
    std::optional<std::uint64_t> published{};  ///< its revision then; nullopt: never
    bool is_touched = false;                   ///< it is in `touched_`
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
  void note_departures(const Step& step);
  void note_members(const Step& step, Now now);
  void forget_old(Now now);
  std::vector<ProblemPtr> take_changes(Now now);
  Entry& entry_of(const model::Alert& alert);
  void touch(Entry& entry);
  std::vector<Entry*> built_in();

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
