#include "etcd/cluster_connection.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "async/retry.hpp"
#include "base/assert.hpp"
#include "base/units.hpp"
#include "etcd/detail/token_source.hpp"
#include "etcd/detail/unary.hpp"

namespace etcdmon::etcd {

namespace {

// An election takes one to two seconds.
constexpr async::RetryPolicy kElectionBackoff{.base = std::chrono::milliseconds(50),
                                              .cap = std::chrono::milliseconds(500),
                                              .floor = std::chrono::milliseconds(20)};

SteadyTime steady_now() {
  return std::chrono::steady_clock::now();
}

// Half of the time is left to the other endpoints, in case this member does not respond.
Deadline share_of(Deadline deadline, std::size_t endpoints_left) {
  if (endpoints_left == 1 || deadline == Deadline::max()) return deadline;
  return steady_now() + (deadline - steady_now()) / 2;
}

bool is_transport(const Error& error) {
  return error.cause != Cause::kNone;
}

rpc::ConnectionOptions connection_options(const ClusterConnectionOptions& options,
                                          net::Endpoint endpoint) {
  rpc::ConnectionOptions connection;
  connection.endpoint = std::move(endpoint);
  connection.tls = options.tls;
  connection.dial_timeout = options.dial_timeout;
  connection.max_message = options.max_message;
  connection.keepalive = std::max(options.keepalive, connection.keepalive);
  connection.keepalive_timeout = options.keepalive_timeout;
  connection.observer = options.observer;
  return connection;
}

void add_failure(std::string& failures, const net::Endpoint& endpoint, const Error& error) {
  failures += fmt::format("{}{}: {}", failures.empty() ? "" : "; ", endpoint.url(), error.message);
}

// A call that was not sent has no outcome, whatever became of its connection or its login.
Error as_not_sent(Error error) {
  if (is_outcome_unknown(error)) {
    error.code = ErrorCode::kUnavailable;
    error.cause = Cause::kUnreachable;
  }
  return error;
}

}  // namespace

struct ClusterConnection::Endpoint {
  Endpoint(Executor executor, net::Resolver& resolver, rpc::ConnectionOptions options,
           const Logger& logger)
      : address(options.endpoint), connection(executor, resolver, std::move(options), logger) {}

