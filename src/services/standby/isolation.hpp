// standby/isolation.hpp: moves the lease away from an active monitor that reaches
// neither etcd nor any channel.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "async/task_scope.hpp"
#include "net/resolver.hpp"
#include "notify/delivery_worker.hpp"
#include "notify/heartbeat/cluster_status.hpp"
#include "store/fleet/ownership.hpp"

namespace etcdmon::standby {

/// Opens TCP connections to the first 30 of these URLs of members. Takes a second at most.
Task<store::Connectivity> measure_connectivity(net::Resolver& resolver,
                                               std::vector<std::string> urls);

/// Whether no notification has left this monitor since then. A channel that has not been tried
/// proves nothing, so at least one must be failing, if there is any.
bool reaches_no_channel(std::span<const notify::ChannelHealth> channels, WallTime since);

/// A standby that gets further than `own`; null: there is none. Both use the same measurement, so
/// the lease does not move back and forth while the clusters are down.
const store::FleetMember* find_better_standby(std::span<const store::FleetMember> members,
                                              store::Connectivity own);

/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction; the parts outlive it.
class IsolationWatch {
 public:
  struct Parts {
    store::Ownership& fleet;
    net::Resolver& resolver;
    std::function<std::vector<std::string>()> addresses;
    std::function<std::vector<notify::ClusterStatus>()> clusters;
    std::function<std::vector<notify::ChannelHealth>()> channels;
  };

  IsolationWatch(Executor executor, Parts parts, const Logger& logger);
  Task<> stop() { return scope_.close(); }

 private:
  Task<> run();

  Parts parts_;
  async::TaskScope scope_;
};

}  // namespace etcdmon::standby
