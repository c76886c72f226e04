// api/benchmark/comparison.hpp: compares two benchmarks that a client chose.
#pragma once

#include <string>

#include "api/benchmark/benchmarks.hpp"
#include "base/result.hpp"

namespace etcdmon::api {

/// The comparison as JSON. Takes about 20 ms. Errors: kInvalidArgument if a run has no result, or
/// if their workloads differ.
Result<std::string> compare_benchmarks(const BenchmarkRun& before, const BenchmarkRun& after);

}  // namespace etcdmon::api
