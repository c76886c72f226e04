// benchmarks/comparison.hpp: compares two benchmarks that a client chose.
#pragma once

#include <string>

#include "base/result.hpp"
#include "benchmarks/run.hpp"

namespace etcdmon::benchmarks {

/// The comparison as JSON. Takes about 20 ms. Errors: kInvalidArgument if a run has no result, or
/// if their workloads differ.
Result<std::string> compare_benchmarks(const BenchmarkRun& before, const BenchmarkRun& after);

}  // namespace etcdmon::benchmarks
