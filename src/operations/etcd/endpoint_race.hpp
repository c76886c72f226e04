// etcd/endpoint_race.hpp: finds the endpoint whose connection is ready first.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "rpc/connection.hpp"

namespace etcdmon::etcd {

/// A healthy member is ready within this time, so the order of the endpoints decides among those
/// that work. RFC 8305 recommends the same for the addresses of a name.
inline constexpr std::chrono::milliseconds kUsualHeadStart{250};

/// Connects to one endpoint, as rpc::Connection::dial() does.
using Dial = std::function<void(rpc::DialCallback)>;

struct EndpointRace {
  std::optional<std::size_t> winner{};  ///< nullopt: all have failed, or the deadline has passed
  std::vector<std::optional<Error>> errors{};  ///< for each endpoint; nullopt: it has not failed
};

/// Connects to the endpoints in their order, without waiting for those that are silent: the next
/// attempt begins when the last one has failed or has had its head start. No request is sent, so a
/// write goes to the winner alone. The other attempts continue until their dial timeout.
///
/// Threads: the loop only.
Task<EndpointRace> race_endpoints(std::vector<Dial> dials, Duration head_start, Deadline deadline);

}  // namespace etcdmon::etcd
