// alert/rules/explains.hpp: answers "does A explain B?" for incidents, notifications, causes and
// timelines. Pure.
//
// A is a problem or a diagnosed cause. It explains the problem B only if the table says that its
// kind can produce B, the members fit, and the times fit. Nearness in time alone is never enough.
#pragma once

#include <optional>
#include <string_view>

#include "alert/rules/problem_kind.hpp"
#include "base/clock.hpp"
#include "model/alert.hpp"
#include "model/recorded_cause.hpp"

namespace etcdmon::alert {

/// A problem that rules measure over a minute may begin this long after the end of its cause.
inline constexpr std::chrono::seconds kMeasuredWithin{75};
/// Until a problem is this old, another diagnosis corrects its first one.
inline constexpr std::chrono::seconds kCorrectedWithin{90};
/// A problem that an outage hides is last seen at most this long before the outage begins.
inline constexpr std::chrono::seconds kHiddenWithin{5};

/// What the table needs to know about a problem. The strings belong to the caller.
struct ProblemRef {
  ProblemKind kind = ProblemKind::kOther;
  std::string_view rule{};
  std::string_view subject{};  ///< as in model::Alert; empty if the problem is the cluster's
  WallTime since{};
  std::optional<WallTime> until{};  ///< when it stopped being true; nullopt: it continues
  std::string_view alert{};         ///< the id of its alert; empty: not known
};
ProblemRef ref_of(std::string_view rule, std::string_view subject, WallTime since = {},
                  std::optional<WallTime> until = {}, std::string_view alert = {});

/// Whether both are the same kind of problem, on any members.
bool is_same_kind(const ProblemRef& one, const ProblemRef& other);
/// Several rules, and the alerts of several members, may report one problem. Ignores the times.
bool is_same_problem(const ProblemRef& one, const ProblemRef& other);
/// As CauseKey::agrees_with(), but on the same members.
bool is_same_cause(const model::CauseKey& one, const model::CauseKey& other);
/// Whether `found` is the link that recovers last, of a member that is `known` to be cut off.
bool is_healing(const model::CauseKey& known, const model::CauseKey& found);

bool explains(const ProblemRef& cause, const ProblemRef& effect);
/// A cause that was diagnosed for the problem's own alert may have been found at any time during
/// the problem.
bool explains(const model::RecordedCause& cause, const ProblemRef& effect);

/// The first half of explains(): whether the kinds and members fit, at any time.
bool can_produce(const ProblemRef& cause, const ProblemRef& effect);
bool can_produce(const model::CauseKey& cause, std::string_view rule, std::string_view subject);
/// Whether the cause can produce the problem for as long as it lasts. A member that stops makes
/// requests fail only at first.
bool sustains(const model::CauseKey& cause, std::string_view rule, std::string_view subject);
/// Whether a cause that fires after its effect joins the incident of that effect. A failure does
/// not join the incident of a mere symptom: pagers would not page anyone for it.
bool joins_its_effect(const ProblemRef& cause, const ProblemRef& effect);
/// Whether the table has any diagnosed cause for the problems of this rule.
bool has_causes(std::string_view rule);

}  // namespace etcdmon::alert
