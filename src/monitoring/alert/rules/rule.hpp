// alert/rules/rule.hpp: a rule: when it fires, what its alerts say, and how they relate to others.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "alert/rules/problem_kind.hpp"
#include "alert/rules/rule_advice.hpp"
#include "alert/rules/rule_input.hpp"
#include "alert/rules/rule_texts.hpp"
#include "model/check.hpp"
#include "model/diagnosis.hpp"

namespace etcdmon::alert {

using model::CauseKind;

/// Rules that are muted as a group while an alert of certain others fires.
enum class Muted : std::uint8_t {
  kWithoutQuorum = 1,            ///< the cluster has lost its quorum
  kWhileMemberIsBusy = 2,        ///< the database of the same member is locked
  kWhileMonitorIsInTrouble = 4,  ///< this monitor is late, or cut off from the members
};
constexpr Muted operator|(Muted a, Muted b) {
  return static_cast<Muted>(static_cast<std::uint8_t>(a) | static_cast<std::uint8_t>(b));
}
constexpr Muted operator&(Muted a, Muted b) {
  return static_cast<Muted>(static_cast<std::uint8_t>(a) & static_cast<std::uint8_t>(b));
}

/// Which alerts of a rule are held back, muted or silenced. References are names, which
/// catalogue_test.cpp checks.
struct Relations {
  /// Rules that report the same with more evidence: while one of them fires for the same subject
  /// or for the cluster, this one stays pending. They are declared earlier.
  std::vector<std::string_view> yields_to{};

  Muted mutes{};     ///< while it fires
  Muted muted_by{};  ///< any of these

  /// A repair causes it, so it is silenced during one.
  bool caused_by_repairs = false;
  /// Planned work on a member causes it for this member, so a maintenance does not send it.
  bool caused_by_stopped_member = false;
  /// Planned work causes it for the cluster, so a maintenance does not send it while only chosen
  /// members are down.
  bool caused_by_maintenance = false;
  /// Reads are slow: the keys of the cluster are not counted meanwhile.
  bool delays_key_counts = false;
  /// The category under which `explain` lists its alerts, if its chart does not tell.
  std::optional<CauseKind> cause{};
};
/// Relations::cause of a lasting condition, or of the monitor: not something that just happened.
inline constexpr CauseKind kNoCause = CauseKind::kUnknown;

class UserRule;

enum class Unit : std::uint8_t { kNone, kSeconds, kPercent, kPerSecond };
/// As limits are written in the configuration: "150ms", "95%".
std::string to_text(Unit unit, double value);

inline constexpr std::size_t kSeverities = 3;
using Limits = std::array<std::optional<double>, kSeverities>;  ///< by severity; nullopt: not used
using Waits = std::array<std::chrono::seconds, kSeverities>;    ///< by severity

/// The settings of a rule that a user can change.
struct Tuning {
  bool enabled = true;
  Limits limits;
  Waits wait{};                 ///< how long the condition must hold before the alert fires
  std::chrono::seconds keep{};  ///< how long the alert fires after the condition was last found
  std::optional<model::Severity> severity;  ///< fixed by the user

  bool operator==(const Tuning&) const = default;
};

/// What is special about the values of a rule that measures.
struct MeasuredValues {
  /// The time from which they are computed; 0: they describe the present. After a restart of the
  /// monitor, they miss what happened before. For this time, a value within the limit does not
  /// prove that an alert from before the restart is over.
  std::chrono::seconds look_back{};
  /// The alert ends when Reading::recent was within the limit for this long. The default is longer
  /// than the pauses of a disk that stalls every few minutes.
  std::chrono::seconds pause{240};
  /// Why a healthy cluster may have none: "backups unknown". If empty, missing values are a problem
  /// that DeadRule reports.
  std::string_view missing_because{};
  /// The limit follows from the cluster and cannot be set.
  bool limit_follows = false;
  /// A locked database, mostly by a defragmentation, necessarily exceeds the limit, so no alert
  /// starts then. Alerts that started before continue, so that a disk that stalls repeatedly is
  /// reported.
  bool not_while_busy = false;
  /// The limit of a warning, if it has a flag.
  double (*flag)(const Thresholds& thresholds) = nullptr;
  /// After a restart: keeps the value of an alert that fires.
  void (*restore)(double value, RuleMemory& memory) = nullptr;
};

/// What the problem of an alert belongs to.
enum class Scope : std::uint8_t {
  kSubject,  ///< a member, an endpoint, a certificate
  /// The cluster, also if each member has an alert: "The database of prod has space again" is not
  /// true while one of them fires.
  kCluster,
};

/// Why a single run (`etcd-monitor check`) cannot tell that a rule would not fire.
enum class Gap : std::uint8_t {
  kData,     ///< hashes of the members' data
  kHistory,  ///< what happened before the run
  kLinks,    ///< several pages of metrics about the peers
  kTrends,   ///< rates and quantiles over minutes
  kBackups,
  kValues,  ///< the members have not reported the values that the rule needs
  kTime,    ///< the limit is exceeded, but the run ended before that was confirmed
};

/// Everything that the monitor knows about a rule. Built-in ones are declared in rules/, one file
/// for each subject; docs/development/architecture.md says how to add one.
///
/// A rule gets its findings from a check, from `find`, or from values that `measure` returns: then
/// the highest severity whose limit is exceeded applies, each after its own wait. Without any of
/// the three, another part of the monitor reports the findings (ClusterMonitor::set_findings()).
struct Rule {
  using Find = void (*)(const RuleInput& input, std::vector<Finding>& findings);
  using Measure = void (*)(const RuleInput& input, RuleMemory& memory,
                           std::vector<Reading>& readings);
  /// Writes summary and detail.
  using Say = void (*)(const Breach& breach, Finding& finding);
  enum class Beyond : std::uint8_t { kAbove, kBelow };

