// store/fleet/monitor_facts.hpp: what the monitors of a fleet tell each other about themselves.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::store {

/// The best result of a monitor's TCP connections to the clusters, in ascending order.
enum class Connectivity : std::uint8_t { kNone, kRefused, kConnected };

struct MonitorFacts {
  /// Enough to recognize a fleet. The lease is read every second, so it must stay small.
  static constexpr std::size_t kMaxClusters = 100;

  std::string host{};
  std::string version{};
  std::int64_t format = 0;      ///< of its state.db
  std::string configuration{};  ///< a hash, to find different ones
  std::string directory{};      ///< of its state.db: with the host, it identifies the monitor
  std::optional<WallTime> owner_since{};  ///< nullopt: it is not the owner
  /// The first names in alphabetical order. Empty: release 0.3.0, which does not report them.
  std::vector<std::string> clusters{};
  /// Only measured while the owner is isolated.
  std::optional<Connectivity> connectivity{};

  bool operator==(const MonitorFacts&) const = default;
};

/// Whether both are known to have no cluster in common, so that one must not replace the other.
bool watch_other_clusters(const MonitorFacts& one, const MonitorFacts& other);

std::string to_json(const MonitorFacts& facts);
/// Missing and unknown fields are ignored.
MonitorFacts parse_monitor_facts(std::string_view json);

}  // namespace etcdmon::store
