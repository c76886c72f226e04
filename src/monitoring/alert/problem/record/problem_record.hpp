// alert/problem/record/problem_record.hpp: a problem as the ProblemBook has recorded it.
// Notifications are made from these records alone.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "alert/engine/step_key.hpp"
#include "alert/problem/rank.hpp"
#include "alert/rules/problem_key.hpp"
#include "base/clock.hpp"
#include "model/alert.hpp"
#include "model/notification.hpp"
#include "model/outages.hpp"

namespace etcdmon::alert {

/// Slowness is news again when it has grown by this factor since the last notification.
inline constexpr double kSlowdownAsNews = 3;

enum class Phase : std::uint8_t {
  kPresent,
  kUnobserved,  ///< it is not found, but nothing shows that it has ended
  kHidden,      ///< a worse problem hides it: no request is slow without a quorum
  kEnding,      ///< it has stopped, and its alert resolves unless it returns
  /// Its alert has resolved, but is pending again, or the text of its end is untrue at present.
  kUnconfirmed,
  kOver,
};

/// How bad a problem is.
struct Stage {
  /// As a reader understands it: a slow disk also means slow requests.
  model::Impact impact = model::Impact::kNone;
  model::Severity severity = model::Severity::kInfo;
  double slowness = 0;     ///< its latency as a multiple of the limit; 0: it measures none
  bool is_absent = false;  ///< a member is away, and does not just keep failing

  bool operator==(const Stage&) const = default;
};
Stage stage_of(const model::Alert& alert);

/// What another alert of the same cluster means for a report.
struct Relation {
  ProblemKey key;  ///< of the other alert's problem
  std::string alert_id;
  /// A reader who knows the other problem expects this one, with at most this impact.
  std::optional<model::Impact> explains{};
  /// A message about the other alert names this problem, if this one has begun by then.
  bool names = false;
  /// While the other alert holds, this one needs neither a sentence nor an end of its own.
  bool includes = false;
  bool comes_first = false;     ///< in a message that has both
  bool gives_severity = false;  ///< this problem is critical only because of the other one
  bool gives_answer = false;    ///< the other problem is the answer to this one
  bool can_bring_back = false;  ///< it comes and goes, so the end of this one is no repair
  bool is_its_outage = false;   ///< it is an outage that this problem can have caused

  bool operator==(const Relation&) const = default;
};

/// The incident of a report.
struct IncidentPlace {
  std::string key{};
  std::string id{};
  /// The first key of its page. Empty: `key`. An emergency does not share a page with lesser
  /// problems, so that its page is resolved when it ends.
  std::string page{};
  SharedValue<std::map<std::string, std::string>> opened_by{};  ///< as in IncidentRecord
  bool is_cause = false;

  const std::string& first_page() const { return page.empty() ? key : page; }
};

/// What one alert says about a problem. Routes and silences select alerts, so a reader may receive
/// only some reports of a problem.
struct Report {
  model::AlertPtr alert;  ///< firing or resolved; never null
  Phase phase = Phase::kUnobserved;
  Stage stage{};
  WallTime severity_since{};
  /// Since when what the alert states has been true without a break. max(): it has a break now.
  WallTime present_since{};
  /// Its cause has ended, and its measurement still covers that time until then.
  std::optional<WallTime> fades_until{};
  bool is_cause_ending = false;  ///< it begins to fade soon
  StepKey answer{};              ///< of its next step
  /// A diagnosis wavers while its problem begins or ends, so a new one counts only from then on.
  SteadyTime answer_holds_from{};
  /// The text of its end, with the duration of the whole problem. Empty while the alert fires.
  std::string end{};
  /// Of a lost member that has left: how many failures the cluster tolerates now, if that is known.
  std::optional<int> failures_tolerated{};
  IncidentPlace incident{};
  Rank rank{};
  std::vector<Relation> relations{};

  bool fires() const { return phase < Phase::kUnconfirmed; }
  bool has_break() const { return present_since == WallTime::max(); }
  bool fades(WallTime now) const { return fades_until && now < *fades_until; }
  /// What applications notice in their requests. Wrong data and early signs do not show there.
  model::Impact impact_on_requests() const;
  /// nullptr: they are unrelated.
  const Relation* relation_to(const Report& other) const;
  /// Whether `other` has a relation with this flag.
  bool is(bool Relation::* flag, const Report& other) const;
};

struct ProblemRecord {
  std::string cluster;
  ProblemKey key;
  /// The alerts that fire, and those that have resolved since the problem was last quiet for long.
  std::vector<Report> reports{};
  WallTime since{};        ///< when it last began, after all of it that could be seen was over
  model::Outages spans{};  ///< in which alerts that have resolved since then found it
  /// Of an outage: when writes began to work again, unless it has returned since.
  std::optional<WallTime> paused_at{};
  std::optional<WallTime> returned_at{};  ///< of an outage: when it last returned after a repair
  /// When the last outage of the cluster ended; nullopt: it has had none lately.
  std::optional<WallTime> outage_ended_at{};
  bool is_built_in = false;  ///< the alerts of users' rules have no relations
  /// Rises with each version for which may_be_news().
  std::uint64_t revision = 0;

  /// nullptr: it has none of this alert.
  const Report* find(std::string_view alert_id) const;
  bool is_over() const;
  /// Other problems usually cause it.
  bool is_consequence() const { return kinds::kConsequences.has(key.family); }
};
using ProblemPtr = std::shared_ptr<const ProblemRecord>;

/// Whether the later version of a record differs in more than the values and texts of its alerts.
bool may_be_news(const ProblemRecord& before, const ProblemRecord& after);

}  // namespace etcdmon::alert
