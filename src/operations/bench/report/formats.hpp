// bench/report/formats.hpp: a run in each format of its output.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "bench/report/compare.hpp"
#include "bench/report/record.hpp"

namespace etcdmon::bench::report {

/// For a terminal: the summary, then operations, errors, the timeline, SLO targets and notes. Ends
/// with a newline.
std::string text(const BenchmarkRecord& record);
/// All seconds, except for a last one that is too short to compute a rate.
std::span<const SecondStats> seconds_with_rate(const RunResult& result);

/// For programs, and as a baseline for later runs: one indented document that ends with a newline.
std::string json(const BenchmarkRecord& record);
/// Reads the values for a comparison from such a document. `name` identifies it in messages.
/// Errors: kInvalidArgument if json() did not write the document.
Result<ComparedRun> parse_run(std::string_view text, std::string name);

/// A header, a row `total`, a row `operation` for each kind of operation, and a row `second` for
/// each second. Unknown values are empty.
std::string csv(const BenchmarkRecord& record);

/// A page without scripts and external files: the results, latency charts, the timeline and all
/// settings.
std::string html(const BenchmarkRecord& record);

/// As etcd's own benchmark tool prints it: summary, response time histogram, latency distribution,
/// error distribution. Ends with a newline.
std::string etcd_format(const BenchmarkRecord& record);

}  // namespace etcdmon::bench::report
