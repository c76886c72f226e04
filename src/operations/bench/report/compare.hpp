// bench/report/compare.hpp: compares runs and separates real differences from noise.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "bench/report/bootstrap.hpp"

namespace etcdmon::bench::report {

/// The values of a run that a comparison needs.
struct ComparedRun {
  std::string name;  ///< the file or the start time
  std::string workload;
  bool open_loop = false;
  std::string limited;  ///< see ClientStats::limited
  std::vector<std::pair<std::string, std::string>> settings;
  double throughput = 0;  ///< operations a second; latencies are milliseconds
  double p50 = 0;
  double p99 = 0;
  double lateness = 0;  ///< see ClientStats::lateness_p99
  // One value per complete second.
  TimeSeries rates;
  TimeSeries p50s;
  TimeSeries p99s;
};

/// Whether both runs have the same workload and load. Their lengths may differ.
bool is_comparable(const ComparedRun& one, const ComparedRun& other);

enum class Change : std::uint8_t { kBetter, kWorse, kNone, kUnknown };
std::string_view name_of(Change change);  ///< "better", "worse", "no difference", "cannot say"

struct ComparedValue {
  std::string name;  ///< "throughput"
  std::string unit;  ///< "ops/sec"
  double before = 0;
  double after = 0;
  std::optional<ConfidenceInterval> interval;  ///< of after / before; unset: not enough data
  Change change = Change::kUnknown;
};

struct Comparison {
  std::vector<std::string> before;  ///< names of the runs
  std::vector<std::string> after;
  std::vector<ComparedValue> values;
  /// kWorse if any value is worse; otherwise kBetter if any value is better.
  Change change = Change::kUnknown;
  std::vector<std::string> remarks;  ///< different settings, and limits of the comparison
};

/// Ignores differences below `margin` (0.05: 5 %), even if they are significant.
/// Errors: kInvalidArgument if the runs have different workloads.
Result<Comparison> compare(std::span<const ComparedRun> before, std::span<const ComparedRun> after,
                           double margin);

std::string text(const Comparison& comparison);  ///< ends with a newline
std::string json(const Comparison& comparison);  ///< one document with a newline

}  // namespace etcdmon::bench::report
