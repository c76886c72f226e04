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
#include "cli/command/time_flag.hpp"
#include "cli/commands.hpp"
#include "cli/target/monitor_options.hpp"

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

Result<std::string> report_file(const std::string& path) {
  for (const auto extension : kUnsupportedReportExtensions)
    if (to_lower(path).ends_with(extension))
      return usage_error("cannot write a {} file; use .html, .md or .json", extension);
  return path;
}

Result<std::string> format_of_report(const std::string& text) {
  auto format = one_of("format", {"html", "markdown", "json"})(text);
  if (format) return format;
  return usage_error("{}; to write a file, use --file", format.error().message);
}

struct ReportOptions : MonitorOptions {
  TimeFlag from{*this, "from", "Start time", "Default: 30d."};
  TimeFlag to{*this, from};
  ClusterFlag cluster{*this};
  TextFlag format{*this,
                  {"w", "format",
                   "html, markdown or json. Default: based on the file extension of --file, "
                   "otherwise markdown."},
                  format_of_report};
  TextFlag file{*this,
                {"file", "path", "Write the report to this file. Default: standard output."},
                report_file};
};

std::string report_format(const ReportOptions& options) {
  if (options.format) return *options.format;
  const auto file = to_lower(options.file.text());
  for (const auto& [ending, format] : kReportFileTypes) {
    if (file.ends_with(ending)) return std::string(format);
  }
  return "markdown";
}

Result<Exit> write_report(const MonitorClient& monitor, const ReportOptions& options) {
  const auto request = with_parameters("/api/v1/report?format=" + report_format(options),
                                       {&options.from, &options.to, &options.cluster});
  ETCDMON_TRY(const auto report, monitor.text(request));
  const auto& path = options.file;
  if (!path) {
    fmt::print("{}{}", report, report.ends_with('\n') ? "" : "\n");
    return Exit::kOk;
  }
  errno = 0;
  std::ofstream file(*path, std::ios::binary | std::ios::trunc);
  file << report;
  file.close();
  if (!file) {
    return command_error("cannot write {}: {}", *path, std::strerror(errno));
  }
  fmt::print("Report written to {}.\n", *path);
  return Exit::kOk;
}

}  // namespace

Command report_command() {
  return {.name = "report",
          .summary = "print a report on objectives, incidents and capacity",
          .action = on_monitor(write_report),
          .about =
              "Prints a report on the clusters of a running monitor: objectives and error budgets, "
              "incidents with their times to\ndetect, acknowledge and resolve, noisy rules with "
              "suggested settings, capacity, and what needs attention.\n\nTo send it by email, "
              "configure `reports`.\n\nExit code 0: done; 1: failed; 2: invalid flags.",
          .examples =
              "  etcd-monitor report --from=30d\n"
              "  etcd-monitor report --from=7d --cluster=prod --file=week.html\n"
              "  etcd-monitor report --from=2026-11-01 --to=2026-12-01 -o json | jq .summary\n"};
}

}  // namespace etcdmon::cli
