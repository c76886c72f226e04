// alert/routing/notified_problem.hpp: problems as the readers of a channel know them, and which
// changes are news to them. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "alert/basis.hpp"
#include "alert/cause/explains.hpp"
#include "model/notification.hpp"

namespace etcdmon::alert {

/// Slowness is news again when it has grown by this factor since the last notification.
inline constexpr double kSlowdownAsNews = 3;

/// The problem of an alert in a message. It refers to the strings of that alert.
struct NotifiedProblem : ProblemRef {
  /// As a reader understands it: a slow disk also means slow requests.
  model::Impact impact = model::Impact::kNone;
  model::Severity severity = model::Severity::kInfo;
  double slowness = 0;  ///< its latency as a multiple of the limit; 0: it measures none
  std::string_view incident{};
  std::optional<WallTime> sent_at{};  ///< of the last notification that showed it
  bool is_current = true;             ///< its rule still finds it
  const Basis* basis = nullptr;       ///< of its present next step; nullptr: none that has lasted
  std::span<const std::string> sent_bases{};  ///< Basis::text of the steps that were sent
};
NotifiedProblem notified_problem_of(const model::NotifiedAlert& alert);
/// Those of one cluster: what holds now, or what a channel was sent.
using NotifiedProblems = std::vector<NotifiedProblem>;

inline bool is_consequence(const ProblemRef& problem) {
  return kinds::kConsequences.has(problem.kind);
}

/// Why a problem is news. docs/reference/routing.md has the same table.
enum class Reason : std::uint8_t {
  kNewProblem,
  kMemberLost,
  kImpactRises,
  kSeverityRises,
  kMuchSlower,
  kAnswerChanged,  ///< another cause, culprit or remedy
};

/// Whether a pager must ring: the problem is new or worse, and not only measured or explained anew.
inline bool needs_new_page(std::optional<Reason> reason) {
  return reason && reason != Reason::kMuchSlower && reason != Reason::kAnswerChanged;
}

/// nullopt: somebody who knows `known` would learn nothing from the problem.
std::optional<Reason> reason_to_send(const NotifiedProblem& problem, const NotifiedProblems& known);
/// Whether the problem has another cause, culprit or remedy than the reader was sent for it.
bool revises(const NotifiedProblem& problem, const NotifiedProblems& known);
/// Whether the end of an alert is news while `present` holds: its problem is gone, or applications
/// can do more again.
bool is_over(const NotifiedProblem& ended, const NotifiedProblems& present);

/// Whether a reader who knows `cause` expects `effect`, with its impact.
bool accounts_for(const NotifiedProblem& cause, const NotifiedProblem& effect);
/// Whether `effect` may outlast `cause` by itself, since its measurement covers some time.
bool fades_after(const NotifiedProblem& cause, const NotifiedProblem& effect);
/// The part of a notified problem that can still account for others. The slow disk of a member that
/// is down accounts for nothing.
std::optional<NotifiedProblem> what_still_holds(NotifiedProblem problem, model::Evidence evidence);

/// Puts the alerts in the order of the headline, except that those which another one accounts for
/// come last. Stable.
void sort_like_headline(std::vector<const model::NotifiedAlert*>& alerts);

}  // namespace etcdmon::alert
