// prefixes/writes/write_page.hpp: the answer of the API about the writes of a period. Pure.
#pragma once

#include <chrono>
#include <span>
#include <string>

#include "model/cluster_view.hpp"
#include "prefixes/writes/period.hpp"

namespace etcdmon::prefixes {

/// A period in whole steps, and the one before it that it is compared with.
struct WriteRange {
  WallMinute before{};
  WallMinute from{};
  WallMinute to{};
  std::chrono::minutes resolution{1};  ///< of the stored periods
  std::chrono::minutes step{1};

  /// Limited to the retention and to the present; at least one step.
  static WriteRange of(WallTime from, WallTime to, WallTime now);
};

struct WritePage {
  std::string cluster{};
  WriteRange range{};
  WallTime now{};
  std::string under{};    ///< a prefix or a resource; empty: all
  std::string problem{};  ///< why no writes are being sampled; empty: they are
  bool shows_keys = false;
  model::ClusterViewPtr view{};  ///< for the command that finds a client; may be null
};

/// `periods`: from `page.range.before` to `page.range.to`.
std::string to_json_text(const WritePage& page, std::span<const WritePeriod> periods);

}  // namespace etcdmon::prefixes
