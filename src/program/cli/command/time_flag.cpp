#include "cli/command/time_flag.hpp"

#include <utility>

#include <fmt/format.h>

#include "base/moment.hpp"
#include "base/time_text.hpp"
#include "base/units.hpp"

namespace etcdmon::cli {

namespace {

// `from`: the start of the period that `text` ends, or null.
Result<std::string> time_for_monitor(const std::string& text, const TimeFlag* from) {
  if (const auto age = parse_age(text)) return format_duration(*age);
  const auto now = SystemClock{}.now().wall;
  auto start = WallTime::min();
  if (from != nullptr && from->is_given()) start = parse_time(from->text(), now).value_or(start);
  ETCDMON_TRY(const auto time, parse_end_time(text, start, now));
  return exact_time(time);
}

}  // namespace

TimeFlag::TimeFlag(Options& owner, std::string name, const std::string& what,
                   const std::string& more, std::string default_value)
    : TextFlag(
          owner,
          {std::move(name), "time",
           fmt::format("{}, such as {}.{}{}", what, kTimeExamples, more.empty() ? "" : " ", more),
           std::move(default_value)},
          [](const std::string& text) { return time_for_monitor(text, nullptr); }) {}

TimeFlag::TimeFlag(Options& owner, const TimeFlag& from)
    : TextFlag(owner, {"to", "time", "End time, in the same format. Default: now."},
               [&from](const std::string& text) { return time_for_monitor(text, &from); }) {}

}  // namespace etcdmon::cli
