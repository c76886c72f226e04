// bench/cluster/cluster_client.hpp: blocking calls that a benchmark makes besides its load.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "base/result.hpp"
#include "bench/spec.hpp"
#include "etcd/endpoint_connection.hpp"
#include "etcd/kv.hpp"
#include "net/resolver.hpp"

namespace etcdmon::bench {

struct MemberStatus {
  net::Endpoint endpoint;
  model::StatusSample status;
};

/// A connection to each endpoint of a run. Calls go to the endpoint that responded last; if it
/// cannot be reached or fails temporarily, they are repeated at the next one.
///
/// Threads: one.
class ClusterClient {
 public:
  /// `timeout` applies to each attempt. Errors: no endpoints; unusable TLS options.
  static Result<std::unique_ptr<ClusterClient>> make(const RunSpec& spec, Milliseconds timeout);
  ~ClusterClient();
  ClusterClient(const ClusterClient&) = delete;
  ClusterClient& operator=(const ClusterClient&) = delete;

  /// Returns a new auth token; empty if the run has no user or authentication is disabled.
  Result<std::string> log_in();

  /// The status of each endpoint, in their order. All are asked at the same time.
  std::vector<Result<model::StatusSample>> statuses(Milliseconds timeout);
  /// Only the endpoints that respond. Errors: the first one, if no endpoint responds.
  Result<std::vector<MemberStatus>> members(Milliseconds timeout);
  Result<std::vector<MemberStatus>> members() { return members(timeout_); }
  bool any_responds(Milliseconds timeout);
  Result<etcd::MemberListReply> member_list();

  Result<wire::RangeResponse> get(const etcd::GetOptions& options);
  /// See etcd::Kv::put_if(). Returns whether the key was changed.
  Result<bool> put_if(const etcd::PutOptions& options, std::int64_t mod_revision);
  /// Returns the number of deleted keys.
  Result<std::int64_t> del(const etcd::KeyRange& range);
  /// Compacts all history. Returns the revision.
  Result<std::int64_t> compact();

  /// Makes three commits without a key change, after which etcd 3.4 has released its buffer of
  /// recent writes. Takes 0.9 s.
  Result<void> settle();
  /// Memory of the largest etcd process, in bytes; unset if no endpoint serves /metrics.
  std::optional<std::uint64_t> resident_memory();

 private:
  ClusterClient(const RunSpec& spec, std::shared_ptr<net::TlsContext> tls, Milliseconds timeout);

  template <class Call>
  auto call(const Call& make_call);
  Deadline deadline() const { return std::chrono::steady_clock::now() + timeout_; }

  std::vector<net::Endpoint> endpoints_;
  std::shared_ptr<net::TlsContext> tls_;
  etcd::Credentials credentials_;
  Milliseconds timeout_;
  Milliseconds dial_timeout_;
  Loop loop_{1};
  net::Resolver resolver_;
  std::vector<std::unique_ptr<etcd::EndpointConnection>> connections_;
  std::size_t current_ = 0;  // the endpoint that responded last
};

}  // namespace etcdmon::bench
