#include "cli/cluster/bench_output.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "bench/report/formats.hpp"
#include "bench/report/progress.hpp"
#include "os/terminal.hpp"

namespace etcdmon::cli {

namespace report = bench::report;

namespace {

// The result of an hour is about 1 MiB.
constexpr std::size_t kMaxFileSize = 64U << 20U;

Result<void> write_file(const std::string& path, const std::string& text) {
  std::ofstream file(path, std::ios::binary | std::ios::trunc);
  file << text;
  file.close();
  if (file) return {};
  return Error{ErrorCode::kUnavailable, fmt::format("cannot write {}", path), Cause::kLocal};
}

std::string render(const report::BenchmarkRecord& record, std::string_view format) {
  if (format == "json") return report::json(record);
  if (format == "csv") return report::csv(record);
  return format == "etcd" ? report::etcd_format(record) : report::text(record);
}

}  // namespace

Result<std::string> writable_file(const std::string& path) {
  std::error_code ignored;
  const bool is_new = std::filesystem::symlink_status(path, ignored).type() ==
                      std::filesystem::file_type::not_found;
  if (!std::ofstream(path, std::ios::binary | std::ios::app))
    return usage_error("cannot write {}", path);
  // The run may never start.
  if (is_new) std::filesystem::remove(path, ignored);
  return path;
}

Result<ProgressFormat> parse_progress(const std::string& name) {
  if (name == "auto")
    return os::is_terminal(os::kStderr) ? ProgressFormat::kBar : ProgressFormat::kNone;
  if (name == "bar") return ProgressFormat::kBar;
  if (name == "json") return ProgressFormat::kJson;
  if (name == "none") return ProgressFormat::kNone;
  return usage_error("unknown format \"{}\"; use auto, bar, json or none", name);
}

Result<report::Change> write_reports(const report::BenchmarkRecord& record,
                                     const OutputOptions& options) {
  auto change = report::Change::kNone;
  std::fputs(render(record, *options.format).c_str(), stdout);
  if (options.save) {
    if (auto saved = write_file(*options.save, report::json(record)); !saved)
      return std::move(saved).error();
  }
  if (options.html) {
    if (auto saved = write_file(*options.html, report::html(record)); !saved)
      return std::move(saved).error();
  }
  if (!options.baseline) return change;
  ETCDMON_TRY(auto run, report::parse_run(report::json(record), "this run"));
  ETCDMON_TRY(const auto comparison,
              report::compare(*options.baseline, {&run, 1}, *options.margin));
  // Standard output contains only one document in one format.
  auto* const out = *options.format == "simple" ? stdout : stderr;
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
  if (!queue_) queue_.emplace(OutputQueue::Options{});
  queue_->add(os::kStderr, line);
  if (format_ == ProgressFormat::kJson && queue_->dropped_lines(os::kStderr) > 0)
    interrupt_.stop().store(true);
}

void ProgressWriter::clear() {
  if (!queue_) return;
  if (format_ == ProgressFormat::kBar) queue_->add(os::kStderr, "\r\x1b[K");
  while (!queue_->flush(std::chrono::milliseconds(500))) {
    if (interrupt_.stop()) break;
  }
  queue_.reset();
}

}  // namespace etcdmon::cli
