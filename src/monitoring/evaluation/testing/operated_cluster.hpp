// evaluation/testing/operated_cluster.hpp: for tests: a simulated cluster that evaluate() watches,
// and that runs the commands of next steps.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "collect/testing/test_cluster.hpp"
#include "evaluation/evaluate.hpp"

namespace etcdmon::evaluation::test {

/// "ctl member promote" of "etcd-monitor ctl --endpoints=URL member promote 4 &&".
std::string verb_of(const std::string& line);
std::vector<std::string> lines_of(const std::string& command);

/// The voters s1, s2 and s3, of which s1 leads. Commands fail where etcd or `ctl` refuses them.
class OperatedCluster {
 public:
  static constexpr double kQuota = 1e9;

  OperatedCluster();

  /// Sets the size of the data, and of every file.
  void fill(double bytes);
  void set_file(const std::string& member, double bytes);
  void add(const std::string& member, bool is_learner, bool is_started);
  /// `member`: 0 if etcd does not name one.
  void raise_alarm(const std::string& type, int member);
  /// As the collector does during a CORRUPT alarm.
  void compare_hashes();
  /// Evaluates the cluster after each pulse.
  void wait(std::chrono::seconds time);
  /// Returns the error of the first line that fails; empty: all have succeeded.
  std::string run(const model::Advice& step);

  const model::ClusterView& view() const { return *view_; }

  collect::test::TestCluster sim{"shop", {"s1", "s2", "s3"}};
  double data_after_compaction = 1e6;
  std::int64_t revision = 500;
  std::int64_t compacted = 100;
  std::string damaged;  ///< the member whose hash differs
  alert::Filling live_keys;
  model::MaintenancePtr maintenance;
  std::vector<alert::Problem> ended_problems;

 private:
  std::vector<std::string> names() const;
  void evaluate_once();
  std::string run_line(const std::string& line, const std::string& hosts);
  std::string compact();
  std::string defragment(const std::string& line);
  std::string disarm();
  std::string repair();
  std::string change_member(const std::string& verb, const std::string& line);

  State state_{"shop", alert::default_rules(), {.cluster = "shop", .has_distribution = true}};
  model::ClusterViewPtr view_;
  double data_ = 1e6;
  std::vector<std::string> alarms_;
};

}  // namespace etcdmon::evaluation::test