  net::Endpoint address;
  rpc::Connection connection;
};

ClusterConnection::ClusterConnection(Executor executor, net::Resolver& resolver,
                                     const ClusterConnectionOptions& options, const Logger& logger)
    : executor_(executor),
      logger_(logger),
      max_request_(options.max_request),
      tokens_(options.tokens) {
  ETCDMON_ASSERT(!options.endpoints.empty());
  for (const auto& endpoint : options.endpoints) {
    endpoints_.push_back(std::make_unique<Endpoint>(executor_, resolver,
                                                    connection_options(options, endpoint), logger));
  }
}

ClusterConnection::~ClusterConnection() = default;

Task<> ClusterConnection::close() {
  for (const auto& endpoint : endpoints_) co_await endpoint->connection.close();
}

void ClusterConnection::on_disconnected(const std::function<void(const Error&)>& callback) {
  for (const auto& endpoint : endpoints_) {
    endpoint->connection.start([callback](const rpc::ConnectionEvent& event) {
      if (event.kind == rpc::ConnectionEvent::Kind::kDisconnected) callback(event.error);
    });
  }
}

const net::Endpoint& ClusterConnection::endpoint() const {
  return endpoints_[current_]->address;
}

void ClusterConnection::use_next_endpoint() {
  current_ = (current_ + 1) % endpoints_.size();
}

bool ClusterConnection::other_endpoint_may_succeed(const Error& error) const {
  return endpoints_.size() > 1 && is_unsupported_for_learner(error);
}

void ClusterConnection::discard_token() {
  if (tokens_) refused_token_ = tokens_->current();
  logged_in_ = false;
}

Task<Result<bool>> ClusterConnection::log_in(rpc::Connection& connection, Deadline deadline) {
  if (!tokens_) co_return true;
  bool is_usable = true;
  if (!logged_in_ && (tokens_->current().empty() || tokens_->current() == refused_token_)) {
    auto token = co_await tokens_->renew(connection, refused_token_, deadline);
    if (!token) co_return std::move(token).error();
  } else {
    // Before the call: a stream has no deadline, and a change that times out cannot be repeated.
    if (!connection.up()) tokens_->suspect(connection);
    if (tokens_->needs_check(connection)) is_usable = co_await tokens_->check(connection, deadline);
  }
  logged_in_ = true;
  refused_token_.clear();
  co_return is_usable;
}

Task<Result<std::string>> ClusterConnection::attempt(Endpoint& endpoint,
                                                     const UnaryRequest& request, Deadline deadline,
                                                     Deadline login_deadline, bool& sent) {
  sent = false;
  const auto logged_in = co_await log_in(endpoint.connection, login_deadline);
  if (!logged_in) {
    const auto& error = logged_in.error();
    // call() repeats a temporary failure until an election is over.
    const bool keeps_cause = request.idempotency == Idempotency::kIdempotent || is_temporary(error);
    co_return keeps_cause ? error : as_not_sent(error);
  }
  const auto begun = steady_now();
  const UnaryOutputs outputs{&sent, request.rest};
  auto response = co_await unary_with_token(endpoint.connection, tokens_, request.path,
                                            request.request, deadline, outputs);
  if (logger_.sink()) log_call(request.path, endpoint.address, response, steady_now() - begun);
  if (response || sent || !is_transport(response.error())) co_return response;
  co_return as_not_sent(std::move(response).error());
}

void ClusterConnection::log_call(std::string_view path, const net::Endpoint& endpoint,
                                 const Result<std::string>& response, Duration took) const {
  logger_.debug("etcd call",
                {{"call", path},
                 {"endpoint", endpoint.url()},
                 {"took", format_duration(std::chrono::floor<std::chrono::microseconds>(took))},
                 {"answer", response ? std::string("ok") : response.error().message}});
}

Error ClusterConnection::all_endpoints_failed(Error last, std::string failures) const {
  if (!is_transport(last)) return last;
  last.message = endpoints_.size() == 1 ? std::move(failures)
                                        : fmt::format("none of {} endpoints responded: {}",
                                                      endpoints_.size(), failures);
  return last;
}

Task<Result<std::string>> ClusterConnection::call(UnaryRequest request) {
  if (request.request.size() > max_request_) {
    co_return Error{ErrorCode::kResourceExhausted,
                    fmt::format("trying to send message larger than max ({} vs. {})",
                                request.request.size(), max_request_),
                    Cause::kLocal};
  }
  const bool idempotent = request.idempotency == Idempotency::kIdempotent;
  async::Random random{std::random_device{}()};
  for (int round = 1;; ++round) {
    Error last;
    std::string failures;
    bool temporary = false;
    for (std::size_t left = endpoints_.size(); left > 0; --left) {
      // A login can be repeated at the next endpoint even if the call cannot.
      const auto login_deadline = share_of(request.deadline, left);
      const auto deadline = idempotent ? login_deadline : request.deadline;
      bool sent = false;
      auto& endpoint = *endpoints_[current_];
      const bool was_up = endpoint.connection.up();
      auto response = co_await attempt(endpoint, request, deadline, login_deadline, sent);
      // An idle connection may have broken unnoticed; the second attempt opens a new one.
      if (!response && was_up && is_transport(response.error()) && (idempotent || !sent) &&
          steady_now() < login_deadline) {
        response = co_await attempt(endpoint, request, deadline, login_deadline, sent);
      }
      if (response) co_return response;
      last = std::move(response).error();
      add_failure(failures, endpoint.address, last);
      temporary = temporary || (is_temporary(last) && !is_unsupported_for_learner(last));
      const bool try_next = is_rejected_unprocessed(last) ||
                            ((is_transport(last) || is_temporary(last)) && (idempotent || !sent));
      if (!try_next) {
        if (!idempotent && is_outcome_unknown(last))
          co_return with_context(std::move(last),
                                 "the outcome is unknown, the change may have been made");
        co_return is_transport(last) ? with_context(std::move(last), endpoint.address.url()) : last;
      }
      if (left > 1) use_next_endpoint();
    }
    const auto pause = *kElectionBackoff.next(round, random);
    if (!temporary || steady_now() + pause >= request.deadline)
      co_return all_endpoints_failed(idempotent ? last : as_not_sent(last), std::move(failures));
    use_next_endpoint();
    co_await async::sleep_for(pause);
  }
}

Task<Result<std::unique_ptr<rpc::MessageStream>>> ClusterConnection::open(StreamOptions options) {
  Error last;
  std::string failures;
  for (std::size_t left = endpoints_.size(); left > 0; --left) {
    auto& connection = endpoints_[current_]->connection;
    auto logged_in = co_await log_in(connection, share_of(options.deadline, left));
    if (logged_in && !*logged_in)
      logged_in = Error{ErrorCode::kUnavailable, "the member does not accept the auth token yet"};
    if (logged_in) {
      rpc::Metadata metadata;
      if (tokens_ && !tokens_->current(connection).empty())
        metadata.emplace_back("token", tokens_->current(connection));
      if (options.require_leader) metadata.emplace_back("hasleader", "true");
      rpc::Call call{options.path, options.request, options.deadline, &metadata};
      auto stream = co_await connection.open(std::move(call), options.half_close);
      if (stream) co_return std::move(stream);
      last = std::move(stream).error();
    } else {
      last = std::move(logged_in).error();
    }
    if (!is_transport(last) && !is_temporary(last)) co_return last;
    add_failure(failures, endpoint(), last);
    if (left > 1) use_next_endpoint();
  }
  co_return all_endpoints_failed(std::move(last), std::move(failures));
}

}  // namespace etcdmon::etcd
