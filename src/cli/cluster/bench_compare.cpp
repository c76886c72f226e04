// `bench compare`: compares saved results and separates real differences from noise.
#include <cstdio>

#include <fmt/format.h>

#include "cli/cluster/bench_output.hpp"
#include "cli/command/command.hpp"
#include "cli/command/start_up.hpp"

namespace etcdmon::cli {

namespace report = bench::report;

namespace {

constexpr int kUnclear = 3;

std::vector<config::FlagSpec> compare_flags() {
  return {{"w", "format", "Output format: simple or json.", "simple", "", "Compare"},
          {"margin", "share", "Ignore differences below this fraction.", "0.05", "", "Compare"}};
}

Usage compare_usage() {
  return {
      .line = "etcd-monitor bench compare BEFORE.json AFTER.json [flags]",
      .about =
          "Compares two results and reports whether the second one is better or worse. The noise "
          "is "
          "estimated from the\nvariation between seconds, and between runs if you pass several "
          "files per side, separated by commas.\n\n"
          "Exit code 0: better or no difference; 1: worse; 2: invalid flags or files; 3: unclear.",
      .examples =
          "  etcd-monitor bench compare before.json after.json\n"
          "  etcd-monitor bench compare a1.json,a2.json,a3.json b1.json,b2.json,b3.json -o json\n"};
}

Result<report::Comparison> comparison_of(const std::string& before, const std::string& after,
                                         double margin) {
  ETCDMON_TRY(const auto was, read_runs(before));
  ETCDMON_TRY(const auto is, read_runs(after));
  return report::compare(was, is, margin);
}

}  // namespace

int run_bench_compare(const std::vector<std::string>& arguments) {
  const auto [given, exit] =
      start_without_settings(arguments, compare_usage(), compare_flags(), true);
  if (!given) return exit;
  const auto& flags = *given;
  OutputOptions options;
  std::vector<config::Issue> issues;
  parse_format(flags, options.format, issues);
  parse_margin(flags, options.margin, issues);
  if (options.format != ReportFormat::kSimple && options.format != ReportFormat::kJson)
    issues.push_back({{"-w", 0}, {}, "a comparison supports only simple and json"});
  if (flags.arguments.size() != 2)
    issues.push_back({{"bench compare", 0}, {}, "requires two arguments: BEFORE.json AFTER.json"});
  if (!issues.empty()) return report_flag_issues(std::move(issues), arguments);
  const auto comparison = comparison_of(flags.arguments[0], flags.arguments[1], options.margin);
  if (!comparison) {
    fmt::print(stderr, "etcd-monitor bench compare: {}\n", comparison.error().message);
    return kUsage;
  }
  const bool as_json = options.format == ReportFormat::kJson;
  fmt::print("{}", as_json ? report::json(*comparison) : report::text(*comparison));
  if (comparison->change == report::Change::kUnknown) return kUnclear;
  return comparison->change == report::Change::kWorse ? kUnhealthy : kOk;
}

}  // namespace etcdmon::cli
