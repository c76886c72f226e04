// alert/headline/problem.hpp: the table of headlines: what each kind of problem means for
// applications.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "alert/rule.hpp"
#include "base/clock.hpp"
#include "model/headline.hpp"
#include "model/verdict.hpp"

namespace etcdmon::alert {

inline constexpr std::string_view kApplicationsWork = "Applications work.";
inline constexpr std::string_view kOthersAffect = "Another problem is affecting applications.";

/// Of members that are not available although their processes run.
enum class StartProgress : std::uint8_t { kNone, kStarting, kCannotJoin };

struct Problem {
  ProblemKind kind = ProblemKind::kOther;
  std::string_view rule{};           ///< a rule or a check
  const Meaning* meaning = nullptr;  ///< of a built-in rule
  model::Severity severity = model::Severity::kWarning;
  std::vector<std::string> members{};  ///< those that the problem concerns, by name
  std::optional<WallTime> since{};
  std::optional<WallTime> until{};  ///< when an announced problem begins: a certificate expires
  Duration paused{0};               ///< how long it was over since then
  std::optional<double> limit{};    ///< seconds that slow requests exceed
  std::string_view summary{};       ///< of the alert
  bool fires = true;                ///< false: its alert is still pending
  /// Its members may only be slow, or may work although the monitor cannot reach them.
  bool is_unproven = false;
  StartProgress start = StartProgress::kNone;  ///< of all of its members
  /// The impact of a problem that applications do not notice; empty: not known.
  std::string_view otherwise = kApplicationsWork;
  /// Of all alerts of its incident, which may have had more impact than this problem.
  model::Impact worst_of_incident = model::Impact::kNone;
  Duration without_writes{0};  ///< the total of all outages of its incident
  std::string_view method{};   ///< that has most of the failed requests; empty: none
};

/// What the name and the subject of an alert tell; the state of the cluster may tell more.
ProblemKind kind_of(std::string_view rule, std::string_view subject);
/// The member that a subject names: "infra2" of "infra2 client url".
std::string member_in(std::string_view subject);

model::Impact level_of(const Problem& problem);
model::Tone tone_of(const Problem& problem);
/// Whether two kinds have the same text, so that they are one problem.
bool have_same_text(ProblemKind a, ProblemKind b);

model::Headline describe(const Problem& problem);
/// The problem is over, but its alert still fires.
model::Headline describe_recovery(const Problem& problem);
model::Headline describe_end(const Problem& problem, WallTime ended);
/// Adds "30 leases expired." to the impact, unless there are none.
model::Headline with_expired_leases(model::Headline headline, std::int64_t leases);

}  // namespace etcdmon::alert
