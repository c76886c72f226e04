#include "benchmarks/comparison.hpp"

#include <span>

#include <fmt/format.h>

#include "bench/report/compare.hpp"
#include "benchmarks/records.hpp"

namespace etcdmon::benchmarks {

namespace {

// The default of `bench compare`.
constexpr double kComparisonMargin = 0.05;

Error no_result(const BenchmarkRun& run) {
  return {ErrorCode::kInvalidArgument,
          fmt::format("benchmark {} has no result: its state is {}", run.id, name_of(run.state))};
}

}  // namespace

Result<std::string> compare_benchmarks(const BenchmarkRun& before, const BenchmarkRun& after) {
  const auto was = to_past_run(before);
  if (!was) return no_result(before);
  const auto is = to_past_run(after);
  if (!is) return no_result(after);
  ETCDMON_TRY(
      const auto comparison,
      bench::report::compare(std::span(&was->run, 1), std::span(&is->run, 1), kComparisonMargin));
  return bench::report::json(comparison);
}

}  // namespace etcdmon::benchmarks
