#include "bench/load/counters.hpp"

#include <algorithm>

namespace etcdmon::bench {

void WorkerCounters::clear() {
  for (auto& operation : operations) {
    if (operation.succeeded + operation.failed > 0) operation = OperationCounters{};
  }
  for (auto& error : errors) error.count = 0;
  if (warm_up.count() > 0) warm_up.reset();
  if (lateness.count() > 0) lateness.reset();
  offered = 0;
  backlog = 0;
  dropped = 0;
}

RunTotals::RunTotals(std::span<const OperationKind> kinds, std::uint32_t workers)
    : kinds_(kinds.begin(), kinds.end()), workers_(workers), all_(kinds.size()) {}

void RunTotals::add(std::int64_t second, Duration length, WorkerCounters& counters) {
  const std::lock_guard lock(mutex_);
  auto& open = open_[second];
  ++open.workers;
  open.stats.at = std::chrono::seconds(second);
  open.stats.length = std::max(open.stats.length, length);
  open.stats.offered += counters.offered;
  open.stats.backlog += counters.backlog;
  if (second < 0) {
    open.stats.succeeded += counters.warm_up.count();
    open.latency.merge(counters.warm_up);
  }
  for (std::size_t i = 0; i < kinds_.size(); ++i) {
    const auto& from = counters.operations[i];
    if (from.succeeded + from.failed == 0) continue;
    auto& to = all_.operations[i];
    to.succeeded += from.succeeded;
    to.failed += from.failed;
    to.latency.merge(from.latency);
    if (!kinds_[i].counted) continue;
    open.stats.succeeded += from.succeeded;
    open.stats.failed += from.failed;
    open.latency.merge(from.latency);
    since_sample_.merge(from.latency);
  }
  for (std::size_t i = 0; i < counters.errors.size(); ++i) {
    if (counters.errors[i].count == 0) continue;
    if (all_.errors[i].count == 0) all_.errors[i].example = counters.errors[i].example;
    all_.errors[i].count += counters.errors[i].count;
  }
  all_.lateness.merge(counters.lateness);
  all_.dropped += counters.dropped;
  if (second >= 0) backlog_max_ = std::max(backlog_max_, open.stats.backlog);
  counters.clear();
  close_complete_seconds();
}

void RunTotals::finish_worker(std::int64_t next_second) {
  const std::lock_guard lock(mutex_);
  finished_.push_back(next_second);
  close_complete_seconds();
}

// A second is complete when each worker has added it or had finished before it.
void RunTotals::close_complete_seconds() {
  while (!open_.empty()) {
    auto& [second, open] = *open_.begin();
    const auto finished_before =
        std::ranges::count_if(finished_, [&second](std::int64_t next) { return next <= second; });
    const bool is_complete = open.workers + static_cast<std::size_t>(finished_before) >= workers_;
    if (!is_complete && finished_.size() < workers_) return;
    open.stats.p50 = open.latency.quantile(0.5).value_or(0);
    open.stats.p99 = open.latency.quantile(0.99).value_or(0);
    open.stats.max = open.latency.max();
    (second < 0 ? warm_up_ : seconds_).push_back(open.stats);
    open_.erase(open_.begin());
  }
}

RunTotals::Current RunTotals::current() const {
  const std::lock_guard lock(mutex_);
  Current current;
  for (std::size_t i = 0; i < kinds_.size(); ++i) {
    if (!kinds_[i].counted) continue;
    current.succeeded += all_.operations[i].succeeded;
    current.failed += all_.operations[i].failed;
  }
  current.seconds = warm_up_.size() + seconds_.size();
  if (current.seconds == 0) return current;
  const auto& last = seconds_.empty() ? warm_up_.back() : seconds_.back();
  const auto length = std::chrono::duration<double>(last.length).count();
  current.rate = length > 0 ? static_cast<double>(last.succeeded) / length : 0;
  current.offered = length > 0 ? last.offered / length : 0;
  current.p99 = last.p99;
  return current;
}

RunTotals::Sample RunTotals::sample() {
  Sample sample{.succeeded = current().succeeded};
  const std::lock_guard lock(mutex_);
  sample.p50 = since_sample_.quantile(0.5).value_or(0);
  sample.p99 = since_sample_.quantile(0.99).value_or(0);
  since_sample_.reset();
  return sample;
}

void RunTotals::move_to(RunResult& result) {
  const std::lock_guard lock(mutex_);
  for (std::size_t i = 0; i < kinds_.size(); ++i) {
    const auto& counters = all_.operations[i];
    result.operations.push_back(OperationResult{.name = std::string(kinds_[i].name),
                                                .counted = kinds_[i].counted,
                                                .succeeded = counters.succeeded,
                                                .failed = counters.failed,
                                                .latency = counters.latency});
    if (!kinds_[i].counted) continue;
    result.succeeded += counters.succeeded;
    result.failed += counters.failed;
    result.latency.merge(counters.latency);
  }
  for (std::size_t i = 0; i < all_.errors.size(); ++i) {
    if (all_.errors[i].count > 0) result.errors[static_cast<ErrorCode>(i)] = all_.errors[i];
  }
  result.seconds = std::move(seconds_);
  result.client.lateness_p99 = all_.lateness.quantile(0.99).value_or(0);
  result.client.lateness_max = all_.lateness.max();
  result.client.backlog_max = backlog_max_;
  result.client.dropped = all_.dropped;
}

}  // namespace etcdmon::bench
