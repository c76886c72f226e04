// `history`: events and metrics that a running monitor has stored.
#include "store/history/history.hpp"

#include <algorithm>
#include <cstdio>

#include <fmt/format.h>

#include "api/http/parameters.hpp"
#include "base/moment.hpp"
#include "base/time_text.hpp"
#include "cli/cause/history_prefixes.hpp"
#include "cli/cause/history_writes.hpp"
#include "cli/command/time_flag.hpp"
#include "cli/commands.hpp"
#include "cli/output/print_json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"

namespace etcdmon::cli {

namespace {

struct HistoryOptions : MonitorOptions {
  HistoryOptions(ClusterFlag::Default clusters, const char* period)
      : cluster(*this, clusters), from(*this, "from", "Start time", {}, period) {}

  OutputFlag output{*this, {"simple", "csv", "json"}};
  ClusterFlag cluster;
  TimeFlag from;
};

struct EventOptions : HistoryOptions {
  EventOptions() : HistoryOptions(ClusterFlag::Default::kAll, "1h") {}

  TimeFlag to{*this, from};
  TextFlag type{*this, {"type", "types", "Only these types, separated by commas."}};
};

struct ExportOptions : HistoryOptions {
  ExportOptions() : HistoryOptions(ClusterFlag::Default::kOnlyOne, "1h") {}

