// etcd/cluster_connection.hpp: calls to one cluster that fail over between its endpoints.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "etcd/client.hpp"
#include "etcd/endpoint_race.hpp"
#include "rpc/connection.hpp"

namespace etcdmon::etcd {

struct ClusterConnectionOptions {
  std::vector<net::Endpoint> endpoints{};  ///< preferred in this order; at least one
  std::shared_ptr<net::TlsContext> tls{};  ///< required when an endpoint uses TLS
  std::shared_ptr<TokenSource> tokens{};   ///< nullptr: no authentication
  std::chrono::milliseconds dial_timeout{5'000};
  std::size_t max_message = 2'147'483'647U;  ///< largest response
  std::size_t max_request = 2'147'483'647U;  ///< larger requests fail without being sent
  /// Idle time before a connection with open calls is probed; at least 10 s.
  std::chrono::milliseconds keepalive{10'000};
  std::chrono::milliseconds keepalive_timeout{5'000};  ///< for the response to a probe
  std::shared_ptr<rpc::CallObserver> observer{};       ///< of the calls to all endpoints
  /// How long an endpoint may take to connect before the next one is tried as well.
  std::chrono::milliseconds head_start = kUsualHeadStart;
};

/// A token source that always returns `token` (a JWT) and cannot renew it.
std::shared_ptr<TokenSource> make_fixed_token_source(const Secret& token);

/// Whether a call may be repeated when its outcome is unknown.
enum class Idempotency : std::uint8_t {
  kIdempotent,
  kNotIdempotent,  ///< repeated only if no server processed it
};

/// One unary call. `path` must outlive it.
struct UnaryRequest {
  // No aggregate: g++ 12 destroys an aggregate's temporary in a co_await expression twice.
  UnaryRequest(std::string_view p, std::string r, Idempotency i, Deadline d)
      : path(p), request(std::move(r)), idempotency(i), deadline(d) {}

  std::string_view path;
  std::string request;
  Idempotency idempotency;
  Deadline deadline;
  /// If set, the response is received in pieces: call() returns the first one and stores a stream
  /// of the others here. Must outlive the call.
  std::unique_ptr<rpc::MessageStream>* rest = nullptr;
};

/// A cluster with several endpoints. Each endpoint has its own connection, opened on first use.
/// Calls go to the endpoint that responded last; if that has no connection, to the one that wins
/// race_endpoints().
///
/// Idempotent calls try each endpoint with a share of the remaining time, and are repeated while
/// the cluster elects a leader. Other calls go to the next endpoint only if the current one was not
/// reached or rejected the call before processing it; otherwise the error says that the outcome is
/// unknown, see is_outcome_unknown().
///
/// Threads:  the loop only.
/// Lifetime: close() must have completed before destruction.
/// Errors:   those of the server, with its message (Cause::kNone); transport errors, with the
///           endpoint; kUnauthenticated: the login failed; kResourceExhausted with Cause::kLocal:
///           the request is too large.
class ClusterConnection {
 public:
  ClusterConnection(Executor executor, net::Resolver& resolver,
                    const ClusterConnectionOptions& options, const Logger& logger);
  ~ClusterConnection();
  ClusterConnection(const ClusterConnection&) = delete;
  ClusterConnection& operator=(const ClusterConnection&) = delete;

  /// Ends all calls with kCancelled.
  Task<> close();

  /// Connects to all endpoints now. Calls `callback` when a connection is lost, or when a member
  /// announces its shutdown, which an open stream would delay.
  void on_disconnected(const std::function<void(const Error&)>& callback);

  Task<Result<std::string>> call(UnaryRequest request);

  struct StreamOptions {
    StreamOptions(std::string_view p, std::string r, rpc::Connection::HalfClose h)
        : path(p), request(std::move(r)), half_close(h) {}

    std::string_view path;
    std::string request;
    rpc::Connection::HalfClose half_close;
    bool require_leader = false;  ///< the server ends the stream when it loses the leader
    Deadline deadline = Deadline::max();
  };
  /// Opens a stream at the current endpoint, or at the next one that can be reached.
  Task<Result<std::unique_ptr<rpc::MessageStream>>> open(StreamOptions options);
  /// Sends later calls to the next endpoint. For callers whose stream failed.
  void use_next_endpoint();
  /// Whether the error is specific to the current endpoint: learners reject most calls.
  bool other_endpoint_may_succeed(const Error& error) const;
  /// Logs in again before the next stream. For callers whose stream was rejected for its token.
  void discard_token();

  /// The endpoint that the next call goes to.
  const net::Endpoint& endpoint() const;
  std::size_t size() const { return endpoints_.size(); }

 private:
  struct Endpoint;
  struct Round;

  /// Moves on to an endpoint that has not failed in this round. True if it has no connection and
  /// there are others, so that race() should choose.
  bool skip_failed(const Round& round);
  /// Makes the winner the current endpoint, and adds those that fail to the round.
  Task<> race(Round& round, Deadline deadline);
  /// False: the member blocks calls with the token, which could not be replaced.
  Task<Result<bool>> log_in(Endpoint& endpoint, Deadline deadline);
  Task<Result<std::string>> attempt(Endpoint& endpoint, const UnaryRequest& request,
                                    Deadline deadline, Deadline login_deadline, bool& sent);
  void log_call(std::string_view path, const net::Endpoint& endpoint,
                const Result<std::string>& response, Duration took) const;

  Executor executor_;
  Logger logger_;
  std::size_t max_request_;
  std::chrono::milliseconds head_start_;
  std::vector<std::unique_ptr<Endpoint>> endpoints_;
  std::shared_ptr<TokenSource> tokens_;
  std::size_t current_ = 0;
  bool logged_in_ = false;
  std::string refused_token_;
};

}  // namespace etcdmon::etcd
