// cli/cluster/bench_output.hpp: the output of `bench`: reports, files, comparisons and progress.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/output_queue.hpp"
#include "base/result.hpp"
#include "bench/report/compare.hpp"
#include "bench/report/record.hpp"
#include "bench/run.hpp"
#include "cli/command/command.hpp"
#include "cli/command/interrupt.hpp"

namespace etcdmon::cli {

enum class ProgressFormat : std::uint8_t { kNone, kBar, kJson };

/// Reads saved runs from a comma-separated list of files.
Result<std::vector<bench::report::ComparedRun>> read_runs(const std::string& files);

/// Opens the file, so that a wrong path is an error before the run and not after it.
Result<std::string> writable_file(const std::string& path);
Result<ProgressFormat> parse_progress(const std::string& name);

struct MarginOptions : Options {
  Flag<double> margin{
      *this,
      {"margin", "share", "Ignore differences below this fraction; 0.05 is 5 %.", "0.05"},
      number_in(0.0, 1.0)};
};

struct OutputOptions : MarginOptions {
  TextFlag format{
      *this,
      {"w", "format",
       "Output format: simple, json, csv, or etcd (the format of etcd's own benchmark tool).",
       "simple"},
      one_of("format", {"simple", "json", "csv", "etcd"})};
  TextFlag save{
      *this,
      {"save", "file", "Also write the result to this file as JSON, as a baseline for later runs."},
      writable_file};
  TextFlag html{
      *this, {"html", "file", "Also write an HTML page with charts to this file."}, writable_file};
  Flag<std::vector<bench::report::ComparedRun>> baseline{
      *this,
      {"baseline", "files",
       "Compare with saved results, separated by commas; exit code 1 if worse."},
      read_runs};
  Flag<ProgressFormat> progress{*this,
                                {"progress", "format",
                                 "Progress on standard error: bar, json (one object per line) or "
                                 "none; auto: a bar on a terminal.",
                                 "auto"},
                                parse_progress};
};

/// Prints the record, writes the files and compares with the baseline. Returns the result of the
/// comparison; kNone without a baseline.
Result<bench::report::Change> write_reports(const bench::report::BenchmarkRecord& record,
                                            const OutputOptions& options);

/// Writes progress to standard error: a bar on a terminal, or JSON lines. The run ends when the
/// reader of the JSON lines closes its end. show() does not wait for the reader, because its thread
/// also enforces the abort limits.
class ProgressWriter {
 public:
  ProgressWriter(ProgressFormat format, Interrupt& interrupt)
      : format_(format), interrupt_(interrupt) {}

  void show(const bench::Progress& progress);
  /// Removes the bar and waits until all progress is written, before other output.
  void clear();

 private:
  ProgressFormat format_;
  Interrupt& interrupt_;
  std::optional<OutputQueue> queue_;  ///< from the first show() until clear()
};

Command bench_compare_command();

}  // namespace etcdmon::cli
