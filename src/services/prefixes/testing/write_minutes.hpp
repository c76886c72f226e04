// prefixes/testing/write_minutes.hpp: minutes of a history of writes.
#pragma once

#include <chrono>
#include <string_view>
#include <vector>

#include "prefixes/writes/period.hpp"

namespace etcdmon::prefixes::test {

/// 03:00 UTC.
inline constexpr WallMinute kThree =
    std::chrono::sys_days(std::chrono::year(2026) / 3 / 2) + std::chrono::hours(3);

struct WriteMinutes {
  /// From 03:00 on, sampled and without writes.
  explicit WriteMinutes(int count) {
    for (int i = 0; i < count; ++i)
      all.push_back({.start = kThree + std::chrono::minutes(i), .seconds = 60});
  }

  /// From the minute `begin` to before `end`. A fiftieth of the writes was read.
  WriteMinutes& write(std::size_t begin, std::size_t end, double per_second, std::string_view key,
                      std::string_view writer = {}, std::size_t size = 100) {
    for (auto i = begin; i < end; ++i) {
      all.at(i).tally.count(
          {.key = key, .group = write_group_of(key), .value_size = size, .writer = writer},
          60 * per_second);
      all.at(i).read_writes += 60 * per_second / 50;
    }
    return *this;
  }

  /// Leases all the time, and a controller's loop from 03:12 to 03:24.
  static WriteMinutes storm(int count) {
    WriteMinutes minutes(count);
    minutes.write(0, minutes.all.size(), 40, "/registry/leases/kube-node-lease/n1", "kubelet");
    minutes.write(12, std::min<std::size_t>(24, minutes.all.size()), 570,
                  "/registry/example.com/widgets/shop/cart", "widget-operator");
    return minutes;
  }

  std::vector<WritePeriod> all{};
};

}  // namespace etcdmon::prefixes::test
