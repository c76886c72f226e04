// alert/rules/rule_input.hpp: the data that rules can use, and what they return.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/units.hpp"
#include "model/cluster_view.hpp"
#include "model/verdict.hpp"

namespace etcdmon::alert {

class LiveSource;
struct Circumstances;

/// The limits that have their own flags.
struct Thresholds {
  std::chrono::milliseconds max_latency{
      100};  ///< median of the linearizable-read probe over one minute
  Bytes max_db_size{std::uint64_t{8192}
                    << 20U};    ///< compared with the smaller of this and the member's quota
  int min_available_nodes = 2;  ///< raised to quorum, limited to the number of voters
  int max_leader_changes = 3;   ///< per hour

  bool operator==(const Thresholds&) const = default;
};

/// A rule without data, and why.
struct BlindRule {
  std::string name;
  std::vector<std::string> missing;  ///< series that a user rule needs and no member has
  std::string fault;                 ///< why a user rule cannot be evaluated
  bool built_in = false;
};

/// The trend of a cluster's scheduled benchmarks.
struct BenchmarkTrend {
  double worse_percent = 0;  ///< compared with earlier runs; 0: not significantly worse
  std::string what{};        ///< "P99 6.12 ms, was 4.03 ms"; empty: unknown

  bool operator==(const BenchmarkTrend&) const = default;
};

/// A condition that holds now for one subject.
struct Finding {
  std::string subject;  ///< member name, endpoint, or empty for the cluster; part of the alert's id
  MemberId member;
  model::Severity severity = model::Severity::kWarning;
  /// One line: what happened and how bad it is, with the cluster, the member and numbers.
  std::string summary;
  std::string detail;  ///< evidence; may be empty
  std::optional<double> value;
  std::optional<double> threshold;
  std::map<std::string, std::string> labels = {};  ///< in addition to the labels of every alert
  std::string runbook = {};                        ///< replaces the rule's own page
  std::map<std::string, std::string> annotations = {};  ///< as in model::Alert
  std::optional<SteadyTime> since = {};                 ///< when the problem began; nullopt: now
  bool stays_pending = false;  ///< too little evidence to fire; an alert that fires continues
  model::State member_state = model::State::kDown;  ///< as in model::Alert, but at present
  std::optional<model::Advice> next = {};           ///< replaces the next step of the rule
  std::string culprit = {};  ///< as in model::CauseKey, if the finding itself names one
  std::string figures = {};  ///< the evidence for `culprit`, without a full stop
  std::string summary_after_outage = {};  ///< as in model::Alert
};
Finding to_finding(const model::Verdict& verdict);

/// Findings that are made outside this module, by the name of their rule.
using FindingsByRule = std::map<std::string, std::vector<Finding>, std::less<>>;

struct RuleInput {
  const model::Observation& seen;
  const model::Assessment& assessment;
  const std::vector<model::MemberView>& members;  ///< same order as seen.members
  const Thresholds& thresholds;
  /// Time of the newest verified backup; nullopt: unknown.
  std::optional<WallTime> last_backup = {};
  /// For user rules; nullptr: no series are kept.
  const LiveSource* series = nullptr;
  /// Rules that had no data in the previous step.
  std::span<const BlindRule> blind = {};
  /// nullptr: no benchmarks are scheduled, or too few have run.
  const BenchmarkTrend* benchmark = nullptr;
  /// If `last_backup` is empty and a backup directory is configured: since when it has had no valid
  /// backup.
  std::optional<WallTime> no_backup_since = {};
  std::string_view unread_backups = {};          ///< see model::BackupFacts::unread
  const FindingsByRule* reported = nullptr;      ///< nullptr: none
  const model::Forecasts* forecasts = nullptr;   ///< nullptr: unknown
  const Circumstances* circumstances = nullptr;  ///< nullptr: none
  bool is_loss_suspected = false;                ///< see collect::is_loss_suspected()

  /// What other parts of the monitor have found for `rule`.
  std::span<const Finding> reported_for(std::string_view rule) const;
};

/// State that rules keep between evaluations.
struct RuleMemory {
  struct Compaction {
    double revision = 0;  ///< revision of the last compaction
    double head = 0;      ///< revision of the store when that compaction was first seen
    SteadyTime since;
  };
  std::optional<Compaction> compaction;
  /// Revisions that were kept when an alert about them fired before a restart.
  std::optional<double> kept_before_restart;
};

/// One measured value, within or beyond the limit.
struct Reading {
  static constexpr std::size_t kCluster = SIZE_MAX;
  std::size_t member = kCluster;  ///< index in RuleInput::members
  double value = 0;
  std::optional<double> limit =
      {};  ///< replaces the rule's own limit if it follows from the cluster
  /// The value of the last minute, if `value` covers a longer time: while it is within the limit,
  /// no alert starts or becomes more severe.
  std::optional<double> recent = {};
  /// The newest of the samples in `value`: while it is within the limit, no alert starts. Unlike
  /// `recent`, it proves too little to end one.
  std::optional<double> latest = {};
  /// The highest severity that the value proves, unless the user has fixed the severity.
  model::Severity at_most = model::Severity::kCritical;
};

/// A reading that is beyond a limit of its rule.
struct Breach {
  const RuleInput& input;
  std::size_t member = Reading::kCluster;
  double value = 0;
  double limit = 0;

  const std::string& cluster() const { return input.seen.cluster; }
  /// Precondition: the reading is of a member.
  const model::MemberView& view() const { return input.members[member]; }
};

/// The member's name, its id if it has no name, or its endpoint if it is not known yet.
std::string subject_of(const model::MemberFacts& facts);
/// The certificate that the subject of a finding names; nullptr: it is not known.
const model::CertificateFacts* find_certificate(const model::Observation& seen,
                                                std::string_view subject);

}  // namespace etcdmon::alert
