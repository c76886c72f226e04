#include "base/units.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "os/from_chars.hpp"

namespace etcdmon {

namespace {

using std::chrono::nanoseconds;

struct Unit {
  std::string_view name;
  std::uint64_t factor;
};

constexpr std::array kDurationUnits = {
    Unit{"ns", 1},
    Unit{"us", 1'000},
    Unit{"µs", 1'000},
    Unit{"ms", 1'000'000},
    Unit{"s", 1'000'000'000},
    Unit{"m", 60'000'000'000},
    Unit{"h", 3'600'000'000'000},
    Unit{"d", 86'400'000'000'000},
    Unit{"w", 604'800'000'000'000},
};

constexpr std::array kByteUnits = {
    Unit{"", 1},
    Unit{"B", 1},
    Unit{"K", 1U << 10U},
    Unit{"kB", 1000},
    Unit{"KB", 1000},
    Unit{"Ki", 1U << 10U},
    Unit{"KiB", 1U << 10U},
    Unit{"M", 1U << 20U},
    Unit{"MB", 1'000'000},
    Unit{"Mi", 1U << 20U},
    Unit{"MiB", 1U << 20U},
    Unit{"G", 1U << 30U},
    Unit{"GB", 1'000'000'000},
    Unit{"Gi", 1U << 30U},
    Unit{"GiB", 1U << 30U},
    Unit{"T", 1ULL << 40U},
    Unit{"TB", 1'000'000'000'000},
    Unit{"Ti", 1ULL << 40U},
    Unit{"TiB", 1ULL << 40U},
};

Error bad_duration(std::string_view text) {
  const auto meant = with_decimal_point(text);
  const auto advice = !meant.empty() && parse_duration(meant)
                          ? meant
                          : "a number with a unit, such as 300ms, 30s or 1h30m";
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("\"{}\" is not a duration; use {}", text, advice)};
}

Error bad_bytes(std::string_view text) {
  const auto meant = with_decimal_point(text);
  const auto advice = !meant.empty() && parse_bytes(meant)
                          ? meant
                          : "a number with a unit, such as 512KiB, 16MiB or 8GiB";
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("\"{}\" is not a size; use {}", text, advice)};
}

// Removes a decimal number from the front of `text`.
bool take_number(std::string_view& text, double& value) {
  const auto digits = text.find_first_not_of("0123456789.");
  const auto length = digits == std::string_view::npos ? text.size() : digits;
  const auto [end, error] =
      os::from_chars(text.data(), text.data() + length, value, std::chars_format::fixed);
  if (error != std::errc{} || end != text.data() + length) return false;
  text.remove_prefix(length);
  return true;
}

struct HumanUnit {
  double seconds;
  std::string_view name;
};

// "3 min 40 s"; from ten of the larger unit on, the smaller one no longer matters.
std::string two_units(double seconds, const HumanUnit& large, const HumanUnit& small) {
  constexpr double kMany = 10;
  const double whole = std::round(seconds / small.seconds) * small.seconds;
  if (whole >= kMany * large.seconds)
    return fmt::format("{:.0f} {}", seconds / large.seconds, large.name);
  const double count = std::floor(whole / large.seconds);
  const double rest = std::round((whole - count * large.seconds) / small.seconds);
  auto text = fmt::format("{:.0f} {}", count, large.name);
  if (rest > 0) text += fmt::format(" {:.0f} {}", rest, small.name);
  return text;
}

}  // namespace

Result<nanoseconds> parse_duration(std::string_view text) {
  if (text == "0") return nanoseconds{0};
  std::string_view rest = text;
  if (rest.empty()) return bad_duration(text);
  double total = 0;
  while (!rest.empty()) {
    double number = 0;
    if (!take_number(rest, number)) return bad_duration(text);
    const auto next = rest.find_first_of("0123456789.");
    const auto name = rest.substr(0, next);
    const auto* unit = std::find_if(kDurationUnits.begin(), kDurationUnits.end(),
                                    [name](const Unit& u) { return u.name == name; });
    if (unit == kDurationUnits.end()) return bad_duration(text);
    total += number * static_cast<double>(unit->factor);
    rest.remove_prefix(name.size());
  }
  if (total >= 9.2e18) return bad_duration(text);
  return nanoseconds{std::llround(total)};
}

std::string format_duration(nanoseconds duration) {
  auto left = static_cast<std::uint64_t>(duration.count());
  if (left == 0) return "0s";
  if (left < 1'000'000'000) {
    if (left % 1'000'000 == 0) return fmt::format("{}ms", left / 1'000'000);
    if (left > 1'000'000) return fmt::format("{}ms", static_cast<double>(left) / 1e6);
    if (left % 1'000 == 0) return fmt::format("{}us", left / 1'000);
    return fmt::format("{}ns", left);
  }
  std::string out;
  for (const auto& [name, factor] : {Unit{"h", 3'600'000'000'000}, Unit{"m", 60'000'000'000}}) {
    if (left >= factor) out += fmt::format("{}{}", left / factor, name);
    left %= factor;
  }
  if (left % 1'000'000'000 == 0) {
    if (left != 0) out += fmt::format("{}s", left / 1'000'000'000);
  } else {
    // Not as a double: small fractions would get an exponent, which parse_duration() rejects.
    out += fmt::format("{}.{:09}", left / 1'000'000'000, left % 1'000'000'000);
    out.erase(out.find_last_not_of('0') + 1);
    out += 's';
  }
  return out;
}

std::string with_decimal_point(std::string_view text) {
  const auto comma = text.find(',');
  if (comma != std::string_view::npos) {
    const auto rest = text.substr(comma + 1);
    if (std::min(rest.find_first_not_of("0123456789"), rest.size()) == 3) return {};
  }
  std::string out(text);
  std::ranges::replace(out, ',', '.');
  std::erase(out, ' ');
  return out == text ? std::string() : out;
}

Result<Bytes> parse_bytes(std::string_view text) {
  std::string_view rest = text;
  double number = 0;
  if (rest.empty() || !take_number(rest, number)) return bad_bytes(text);
  while (!rest.empty() && rest.front() == ' ') rest.remove_prefix(1);
  const auto* unit = std::find_if(kByteUnits.begin(), kByteUnits.end(),
                                  [rest](const Unit& u) { return u.name == rest; });
  if (unit == kByteUnits.end()) return bad_bytes(text);
  const double total = number * static_cast<double>(unit->factor);
  if (total >= 1.8e19) return bad_bytes(text);
  return Bytes{static_cast<std::uint64_t>(std::round(total))};
}

std::string format_bytes(Bytes bytes) {
  for (const auto& [name, shift] : {std::pair{"GiB", 30U}, {"MiB", 20U}, {"KiB", 10U}}) {
    const std::uint64_t unit = std::uint64_t{1} << shift;
    if (bytes.value >= unit && bytes.value % unit == 0)
      return fmt::format("{}{}", bytes.value / unit, name);
  }
  return fmt::format("{}", bytes.value);
}

std::string human_duration(std::chrono::duration<double> duration) {
  constexpr double kMinute = 60;
  constexpr double kHour = 3600;
  constexpr double kDay = 24 * kHour;
  const double seconds = std::max(0.0, duration.count());
  if (!std::isfinite(seconds)) return "unknown";
  if (seconds == 0) return "0 s";
  if (seconds < 0.1) return human_number(seconds * 1e3) + " ms";
  if (std::round(seconds) < kMinute) return human_number(seconds) + " s";
  if (std::round(seconds) < kHour) return two_units(seconds, {kMinute, "min"}, {1, "s"});
  if (std::round(seconds / kMinute) < 2 * kDay / kMinute)
    return two_units(seconds, {kHour, "h"}, {kMinute, "min"});
  return two_units(seconds, {kDay, "days"}, {kHour, "h"});
}

std::string human_seconds(double seconds) {
  return human_duration(std::chrono::duration<double>(seconds));
}

std::string exact_duration(std::chrono::duration<double> duration) {
  using std::chrono::minutes;
  const auto whole = std::chrono::round<std::chrono::seconds>(duration);
  if (whole < minutes(1) || whole >= std::chrono::hours(1) || whole % minutes(1) == whole.zero())
    return human_duration(whole);
  return fmt::format("{} min {} s", whole / minutes(1), (whole % minutes(1)).count());
}

std::string coarse_duration(std::chrono::duration<double> duration) {
  using std::chrono::hours;
  using std::chrono::minutes;
  if (duration >= hours(2)) return human_duration(std::chrono::floor<hours>(duration));
  if (duration >= minutes(1)) return human_duration(std::chrono::floor<minutes>(duration));
  return human_duration(duration);
}

std::string format_milliseconds(std::chrono::duration<double, std::nano> duration) {
  return fmt::format("{:.2f} ms", duration.count() / 1e6);
}

std::string human_bytes(std::uint64_t bytes) {
  constexpr std::array kNames = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};
  auto value = static_cast<double>(bytes);
  std::size_t unit = 0;
  while (std::round(value) >= 1000 && unit + 1 < kNames.size()) {
    value /= 1000;
    ++unit;
  }
  return fmt::format("{} {}", human_number(value), kNames[unit]);
}

std::string human_percent(double percent) {
  // 99.7 % of a quota is not yet all of it.
  if (percent > 99 && percent < 100) return fmt::format("{:.1f} %", std::floor(percent * 10) / 10);
  return human_number(percent) + " %";
}

std::string human_number(double value) {
  if (!std::isfinite(value)) return "unknown";
  const double size = std::abs(value);
  if (size == 0) return "0";
  // Two digits, of which the last may be a zero that is left out.
  const int decimals =
      size >= 9.95 ? 0 : std::min(9, 1 - static_cast<int>(std::floor(std::log10(size))));
  auto text = fmt::format("{:.{}f}", size, decimals);
  if (decimals > 0) {
    text.erase(text.find_last_not_of('0') + 1);
    if (text.back() == '.') text.pop_back();
  } else {
    for (auto at = std::ssize(text) - 3; at > 0; at -= 3)
      text.insert(static_cast<std::size_t>(at), 1, ',');
  }
  return value < 0 ? "-" + text : text;
}

std::string human_rate(double per_second) {
  constexpr double kMinute = 60;
  constexpr double kHour = 3600;
  if (per_second == 0 || per_second >= 1) return human_number(per_second) + " per second";
  if (per_second * kMinute >= 1) return human_number(per_second * kMinute) + " per minute";
  return human_number(per_second * kHour) + " per hour";
}

}  // namespace etcdmon
