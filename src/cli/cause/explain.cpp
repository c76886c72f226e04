// `explain`: what happened before a cluster broke.
#include <cstdio>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/printable_text.hpp"
#include "cli/command/command.hpp"
#include "cli/command/start_up.hpp"
#include "cli/target/monitor_client.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

const Usage& explain_usage() {
  static const Usage kUsage{
      .line = "etcd-monitor explain [--at=TIME] [flags]",
      .about =
          "Prints what happened before a cluster failure: unusual values, events, alerts and "
          "changes in chronological order, and\nthe root cause if known. The data comes from "
          "the history of a running monitor, which compares the half hour\nbefore --at with the "
          "preceding hours. Times are in UTC, as in notifications.\n\nExit code 0: done, even if "
          "nothing "
          "unusual was found; 1: failed; 2: invalid flags or arguments.",
      .examples =
          "  etcd-monitor explain --at=03:12\n"
          "  etcd-monitor explain --at=2026-12-20T03:12Z --cluster=prod\n"
          "  etcd-monitor explain --at=-2h --server=http://monitor:8080 -w json\n",
      .settings = {"API server"}};
  return kUsage;
}

std::vector<config::FlagSpec> explain_flags() {
  std::vector<config::FlagSpec> flags{
      {"at", "time",
       "Time of the failure: 03:12 (its most recent occurrence), 2026-12-20T03:12Z, or a duration "
       "before now (2h). Default: now.",
       "", "", "Explain"},
      {"cluster", "name", "Name of the cluster. Default: the only one.", "", "", "Explain"},
      {"w", "format", "Output format: simple or json.", "simple", "", "Explain"},
      {"write-out", "format", "Same as -w.", "simple", "", "Explain"}};
  for (auto& flag : monitor_client_flags()) flags.push_back(std::move(flag));
  return flags;
}

std::string explain_format(const config::ParsedFlags& flags) {
  const auto* format = flags.last("w");
  if (format == nullptr) format = flags.last("write-out");
  return format == nullptr ? "simple" : *format;
}

std::vector<config::Issue> check_explain_flags(const config::ParsedFlags& flags) {
  const auto format = explain_format(flags);
  if (format == "simple" || format == "json") return {};
  return {{{"-w", 0}, {}, fmt::format("unknown format \"{}\"; use simple or json", format)}};
}

std::string explain_text(const json& object, const char* name) {
  const auto text = object.value(name, json());
  return text.is_string() ? printable_line(text.get<std::string>()) : std::string();
}

// "2026-12-20 03:12:40 UTC" of "2026-12-20T03:12:40.5Z".
std::string date_and_time(const std::string& time) {
  return time.size() < 19 ? time : fmt::format("{} {} UTC", time.substr(0, 10), time.substr(11, 8));
}

// "03:12:40" of "2026-12-20T03:12:40.5Z".
std::string time_of_day(const std::string& time) {
  return time.size() < 19 ? time : time.substr(11, 8);
}

void print_explanation(const json& page) {
  const auto findings = page.value("findings", json::array());
  const auto at = date_and_time(explain_text(page, "at"));
  fmt::print("{}\n\n", explain_text(page, "summary"));
  if (findings.empty())
    fmt::print("Time analysed: {}.\n", at);
  else
    fmt::print("What happened in {} before {} (*: look here first)\n",
               explain_text(page, "cluster"), at);
  for (const auto& finding : findings) {
    fmt::print("{} {}  {}\n", finding.value("rank", 0) == 1 ? '*' : ' ',
               time_of_day(explain_text(finding, "at")), explain_text(finding, "text"));
  }
  const auto since = explain_text(page, "history_since");
  if (!since.empty()) fmt::print("\nThe history begins at {}.\n", date_and_time(since));
  const auto missing = explain_text(page, "missing");
  if (!missing.empty()) fmt::print("\nOnly events were searched: {}.\n", missing);
}

int explain_failed(const Error& error) {
  fmt::print(stderr, "etcd-monitor explain: {}\n", error.message);
  return error.code == ErrorCode::kInvalidArgument ? kUsage : kUnhealthy;
}

}  // namespace

int run_explain(const std::vector<std::string>& arguments) {
  auto [start, exit] =
      start_up(arguments, explain_usage(), explain_flags(), false, check_explain_flags);
  if (!start) return exit;
  const auto& flags = start->loaded.flags;
  const auto monitor = MonitorClient::from(start->loaded, start->request.environment);
  if (!monitor) return explain_failed(monitor.error());
  const auto* at = flags.last("at");
  auto path = "/api/v1/explain?at=" + url_escape(at == nullptr ? "0s" : *at);
  if (const auto* cluster = flags.last("cluster")) path += "&cluster=" + url_escape(*cluster);
  const auto page = monitor->get(path);
  if (!page) return explain_failed(page.error());
  if (explain_format(flags) == "json")
    fmt::print("{}\n", page->dump(2));
  else
    print_explanation(*page);
  return kOk;
}

}  // namespace etcdmon::cli
