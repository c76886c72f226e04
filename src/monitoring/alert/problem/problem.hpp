// alert/problem/problem.hpp: something that is wrong with a cluster, and since when.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "alert/rules/explains.hpp"
#include "alert/rules/impact.hpp"
#include "base/clock.hpp"
#include "model/diagnosis.hpp"
#include "model/headline.hpp"
#include "model/state.hpp"
#include "model/verdict.hpp"

namespace etcdmon::alert {

/// What applications notice of other problems.
enum class OtherEffect : std::uint8_t {
  kUnknown,
  kNone,
  kSlow,
  kElection,
  kFailingRequests,
  kPossibleFailure,
  kFailure,
  kUnreadAlarms,  ///< so writes may be refused
  kUnproven,      ///< nothing shows that requests work
};

/// Of all alerts of an incident, which may have had more impact than its worst problem.
struct IncidentTotals {
  model::Impact impact = model::Impact::kNone;
  Duration without_writes{0};
};

/// Why members are not available although their processes run.
enum class StartProgress : std::uint8_t { kNone, kStarting, kCannotJoin };

/// Something that is wrong with a cluster, from `since` until it stops being true. Its alert fires
/// later and resolves later, so it may still fire after `until`.
struct Problem {
  HeadlineKind kind = HeadlineKind::kOther;
  std::string rule{};      ///< a rule or a check
  std::string subject{};   ///< as in Alert
  std::string alert_id{};  ///< of the alert that reports it, or will; empty: there is none
  std::string incident{};  ///< as in Alert
  const Meaning* meaning = nullptr;  ///< of a built-in rule
  model::Severity severity = model::Severity::kWarning;
  std::vector<std::string> members{};  ///< those that the problem concerns, by name
  std::optional<WallTime> since{};
  std::optional<WallTime> until{};    ///< nullopt: it lasts
  std::optional<WallTime> expires{};  ///< of the certificate that it concerns
  Duration paused{0};                 ///< how long it was over since it began
  std::optional<double> limit{};      ///< seconds that slow requests exceed
  std::string summary{};              ///< of the alert
  bool fires = true;                  ///< false: no alert has fired for it
  /// The diagnosis that implies it, if no rule reports it; otherwise null.
  std::shared_ptr<const model::Diagnosis> cause{};
  /// The cause that was diagnosed for its alert; nullopt: not known, or only possible.
  std::optional<model::CauseKey> confirmed_cause{};
  bool is_hidden = false;  ///< as Evidence::kHidden: it may continue, but explains nothing
  /// Its members may only be slow, or may work although the monitor cannot reach them.
  bool is_unproven = false;
  StartProgress start = StartProgress::kNone;  ///< of all of its members
  /// Stands for its impact if applications do not notice this problem.
  OtherEffect otherwise = OtherEffect::kNone;
  IncidentTotals of_incident{};
  std::string_view method{};  ///< that has most of the failed requests; empty: none
  /// As in Verdict. Without a view of the cluster, it is assumed for DataLost.
  bool is_data_at_risk = false;
  bool is_repaired = false;          ///< of a CORRUPT alarm: the members have the same data again
  bool is_planned = false;           ///< a maintenance causes it, so it is only recorded
  bool is_start_unobserved = false;  ///< as in Alert: it began at `since` or earlier
  bool is_end_unobserved = false;    ///< as in Alert: it lasted at least until `until`
  std::optional<WallTime> returned_at{};            ///< as in Alert
  model::State member_state = model::State::kDown;  ///< as in Alert

  /// Its length is a lower bound.
  bool has_blind_spot() const { return is_start_unobserved || is_end_unobserved; }
};

/// The problems of a cluster at one moment. Both lists begin with the worst.
struct Problems {
  std::vector<Problem> present;
  /// Each has `until`, but its alert may still fire. They never lead while a problem is present.
  std::vector<Problem> ended;
};

/// A problem with only the fields that follow from its rule and subject.
Problem problem_of(std::string_view rule, std::string_view subject, model::Severity severity,
                   WallTime since);
/// For a problem that is over: corrects its kind by Alert::member_state.
void add_past_state(model::State state, Problem& problem);
/// Estimates when a problem ended, for alerts that were saved without that time.
WallTime estimated_end(std::string_view rule, WallTime resolved_at);

ProblemRef ref_of(const Problem& problem);
/// Whether its confirmed cause says more than its symptoms do.
bool has_root_cause(const Problem& problem);
bool causes_differ(const Problem& one, const Problem& other);
/// The first diagnosis of a problem may be corrected. If its alert has another cause after that,
/// then `current` is a new problem that keeps the alert of `earlier` firing.
bool is_next_fault(const Problem& current, const Problem& earlier, WallTime now);

/// Whether the alerts of this rule only ask for the approval of a step.
bool is_proposal(std::string_view rule);
/// Whether a problem happened at one moment, like a deletion or the expiry of leases.
bool is_loss(const Problem& problem);
model::Impact level_of(const Problem& problem);

}  // namespace etcdmon::alert
