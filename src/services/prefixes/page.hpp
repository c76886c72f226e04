// prefixes/page.hpp: the answer of the API about the usage of prefixes over time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/clock.hpp"
#include "prefixes/history.hpp"

namespace etcdmon::prefixes {

/// How far a count is that has begun.
struct CountProgress {
  WallTime begun{};
  std::int64_t keys = 0;      ///< that were counted
  std::int64_t expected = 0;  ///< keys of the cluster when it began; 0: not known yet
};

/// What an answer shows beside the history.
struct UsagePage {
  std::string cluster{};
  WallTime from{};                 ///< growth is relative to the measurement at this time
  std::string under{};             ///< only prefixes that begin with this
  std::optional<WallTime> next{};  ///< time of the next measurement
  std::string problem{};           ///< why there is no newer one; empty: none
  std::optional<CountProgress> progress{};
  std::string outdated{};  ///< why the last count is; empty: it is not
};

std::string to_json_text(const UsagePage& page, const UsageHistory& history);

}  // namespace etcdmon::prefixes
