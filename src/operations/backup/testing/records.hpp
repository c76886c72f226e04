// backup/testing/records.hpp: records for tests.
#pragma once

#include <chrono>
#include <string>

#include "backup/record.hpp"

namespace etcdmon::backup::test {

inline constexpr WallTime kNow{std::chrono::hours(490'000)};

/// A backup that is `hours` old.
inline BackupRecord record(int hours, Verification::State state, std::string why = {}) {
  return {.cluster = "prod",
          .name = std::to_string(hours) + "h.db",
          .taken_at = kNow - std::chrono::hours(hours),
          .verification = {.state = state, .why = std::move(why)}};
}

}  // namespace etcdmon::backup::test
