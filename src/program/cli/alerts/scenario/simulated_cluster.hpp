// cli/alerts/scenario/simulated_cluster.hpp: a cluster described by a unit test of rules, evaluated
// like a real one.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "alert/rules/scenario/test_file.hpp"
#include "collect/scrape/member_metrics.hpp"
#include "evaluation/input.hpp"
#include "model/cluster_view.hpp"
#include "promql/series_notation.hpp"

namespace etcdmon::cli::scenario {

/// Each `instance` of the input series is a member, whose metrics page contains its series.
/// Everything else is healthy: members answer and see each other, the first one leads, and reads
/// succeed while a majority is alive.
///
///   up                          0: its process has ended
///   etcdmon_member_NAME         a value that the monitor measures itself, as on its own /metrics
///   etcdmon_verdict             {check, severity, instance}: a finding that no series can cause,
///                               such as different hashes
///   etcdmon_member_certificate_expiry_timestamp_seconds   {where, subject}: since the start of the
///                                                         test
///   etcdmon_cluster_last_backup_timestamp_seconds         the same
///
/// Time starts at 1970, as in promtool.
class SimulatedCluster {
 public:
  using Millis = promql::Millis;

  /// Errors: kInvalidArgument: an invalid series.
  static Result<std::unique_ptr<SimulatedCluster>> make(const alert::scenario::Test& test,
                                                        Millis step);

  /// Checks all members once. Times must increase by one step.
  evaluation::Input look(Millis at);

 private:
  struct Series {
    std::string metric;
    promql::Labels labels;  ///< without the labels that a scraper adds
    std::vector<promql::Step> steps;
  };
  struct Member {
    std::string name;
    std::vector<Series> series;
    std::unique_ptr<collect::MemberMetrics> metrics;
    bool alive = true;
  };

  SimulatedCluster(Millis interval, Millis step);

  Result<void> add(const alert::scenario::InputSeries& input);
  std::optional<double> value_of(const Series& series) const;
  std::optional<double> value_of(const Member& member, std::string_view metric) const;
  /// Since when the value has not been 0.
  SteadyTime since(const Series& series) const;
  MemberId leader() const;
  std::string page_of(const Member& member, MemberId id) const;
  void ask(Member& member, model::MemberFacts& facts);
  void answer(const Member& member, model::MemberFacts& facts) const;
  void list_alarms();
  void apply_given_values(std::size_t i);

  Millis interval_;
  collect::MonitoringOptions options_;
  Millis at_ = 0;
  bool has_quorum_ = true;
  MemberId leader_;
  std::uint64_t term_ = 1;
  std::vector<Member> cast_;    ///< by name; member i has the id i + 1
  std::vector<Series> of_all_;  ///< series without an instance
  model::Observation seen_;
  std::vector<model::MemberView> views_;
  evaluation::Reports given_;
};

}  // namespace etcdmon::cli::scenario
