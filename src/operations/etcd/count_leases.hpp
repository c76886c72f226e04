// etcd/count_leases.hpp: asks a member how many leases it has.
#pragma once

#include <cstdint>
#include <string_view>

#include "etcd/endpoint_connection.hpp"

namespace etcdmon::etcd {

struct CountedLeases {
  MemberId member;  ///< that answered
  std::int64_t leases = 0;
};

/// Calls LeaseLeases on a connection of its own, so that a large answer does not delay other calls.
///
/// It needs neither raft nor the disk, but the member sorts all leases and sends 12 bytes for each.
/// Recent versions of etcd refuse a user who is not root and may not read all leased keys.
/// Errors: also kResourceExhausted for an answer above 32 MiB.
Task<Result<CountedLeases>> count_leases(Executor executor, net::Resolver& resolver,
                                         const EndpointConnectionOptions& options,
                                         const Logger& logger, Deadline deadline);

/// Reads a LeaseLeasesResponse without creating an object for each lease.
Result<CountedLeases> count_leases_in(std::string_view response);

}  // namespace etcdmon::etcd
