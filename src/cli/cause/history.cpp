// `history`: events and metrics that a running monitor has stored.
#include "store/history/history.hpp"

#include <algorithm>
#include <array>
#include <cstdio>

#include <fmt/format.h>

#include "api/http/parameters.hpp"
#include "base/printable_text.hpp"
#include "base/rfc3339.hpp"
#include "base/units.hpp"
#include "cli/cause/history_prefixes.hpp"
#include "cli/command/command.hpp"
#include "cli/command/start_up.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_client.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;
using std::chrono::nanoseconds;

const Usage& history_usage() {
  static const Usage kUsage{
      .line = "etcd-monitor history events|export METRIC...|prefixes [PREFIX]|status [flags]",
      .about =
          "events: prints elections, restarts, alarms, alerts with their notifications, and "
          "benchmarks, newest first.\nexport: prints metrics over time as CSV or JSON, with "
          "any --step and number of points.\nprefixes: prints which prefixes or "
          "Kubernetes resources grew, fastest first.\nstatus: prints where the history is "
          "stored, and whether writes are succeeding.\n\nExit code 0: done; 1: failed; 2: invalid "
          "flags or arguments.",
      .examples =
          "  etcd-monitor history events --from=2026-03-03T03:10:00Z --to=2026-03-03T03:15:00Z\n"
          "  etcd-monitor history events --from=24h --type=leader_changed,member_down -w csv\n"
          "  etcd-monitor history export db_size_bytes wal_fsync_p99_seconds --from=24h --step=10s "
          "> day.csv\n"
          "  etcd-monitor history prefixes --from=7d\n",
      .words = {"events", "export", "prefixes", "status"},
      .settings = {"API server"}};
  return kUsage;
}

std::vector<config::FlagSpec> history_flags() {
  std::vector<config::FlagSpec> flags = {
      {"from", "time",
       "events, export, prefixes: start time, as a timestamp (2026-03-02T15:00:00Z) or a duration "
       "before now (24h). For "
       "prefixes, the default is 7d.",
       "1h", "", "History"},
      {"to", "time", "events, export: end time, in the same format. Default: now.", "", "",
       "History"},
      {"cluster", "name",
       "events, export, prefixes: the cluster. export and prefixes require it if there are "
       "several.",
       "", "", "History"},
      {"type", "types", "events: only these types, separated by commas.", "", "", "History"},
      {"step", "duration", "export: interval between points. Default: about 300 points.", "", "",
       "History"},
      {"member", "name", "export: only this member; \"cluster\" for cluster-wide values.", "", "",
       "History"},
      {"w", "format", "Output format: simple, csv or json.", "simple", "", "History"}};
  for (auto& flag : monitor_client_flags()) flags.push_back(std::move(flag));
  return flags;
}

std::string format_of(const config::ParsedFlags& flags) {
  const auto* format = flags.last("w");
  return format == nullptr ? "simple" : *format;
}

constexpr std::array kHistorySubcommandFlags = {
    SubcommandFlag{"cluster", "events, export, prefixes"},
    SubcommandFlag{"from", "events, export, prefixes"},
    SubcommandFlag{"member", "export"},
    SubcommandFlag{"step", "export"},
    SubcommandFlag{"to", "events, export"},
    SubcommandFlag{"type", "events"}};

std::vector<config::Issue> check_history_flags(const config::ParsedFlags& flags) {
  const std::string subcommand = flags.arguments.empty() ? "" : flags.arguments[0];
  auto issues = subcommand.empty() ? std::vector<config::Issue>{}
                                   : ignored_flags(flags, subcommand, kHistorySubcommandFlags);
  const auto format = format_of(flags);
  const bool known =
      format == "simple" || format == "json" || (format == "csv" && subcommand != "status");
  if (!known)
    issues.push_back(
        {{"-w", 0},
         {},
         fmt::format("unknown format \"{}\"; use simple, csv (not for status) or json", format)});
  return issues;
}

// "&from=24h&to=…", for the given flags.
std::string question(const config::ParsedFlags& flags, std::initializer_list<const char*> names) {
  std::string out;
  for (const auto* name : names) {
    if (const auto* value = flags.last(name))
      out += fmt::format("&{}={}", name, url_escape(*value));
  }
  return out;
}

