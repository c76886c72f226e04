// base/units.hpp: parses and formats sizes and durations with units.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace etcdmon {

/// A count of bytes.
struct Bytes {
  std::uint64_t value = 0;
  constexpr auto operator<=>(const Bytes&) const = default;
};

namespace literals {
constexpr Bytes operator""_KiB(unsigned long long n) {
  return Bytes{n << 10U};
}
constexpr Bytes operator""_MiB(unsigned long long n) {
  return Bytes{n << 20U};
}
constexpr Bytes operator""_GiB(unsigned long long n) {
  return Bytes{n << 30U};
}
}  // namespace literals

/// The format of Go and of etcd's flags: "300ms", "1.5h", "1h30m", "0". Errors: kInvalidArgument,
/// also for negative durations.
Result<std::chrono::nanoseconds> parse_duration(std::string_view text);
/// The shortest exact text: "30s", "1m30s", "250ms", "0s".
std::string format_duration(std::chrono::nanoseconds duration);

/// "1,5 s" as "1.5s", to suggest it. Empty if nothing changes, or if "1,000" may mean a thousand.
std::string with_decimal_point(std::string_view text);

/// "16MiB", "8GB", "4096", "512 KiB"; B, K/KB/KiB, M, G, T. KB is 1000 bytes, KiB 1024.
Result<Bytes> parse_bytes(std::string_view text);
/// In the largest binary unit that gives a whole number: "16MiB"; otherwise in bytes.
std::string format_bytes(Bytes bytes);

// For texts that people read: rounded, with a space before the unit, and never a power of ten.

/// "12 ms", "0.15 s", "45 s", "3 min 40 s", "2 h 5 min", "3 days 4 h".
std::string human_duration(std::chrono::duration<double> duration);
std::string human_seconds(double seconds);
/// The same, but to the second below an hour: "21 min 38 s".
std::string exact_duration(std::chrono::duration<double> duration);
/// Rounded down to one unit, for an age that is read at a glance: "13 min", "4 h".
std::string coarse_duration(std::chrono::duration<double> duration);
/// For columns of latencies: "1.25 ms".
std::string format_milliseconds(std::chrono::duration<double, std::nano> duration);
/// In decimal units, as etcdctl writes them: "2.6 GB".
std::string human_bytes(std::uint64_t bytes);
/// "88 %", "1.2 %"; "100 %" only if nothing is missing.
std::string human_percent(double percent);
/// "480,000", "12", "1.5".
std::string human_number(double value);
/// "6 per second", "12 per minute".
std::string human_rate(double per_second);

}  // namespace etcdmon
