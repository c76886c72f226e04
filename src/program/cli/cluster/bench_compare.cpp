// `bench compare`: compares saved results and separates real differences from noise.
#include <cstdio>

#include <fmt/format.h>

#include "cli/cluster/bench_output.hpp"
#include "cli/command/command.hpp"

namespace etcdmon::cli {

namespace report = bench::report;

namespace {

struct CompareOptions : MarginOptions {
  OutputFlag output{*this};
};

Result<Exit> compare_runs(const CompareOptions& options) {
  ETCDMON_TRY(const auto before, read_runs(options.arguments[0]));
  ETCDMON_TRY(const auto after, read_runs(options.arguments[1]));
  ETCDMON_TRY(const auto comparison, report::compare(before, after, *options.margin));
  fmt::print("{}", options.output.is_json() ? report::json(comparison) : report::text(comparison));
  if (comparison.change == report::Change::kUnknown) return Exit::kUnclear;
  return comparison.change == report::Change::kWorse ? Exit::kFailed : Exit::kOk;
}

}  // namespace

Command bench_compare_command() {
  return {
      .name = "compare",
      .arguments = "BEFORE.json AFTER.json",
      .summary = "compare saved results",
      .action = compare_runs,
      .about =
          "Compares two results and reports whether the second one is better or worse. The noise "
          "is estimated from the\nvariation between seconds, and between runs if you pass several "
          "files per side, separated by commas.",
      .notes =
          "Exit code 0: better or no difference; 1: worse; 2: invalid flags or files; 3: unclear.",
      .examples =
          "  etcd-monitor bench compare before.json after.json\n"
          "  etcd-monitor bench compare a1.json,a2.json,a3.json b1.json,b2.json,b3.json -o json\n",
      .on_error = Exit::kUsage};
}

}  // namespace etcdmon::cli
