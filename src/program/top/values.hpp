// top/values.hpp: numbers, ages and times as an operator reads them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"

namespace etcdmon::top {

/// Stands for a value that is not known.
inline constexpr std::string_view kUnknownValue = "—";

/// "1 alert", "2 alerts".
std::string count_text(double count, std::string_view one);
/// "2.57", "12.6", "640": at most `count` digits, and at least the whole number.
std::string digits(double value, int count = 3);
/// "3.9" for 0.0039: the unit is in the heading.
std::string milliseconds_text(std::optional<double> seconds);
/// "38 %".
std::string percent_text(std::optional<double> part, std::optional<double> whole);

enum class AgeForm : unsigned char { kFull, kBrief };
/// "48 s", "17 min" (brief: "17 m"), "3 h", "12 d".
std::string age_text(double seconds, AgeForm form = AgeForm::kFull);

/// "last 30 s"; empty if the window is not known.
std::string window_text(std::optional<double> seconds);

struct SizeUnit {
  std::string_view name;
  double bytes;
};
/// The decimal unit in which `bytes` has one to three digits before the point.
SizeUnit unit_of_size(double bytes);
/// "2.57 GB".
std::string size_text(std::optional<double> bytes);

// In the local time zone.

std::string clock_text(WallTime time);        ///< "14:32:07"
std::string hour_minute_text(WallTime time);  ///< "14:32"
/// "14:32:07" on the same day, "Mon 09:41" in the same week, else "14 Dec".
std::string moment_text(WallTime time, WallTime now);
/// "14:32", "Mon 09:41" or "14 Dec".
std::string since_text(WallTime time, WallTime now);

/// Numbers in names are compared by value: etcd-2 is before etcd-10.
bool is_before_by_name(std::string_view one, std::string_view other);

}  // namespace etcdmon::top
