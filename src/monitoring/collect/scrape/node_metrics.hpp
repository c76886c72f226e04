// collect/scrape/node_metrics.hpp: disk space and network of a member's host, from node_exporter.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::collect {

/// Reads the pages of one host.
///
/// The disk is the file system of the data directory: the longest mount point that is a prefix of
/// its path. The network is the sum of all interfaces except loopback and those of containers and
/// bridges, whose traffic also passes a physical one.
///
/// Threads: one owner.
class NodeMetrics {
 public:
  static constexpr Duration kKept = std::chrono::minutes(5);

  explicit NodeMetrics(std::string data_dir = "/var/lib/etcd") : data_dir_(std::move(data_dir)) {}

  /// Returns how many lines were malformed.
  std::uint64_t on_page(std::string_view page, SteadyTime at);

  std::optional<SteadyTime> last_at() const;
  /// Bytes; free are those that unprivileged users can write.
  std::optional<double> disk_total() const { return disk_total_; }
  std::optional<double> disk_free() const { return disk_free_; }
  /// Bytes per second between the pages in the `window` before the last one, or between the last
  /// two.
  std::optional<double> receive_rate(Duration window = kKept) const;
  std::optional<double> send_rate(Duration window = kKept) const;

 private:
  struct Traffic {
    SteadyTime at;
    std::optional<double> received;
    std::optional<double> sent;
  };
  std::optional<double> rate(std::optional<double> Traffic::* counter, Duration length) const;

  std::string data_dir_;
  std::optional<double> disk_total_;
  std::optional<double> disk_free_;
  std::vector<Traffic> traffic_;
};

}  // namespace etcdmon::collect
