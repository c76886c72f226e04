// `anomalies`: unusual values, found by a running monitor or in files.
#include "cli/cause/anomalies.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "api/http/parameters.hpp"
#include "cli/cause/series_file.hpp"
#include "cli/command/command.hpp"
#include "cli/command/start_up.hpp"
#include "os/from_chars.hpp"
#include "series/anomaly/detector.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;
using series::anomaly::Detector;

const Usage& anomalies_usage() {
  static const Usage kUsage{
      .line = "etcd-monitor anomalies list|mute METRIC|unmute METRIC|test FILE.csv... [flags]",
      .about =
          "list: prints the unusual values that a running monitor has found, with the expected "
          "range.\nmute: stops reporting unusual values for a metric, on all members or on one. "
          "unmute: resumes reporting them.\ntest: scores each value of a series against the "
          "earlier values, and marks alarms. Does not need a monitor, etcd\nor a configuration. "
          "\"-\" reads standard input.\nEach file is a table with the columns timestamp and value, "
          "oldest row first. One value every "
          "five minutes works best;\nthe detector needs 600 values before its alarms are reliable. "
          "The output has the columns timestamp, value, score and\nalarm, plus file if there are "
          "several files.\n\nExit code 0: done, with or without alarms; 2: invalid flags or "
          "files; 1: the monitor is unreachable.",
      .examples =
          "  etcd-monitor anomalies list --from=24h\n"
          "  etcd-monitor anomalies mute wal_fsync_p99_seconds --member=m2 --for=7d\n"
          "  etcd-monitor anomalies test latency.csv\n"
          "  etcd-monitor anomalies test latency.csv | grep ',1$'\n"
          "  etcd-monitor anomalies test requests.csv errors.csv --threshold=8 -w json\n"
          "  etcd-monitor history export wal_fsync_p99_seconds --member=m1 --from=30d "
          "--step=5m > fsync.csv\n"
          "  etcd-monitor anomalies test fsync.csv\n",
      .words = {"list", "mute", "unmute", "test"},
      .settings = {"General", "API server"}};
  return kUsage;
}

std::vector<config::FlagSpec> anomalies_flags() {
  return {
      {"w", "format", "Output format: csv (list: simple) or json.", "csv", "", "Anomalies"},
      {"threshold", "score",
       "test: the score that triggers an alarm. 6.2 finds most anomalies; 8 or more gives few "
       "false alarms.",
       "6.2", "", "Anomalies"},
      {"floor", "value",
       "test: ignore smaller deviations, in the unit of the values. Needed for a series that is "
       "usually 0.",
       "0", "", "Anomalies"}};
}

struct TestOptions {
  bool as_json = false;
  series::anomaly::Options detector;
};

TestOptions options_of(const config::ParsedFlags& flags, std::vector<config::Issue>& issues) {
  TestOptions options;
  if (const auto* const format = flags.last("w")) {
    options.as_json = *format == "json";
    if (*format != "json" && *format != "csv")
      issues.push_back(
          {{"-w", 0}, {}, fmt::format("unknown format \"{}\"; use csv or json", *format)});
  }
  const auto read = [&](const char* name, double& out) {
    const auto* text = flags.last(name);
    if (text == nullptr) return;
    const auto* const end = text->data() + text->size();
    const auto [last, error] = os::from_chars(text->data(), end, out);
    if (error != std::errc{} || last != end || !std::isfinite(out) || out < 0)
      issues.push_back({{fmt::format("--{}", name), 0},
                        {},
                        fmt::format("\"{}\" is not a non-negative number", *text)});
  };
  read("threshold", options.detector.threshold);
  read("floor", options.detector.absolute_floor);
  return options;
}

SeriesTable load_series(const std::string& name) {
  const auto text = read_series_file(name);
  if (text) return parse_series(*text, name);
  return {{}, {{{name, 0}, {}, text.error().message}}};
}

void print_csv(const SeriesTable& table, const std::string& file,
               const series::anomaly::Options& options) {
  Detector detector(options);
  for (const auto& row : table.rows) {
    const auto reading = detector.add(row.at, row.value);
    // Without a value there is no score.
    const auto numbers = std::isnan(row.value) ? std::string(",")
                                               : fmt::format("{},{:.3f}", row.value, reading.score);
    fmt::print("{},{},{}{}\n", api::csv_field(row.timestamp), numbers, reading.alarm ? 1 : 0, file);
  }
}

json to_json(const SeriesTable& table, const std::string& name,
             const series::anomaly::Options& options) {
  Detector detector(options);
  json rows = json::array();
  for (const auto& row : table.rows) {
    const auto reading = detector.add(row.at, row.value);
    const bool missing = std::isnan(row.value);
    rows.push_back({{"timestamp", row.timestamp},
                    {"value", missing ? json() : json(row.value)},
                    {"score", missing ? json() : json(std::round(reading.score * 1000) / 1000)},
                    {"alarm", reading.alarm}});
  }
  json issues = json::array();
  for (const auto& issue : table.issues) issues.push_back(config::to_string(issue));
  return {{"file", name}, {"issues", std::move(issues)}, {"rows", std::move(rows)}};
}

int test_series(const std::vector<std::string>& files, const TestOptions& options) {
  const bool several = files.size() > 1;
  int exit = kOk;
  if (options.as_json)
    fmt::print("{{\"files\": [");
  else
    fmt::print("timestamp,value,score,alarm{}\n", several ? ",file" : "");
  for (const auto& name : files) {
    const auto table = load_series(name);
    if (!table.issues.empty()) exit = kUsage;
    if (options.as_json) {
      fmt::print("{}{}", &name == files.data() ? "\n" : ",\n",
                 to_json(table, name, options.detector)
                     .dump(1, ' ', false, json::error_handler_t::replace));
    } else {
      fmt::print(stderr, "{}", config::to_string(table.issues));
      print_csv(table, several ? "," + api::csv_field(name) : "", options.detector);
    }
  }
  if (options.as_json) fmt::print("\n]}}\n");
  return exit;
}

// Without settings, so that a test does not depend on a configuration file.
int run_anomalies_test(std::span<const std::string> arguments) {
  const auto flags = config::parse_flags(anomalies_flags(), arguments);
  auto issues = flags.issues;
  const auto options = options_of(flags, issues);
  if (issues.empty() && flags.arguments.empty())
    issues.push_back({{"etcd-monitor anomalies test", 0}, {}, "specify at least one file"});
  if (issues.empty()) return test_series(flags.arguments, options);
  return report_flag_issues(std::move(issues), arguments);
}

}  // namespace

int run_anomalies(const std::vector<std::string>& arguments) {
  if (asks_for_help(arguments)) {
    auto flags = anomalies_flags();
    for (auto& flag : monitored_anomalies_flags()) flags.push_back(std::move(flag));
    return start_up(arguments, anomalies_usage(), flags, true).exit;
  }
  if (!arguments.empty() && arguments[0] == "test")
    return run_anomalies_test(std::span(arguments).subspan(1));
  // Flags may be in front.
  constexpr std::array kOfMonitor{"list", "mute", "unmute"};
  if (std::ranges::any_of(kOfMonitor, [&](const char* word) {
        return std::ranges::find(arguments, word) != arguments.end();
      }))
    return run_monitored_anomalies(arguments, anomalies_usage());
  return report_subcommand("anomalies", arguments,
                           {"list", "mute METRIC", "unmute METRIC", "test FILE.csv..."});
}

}  // namespace etcdmon::cli
