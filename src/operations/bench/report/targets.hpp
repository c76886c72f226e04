// bench/report/targets.hpp: service level objectives (SLOs), and whether a run meets them.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bench/result.hpp"
#include "config/schema.hpp"

namespace etcdmon::bench::report {

/// Targets that are unset have these defaults and are only shown. Those that are set also determine
/// the exit code.
struct SloTargets {
  static constexpr double kReadRate = 40'000;
  static constexpr double kWriteRate = 20'000;
  static constexpr std::chrono::milliseconds kP99{100};

  std::optional<double> read_rate;   ///< successful reads a second
  std::optional<double> write_rate;  ///< successful writes a second
  std::optional<std::chrono::milliseconds> p99;

  static const config::Schema& schema();
};

/// The result of one target.
struct SloVerdict {
  enum class Outcome : std::uint8_t { kMet, kMissed, kNotJudged };

  std::string name;      ///< "read rate", "P99"
  std::string target;    ///< ">= 40000 ops/sec"
  std::string measured;  ///< "12345.60 ops/sec"
  Outcome outcome = Outcome::kNotJudged;
  std::string why;        ///< the reason for kNotJudged
  bool enforced = false;  ///< a missed target is a failure

  bool operator==(const SloVerdict&) const = default;
};

std::string_view name_of(SloVerdict::Outcome outcome);  ///< "met", "missed", "not judged"

/// Checks the rates and the P99. `offered` is the rate of an open loop; 0: closed loop. A rate is
/// not judged if less than the target was offered, or if it is missed because the load generator
/// was the limit. In a mixed run, reads and writes share the cluster, so the reached shares of both
/// targets are added. For the P99, operations that failed or were dropped count as too slow.
std::vector<SloVerdict> judge(const RunResult& result, double offered, const SloTargets& targets);

/// Whether a target that is enforced was missed.
bool failed(std::span<const SloVerdict> verdicts);
/// Whether a target that is enforced was not judged.
bool is_undecided(std::span<const SloVerdict> verdicts);

}  // namespace etcdmon::bench::report
