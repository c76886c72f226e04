#include "bench/load/load_generator.hpp"

#include <algorithm>
#include <utility>

namespace etcdmon::bench {

// Identifies the run by its start in seconds, so that its lease ids differ from those that an
// earlier run may have left behind.
LoadGenerator::LoadGenerator(const RunSpec& spec)
    : spec_(spec),
      run_(static_cast<std::uint32_t>(
          std::chrono::floor<std::chrono::seconds>(SystemClock().now().wall)
              .time_since_epoch()
              .count())),
      threads_(spec.load.threads) {}

Result<std::unique_ptr<LoadGenerator>> LoadGenerator::make(
    const RunSpec& spec, const WorkloadType& type, const std::vector<net::Endpoint>& endpoints,
    SharedToken* token, const std::atomic<bool>* stop) {
  std::unique_ptr<LoadGenerator> generator(new LoadGenerator(spec));
  for (std::uint32_t i = 0; i < spec.load.threads; ++i) {
    const LoadWorkerOptions options{.spec = &spec,
                                    .endpoints = endpoints,
                                    .share = {i, spec.load.threads},
                                    .watchers = type.watchers == nullptr ? 0 : type.watchers(spec),
                                    .token = spec.user.empty() ? nullptr : token,
                                    .stop = stop,
                                    .budget = &generator->budget_};
    ETCDMON_TRY(auto worker, LoadWorker::make(options));
    generator->workers_.push_back(std::move(worker));
  }
  return generator;
}

LoadGenerator::~LoadGenerator() {
  // There are fewer workers than threads if make() failed.
  threads_.run([this](std::size_t i) {
    if (i < workers_.size()) workers_[i]->close();
  });
}

Result<void> LoadGenerator::connect() {
  std::vector<Result<void>> results(workers_.size());
  threads_.run([&](std::size_t i) { results[i] = workers_[i]->connect(); });
  for (auto& result : results) {
    if (!result) return std::move(result).error();
  }
  return {};
}

WorkerPass LoadGenerator::worker_pass(const LoadPass& pass, WorkerShare share, Workload& workload,
                                      RunTotals& totals) const {
  WorkerPass part;
  part.workload = &workload;
  part.totals = &totals;
  if (pass.ops > 0) {
    // The first workers do the remainder: they also have the remaining keys in sequential order.
    part.ops = pass.ops / share.workers + (share.worker < pass.ops % share.workers ? 1 : 0);
  }
  part.warm_up = pass.warm_up;
  part.duration = pass.duration;
  part.patience = spec_.load.patience;
  part.uses_watchers = pass.uses_watchers;
  part.ignores_stop = pass.ignores_stop;
  part.is_throttled = pass.is_throttled;
  if (pass.rate <= 0) return part;
  const auto workers = static_cast<double>(share.workers);
  part.pace = PacerOptions{.rate = pass.rate / workers,
                           .ramp_to = pass.ramp_to / workers,
                           .ramp = pass.duration,
                           .ramp_from = pass.warm_up,
                           .arrivals = spec_.load.arrivals,
                           .seed = spec_.seed * 47 + share.worker,
                           .phase = share.worker / workers};
  return part;
}

void LoadGenerator::run(const LoadPass& pass, const OnStatus& on_status, RunResult& result) {
  const auto count = static_cast<std::uint32_t>(workers_.size());
  std::vector<std::unique_ptr<Workload>> workloads;
  for (std::uint32_t i = 0; i < count; ++i) workloads.push_back(pass.make(spec_, {i, count, run_}));
  RunTotals totals(workloads.front()->operations(), count);
  std::vector<PassResult> results(count);
  const auto began = std::chrono::steady_clock::now();
  const auto report = [&](bool is_finished) {
    std::uint64_t ended = 0;
    for (const auto& worker : workers_) ended += worker->ended_operations();
    on_status(Status{totals, ended, std::chrono::steady_clock::now() - began, is_finished});
  };
  threads_.run(
      [&](std::size_t i) {
        const WorkerShare share{static_cast<std::uint32_t>(i), count, run_};
        results[i] = workers_[i]->run(worker_pass(pass, share, *workloads[i], totals));
      },
      [&] { report(false); });
  report(true);
  leases_.clear();
  for (const auto& workload : workloads) leases_.push_back(workload->leases());
  totals.move_to(result);
  for (const auto& part : results) {
    result.measured = std::max(result.measured, part.measured);
    result.client.busy = std::max(result.client.busy, part.busy);
    result.client.cpu_seconds += part.cpu_seconds;
  }
}

void LoadGenerator::halt() {
  for (auto& worker : workers_) worker->halt();
}

std::uint64_t LoadGenerator::raft_term() const {
  std::uint64_t term = 0;
  for (const auto& worker : workers_) term = std::max(term, worker->raft_term());
  return term;
}

bool LoadGenerator::no_space() const {
  return std::ranges::any_of(workers_, [](const auto& worker) { return worker->no_space(); });
}

bool LoadGenerator::is_disconnected() const {
  return std::ranges::all_of(workers_,
                             [](const auto& worker) { return worker->is_disconnected(); });
}

Duration LoadGenerator::longest_wait() const {
  Duration longest{0};
  for (const auto& worker : workers_) longest = std::max(longest, worker->longest_wait());
  return longest;
}

std::vector<WorkerStats> LoadGenerator::stats() const {
  std::vector<WorkerStats> all;
  for (const auto& worker : workers_) all.push_back(worker->stats());
  return all;
}

}  // namespace etcdmon::bench
