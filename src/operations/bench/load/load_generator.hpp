// bench/load/load_generator.hpp: the load workers of a run, each on its own thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "bench/load/load_worker.hpp"
#include "bench/load/worker_threads.hpp"

namespace etcdmon::bench {

/// One period of load, for all workers together; see WorkerPass.
struct LoadPass {
  std::function<std::unique_ptr<Workload>(const RunSpec& spec, WorkerShare share)> make;
  std::uint64_t ops = 0;
  Duration warm_up{0};
  Duration duration{0};
  double rate = 0;
  double ramp_to = 0;
  bool uses_watchers = false;
  bool ignores_stop = false;
  bool is_throttled = false;
};

/// Threads: one; the workers run only within its functions.
class LoadGenerator {
 public:
  static Result<std::unique_ptr<LoadGenerator>> make(const RunSpec& spec, const WorkloadType& type,
                                                     const std::vector<net::Endpoint>& endpoints,
                                                     SharedToken* token,
                                                     const std::atomic<bool>* stop);
  ~LoadGenerator();

  Result<void> connect();

  struct Status {
    RunTotals& totals;
    std::uint64_t ended_operations = 0;  ///< including the warm-up
    Duration elapsed{0};
    bool is_finished = false;
  };
  /// Called every 100 ms during a pass, and once at its end.
  using OnStatus = std::function<void(const Status&)>;
  /// Blocks until the pass is over. Adds its counters to `result`.
  void run(const LoadPass& pass, const OnStatus& on_status, RunResult& result);
  /// Ends the current pass. To be called from OnStatus.
  void halt();

  WriteBudget& budget() { return budget_; }
  std::uint64_t raft_term() const;
  bool no_space() const;
  bool is_disconnected() const;
  Duration longest_wait() const;
  std::vector<WorkerStats> stats() const;
  /// The leases of the last pass, by worker.
  const std::vector<LeaseRange>& leases() const { return leases_; }

 private:
  explicit LoadGenerator(const RunSpec& spec);
  WorkerPass worker_pass(const LoadPass& pass, WorkerShare share, Workload& workload,
                         RunTotals& totals) const;

  const RunSpec& spec_;
  std::uint32_t run_;
  WriteBudget budget_;
  WorkerThreads threads_;
  std::vector<std::unique_ptr<LoadWorker>> workers_;
  std::vector<LeaseRange> leases_;
};

}  // namespace etcdmon::bench
