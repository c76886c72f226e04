// insight/report/report.hpp: what a report on the clusters says, for all its formats.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "insight/objectives/error_budget.hpp"
#include "insight/objectives/service_level.hpp"
#include "insight/objectives/settings.hpp"
#include "model/cluster_view.hpp"
#include "model/incident.hpp"
#include "store/alert_changes.hpp"

namespace etcdmon::insight {

struct ReportFacts;

/// The alerts of a rule in the period of the report.
struct RuleAlerts {
  std::size_t count = 0;  ///< that fired
  bool has_critical = false;
  std::vector<Duration> lasted{};  ///< of those that have ended
  std::vector<Duration> pauses{};  ///< between two alerts with the same id
};

/// Sums up the alert history. Keeps some bytes of each alert, so that a report may cover years.
/// Info alerts do not count: they wait for the daily digest.
class ReportedAlerts final : public store::AlertChangeVisitor {
 public:
  ReportedAlerts() = default;
  /// For the period and the clusters of `facts`.
  explicit ReportedAlerts(const ReportFacts& facts);

  /// Oldest first.
  void visit(const store::AlertChange& change) override;

  using Rules = std::map<std::string, RuleAlerts, std::less<>>;
  /// By cluster and name of the rule.
  const std::map<std::string, Rules, std::less<>>& rules() const { return rules_; }

 private:
  WallTime from_{};
  WallTime to_{};
  std::map<std::string, Rules, std::less<>> rules_{};
  std::map<std::string, WallTime, std::less<>> ended_{};  ///< by id of the alert
};

/// One objective in the period of the report.
struct ObjectiveResult {
  std::string name;      ///< "availability", "read latency"
  std::string required;  ///< "available 99.9 % of the time"
  double target_percent = 0;
  std::optional<double> actual_percent;  ///< nullopt: nothing is known
  std::string evidence;                  ///< "unavailable for 43 s of 29 days; 21 h not measured"
  std::optional<double> budget_left_percent;  ///< now, over `budget_period`
  std::chrono::hours budget_period{};
  std::optional<bool> is_met{};  ///< nullopt: too little of the period is known
  /// Only of the availability, which is judged by it. `actual_percent` is the time with quorum.
  std::optional<double> writes_percent{};

  std::optional<double> judged_percent() const {
    return writes_percent ? writes_percent : actual_percent;
  }
};

struct ClusterReport {
  std::string name;
  std::string state;  ///< "healthy", "unhealthy", "unknown": now
  std::vector<ObjectiveResult> objectives;
  Duration without_writes{0};   ///< the outages of its incidents in the period
  bool has_blind_spot = false;  ///< so that is a lower bound
  Duration without_data{0};     ///< in the period, after it had come back empty
  bool lacks_data = false;      ///< that loss is still open
};

/// Its times are those of IncidentTimes.
struct IncidentReport {
  std::string id;
  std::string cluster;
  std::string title;
  model::Severity severity = model::Severity::kWarning;
  WallTime started;
  std::optional<Duration> detected;
  std::optional<Duration> acknowledged;
  std::optional<Duration> resolved;
  std::size_t alerts = 0;
  std::string cause{};  ///< "Most likely cause: The disk of m1 is slow."; empty: none was diagnosed
  /// As in the list of incidents: "Quorum was lost. Applications could not write for 74 s." Empty
  /// if it is open, or if only its title says what happened.
  std::string headline{};
  bool is_restore = false;  ///< see model::IncidentAnalysis
};

/// A rule whose alerts were frequent.
struct NoisyRule {
  std::string cluster;
  std::string rule;
  std::size_t alerts = 0;
  Duration median{0};    ///< how long an alert lasted
  std::string proposal;  ///< "for: 5m"; empty: none
  std::string reason;    ///< "17 of 20 alerts would not have fired"
};

/// How full something is.
struct CapacityReport {
  std::string cluster;
  std::string what;  ///< "database"
  std::string member;
  double used = 0;
  double limit = 0;
  std::string unit;      ///< "bytes", "descriptors"
  std::string forecast;  ///< "full in 12 to 20 d"; empty: unknown
  std::string source;    ///< "etcd's Status and quota"

  double percent() const { return 100 * used / limit; }
};

/// Something that an operator has to do soon.
struct PendingWork {
  std::string cluster;
  std::string subject;  ///< "m1: etcd 3.5.4", "certificate of m2"
  std::string text;
  std::optional<WallTime> due;
  std::string source;
};

/// The monitor's own backups that were made in the period of a report, and are still stored.
struct BackupCounts {
  std::size_t stored = 0;
  std::size_t restored = 0;  ///< in a test
  std::size_t failed = 0;    ///< the others were not verified
};

struct BackupReport {
  std::string cluster;
  std::optional<BackupCounts> counts;  ///< nullopt: the monitor has no backups of its own
  model::BackupFacts newest;           ///< now, also of other programs
  std::optional<Duration> loss;        ///< of changes, by a restore now; nullopt: unknown
};

struct Report {
  WallTime from;
  WallTime to;
  WallTime made_at;
  std::string monitor;  ///< "etcd-monitor 0.2.0 on mon1"
  std::vector<ClusterReport> clusters;
  std::vector<IncidentReport> incidents;  ///< the newest first
  std::size_t more_incidents = 0;         ///< … that are not listed
  std::vector<NoisyRule> noisy_rules;
  std::vector<CapacityReport> capacity;
  std::vector<PendingWork> work;
  std::vector<BackupReport> backups{};
};

/// What a report is made of.
struct ReportFacts {
  struct Cluster {
    std::string name;
    const ServiceLevel* level = nullptr;
    ObjectiveSettings objective{};
    model::ClusterViewPtr view{};
    /// How long a condition must last for an alert of each rule. Rules that users cannot delay are
    /// missing.
    std::map<std::string, std::chrono::seconds> waits{};
    std::optional<BackupCounts> backups{};
    std::optional<Duration> recovery_point{};  ///< of the monitor's own backups and change log
  };
  WallTime from;
  WallTime to;
  WallTime now;
  std::string monitor;
  std::vector<Cluster> clusters;
  std::vector<model::Incident> incidents;
  ReportedAlerts alerts{};
};

/// 0 if there are none.
Duration median_of(std::vector<Duration> spans);

/// Pure.
Report make_report(const ReportFacts& facts);

}  // namespace etcdmon::insight
