// ctl/analysis/prefix_changes.hpp: counts and prints changes by prefix, for `top-keys`.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <utility>

#include "ctl/analysis/prefix_groups.hpp"
#include "ctl/output/output_options.hpp"
#include "prefixes/writes/tally.hpp"
#include "snapshot/kubernetes.hpp"

namespace etcdmon::wire {
class WatchResponse;
}  // namespace etcdmon::wire

namespace etcdmon::ctl {

/// Feeds the events of a watch to a tally.
class WatchedWrites {
 public:
  explicit WatchedWrites(KeyGrouping grouping) : grouping_(std::move(grouping)) {}

  void add(const wire::WatchResponse& response, WallTime now);
  const prefixes::WriteTally& tally() const { return tally_; }

 private:
  KeyGrouping grouping_;
  snapshot::WriterClock writers_{};
  prefixes::WriteTally tally_{};
};

/// A table or JSON with the `top` prefixes, and the `top` keys that changed repeatedly; 0: all.
/// `watched`: how long the changes were counted.
std::string to_text(const prefixes::WriteTally& tally, std::size_t top,
                    std::chrono::nanoseconds watched, Format format);

}  // namespace etcdmon::ctl
