#include "bench/result.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace etcdmon::bench {

std::string client_limit_reason(const ClientStats& client, std::uint64_t excess) {
  constexpr double kMaxBusy = 0.9;
  constexpr std::uint64_t kMaxLateness = 5'000'000;
  if (client.busy > kMaxBusy) {
    return fmt::format(
        "the load generator was busy {:.0f} % of the time: with more --threads or from another "
        "machine, the cluster may reach a higher rate",
        client.busy * 100);
  }
  if (client.lateness_p99 > std::max(kMaxLateness, excess)) {
    return fmt::format(
        "the load generator sent operations up to {:.1f} ms late (P99), although clients were "
        "free: this machine is too busy",
        static_cast<double>(client.lateness_p99) / 1e6);
  }
  return {};
}

std::string bottleneck_reason(const RunResult& result) {
  // Late sending is the bottleneck only if it accounts for most of the latency.
  return client_limit_reason(result.client, result.latency.quantile(0.99).value_or(0) / 2);
}

double RunResult::throughput() const {
  const auto took = std::chrono::duration<double>(measured).count();
  return took > 0 ? static_cast<double>(succeeded) / took : 0;
}

}  // namespace etcdmon::bench
