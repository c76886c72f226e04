// bench/report/preset.hpp: the pass criteria of etcdctl's `check perf`.
#pragma once

#include "bench/options.hpp"
#include "bench/report/record.hpp"

namespace etcdmon::bench::report {

/// Which criteria a run meets.
struct PresetRules {
  bool throughput = false;
  bool slowest = false;
  bool deviation = false;
};
PresetRules check_rules(const RunResult& result, const Preset& preset);

/// A run passes if no operation failed, the rate is above 90 % of the preset's, the slowest
/// operation took at most 500 ms, and the standard deviation is at most 100 ms.
PresetResult check_preset(const RunResult& result, const Preset& preset);

}  // namespace etcdmon::bench::report