  TimeFlag to{*this, from};
  Flag<Duration> step{*this,
                      {"step", "duration", "Interval between points. Default: about 300 points."},
                      positive_duration};
  TextFlag member{*this,
                  {"member", "name", "Only this member; \"cluster\" for cluster-wide values."}};
};

struct PrefixOptions : HistoryOptions {
  PrefixOptions() : HistoryOptions(ClusterFlag::Default::kOnlyOne, "7d") {}
};

struct WritesOptions : MonitorOptions {
  OutputFlag output{*this, {"simple", "csv", "json"}};
  ClusterFlag cluster{*this, ClusterFlag::Default::kOnlyOne};
  TimeFlag from{*this, "from", "Start time", "Default: one hour before the end."};
  TimeFlag to{*this, from};
};

void print_event(const openapi::Event& event, const std::string& format) {
  if (format == "json") {
    fmt::print("{}\n", event.document().dump());
  } else if (format == "csv") {
    std::string line = event.at ? to_rfc3339(*event.at) : "";
    for (const auto& text : {event.type, event.severity, event.cluster, event.member_id_hex,
                             event.subject, event.text})
      line += "," + api::csv_field(text);
    fmt::print("{}\r\n", line);
  } else {
    const auto severity = text_or_dash(event.severity);
    fmt::print("{}  {}  {:<12}  {:<22}  {}\n",
               event.at ? exact_time(*event.at, TimeZone::local()) : "-",
               coloured(fmt::format("{:<8}", severity), model::parse_tone(severity)),
               text_or_dash(event.cluster), text_or_dash(event.type), text_or_dash(event.text));
  }
}

Result<WallTime> time_of(const TextFlag& flag, WallTime now) {
  return parse_time(flag.value_or("now"), now);
}

// If a history in memory starts after `from`, says so on standard error. `since` is the field of
// /api/v1/history with that time.
void report_short_history(const MonitorClient& monitor, const TextFlag& from,
                          openapi::Time openapi::HistoryStatus::* since) {
  const auto status = monitor.get<openapi::HistoryStatus>("/api/v1/history");
  if (!status) return;
  const auto oldest = (*status).*since;
  const auto asked = time_of(from, SystemClock{}.now().wall);
  if (!oldest || !asked || *oldest <= *asked) return;
  std::fflush(stdout);
  fmt::print(stderr, "There is no data before {}, because {}.\n", timeline_time(oldest),
             status->notice);
}

// Requests page by page, so that memory use does not depend on the period.
Result<Exit> print_events(const MonitorClient& monitor, const EventOptions& options) {
  const auto& format = *options.output;
  const auto asked = with_parameters("/api/v1/events?limit=1000",
                                     {&options.cluster, &options.type, &options.to, &options.from});
  if (format == "csv") fmt::print("at,type,severity,cluster,member_id,subject,text\r\n");
  std::string cursor;
  while (true) {
    ETCDMON_TRY(const auto page, monitor.get<openapi::Events>(asked + cursor));
    for (const auto& event : page.events) print_event(event, format);
    // Says so on standard error, since an empty output could mean a failure.
    if (!page.missing.empty())
      return command_error("only the most recent events are available: {}", page.missing);
    if (page.next_cursor.empty()) break;
    cursor = "&cursor=" + page.next_cursor;
  }
  report_short_history(monitor, options.from, &openapi::HistoryStatus::events_since);
  return Exit::kOk;
}

// The API limits the points of an answer, so fine steps need several requests.
Result<std::vector<std::string>> pieces(const ExportOptions& options) {
  const auto now = SystemClock{}.now().wall;
  ETCDMON_TRY(const auto from, time_of(options.from, now));
  ETCDMON_TRY(const auto to, time_of(options.to, now));
  const auto asked = [](WallTime begin, WallTime end) {
    return fmt::format("&from={}&to={}", to_rfc3339(begin), to_rfc3339(end));
  };
  const auto& step = options.step;
  if (!step) return std::vector<std::string>{asked(from, to)};
  if (*step < std::chrono::milliseconds(1))
    return Error{ErrorCode::kInvalidArgument, "--step: use a duration such as 10s"};
  // Requests are aligned to the step.
  const auto span = *step * static_cast<std::int64_t>(store::kMaxMetricsPoints / 2);
  std::vector<std::string> all;
  for (auto begin = from; begin < to;) {
    const auto end = std::min(to, WallTime((begin.time_since_epoch() / span + 1) * span));
    all.push_back(asked(begin, end) + "&step=" + url_escape(step.text()));
    begin = end;
  }
  return all;
}

Result<Exit> export_metrics(const MonitorClient& monitor, const ExportOptions& options) {
  const bool as_json = options.output.is_json();
  ETCDMON_TRY(const auto parts, pieces(options));

  bool first = true;
  for (const auto& metric : options.arguments) {
    for (const auto& part : parts) {
      const auto path = fmt::format("/api/v1/metrics/history?metric={}{}&format={}",
                                    url_escape(metric), part, as_json ? "json" : "csv");
      ETCDMON_TRY(const auto answer,
                  monitor.text(with_parameters(path, {&options.cluster, &options.member})));
      if (as_json) {
        fmt::print("{}", answer);
        continue;
      }
      // One table for all metrics.
      std::string_view rest = answer;
      for (bool heading = true; !rest.empty(); heading = false) {
        const auto line = rest.substr(0, rest.find('\n') + 1);
        rest.remove_prefix(line.size());
        if (!heading || first) fmt::print("{},{}", heading ? "metric" : metric, line);
      }
      first = false;
    }
  }
  report_short_history(monitor, options.from, &openapi::HistoryStatus::since);
  return Exit::kOk;
}

Result<Exit> print_prefixes(const MonitorClient& monitor, const PrefixOptions& options) {
  auto path = with_parameters("/api/v1/kv/prefixes/history", {&options.from, &options.cluster});
  if (!options.arguments.empty()) path = with_parameter(path, "under", options.arguments[0]);
  ETCDMON_TRY(const auto page, monitor.get<openapi::KeyUsage>(path));
  const auto& format = *options.output;
  if (format == "csv") fmt::print(stderr, "{}", outdated_note(page));
  fmt::print("{}", format == "json" ? page.document().dump(2) + "\n" : prefixes_text(page, format));
  return Exit::kOk;
}

Result<Exit> print_writes(const MonitorClient& monitor, const WritesOptions& options) {
  auto path = with_parameters("/api/v1/writes", {&options.cluster, &options.from, &options.to});
  if (!options.arguments.empty()) path = with_parameter(path, "under", options.arguments[0]);
  ETCDMON_TRY(const auto page, monitor.get<openapi::WriteHistory>(path));
  const auto& format = *options.output;
  fmt::print("{}", format == "json" ? page.document().dump(2) + "\n" : writes_text(page, format));
  return Exit::kOk;
}

void print_storage(const openapi::HistoryStatus& status) {
  if (status.kept != true) return fmt::print("This monitor keeps no history.\n");
  const auto& size = status.size_bytes;
  std::vector<std::vector<std::string>> rows{
      {"Database", status.type},
      {"Version", status.version},
      {"Layout", status.layout},
      {"Location", status.in},
      {"Oldest metrics", relative_time(status.since)},
      {"Oldest event", relative_time(status.events_since)},
      {"Writes began to fail", relative_time(status.failing_since)},
      {"Last error", status.why},
      {"Started again", status.begun_anew},
      {"Rows written", exact_number(status.written)},
      {"Rows waiting", exact_number(status.waiting)},
      {"Rows waiting on disk", exact_number(status.waiting_on_disk)},
      {"Rows dropped", exact_number(status.dropped)},
      {"Size", size ? fmt::format("{:.1f} MB", static_cast<double>(*size) / 1e6) : ""}};
  std::erase_if(rows, [](const auto& row) { return row.back().empty(); });
  fmt::print("{}", columns(rows));
  if (!status.notice.empty()) fmt::print("\nNote: {}.\n", status.notice);
}

Result<Exit> print_history_status(const MonitorClient& monitor, const QueryOptions& options) {
  ETCDMON_TRY(const auto status, monitor.get<openapi::HistoryStatus>("/api/v1/history"));
  return print_answer(options.output, status, print_storage);
}

}  // namespace

Command history_command() {
  return {
      .name = "history",
      .summary = "print events and metrics over time from a running monitor",
      .notes = "Exit code 0: done; 1: failed; 2: invalid flags or arguments.",
      .examples =
          "  etcd-monitor history events --from=2026-03-03T03:10:00Z --to=2026-03-03T03:15:00Z\n"
          "  etcd-monitor history events --from=24h --type=leader_changed,member_down -o csv\n"
          "  etcd-monitor history export db_size_bytes wal_fsync_p99_seconds --from=24h --step=10s "
          "> day.csv\n"
          "  etcd-monitor history prefixes --from=7d\n"
          "  etcd-monitor history writes --from=03:10 --to=03:30\n"
          "  etcd-monitor history writes /registry/ --from=24h -o json\n",
      .subcommands = {
          {"events", "",
           "print elections, restarts, alarms, alerts, notifications and benchmarks, newest first",
           on_monitor(print_events)},
          {"export", "METRIC...",
           "print metrics over time as CSV or JSON, with any --step and number of points",
           on_monitor(export_metrics)},
          {"prefixes", "[PREFIX]",
           "print which prefixes or Kubernetes resources grew, fastest first",
           on_monitor(print_prefixes)},
          {"writes", "[PREFIX]",
           "print which prefixes or Kubernetes resources were written, and probably by whom",
           on_monitor(print_writes)},
          {"status", "", "print where the history is stored, and whether writes are succeeding",
           on_monitor(print_history_status)}}};
}

}  // namespace etcdmon::cli
