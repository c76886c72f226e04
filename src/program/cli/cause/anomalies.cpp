// `anomalies`: unusual values, found by a running monitor or in files.
#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "api/http/parameters.hpp"
#include "base/units.hpp"
#include "cli/cause/series_file.hpp"
#include "cli/command/command.hpp"
#include "cli/command/time_flag.hpp"
#include "cli/commands.hpp"
#include "cli/output/print_json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"
#include "openapi/answers.hpp"
#include "series/anomaly/detector.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;
using series::anomaly::Detector;

constexpr std::string_view kAnomaliesPath = "/api/v1/anomalies";

// Released scripts may pass each of these flags to every subcommand.
struct AnomalyOptions : QueryOptions {
  ClusterFlag cluster{*this, ClusterFlag::Default::kOnlyOne};
  TimeFlag from{*this, "from", "For list: start time"};
  TextFlag member{*this,
                  {"member", "name", "For mute and unmute: only the series of this member."}};
  TextFlag length{
      *this, {"for", "duration", "For mute: how long, for example 30d. Default: indefinitely."}};
};

// "11 series; 2 are muted; 9 still learn what is usual (ready in 31 h)"
void print_series(const openapi::Anomalies& page) {
  std::size_t muted = 0;
  std::size_t learning = 0;
  std::int64_t missing = 0;
  for (const auto& one : page.series) {
    muted += one.muted == true ? 1 : 0;
    learning += one.state == "learning" ? 1 : 0;
    missing = std::max(missing, one.missing_values.value_or(0));
  }
  fmt::print("{}: {} series", page.cluster, page.series.size());
  if (muted > 0) fmt::print("; {} muted", muted);
  if (learning > 0)
    fmt::print("; {} still learning a baseline (ready in {})", learning,
               human_duration(std::chrono::minutes(5) * missing));
  fmt::print("\n");
}

void print_findings(const openapi::Anomalies& page) {
  print_series(page);
  if (page.series.empty())
    fmt::print("The first values arrive 10 to 15 minutes after the monitor starts.\n");
  else if (page.findings.empty())
    fmt::print("No unusual values were reported.\n");
  for (const auto& finding : page.findings) {
    const auto end = timeline_time(finding.ended_at);
    fmt::print("\n{} {}  {}\n", timeline_time(finding.began_at),
               end.empty() ? "until now" : "to " + end, finding.headline);
    for (const auto& series : finding.series) fmt::print("  {}: {}\n", series.text, series.why);
  }
}

Result<Exit> list_anomalies(const MonitorClient& monitor, const AnomalyOptions& options) {
  const auto path = with_parameters(std::string(kAnomaliesPath), {&options.cluster, &options.from});
  ETCDMON_TRY(const auto page, monitor.get<openapi::Anomalies>(path));
  return print_answer(options.output, page, print_findings);
}

Result<Exit> change_mute(const MonitorClient& monitor, const AnomalyOptions& options) {
  json body{{"metric", options.arguments[0]}};
  if (options.member) body["member"] = *options.member;
  if (options.length && options.command == "mute") body["duration"] = *options.length;
  const auto path = fmt::format("{}/{}", kAnomaliesPath, options.command);
  ETCDMON_TRY(const auto page,
              monitor.post<openapi::Anomalies>(with_parameters(path, {&options.cluster}), body));
  return print_answer(options.output, page, print_series);
}

struct SeriesTestOptions : Options {
  OutputFlag output{*this, {"csv", "json"}};
  Flag<double> threshold{*this,
                         {"threshold", "score",
                          "The score that triggers an alarm. 6.2 finds most anomalies; 8 or more "
                          "gives few false alarms.",
                          fmt::to_string(series::anomaly::Options().threshold)},
                         number_in(0.0)};
  Flag<double> floor{*this,
                     {"floor", "value",
                      "Ignore smaller deviations, in the unit of the values. Needed for a series "
                      "that is usually 0.",
                      "0"},
                     number_in(0.0)};
};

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

Result<Exit> test_series(const SeriesTestOptions& options) {
  series::anomaly::Options detector;
  detector.threshold = *options.threshold;
  detector.absolute_floor = *options.floor;
  const auto& files = options.arguments;
  const bool several = files.size() > 1;
  auto exit = Exit::kOk;
  if (options.output.is_json())
    fmt::print("{{\"files\": [");
  else
    fmt::print("timestamp,value,score,alarm{}\n", several ? ",file" : "");
  for (const auto& name : files) {
    const auto table = load_series(name);
    if (!table.issues.empty()) exit = Exit::kUsage;
    if (options.output.is_json()) {
      fmt::print(
          "{}{}", &name == files.data() ? "\n" : ",\n",
          to_json(table, name, detector).dump(1, ' ', false, json::error_handler_t::replace));
    } else {
      print_issues(table.issues);
      print_csv(table, several ? "," + api::csv_field(name) : "", detector);
    }
  }
  if (options.output.is_json()) fmt::print("\n]}}\n");
  return exit;
}

}  // namespace

Command anomalies_command() {
  Command command{
      .name = "anomalies",
      .summary = "list and mute unusual values; find them in CSV files",
      .notes =
          "Exit code 0: done, with or without alarms; 1: the monitor is unreachable; 2: invalid "
          "flags or files.",
      .examples =
          "  etcd-monitor anomalies list --from=24h\n"
          "  etcd-monitor anomalies mute wal_fsync_p99_seconds --member=m2 --for=7d\n"
          "  etcd-monitor anomalies test latency.csv\n"
          "  etcd-monitor anomalies test latency.csv | grep ',1$'\n"
          "  etcd-monitor anomalies test requests.csv errors.csv --threshold=8 -o json\n"
          "  etcd-monitor history export wal_fsync_p99_seconds --member=m1 --from=30d "
          "--step=5m > fsync.csv\n"
          "  etcd-monitor anomalies test fsync.csv\n",
      .subcommands = {
          {"list", "",
           "print the unusual values that a running monitor has found, with the expected range",
           on_monitor(list_anomalies)},
          {"mute", "METRIC", "stop reporting unusual values of a metric, on all members or on one",
           on_monitor(change_mute)},
          {"unmute", "METRIC", "resume reporting unusual values of a metric",
           on_monitor(change_mute)}}};
  command.subcommands.push_back(
      {.name = "test",
       .arguments = "FILE.csv...",
       .summary = "mark unusual values in files",
       .action = test_series,
       .about = "Scores each value of a series against the earlier values, and marks alarms. Does "
                "not need a monitor, etcd\nor a configuration. \"-\" reads standard input.\nEach "
                "file is a table with the columns timestamp and value, oldest row first. One value "
                "every five minutes works best;\nthe detector needs 600 values before its alarms "
                "are reliable. The output has the columns timestamp, value, score and\nalarm, plus "
                "file if there are several files."});
  return command;
}

}  // namespace etcdmon::cli