std::string text_of(const json& object, const char* name, const char* without) {
  const auto text = object.value(name, json());
  if (!text.is_string()) return without;
  return printable_line(text.get<std::string>());
}

void print_event(const json& event, const std::string& format) {
  if (format == "json") {
    fmt::print("{}\n", event.dump());
  } else if (format == "csv") {
    std::string line;
    for (const auto* name :
         {"at", "type", "severity", "cluster", "member_id_hex", "subject", "text"})
      line += (line.empty() ? "" : ",") + api::csv_field(text_of(event, name, ""));
    fmt::print("{}\r\n", line);
  } else {
    const auto severity = text_of(event, "severity", "-");
    fmt::print("{}  {}  {:<12}  {:<22}  {}\n", timeline_time(text_of(event, "at", "-")),
               coloured(fmt::format("{:<8}", severity), model::parse_tone(severity)),
               text_of(event, "cluster", "-"), text_of(event, "type", "-"),
               text_of(event, "text", "-"));
  }
}

// Requests page by page, so that memory use does not depend on the period.
int print_events(const MonitorClient& monitor, const config::ParsedFlags& flags) {
  const auto format = format_of(flags);
  auto asked = "/api/v1/events?limit=1000" + question(flags, {"cluster", "type", "to"});
  const auto* from = flags.last("from");
  asked += "&from=" + url_escape(from == nullptr ? "1h" : *from);
  if (format == "csv") fmt::print("at,type,severity,cluster,member_id,subject,text\r\n");
  std::string cursor;
  while (true) {
    const auto page = monitor.get(asked + cursor);
    if (!page) return report_failure(page.error());
    for (const auto& event : page->value("events", json::array())) print_event(event, format);
    // Says so on standard error, since an empty output could mean a failure.
    const auto missing = text_of(*page, "missing", "");
    if (!missing.empty())
      return report_failure(
          {ErrorCode::kUnavailable, "only the most recent events are available: " + missing});
    const auto next = page->value("next_cursor", json());
    if (!next.is_string()) return kOk;
    cursor = "&cursor=" + next.get<std::string>();
  }
}

Result<WallTime> time_of(const config::ParsedFlags& flags, const char* name, WallTime now,
                         nanoseconds usual_ago) {
  const auto* text = flags.last(name);
  if (text == nullptr) return now - usual_ago;
  if (const auto ago = parse_duration(*text)) return now - *ago;
  if (auto time = parse_rfc3339(*text)) return time;
  return Error{
      ErrorCode::kInvalidArgument,
      fmt::format("--{}: use a timestamp such as 2026-03-02T15:00:00Z, or a duration such as 24h",
                  name)};
}

// The API limits the points of an answer, so fine steps need several requests.
Result<std::vector<std::string>> pieces(const config::ParsedFlags& flags) {
  const auto now = SystemClock{}.now().wall;
  ETCDMON_TRY(const auto from, time_of(flags, "from", now, std::chrono::hours(1)));
  ETCDMON_TRY(const auto to, time_of(flags, "to", now, nanoseconds(0)));
  const auto asked = [](WallTime begin, WallTime end) {
    return fmt::format("&from={}&to={}", to_rfc3339(begin), to_rfc3339(end));
  };
  const auto* text = flags.last("step");
  if (text == nullptr) return std::vector<std::string>{asked(from, to)};
  const auto step = parse_duration(*text);
  if (!step || *step < std::chrono::milliseconds(1))
    return Error{ErrorCode::kInvalidArgument, "--step: use a duration such as 10s"};
  // Requests are aligned to the step.
  const auto span = *step * static_cast<std::int64_t>(store::kMaxMetricsPoints / 2);
  std::vector<std::string> all;
  for (auto begin = from; begin < to;) {
    const auto end = std::min(to, WallTime((begin.time_since_epoch() / span + 1) * span));
    all.push_back(asked(begin, end) + "&step=" + url_escape(*text));
    begin = end;
  }
  return all;
}

