// alert/incident/situation.hpp: the facts that alerts state, and which of them are news to somebody
// who knows others. Pure. Nothing here reads the relations between rules, so a wrong relation can
// change how alerts are grouped, but not what is sent.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "alert/basis.hpp"
#include "alert/rule_topic.hpp"
#include "base/clock.hpp"
#include "model/alert.hpp"
#include "model/notification.hpp"

namespace etcdmon::alert {

/// Slowness is news again when it has grown by this factor since the last notification.
inline constexpr double kSlowdownAsNews = 3;

/// What one alert says about its cluster. It refers to the strings of that alert.
struct Fact {
  Topic topic = Topic::kOwn;
  std::string_view rule{};
  std::string_view subject{};  ///< empty: the cluster
  /// As a reader understands it: a slow disk also means slow requests.
  model::Impact impact = model::Impact::kNone;
  model::Severity severity = model::Severity::kInfo;
  double slowness = 0;  ///< its latency as a multiple of the limit; 0: it measures none
  WallTime since{};
  std::optional<WallTime> sent_at{};  ///< of the last notification that showed it
  bool is_current = true;             ///< its rule still finds it
  const Basis* basis = nullptr;       ///< of its present next step; nullptr: none that has lasted
  std::span<const std::string> sent_bases{};  ///< Basis::text of the steps that were sent
};

Fact fact_of(const model::NotifiedAlert& alert);
/// Only what the rule and the subject tell.
Fact fact_of(std::string_view rule, std::string_view subject);

/// Several rules, and the alerts of several members, may report one problem.
bool is_same_problem(const Fact& one, const Fact& other);
/// Other problems cause it, and it usually ends soon after them.
bool is_consequence(const Fact& fact);

/// Facts about one cluster: what holds now, or what a channel was sent.
using Situation = std::vector<Fact>;

/// Why a fact is news. docs/reference/routing.md has the same table.
enum class Reason : std::uint8_t {
  kNewProblem,
  kMemberLost,
  kImpactRises,
  kSeverityRises,
  kMuchSlower,
  kAnswerChanged,  ///< another cause, culprit or remedy
};

/// nullopt: somebody who knows `known` would learn nothing from the fact.
std::optional<Reason> reason_to_send(const Fact& fact, const Situation& known);
/// Whether the fact has another cause, culprit or remedy than the reader was sent for it.
bool revises(const Fact& fact, const Situation& known);
/// Whether the end of a fact is news while `present` holds: its problem is gone, or applications
/// can do more again.
bool is_over(const Fact& ended, const Situation& present);

/// Whether a reader who knows `cause` expects `effect`, with its impact.
bool accounts_for(const Fact& cause, const Fact& effect);
/// Whether `effect` may outlast `cause` by itself, since its measurement covers some time.
bool fades_after(const Fact& cause, const Fact& effect);
/// The part of a notified fact that can still account for others. The slow disk of a member that is
/// down accounts for nothing.
std::optional<Fact> what_still_holds(Fact fact, model::Evidence evidence);
/// How close a database is to being full, from 1 (it grows) to 3 (it is full); 0: another problem.
int filling_stage(const Fact& fact);
/// Whether two facts are the same kind of problem, also if they concern different members.
bool is_same_kind(const Fact& one, const Fact& other);
/// Whether a new alert must join the incident of one that fires: both report one problem, or one
/// outage.
bool belongs_to(const Fact& added, const Fact& firing);

}  // namespace etcdmon::alert
