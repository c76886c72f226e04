#include "etcd/lease.hpp"

#include <algorithm>
#include <utility>

#include "async/retry.hpp"
#include "async/timeout.hpp"
#include "etcd/cluster_connection.hpp"
#include "etcd/detail/paths.hpp"
#include "etcd/detail/unary.hpp"
#include "wire/lease.pb.h"
#include "wire/rpc.pb.h"

namespace etcdmon::etcd {

namespace {

constexpr async::RetryPolicy kKeepAliveBackoff{.base = std::chrono::milliseconds(50),
                                               .cap = std::chrono::milliseconds(1'000),
                                               .floor = std::chrono::milliseconds(10)};

SteadyTime now() {
  return std::chrono::steady_clock::now();
}

wire::LeaseIdRequest to_request(LeaseId id) {
  wire::LeaseIdRequest request;
  request.set_id(id);
  return request;
}

Result<wire::LeaseKeepAliveResponse> parse_response(const std::string& message) {
  wire::LeaseKeepAliveResponse response;
  if (response.ParseFromString(message)) return response;
  return Error{ErrorCode::kInternal, "LeaseKeepAlive: the response cannot be parsed",
               Cause::kProtocol};
}

Error stream_ended() {
  return Error{ErrorCode::kUnavailable, "the server has ended the stream"};
}

}  // namespace

Task<Result<wire::LeaseGrantResponse>> Leases::grant(GrantOptions options, Deadline deadline) {
  wire::LeaseGrantRequest request;
  request.set_ttl(options.ttl.count());
  request.set_id(options.id);
  return call<wire::LeaseGrantResponse>(*connection_, path::kLeaseGrant,
                                        Idempotency::kNotIdempotent, std::move(request), deadline);
}

Task<Result<wire::HeaderResponse>> Leases::revoke(LeaseId id, Deadline deadline) {
  return call<wire::HeaderResponse>(*connection_, path::kLeaseRevoke, Idempotency::kNotIdempotent,
                                    to_request(id), deadline);
}

Task<Result<wire::LeaseTimeToLiveResponse>> Leases::time_to_live(LeaseId id, bool keys,
                                                                 Deadline deadline) {
  wire::LeaseTimeToLiveRequest request;
  request.set_id(id);
  request.set_keys(keys);
  return call<wire::LeaseTimeToLiveResponse>(
      *connection_, path::kLeaseTimeToLive, Idempotency::kIdempotent, std::move(request), deadline);
}

Task<Result<wire::LeaseLeasesResponse>> Leases::list(Deadline deadline) {
  return call<wire::LeaseLeasesResponse>(*connection_, path::kLeaseLeases, Idempotency::kIdempotent,
                                         wire::EmptyRequest{}, deadline);
}

Task<Result<wire::LeaseKeepAliveResponse>> Leases::keep_alive_once(LeaseId id, Deadline deadline) {
  Error last;
  bool token_renewed = false;
  for (std::size_t left = connection_->size(); left > 0;) {
    ClusterConnection::StreamOptions options(
        path::kLeaseKeepAlive, to_request(id).SerializeAsString(), rpc::Connection::HalfClose::kNo);
    options.deadline = deadline;
    auto stream = co_await connection_->open(std::move(options));
    if (!stream) co_return std::move(stream).error();
    auto message = co_await (*stream)->next();
    if (message && *message) co_return parse_response(**message);
    last = message ? stream_ended() : std::move(message).error();
    if (is_unknown_token(last) && !std::exchange(token_renewed, true)) {
      connection_->discard_token();
      continue;
    }
    --left;
    const bool other_may_succeed =
        is_temporary(last) || connection_->other_endpoint_may_succeed(last);
    if (last.cause == Cause::kNone && !other_may_succeed) break;
    connection_->use_next_endpoint();
  }
  co_return last;
}

LeaseKeepAlive::LeaseKeepAlive(Executor executor, ClusterConnection& connection)
    : connection_(&connection), scope_(executor, Logger{}) {}

LeaseKeepAlive::~LeaseKeepAlive() = default;

Task<> LeaseKeepAlive::close() {
  return scope_.close();
}

void LeaseKeepAlive::keep(LeaseId id, std::chrono::seconds ttl) {
  leases_[id] = KeptLease{.ttl = ttl, .renew_at = now(), .expires_at = now() + ttl};
  work_available_.set();
  if (!std::exchange(running_, true)) scope_.spawn("lease keep alive", run());
}

SteadyTime LeaseKeepAlive::next_due() const {
  auto due = SteadyTime::max();
  for (const auto& [id, lease] : leases_) due = std::min({due, lease.renew_at, lease.expires_at});
  return due;
}

void LeaseKeepAlive::remove_expired(SteadyTime at) {
  std::erase_if(leases_, [this, at](const auto& entry) {
    if (entry.second.expires_at > at) return false;
    wire::LeaseKeepAliveResponse expired;  // with a ttl of 0
    expired.set_id(entry.first);
    responses_.push_back(expired.SerializeAsString());
    response_available_.set();
    return true;
  });
}

void LeaseKeepAlive::on_response(const std::string& message) {
  const auto response = parse_response(message);
  if (!response) return;
  const auto lease = leases_.find(response->id());
  if (lease == leases_.end()) return;
  if (response->ttl() <= 0) {
    leases_.erase(lease);
  } else {
    const auto ttl = std::chrono::seconds(response->ttl());
    lease->second = KeptLease{.ttl = ttl,
                              .renew_at = now() + std::chrono::milliseconds(ttl) / 3,
                              .expires_at = now() + ttl};
  }
  responses_.push_back(message);
  response_available_.set();
  work_available_.set();
}

Task<Result<wire::LeaseKeepAliveResponse>> LeaseKeepAlive::next() {
  while (responses_.empty()) {
    if (failed_) co_return *failed_;
    response_available_.reset();
    co_await response_available_.wait();
  }
  const auto message = std::move(responses_.front());
  responses_.pop_front();
  co_return parse_response(message);
}

Task<> LeaseKeepAlive::receive_responses(std::shared_ptr<rpc::MessageStream> stream,
                                         std::shared_ptr<Error> broken) {
  for (;;) {
    auto message = co_await stream->next();
    if (message && *message) {
      on_response(**message);
      continue;
    }
    *broken = message ? stream_ended() : std::move(message).error();
    work_available_.set();
    co_return;
  }
}

// Sends renewals when they are due, until the stream breaks; returns the reason.
Task<Error> LeaseKeepAlive::send_renewals(std::shared_ptr<rpc::MessageStream> stream) {
  auto broken = std::make_shared<Error>();
  broken->code = ErrorCode::kOk;
  scope_.spawn("lease responses", receive_responses(stream, broken));
  while (broken->code == ErrorCode::kOk) {
    work_available_.reset();
    remove_expired(now());
    std::vector<LeaseId> due;
    for (auto& [id, lease] : leases_) {
      if (lease.renew_at > now()) continue;
      // Waiting longer for a broken connection could outlast the lease.
      if (std::exchange(lease.awaits_response, true))
        co_return Error{ErrorCode::kUnavailable, "no response to a lease renewal", Cause::kTimeout};
      lease.renew_at =
          now() + std::max<std::chrono::milliseconds>(std::chrono::milliseconds(500),
                                                      std::chrono::milliseconds(lease.ttl) / 3);
      due.push_back(id);
    }
    for (const auto id : due) {
      const auto sent = co_await stream->send(to_request(id).SerializeAsString());
      if (!sent) co_return sent.error();
    }
    if (broken->code == ErrorCode::kOk) co_await work_available_.wait_until(next_due());
  }
  co_return *broken;
}

Task<> LeaseKeepAlive::run() {
  async::Random random{std::random_device{}()};
  for (int failures = 0;;) {
    Error broken;
    const auto begun = now();
    ClusterConnection::StreamOptions options(path::kLeaseKeepAlive, {},
                                             rpc::Connection::HalfClose::kNo);
    options.require_leader = true;
    auto expiry = SteadyTime::max();
    for (const auto& [id, lease] : leases_) expiry = std::min(expiry, lease.expires_at);
    // Endpoints that hang must not delay the report of an expired lease.
    auto opening = connection_->open(std::move(options));
    // lint: allow(timer-race): a deadline of the call would also end the stream
    auto opened = co_await async::with_deadline(std::move(opening), expiry);
    if (!opened) {
      broken = Error{ErrorCode::kUnavailable, "no endpoint responded before a lease expired",
                     Cause::kTimeout};
    } else if (!*opened) {
      broken = std::move(*opened).error();
    } else {
      const std::shared_ptr<rpc::MessageStream> stream = **std::move(opened);
      broken = co_await send_renewals(stream);
    }
    failures = now() - begun > std::chrono::seconds(1) ? 1 : failures + 1;
    if (is_not_authorised(broken) && failures < 3) {
      connection_->discard_token();
    } else if (broken.cause != Cause::kNone || is_temporary(broken) ||
               connection_->other_endpoint_may_succeed(broken)) {
      connection_->use_next_endpoint();
    } else {
      failed_ = std::make_unique<Error>(std::move(broken));
      response_available_.set();
      co_return;
    }
    for (auto& [id, lease] : leases_) {
      lease.renew_at = now();
      lease.awaits_response = false;
    }
    remove_expired(now());
    co_await async::sleep_for(*kKeepAliveBackoff.next(failures, random));
  }
}

}  // namespace etcdmon::etcd