int export_metrics(const MonitorClient& monitor, const config::ParsedFlags& flags) {
  const bool as_json = format_of(flags) == "json";
  const auto parts = pieces(flags);
  if (!parts) return report_failure(parts.error());
  const std::string more = question(flags, {"cluster", "member"});
  bool first = true;
  for (std::size_t i = 1; i < flags.arguments.size(); ++i) {
    const auto& metric = flags.arguments[i];
    for (const auto& part : *parts) {
      const auto path = fmt::format("/api/v1/metrics/history?metric={}{}{}&format={}",
                                    url_escape(metric), more, part, as_json ? "json" : "csv");
      const auto answer = monitor.text(path);
      if (!answer) return report_failure(answer.error());
      if (as_json) {
        fmt::print("{}", *answer);
        continue;
      }
      // One table for all metrics.
      std::string_view rest = *answer;
      for (bool heading = true; !rest.empty(); heading = false) {
        const auto line = rest.substr(0, rest.find('\n') + 1);
        rest.remove_prefix(line.size());
        if (!heading || first) fmt::print("{},{}", heading ? "metric" : metric, line);
      }
      first = false;
    }
  }
  return kOk;
}

int print_prefixes(const MonitorClient& monitor, const config::ParsedFlags& flags) {
  const auto* from = flags.last("from");
  auto path = fmt::format("/api/v1/kv/prefixes/history?from={}{}",
                          url_escape(from == nullptr ? "7d" : *from), question(flags, {"cluster"}));
  if (flags.arguments.size() > 1) path += "&under=" + url_escape(flags.arguments[1]);
  const auto page = monitor.get(path);
  if (!page) return report_failure(page.error());
  const auto format = format_of(flags);
  fmt::print("{}", format == "json" ? page->dump(2) + "\n" : prefixes_text(*page, format));
  return kOk;
}

int print_status(const MonitorClient& monitor, const config::ParsedFlags& flags) {
  const auto status = monitor.get("/api/v1/history");
  if (!status) return report_failure(status.error());
  if (format_of(flags) == "json") {
    fmt::print("{}\n", status->dump(2));
    return kOk;
  }
  if (!status->value("kept", false)) {
    fmt::print("This monitor keeps no history.\n");
    return kOk;
  }
  constexpr std::array<std::pair<const char*, const char*>, 11> kLabels{
      {{"type", "Database"},
       {"version", "Version"},
       {"layout", "Layout"},
       {"in", "Location"},
       {"failing_since", "Writes began to fail"},
       {"why", "Last error"},
       {"begun_anew", "Started again"},
       {"written", "Rows written"},
       {"waiting", "Rows waiting"},
       {"waiting_on_disk", "Rows waiting on disk"},
       {"dropped", "Rows dropped"}}};
  std::vector<std::vector<std::string>> rows;
  for (const auto& [field, label] : kLabels) {
    const auto value = status->find(field);
    if (value == status->end() || value->is_null()) continue;
    rows.push_back(
        {label, value->is_string() ? relative_time(value->get<std::string>()) : value->dump()});
  }
  fmt::print("{}", columns(rows));
  return kOk;
}

}  // namespace

int run_history(const std::vector<std::string>& arguments) {
  auto [start, exit] =
      start_up(arguments, history_usage(), history_flags(), true, check_history_flags);
  if (!start) return exit;
  const auto& flags = start->loaded.flags;
  const auto monitor = MonitorClient::from(start->loaded, start->request.environment);
  if (!monitor) return report_failure(monitor.error());
  const std::string what = flags.arguments.empty() ? "" : flags.arguments[0];
  if (what == "events" && flags.arguments.size() == 1) return print_events(*monitor, flags);
  if (what == "status" && flags.arguments.size() == 1) return print_status(*monitor, flags);
  if (what == "prefixes" && flags.arguments.size() <= 2) return print_prefixes(*monitor, flags);
  if (what == "export" && flags.arguments.size() > 1) return export_metrics(*monitor, flags);
  return report_subcommand("history", flags.arguments,
                           {"events", "export METRIC...", "prefixes [PREFIX]", "status"});
}

}  // namespace etcdmon::cli
