#include "model/durations.hpp"

#include <array>

namespace etcdmon::model {

namespace {

using enum Metric;

struct TimedRow {
  std::string_view name;
  Metric p99;  // after the enumerators of p50 and p95, if there are any
};

// In the order of Timed.
constexpr std::array<TimedRow, kTimedCount> kTimed = {{
    {"wal_fsync_durations", kWalFsyncP99},
    {"backend_commit_durations", kBackendCommitP99},
    {"apply_durations", kApplyP99},
    {"server_read_durations", kServerReadP99},
    {"server_write_durations", kServerWriteP99},
    {"peer_rtt_durations", kPeerRttP99},
    {"probe_read_durations", kProbeReadP99},
    {"probe_serializable_durations", kProbeSerializableP99},
    {"probe_status_durations", kProbeStatusP99},
    {"probe_write_durations", kProbeWriteP99},
}};

constexpr std::array kShares = {0.99, 0.95, 0.50};
// The same as in collect/scrape/probe_window.hpp.
constexpr std::array<std::uint32_t, 3> kLeastProbes = {100, 20, 1};

}  // namespace

std::string_view name_of(Timed timed) {
  return kTimed.at(static_cast<std::size_t>(timed)).name;
}

std::optional<QuantileOf> quantile_of(Metric metric) {
  for (std::size_t i = 0; i < kTimed.size(); ++i) {
    const auto timed = static_cast<Timed>(i);
    const int below = static_cast<int>(kTimed[i].p99) - static_cast<int>(metric);
    if (below < 0 || below >= (timed == Timed::kPeerRtt ? 1 : 3)) continue;
    const auto which = static_cast<std::size_t>(below);
    return QuantileOf{timed, kShares[which], timed >= Timed::kProbeRead ? kLeastProbes[which] : 1};
  }
  return std::nullopt;
}

}  // namespace etcdmon::model
