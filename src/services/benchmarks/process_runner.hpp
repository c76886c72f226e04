// benchmarks/process_runner.hpp: runs benchmarks as child processes, so that the monitor's own
// process creates no load.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "async/subprocess.hpp"
#include "async/task_scope.hpp"
#include "base/log.hpp"
#include "bench/settings.hpp"
#include "benchmarks/benchmark_host.hpp"
#include "benchmarks/run.hpp"
#include "store/history/history_store.hpp"

namespace etcdmon::benchmarks {

/// Runs one `etcd-monitor bench` at a time. The child reads its configuration, with the secrets,
/// from standard input; it reports its progress on standard error and its result on standard
/// output. SIGTERM cancels it; SIGKILL follows if it has not cleaned up after 30 seconds. It ends
/// by itself when the monitor dies. Ended runs are recorded in the event log.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction; the references outlive it.
class BenchmarkProcessRunner final : public BenchmarkRunner {
 public:
  struct Parts {
    std::string program;  ///< path of the executable to start
    const bench::BenchmarkSettings& settings;
    store::HistoryStore& history;
    BenchmarkHost& host;
  };

  BenchmarkProcessRunner(Executor executor, Parts parts, const Logger& logger);
  ~BenchmarkProcessRunner() override;

  /// Loads the latest runs from the event log in the background. `last_id`: of the last run that
  /// was started, which the event log lacks if the monitor was killed.
  void start(std::uint64_t last_id);

  Result<std::string> start(BenchmarkParameters parameters) override;
  std::vector<const BenchmarkRun*> runs() const override;
  Task<Result<BenchmarkRun>> find_recorded(std::string id) override;
  void cancel(std::string_view id) override;
  /// Cancels the running benchmark and records it. It may go on deleting its keys afterwards.
  Task<> stop();

 private:
  struct Child;

  Task<> load_past_runs();
  Task<> supervise(std::shared_ptr<Child> child, std::string input);
  Task<> terminate(std::shared_ptr<Child> child);
  void finish(BenchmarkRun& run, bool cancelled, async::ExitStatus status);

  Executor executor_;
  Parts parts_;
  Logger logger_;
  async::TaskScope scope_;
  std::vector<BenchmarkRun> past_runs_;          ///< before this process started, newest last
  std::deque<std::shared_ptr<Child>> children_;  ///< the latest of this process, newest last
  std::uint64_t last_id_ = 0;
};

}  // namespace etcdmon::benchmarks
