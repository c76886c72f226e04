#include "launcher/failure_line.hpp"

#include <algorithm>
#include <initializer_list>
#include <utility>

namespace etcdmon::launcher {

namespace {

bool has_any_of(std::string_view line, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(
      parts, [line](std::string_view part) { return line.find(part) != std::string_view::npos; });
}

// The formats of zap as JSON and for a console, and of capnslog.
bool is_fatal_entry(std::string_view line) {
  return has_any_of(
      line, {R"("level":"panic")", R"("level":"fatal")", "\tpanic\t", "\tfatal\t", " C | "});
}

bool is_crash_of_go(std::string_view line) {
  return line.starts_with("panic: ") || line.starts_with("fatal error: ");
}

std::string without_stack(std::string line) {
  for (const std::string_view field : {R"(,"stacktrace":)", R"(, "stack":)"})
    if (const auto at = line.find(field); at != std::string::npos) line.replace(at, line.npos, "}");
  std::ranges::replace(line, '\t', ' ');
  return line;
}

}  // namespace

std::string failure_line(std::istream& output) {
  std::string reason;
  std::string last;
  for (std::string line; std::getline(output, line);) {
    // The log of a member also has its earlier runs.
    if (has_any_of(line, {R"("level":"info")"})) reason.clear();
    // The panic that follows a fatal entry repeats its message, but without the error.
    if (reason.empty() && (is_fatal_entry(line) || is_crash_of_go(line))) reason = line;
    if (!line.empty()) last = std::move(line);
  }
  return without_stack(reason.empty() ? std::move(last) : std::move(reason));
}

bool rejects_database(std::string_view line) {
  // The errors and assertions of bbolt, and etcd's for an entry that it cannot decode.
  return has_any_of(line, {"invalid database", "checksum error", "file size too small",
                           "failed to get all reachable pages", "invalid freelist page",
                           "already freed", "invalid page type", "Page expected to be",
                           "has unexpected type/flags", "failed to unmarshal", "cannot unmarshal"});
}

}  // namespace etcdmon::launcher
