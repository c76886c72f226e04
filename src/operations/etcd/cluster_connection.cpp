#include "etcd/cluster_connection.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "async/retry.hpp"
#include "base/assert.hpp"
#include "base/connection_fix.hpp"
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
  bool is_new = false;  ///< a race has opened the connection, and no call has used it yet
};

// One pass of a call over the endpoints.
struct ClusterConnection::Round {
  explicit Round(std::size_t endpoints) : left(endpoints) {}

  bool has_failed(const Endpoint& endpoint) const {
    return std::ranges::find(failed, &endpoint) != failed.end();
  }
  void add_failure(const Endpoint& endpoint, Error error) {
    failures +=
        fmt::format("{}{}: {}", failed.empty() ? "" : "; ", endpoint.address.url(), error.message);
    failed.push_back(&endpoint);
    if (is_transport(error) && !connection_fix(error.reason).empty()) fixable = error.reason;
    last = std::move(error);
    --left;
  }
  /// When no endpoint is left.
  Error error() const {
    auto all = last;
    if (!is_transport(all)) return all;
    if (fixable) all.reason = *fixable;
    all.message = failed.size() == 1
                      ? failures
                      : fmt::format("none of {} endpoints responded: {}", failed.size(), failures);
    return all;
  }

  std::size_t left;
  std::vector<const Endpoint*> failed;
  std::string failures;  ///< the error of each
  Error last;
  std::optional<ErrorReason> fixable;  ///< of a failure that a flag would fix
};

ClusterConnection::ClusterConnection(Executor executor, net::Resolver& resolver,
                                     const ClusterConnectionOptions& options, const Logger& logger)
    : executor_(executor),
      logger_(logger),
      max_request_(options.max_request),
      head_start_(options.head_start),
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

bool ClusterConnection::skip_failed(const Round& round) {
  while (round.has_failed(*endpoints_[current_])) use_next_endpoint();
  return round.left > 1 && !endpoints_[current_]->connection.up();
}

Task<> ClusterConnection::race(Round& round, Deadline deadline) {
  std::vector<std::size_t> candidates;
  std::vector<Dial> dials;
  for (std::size_t i = 0; i < endpoints_.size(); ++i) {
    const auto index = (current_ + i) % endpoints_.size();
    auto* const endpoint = endpoints_[index].get();
    if (round.has_failed(*endpoint)) continue;
    candidates.push_back(index);
    dials.emplace_back([endpoint](rpc::DialCallback on_end) {
      if (!endpoint->connection.up()) endpoint->is_new = true;
      endpoint->connection.dial(std::move(on_end));
    });
  }
  auto raced = co_await race_endpoints(std::move(dials), head_start_, deadline);
  for (std::size_t i = 0; i < candidates.size(); ++i) {
    if (auto& error = raced.errors[i])
      round.add_failure(*endpoints_[candidates[i]], as_not_sent(*std::move(error)));
  }
  // Without a winner, an attempt at each silent endpoint fails at once, and tells how far it got.
  if (raced.winner) current_ = candidates[*raced.winner];
  if (round.left > 0) skip_failed(round);
}

Task<Result<bool>> ClusterConnection::log_in(Endpoint& endpoint, Deadline deadline) {
  if (!tokens_) co_return true;
  auto& connection = endpoint.connection;
  const bool is_new = std::exchange(endpoint.is_new, false) || !connection.up();
  bool is_usable = true;
  if (!logged_in_ && (tokens_->current().empty() || tokens_->current() == refused_token_)) {
    auto token = co_await tokens_->renew(connection, refused_token_, deadline);
    if (!token) co_return std::move(token).error();
  } else {
    // Before the call: a stream has no deadline, and a change that times out cannot be repeated.
    if (is_new) tokens_->suspect(connection);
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
  const auto logged_in = co_await log_in(endpoint, login_deadline);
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

Task<Result<std::string>> ClusterConnection::call(UnaryRequest request) {
  if (request.request.size() > max_request_) {
    co_return Error{ErrorCode::kResourceExhausted,
                    fmt::format("trying to send message larger than max ({} vs. {})",
                                request.request.size(), max_request_),
                    Cause::kLocal, ErrorReason::kMessageTooLarge};
  }
  const bool idempotent = request.idempotency == Idempotency::kIdempotent;
  async::Random random{std::random_device{}()};
  for (int rounds = 1;; ++rounds) {
    Round round(endpoints_.size());
    bool temporary = false;
    while (round.left > 0) {
      if (skip_failed(round)) co_await race(round, request.deadline);
      if (round.left == 0) break;
      // A login can be repeated at the next endpoint even if the call cannot.
      const auto login_deadline = share_of(request.deadline, round.left);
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
      round.add_failure(endpoint, std::move(response).error());
      const auto& last = round.last;
      temporary = temporary || (is_temporary(last) && !is_unsupported_for_learner(last));
      const bool try_next = is_rejected_unprocessed(last) ||
                            ((is_transport(last) || is_temporary(last)) && (idempotent || !sent));
      if (!try_next) {
        if (!idempotent && is_outcome_unknown(last))
          co_return with_context(last, "the outcome is unknown, the change may have been made");
        co_return is_transport(last) ? with_context(last, endpoint.address.url()) : last;
      }
    }
    const auto pause = *kElectionBackoff.next(rounds, random);
    if (!idempotent) round.last = as_not_sent(std::move(round.last));
    if (!temporary || steady_now() + pause >= request.deadline) co_return round.error();
    use_next_endpoint();
    co_await async::sleep_for(pause);
  }
}

Task<Result<std::unique_ptr<rpc::MessageStream>>> ClusterConnection::open(StreamOptions options) {
  Round round(endpoints_.size());
  while (round.left > 0) {
    if (skip_failed(round)) co_await race(round, options.deadline);
    if (round.left == 0) break;
    auto& endpoint = *endpoints_[current_];
    auto& connection = endpoint.connection;
    auto logged_in = co_await log_in(endpoint, share_of(options.deadline, round.left));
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
      round.add_failure(endpoint, std::move(stream).error());
    } else {
      round.add_failure(endpoint, std::move(logged_in).error());
    }
    if (!is_transport(round.last) && !is_temporary(round.last)) co_return round.last;
  }
  co_return round.error();
}

}  // namespace etcdmon::etcd