  std::string_view name;
  /// A rule on a check has the check's name. The verdicts have their own severity and hysteresis.
  std::optional<model::Check> check{};
  std::vector<std::string_view> aliases{};  ///< other names; several rules may have the same one
  std::string_view help;                    ///< one sentence: when it fires
  Tuning tuning;

  Find find = nullptr;
  Measure measure = nullptr;
  Say say = nullptr;
  Unit unit = Unit::kNone;
  Beyond beyond = Beyond::kAbove;
  MeasuredValues values{};

  /// Concerns a missing member: never fires before kAbsence. Its wait begins with the problem, not
  /// with the finding, because the finding changes between MemberHung and MemberUnreachable.
  bool absence = false;
  /// Reports the monitor's own work. Such alerts have built-in routes (routing/monitor_routes.hpp),
  /// and the cluster is not part of their id: pagers know them by it from earlier releases.
  bool from_monitor = false;

  ProblemKind problem = ProblemKind::kOther;
  Scope scope = Scope::kSubject;  ///< always kCluster for kinds::kOfCluster
  Meaning meaning{};
  Ended ended{};
  RuleAdvice next{};
  std::optional<Chart> chart{};
  Relations relations{};
  /// What every single run lacks for this rule: it may fire there, but its silence proves nothing.
  /// Not needed if it looks back, or if another part of the monitor reports its findings.
  std::optional<Gap> gap{};

  static constexpr std::chrono::seconds kAbsence{60};

  /// Reports that a member keeps failing, so the member may work at any given moment.
  bool recurs() const { return (kinds::kCrashLoop | kinds::kFlapping).has(problem); }
  bool measures() const { return measure != nullptr; }
  bool passes(double value, double limit) const {
    return beyond == Beyond::kAbove ? value > limit : value < limit;
  }
};

/// All built-in rules on a cluster. A rule comes after those that it yields to.
std::span<const Rule> catalogue();
/// Also finds those of rules/about_monitor.hpp. nullptr: there is no built-in rule of this name.
const Rule* find_rule(std::string_view name);
/// The name of the first built-in rule that reports this. Precondition: there is one.
std::string_view rule_for(ProblemKind kind);
std::string_view rule_for(HeadlineKind kind);
/// Scope::kSubject for the rules of users.
Scope scope_of(std::string_view rule);
/// The metric whose chart shows what a rule measures. nullopt: no metric shows it, or it is a
/// user's rule.
std::optional<Chart> chart_of(std::string_view rule);
/// What a rule finds that does not measure: from its check, its function, or another part of the
/// monitor. Added to `findings`.
void add_findings(const Rule& rule, const RuleInput& input, std::vector<Finding>& findings);

/// "FsyncSlow|CommitSlow": an expression that matches the names of the rules with this relation.
std::string names_of_rules(bool Relations::* relation);
/// The same for relations with one of these groups.
std::string names_of_rules(Muted Relations::* relation, Muted group);

/// Another name of a rule, accepted in the configuration and in searches.
struct Alias {
  std::string_view name;
  std::string_view rule;
};
std::span<const Alias> aliases();

/// A rule with the settings for one cluster.
struct ActiveRule {
  const Rule* rule = nullptr;
  Tuning tuning;
  std::shared_ptr<const UserRule> user = {};  ///< for a user rule, to which `rule` refers
  /// Appended to the subject of its alerts if several user rules have the same name.
  std::string tag = {};
};
/// The catalogue with its defaults and the limits of the flags.
std::vector<ActiveRule> default_rules(const Thresholds& thresholds = {});

/// See MeasuredValues::look_back; of a user rule, the longest range in its expression.
std::chrono::seconds look_back_of(const ActiveRule& rule);

/// "docs/runbooks/NoLeader.md": the page that explains the rule's alerts.
std::string runbook_of(std::string_view rule);

}  // namespace etcdmon::alert
