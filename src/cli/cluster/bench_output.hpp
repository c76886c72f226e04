// cli/cluster/bench_output.hpp: the output of `bench`: reports, files, comparisons and progress.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "bench/report/compare.hpp"
#include "bench/report/record.hpp"
#include "bench/run.hpp"
#include "cli/command/interrupt.hpp"
#include "config/flags.hpp"

namespace etcdmon::cli {

enum class ProgressFormat : std::uint8_t { kNone, kBar, kJson };
enum class ReportFormat : std::uint8_t { kSimple, kJson, kCsv, kEtcd };

struct OutputOptions {
  ReportFormat format = ReportFormat::kSimple;
  ProgressFormat progress = ProgressFormat::kNone;
  std::string save;  ///< file for the result as JSON; empty: none
  std::string html;
  std::vector<bench::report::ComparedRun> baseline;  ///< empty: no comparison
  double margin = 0.05;
};

/// Reads -w, --write-out and --format.
void parse_format(const config::ParsedFlags& flags, ReportFormat& format,
                  std::vector<config::Issue>& issues);
void parse_margin(const config::ParsedFlags& flags, double& margin,
                  std::vector<config::Issue>& issues);

std::vector<config::FlagSpec> output_flags();
/// Also reads the baseline and opens the output files, so that errors appear before the run.
std::vector<config::Issue> parse_output_flags(const config::ParsedFlags& flags,
                                              OutputOptions& options);

/// Prints the record, writes the files and compares with the baseline. Returns the result of the
/// comparison; kNone without a baseline.
Result<bench::report::Change> write_reports(const bench::report::BenchmarkRecord& record,
                                            const OutputOptions& options);

/// Reads saved runs from a comma-separated list of files.
Result<std::vector<bench::report::ComparedRun>> read_runs(const std::string& files);

/// Writes progress to standard error: a bar on a terminal, or JSON lines. The run ends when the
/// reader of the JSON lines closes its end.
class ProgressWriter {
 public:
  ProgressWriter(ProgressFormat format, Interrupt& interrupt)
      : format_(format), interrupt_(interrupt) {}

  void show(const bench::Progress& progress);
  /// Removes the bar, before other output.
  void clear();

 private:
  ProgressFormat format_;
  Interrupt& interrupt_;
  bool shown_ = false;
};

int run_bench_compare(const std::vector<std::string>& arguments);

}  // namespace etcdmon::cli
