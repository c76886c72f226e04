// `report`: prints a report on the clusters of a running monitor.
#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/ascii_case.hpp"
#include "cli/command/command.hpp"
#include "cli/command/start_up.hpp"
#include "cli/target/monitor_client.hpp"

namespace etcdmon::cli {

namespace {

struct ReportFileType {
  std::string_view ending;
  std::string_view format;
};
constexpr std::array<ReportFileType, 4> kReportFileTypes{
    {{".html", "html"}, {".htm", "html"}, {".json", "json"}, {".md", "markdown"}}};
// Other names are accepted, because scripts use ones like report.2026-11 and tmp.Xa3f.
constexpr auto kUnsupportedReportExtensions = std::to_array<std::string_view>(
    {".pdf", ".ps",   ".doc", ".docx", ".odt",  ".rtf", ".epub", ".xls", ".xlsx",
     ".ods", ".csv",  ".tsv", ".ppt",  ".pptx", ".xml", ".yaml", ".yml", ".png",
     ".jpg", ".jpeg", ".svg", ".zip",  ".tar",  ".tgz", ".gz"});

const Usage& report_usage() {
  static const Usage kUsage{
      .line = "etcd-monitor report [flags]",
      .about =
          "Prints a report on the clusters of a running monitor: objectives and error budgets, "
          "incidents with their times to\ndetect, acknowledge and resolve, noisy rules with "
          "suggested settings, capacity, and what needs attention.\n\nTo send it by email, "
          "configure `reports`.\n\nExit code 0: done; 1: failed; 2: invalid flags.",
      .examples =
          "  etcd-monitor report --from=30d\n"
          "  etcd-monitor report --from=7d --cluster=prod --output=week.html\n"
          "  etcd-monitor report --from=2026-11-01 --to=2026-12-01 --format=json | jq .summary\n",
      .settings = {"API server"}};
  return kUsage;
}

std::vector<config::FlagSpec> report_flags() {
  std::vector<config::FlagSpec> flags{
      {"from", "time",
       "Start time: 2026-11-01, 2026-11-01T08:00:00Z, or a duration before now (7d).", "30d", "",
       "Report"},
      {"to", "time", "End time, in the same format. Default: now.", "", "", "Report"},
      {"cluster", "name", "Only this cluster.", "", "", "Report"},
      {"w", "format",
       "html, markdown or json. Default: based on the file extension of --output, otherwise "
       "markdown.",
       "", "", "Report"},
      {"output", "file", "Write the report to this file. Default: standard output.", "", "",
       "Report"}};
  for (auto& flag : monitor_client_flags()) flags.push_back(std::move(flag));
  return flags;
}

std::string report_file_name(const config::ParsedFlags& flags) {
  const auto* const file = flags.last("output");
  return file == nullptr ? std::string() : to_lower(*file);
}

std::string report_format(const config::ParsedFlags& flags) {
  if (const auto* const given = flags.last("w")) return *given;
  const auto file = report_file_name(flags);
  for (const auto& [ending, format] : kReportFileTypes) {
    if (file.ends_with(ending)) return std::string(format);
  }
  return "markdown";
}

std::vector<config::Issue> check_report_flags(const config::ParsedFlags& flags) {
  const auto file = report_file_name(flags);
  for (const auto extension : kUnsupportedReportExtensions) {
    if (!file.ends_with(extension)) continue;
    return {{{"--output", 0},
             {},
             fmt::format("cannot write a {} file; use .html, .md or .json", extension)}};
  }
  const auto format = report_format(flags);
  if (std::ranges::find(kReportFileTypes, format, &ReportFileType::format) !=
      kReportFileTypes.end())
    return {};
  return {
      {{"-w", 0}, {}, fmt::format("unknown format \"{}\"; use html, markdown or json", format)}};
}

int write_report(const std::string& report, const std::string* path) {
  if (path == nullptr) {
    fmt::print("{}{}", report, report.ends_with('\n') ? "" : "\n");
    return kOk;
  }
  errno = 0;
  std::ofstream file(*path, std::ios::binary | std::ios::trunc);
  file << report;
  file.close();
  if (!file) {
    return report_failure(
        {ErrorCode::kUnavailable, fmt::format("cannot write {}: {}", *path, std::strerror(errno))});
  }
  fmt::print("Report written to {}.\n", *path);
  return kOk;
}

}  // namespace

int run_report(const std::vector<std::string>& arguments) {
  auto [start, exit] =
      start_up(arguments, report_usage(), report_flags(), false, check_report_flags);
  if (!start) return exit;
  const auto& flags = start->loaded.flags;
  const auto monitor = MonitorClient::from(start->loaded, start->request.environment);
  if (!monitor) return report_failure(monitor.error());
  auto path = fmt::format("/api/v1/report?format={}", report_format(flags));
  for (const auto* name : {"from", "to", "cluster"}) {
    if (const auto* value = flags.last(name))
      path += fmt::format("&{}={}", name, url_escape(*value));
  }
  const auto report = monitor->text(path);
  if (!report) return report_failure(report.error());
  return write_report(*report, flags.last("output"));
}

}  // namespace etcdmon::cli
