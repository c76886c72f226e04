#include "cli/cluster/bench_output.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "bench/report/formats.hpp"
#include "bench/report/progress.hpp"
#include "cli/command/command.hpp"
#include "os/from_chars.hpp"
#include "os/terminal.hpp"

namespace etcdmon::cli {

namespace report = bench::report;

namespace {

constexpr std::array kReportFormats{
    std::pair<std::string_view, ReportFormat>{"simple", ReportFormat::kSimple},
    std::pair<std::string_view, ReportFormat>{"json", ReportFormat::kJson},
    std::pair<std::string_view, ReportFormat>{"csv", ReportFormat::kCsv},
    std::pair<std::string_view, ReportFormat>{"etcd", ReportFormat::kEtcd}};

// The result of an hour is about 1 MiB.
constexpr std::size_t kMaxFileSize = 64U << 20U;

config::Issue issue(std::string where, std::string message) {
  return config::Issue{{std::move(where), 0}, {}, std::move(message)};
}

std::string quoted(const std::string& text) {
  return fmt::format("\"{}\"", text);
}

void parse_progress(const config::ParsedFlags& flags, OutputOptions& options,
                    std::vector<config::Issue>& issues) {
  const auto* const wanted = flags.last("progress");
  const std::string format = wanted == nullptr ? "auto" : *wanted;
  if (format == "auto") {
    options.progress = os::is_terminal(os::kStderr) ? ProgressFormat::kBar : ProgressFormat::kNone;
  } else if (format == "bar") {
    options.progress = ProgressFormat::kBar;
  } else if (format == "json") {
    options.progress = ProgressFormat::kJson;
  } else if (format == "none") {
    options.progress = ProgressFormat::kNone;
  } else {
    issues.push_back(
        issue("--progress", "unknown format " + quoted(format) + "; use auto, bar, json or none"));
  }
}

// Opens the file, so that a wrong path is an error before the run and not after it.
void parse_file(const config::ParsedFlags& flags, const std::string& name, std::string& file,
                std::vector<config::Issue>& issues) {
  const auto* const path = flags.last(name);
  if (path == nullptr) return;
  file = *path;
  std::error_code ignored;
  const bool is_new = std::filesystem::symlink_status(file, ignored).type() ==
                      std::filesystem::file_type::not_found;
  if (!std::ofstream(file, std::ios::binary | std::ios::app))
    issues.push_back(issue("--" + name, fmt::format("cannot write {}", file)));
  // The run may never start.
  if (is_new) std::filesystem::remove(file, ignored);
}

Result<void> write_file(const std::string& path, const std::string& text) {
  std::ofstream file(path, std::ios::binary | std::ios::trunc);
  file << text;
  file.close();
  if (file) return {};
  return Error{ErrorCode::kUnavailable, fmt::format("cannot write {}", path), Cause::kLocal};
}

std::string render(const report::BenchmarkRecord& record, ReportFormat format) {
  switch (format) {
    case ReportFormat::kSimple:
      return report::text(record);
    case ReportFormat::kJson:
      return report::json(record);
    case ReportFormat::kCsv:
      return report::csv(record);
    case ReportFormat::kEtcd:
      return report::etcd_format(record);
  }
  return report::text(record);
}

}  // namespace

void parse_format(const config::ParsedFlags& flags, ReportFormat& format,
                  std::vector<config::Issue>& issues) {
  for (const auto& [name, value] : flags.values) {
    if (name != "w" && name != "write-out" && name != "format") continue;
    const auto* const found =
        std::ranges::find(kReportFormats, value, &std::pair<std::string_view, ReportFormat>::first);
    if (found != kReportFormats.end()) {
      format = found->second;
    } else {
      issues.push_back(issue(
          "--" + name, "unknown format " + quoted(value) + "; use simple, json, csv or etcd"));
    }
  }
}

void parse_margin(const config::ParsedFlags& flags, double& margin,
                  std::vector<config::Issue>& issues) {
  const auto* const text = flags.last("margin");
  if (text == nullptr) return;
  const auto* const end = text->data() + text->size();
  const auto [stop, error] = os::from_chars(text->data(), end, margin);
  if (error != std::errc{} || stop != end || !(margin >= 0 && margin <= 1))
    issues.push_back(
        issue("--margin", quoted(*text) + " is not a number from 0 to 1; 0.05 is 5 %"));
}

std::vector<config::FlagSpec> output_flags() {
  const std::string group = "Output";
  return {
      {"w", "format",
       "Output format: simple, json, csv, or etcd (the format of etcd's own benchmark tool).",
       "simple", "", group},
      {"write-out", "format", "Same as -w.", "simple", "", group},
      {"format", "format", "Same as -w.", "simple", "", group},
      {"save", "file", "Also write the result to this file as JSON, as a baseline for later runs.",
       "", "", group},
      {"html", "file", "Also write an HTML page with charts to this file.", "", "", group},
      {"baseline", "files",
       "Compare with saved results, separated by commas; exit code 1 if worse.", "", "", group},
      {"margin", "share", "Ignore differences below this fraction.", "0.05", "", group},
      {"progress", "format",
       "Progress on standard error: bar, json (one object per line) or none; auto: a bar on a "
       "terminal.",
       "auto", "", group}};
}

std::vector<config::Issue> parse_output_flags(const config::ParsedFlags& flags,
                                              OutputOptions& options) {
  std::vector<config::Issue> issues;
  parse_format(flags, options.format, issues);
  parse_progress(flags, options, issues);
  parse_file(flags, "save", options.save, issues);
  parse_file(flags, "html", options.html, issues);
  parse_margin(flags, options.margin, issues);
  if (const auto* files = flags.last("baseline")) {
    auto runs = read_runs(*files);
    if (runs) {
      options.baseline = *std::move(runs);
    } else {
      issues.push_back(issue("--baseline", runs.error().message));
    }
  }
  return issues;
}

Result<report::Change> write_reports(const report::BenchmarkRecord& record,
                                     const OutputOptions& options) {
  auto change = report::Change::kNone;
  std::fputs(render(record, options.format).c_str(), stdout);
  if (!options.save.empty()) {
    if (auto saved = write_file(options.save, report::json(record)); !saved)
      return std::move(saved).error();
  }
  if (!options.html.empty()) {
    if (auto saved = write_file(options.html, report::html(record)); !saved)
      return std::move(saved).error();
  }
  if (options.baseline.empty()) return change;
  ETCDMON_TRY(auto run, report::parse_run(report::json(record), "this run"));
  ETCDMON_TRY(const auto comparison, report::compare(options.baseline, {&run, 1}, options.margin));
  // Standard output contains only one document in one format.
  auto* const out = options.format == ReportFormat::kSimple ? stdout : stderr;
  fmt::print(out, "\n{}", report::text(comparison));
  return comparison.change;
}

Result<std::vector<report::ComparedRun>> read_runs(const std::string& files) {
  std::vector<report::ComparedRun> runs;
  std::string_view rest = files;
  while (!rest.empty()) {
    const auto comma = std::min(rest.find(','), rest.size());
    const std::string path(rest.substr(0, comma));
    rest.remove_prefix(std::min(comma + 1, rest.size()));
    std::ifstream file(path, std::ios::binary);
    if (!file)
      return Error{ErrorCode::kNotFound, fmt::format("cannot read {}", path), Cause::kLocal};
    std::string content;
    std::array<char, 65'536> part{};
    while (file.read(part.data(), part.size()) || file.gcount() > 0) {
      content.append(part.data(), static_cast<std::size_t>(file.gcount()));
      if (content.size() > kMaxFileSize)
        return Error{ErrorCode::kResourceExhausted, fmt::format("{} is larger than 64 MiB", path)};
    }
    ETCDMON_TRY(auto run, report::parse_run(content, path));
    runs.push_back(std::move(run));
  }
  if (runs.empty()) return Error{ErrorCode::kInvalidArgument, "contains no file name"};
  return runs;
}

void ProgressWriter::show(const bench::Progress& progress) {
  if (format_ == ProgressFormat::kNone) return;
  const auto line =
      format_ == ProgressFormat::kJson
          ? report::json_line(progress)
          : fmt::format("\r{}\x1b[K",
                        report::bar(progress, os::terminal_width(os::kStderr).value_or(80) - 1));
  shown_ = format_ == ProgressFormat::kBar;
  const auto error = os::write_output(os::kStderr, line);
  if (error && format_ == ProgressFormat::kJson) interrupt_.stop().store(true);
}

void ProgressWriter::clear() {
  if (!shown_) return;
  shown_ = false;
  std::fputs("\r\x1b[K", stderr);
}

}  // namespace etcdmon::cli
