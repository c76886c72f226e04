#include "base/time_zone.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <string_view>

#include <absl/time/time.h>
#include <fmt/format.h>

#include "os/machine.hpp"

namespace etcdmon {

namespace {

namespace fs = std::filesystem;
using std::chrono::seconds;

// The C library and Abseil use the same directory.
fs::path database() {
  const char* const directory = std::getenv("TZDIR");
  return directory != nullptr && *directory != '\0' ? directory : "/usr/share/zoneinfo";
}

}  // namespace

struct TimeZone::Zone {
  absl::TimeZone zone;
};

TimeZone TimeZone::utc() {
  return TimeZone(std::make_shared<const Zone>(Zone{absl::UTCTimeZone()}));
}

Result<TimeZone> TimeZone::find(const std::string& name) {
  if (name == "Local") return local();
  absl::TimeZone zone;
  if (absl::LoadTimeZone(name, &zone)) return TimeZone(std::make_shared<const Zone>(Zone{zone}));
  std::error_code failure;
  if (os::built_in_time_zones().empty() && !fs::is_directory(database(), failure)) {
    return Error{ErrorCode::kNotFound,
                 fmt::format("the time zone \"{}\" is unknown, because {} does not exist: install "
                             "the package tzdata",
                             name, database().string()),
                 Cause::kLocal};
  }
  return Error{ErrorCode::kNotFound,
               fmt::format("\"{}\" is not a time zone; use a name such as Europe/Berlin", name)};
}

seconds TimeZone::offset_at(std::chrono::sys_seconds time) const {
  const auto count = time.time_since_epoch().count();
  if (zone_) return seconds(zone_->zone.At(absl::FromUnixSeconds(count)).offset);
  return os::local_time_offset(time);
}

std::chrono::local_seconds TimeZone::to_local(WallTime time) const {
  const auto moment = std::chrono::floor<seconds>(time);
  return std::chrono::local_seconds(moment.time_since_epoch() + offset_at(moment));
}

WallTime TimeZone::to_wall(std::chrono::local_seconds time) const {
  constexpr std::chrono::days kDay{1};
  const std::chrono::sys_seconds as_utc(time.time_since_epoch());
  // Clocks change at most once within two days.
  const std::array offsets{offset_at(as_utc - kDay), offset_at(as_utc + kDay)};
  for (const auto offset : offsets) {
    if (to_local(as_utc - offset) == time) return as_utc - offset;
  }
  return as_utc - offsets.front();
}

std::vector<std::string> time_zone_names() {
  auto names = os::built_in_time_zones();
  if (!names.empty()) return names;
  std::error_code failure;
  const auto root = database();
  for (auto at = fs::recursive_directory_iterator(root, failure);
       !failure && at != fs::recursive_directory_iterator(); at.increment(failure)) {
    const auto name = at->path().lexically_relative(root).string();
    // The same zones again, with and without leap seconds.
    if (name == "posix" || name == "right") at.disable_recursion_pending();
    // Other files of the database have an extension or a lower-case name.
    const bool is_zone =
        name.front() >= 'A' && name.front() <= 'Z' && name.find('.') == std::string::npos;
    if (is_zone && at->is_regular_file(failure)) names.push_back(name);
  }
  return names;
}

bool is_known_tz(const std::string& value) {
  const auto name = value.starts_with(':') ? value.substr(1) : value;
  std::error_code failure;
  if (name.empty() || name == "UTC" || fs::is_regular_file(database() / name, failure)) return true;
  if (std::ranges::count(os::built_in_time_zones(), name) != 0) return true;
  // A rule begins with an abbreviation and the distance from UTC: "CET-1", "<+0330>-3:30".
  constexpr std::string_view kLetters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  const auto end = name.starts_with('<') ? name.find('>') + 1 : name.find_first_not_of(kLetters);
  return end != std::string::npos && end >= 3 &&
         std::string_view("+-0123456789").find(name[end]) != std::string_view::npos;
}

}  // namespace etcdmon
