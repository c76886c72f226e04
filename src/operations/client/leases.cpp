// Leases that are renewed, and locks.
#include <algorithm>
#include <utility>

#include <boost/asio/experimental/awaitable_operators.hpp>
#include <boost/asio/post.hpp>
#include <fmt/format.h>

#include "async/timeout.hpp"
#include "client/calls.hpp"
#include "client/client_runtime.hpp"
#include "client/errors.hpp"
#include "client/messages.hpp"
#include "etcd/concurrency.hpp"
#include "etcd/kv.hpp"
#include "wire/lease.pb.h"
#include "wire/rpc.pb.h"

namespace etcdmon::client {

namespace {

// If no member responds, the lease expires by itself.
constexpr std::chrono::seconds kReleaseTimeout{3};

/// Threads: the loop only, except for `lost`.
struct RenewedLease {
  explicit RenewedLease(ClientRuntime& runtime)
      : session(runtime.executor(), runtime.cluster()), scope(runtime.executor(), Logger{}) {}

  etcd::LeaseSession session;
  async::TaskScope scope;
  std::stop_source lost;
};
using RenewedLeasePtr = std::shared_ptr<RenewedLease>;

Task<> report_loss(RenewedLeasePtr lease) {
  co_await lease->session.lost();
  lease->lost.request_stop();
}

Task<> close_lease(RenewedLeasePtr lease) {
  co_await lease->scope.close();
  co_await lease->session.close(std::chrono::steady_clock::now() + kReleaseTimeout);
}

/// Revokes the lease unless release() was called.
class LeaseGuard {
 public:
  explicit LeaseGuard(ClientRuntime& runtime)
      : runtime_(runtime), lease_(std::make_shared<RenewedLease>(runtime)) {}
  ~LeaseGuard() {
    if (lease_) runtime_.finish(close_lease(std::move(lease_)));
  }
  LeaseGuard(const LeaseGuard&) = delete;
  LeaseGuard& operator=(const LeaseGuard&) = delete;

  const RenewedLeasePtr& lease() const { return lease_; }
  RenewedLeasePtr release() {
    lease_->scope.spawn("lease loss", report_loss(lease_));
    return std::move(lease_);
  }

 private:
  ClientRuntime& runtime_;
  RenewedLeasePtr lease_;
};

Error stopping() {
  return {ErrorCode::kCancelled, "the client was destroyed"};
}

Task<etcdmon::Result<etcd::HeldLock>> lock_until_lost(ClientRuntime& runtime, RenewedLeasePtr lease,
                                                      etcd::LockOptions options,
                                                      Deadline deadline) {
  using namespace asio::experimental::awaitable_operators;  // NOLINT(google-build-using-namespace)
  options.lease = lease->session.id();
  auto either =
      etcd::acquire_lock(runtime.cluster(), std::move(options), deadline) || lease->session.lost();
  auto ended = co_await std::move(either);
  if (ended.index() == 0) co_return std::get<0>(std::move(ended));
  co_return etcdmon::Error{etcdmon::ErrorCode::kNotFound, "the lock's lease has ended"};
}

// Why the lock was not acquired in time.
Task<Error> describe_wait(ClientRuntime& runtime, std::string name, Deadline deadline) {
  GetLeader request{name};
  const auto holder = co_await perform(runtime, std::move(request), deadline);
  if (!holder) co_return holder.error();
  const auto& value = holder->value;
  co_return Error{ErrorCode::kLocked, fmt::format("another client holds the lock \"{}\"{}{}", name,
                                                  value.empty() ? "" : ": ", value)};
}

}  // namespace

class LeaseState {
 public:
  LeaseState(std::shared_ptr<ClientRuntime> runtime, RenewedLeasePtr lease)
      : runtime_(std::move(runtime)), lease_(std::move(lease)), id_(lease_->session.id()) {}
  ~LeaseState() {
    lease_->lost.request_stop();
    auto close = [runtime = runtime_.get(), lease = std::move(lease_)]() mutable {
      runtime->finish(close_lease(std::move(lease)));
    };
    asio::post(runtime_->executor(), std::move(close));
  }
  LeaseState(const LeaseState&) = delete;
  LeaseState& operator=(const LeaseState&) = delete;

  std::int64_t id() const { return id_; }
  std::stop_token lost() const { return lease_->lost.get_token(); }

 private:
  std::shared_ptr<ClientRuntime> runtime_;
  RenewedLeasePtr lease_;
  std::int64_t id_;
};

class LockState {
 public:
  LockState(std::unique_ptr<LeaseState> lease, etcd::HeldLock lock)
      : lease_(std::move(lease)), lock_(std::move(lock)) {}

  const LeaseState& lease() const { return *lease_; }
  const etcd::HeldLock& lock() const { return lock_; }

