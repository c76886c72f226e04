// kit/netns_cluster.hpp: an etcd cluster with its own network, whose links a test can cut.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "kit/etcd_cluster.hpp"

namespace etcdmon::kit {

/// Each member has its own network namespace and address. One switch connects them with each other
/// and with this process, where the monitor runs. Packets are dropped at the receiver, so that the
/// sender gets no error, as with a cut cable.
///
/// Threads: one, which must outlive the cluster.
class NetnsCluster {
 public:
  /// What is missing on this machine, for GTEST_SKIP. Empty: nothing.
  static const std::string& unavailable_reason();

  /// `options.place` and `options.ctl_command` are set here. Throws std::runtime_error.
  explicit NetnsCluster(EtcdCluster::Options options);
  NetnsCluster();  ///< three members of the newest version
  ~NetnsCluster();

  EtcdCluster& etcd();
  std::string address(std::size_t i) const;  ///< of member i, for all others
  std::string monitor_address() const;

  void cut(std::size_t i, std::size_t j);  ///< in both directions
  /// Drops what `from` sends to `to`. TCP fails in both directions, since acknowledgements are lost
  /// too.
  void cut_one_way(std::size_t from, std::size_t to);
  /// Drops a share of the packets in both directions.
  void drop_packets(std::size_t i, std::size_t j, int percent);
  void isolate(std::size_t i);  ///< from its peers; the monitor still reaches it
  /// Cuts each member of one side off from each member of the other.
  void split(const std::vector<std::size_t>& side, const std::vector<std::size_t>& other);
  void cut_from_monitor(std::size_t i);  ///< its peers still reach it
  /// Loses a share of what member i sends to the monitor, but nothing in the other direction.
  void lose_answers(std::size_t i, int percent);
  void heal();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace etcdmon::kit
