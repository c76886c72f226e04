// Times, durations and sizes come from flags, files and the environment: what parses, prints as
// something that parses the same.
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "base/assert.hpp"
#include "base/ids.hpp"
#include "base/moment.hpp"
#include "base/time_text.hpp"
#include "base/units.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto duration = etcdmon::parse_duration(text)) {
    const auto again = etcdmon::parse_duration(etcdmon::format_duration(*duration));
    ETCDMON_ASSERT(again);
    // Beyond 104 days nanoseconds are rounded to a double's precision, once
    // per part of the text.
    if (duration->count() < (1LL << 53)) ETCDMON_ASSERT(*again == *duration);
  }
  if (const auto bytes = etcdmon::parse_bytes(text)) {
    const auto again = etcdmon::parse_bytes(etcdmon::format_bytes(*bytes));
    ETCDMON_ASSERT(again && *again == *bytes);
  }
  const etcdmon::WallTime now(std::chrono::seconds(1'800'000'000));
  if (const auto time = etcdmon::parse_moment(text, now); time && *time > etcdmon::WallTime()) {
    const auto again = etcdmon::parse_moment(etcdmon::exact_time(*time), now);
    ETCDMON_ASSERT(again && *again == *time);
  }
  if (const auto id = etcdmon::parse_hex(text)) {
    ETCDMON_ASSERT(etcdmon::parse_hex(etcdmon::to_hex(*id)) == id);
  }
  return 0;
}
