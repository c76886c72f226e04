// prefixes/stored_data.hpp: estimates which keys fill a database, and who writes them, with few
// requests.
#pragma once

#include <cstdint>
#include <string>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::etcd {
class ClusterConnection;
}

namespace etcdmon::prefixes {

/// The prefix with the most data.
struct LargestPrefix {
  std::string prefix{};  ///< "/registry/events/payments/"; empty: the database has no keys
  std::int64_t keys = 0;
  std::int64_t bytes = 0;  ///< of keys and values; estimated from some of them
  std::string writer{};    ///< the Kubernetes component that wrote most of these; empty: unknown
  std::int64_t total = 0;  ///< bytes of all keys and values; estimated

  bool operator==(const LargestPrefix&) const = default;
};

/// Sends up to two requests for each resource of Kubernetes, or for each prefix of two path
/// segments; each reads at most 20 values from one member, without the quorum.
/// Errors: those of Kv::get().
Task<Result<LargestPrefix>> find_largest_prefix(etcd::ClusterConnection& connection,
                                                Deadline deadline);

}  // namespace etcdmon::prefixes