 private:
  std::unique_ptr<LeaseState> lease_;
  etcd::HeldLock lock_;
};

Task<Result<std::int64_t>> perform(ClientRuntime& runtime, GrantLease request, Deadline deadline) {
  etcd::Leases leases(runtime.cluster());
  etcd::GrantOptions options{.ttl = request.ttl};
  const auto granted = co_await leases.grant(options, deadline);
  if (!granted) co_return to_error(granted.error(), CallKind::kRead);
  co_return granted->id();
}

Task<Result<void>> perform(ClientRuntime& runtime, RevokeLease request, Deadline deadline) {
  etcd::Leases leases(runtime.cluster());
  const auto revoked = co_await leases.revoke(request.id, deadline);
  if (!revoked) co_return to_error(revoked.error(), CallKind::kChange);
  co_return Result<void>{};
}

Task<Result<LeaseTime>> perform(ClientRuntime& runtime, LeaseTimeToLive request,
                                Deadline deadline) {
  etcd::Leases leases(runtime.cluster());
  const auto lease = co_await leases.time_to_live(request.id, request.return_keys, deadline);
  if (!lease) co_return to_error(lease.error(), CallKind::kRead);
  co_return LeaseTime{.exists = lease->ttl() >= 0,
                      .remaining = std::chrono::seconds(std::max<std::int64_t>(lease->ttl(), 0)),
                      .granted = std::chrono::seconds(lease->granted_ttl()),
                      .keys = {lease->keys().begin(), lease->keys().end()}};
}

Task<Result<KeyValue>> perform(ClientRuntime& runtime, GetLeader request, Deadline deadline) {
  etcd::Kv kv(runtime.cluster());
  // The client with the oldest key.
  etcd::GetOptions oldest{.range = etcd::KeyRange::prefix(request.name + "/"),
                          .limit = 1,
                          .order = etcd::Order::kAscending,
                          .sort_by = etcd::SortBy::kCreate};
  auto holder = co_await kv.get(std::move(oldest), deadline);
  if (!holder) co_return to_error(holder.error(), CallKind::kRead);
  if (holder->kvs().empty()) co_return KeyValue{};
  co_return take(*holder->mutable_kvs(0));
}

Task<Result<Lease>> perform(ClientRuntime& runtime, OpenLease request, Deadline deadline) {
  LeaseGuard guard(runtime);
  const auto opened = co_await guard.lease()->session.open(request.ttl, deadline);
  if (!opened) co_return to_error(opened.error(), CallKind::kRead);
  auto owner = runtime.weak_from_this().lock();
  if (!owner) co_return stopping();
  co_return Lease(std::make_unique<LeaseState>(std::move(owner), guard.release()));
}

Task<Result<Lock>> perform(ClientRuntime& runtime, AcquireLock request, Deadline deadline) {
  if (request.name.empty())
    co_return Error{ErrorCode::kInvalidArgument, "the name of the lock is empty"};
  LeaseGuard guard(runtime);
  const auto opened = co_await guard.lease()->session.open(request.ttl, deadline);
  if (!opened) co_return to_error(opened.error(), CallKind::kRead);
  // The rest of the time is for finding out who holds the lock.
  const auto wait_until = deadline - (deadline - std::chrono::steady_clock::now()) / 10;
  etcd::LockOptions options{.name = request.name, .value = std::move(request.value)};
  auto locking = lock_until_lost(runtime, guard.lease(), std::move(options), wait_until);
  auto lock = co_await async::with_deadline(std::move(locking), wait_until);
  if (!lock) co_return co_await describe_wait(runtime, std::move(request.name), deadline);
  if (!*lock) {
    auto error = to_error(lock->error(), CallKind::kRead);
    if (error.code == ErrorCode::kNotFound) error.code = ErrorCode::kLeaseLost;
    co_return error;
  }
  auto owner = runtime.weak_from_this().lock();
  if (!owner) co_return stopping();
  auto lease = std::make_unique<LeaseState>(std::move(owner), guard.release());
  co_return Lock(std::make_unique<LockState>(std::move(lease), **std::move(lock)));
}

Lease::Lease(std::unique_ptr<LeaseState> state) : state_(std::move(state)) {}
Lease::Lease(Lease&&) noexcept = default;
Lease& Lease::operator=(Lease&&) noexcept = default;
Lease::~Lease() = default;

std::int64_t Lease::id() const {
  return state_->id();
}
std::stop_token Lease::lost() const {
  return state_->lost();
}

Lock::Lock(std::unique_ptr<LockState> state) : state_(std::move(state)) {}
Lock::Lock(Lock&&) noexcept = default;
Lock& Lock::operator=(Lock&&) noexcept = default;
Lock::~Lock() = default;

std::stop_token Lock::lost() const {
  return state_->lease().lost();
}
std::int64_t Lock::revision() const {
  return state_->lock().create_revision;
}
Txn Lock::proclaim(std::string value) const {
  return {.conditions = {is_held()},
          .then = {Put{state_->lock().key, std::move(value), state_->lease().id()}}};
}
Compare Lock::is_held() const {
  return {.range = state_->lock().key,
          .field = Compare::Field::kCreateRevision,
          .number = state_->lock().create_revision};
}

}  // namespace etcdmon::client
