#include "etcd/concurrency.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "async/shielded.hpp"
#include "base/etcd_error.hpp"
#include "etcd/cluster_connection.hpp"
#include "etcd/detail/paths.hpp"
#include "etcd/detail/unary.hpp"
#include "wire/lease.pb.h"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::etcd {

namespace {

// Each call of an operation without a deadline has this one, so that a hung member cannot block it.
constexpr std::chrono::seconds kCallTimeout{5};

Deadline call_deadline(Deadline deadline) {
  return std::min(deadline, std::chrono::steady_clock::now() + kCallTimeout);
}

Error lease_not_found() {
  return etcd_error(ErrorCode::kNotFound, "etcdserver: requested lease not found");
}

wire::TxnRequest lock_request(const std::string& key, const LockOptions& options) {
  wire::TxnRequest request;
  auto& compare = *request.add_compare();
  compare.set_key(key);
  compare.set_target(wire::Compare::CREATE);
  compare.set_result(wire::Compare::EQUAL);
  compare.set_create_revision(0);
  auto& put = *request.add_success()->mutable_request_put();
  put.set_key(key);
  put.set_value(options.value);
  put.set_lease(options.lease);
  request.add_failure()->mutable_request_range()->set_key(key);
  return request;
}

// Ends when `key` is deleted, or may have been because its history was compacted.
Task<Result<void>> wait_deleted(ClusterConnection& connection, std::string key,
                                std::int64_t revision) {
  WatchOptions options{
      .range = KeyRange::one(std::move(key)), .start_revision = revision, .no_put = true};
  Watch watch(connection, std::move(options));
  for (;;) {
    const auto response = co_await watch.next();
    if (!response && response.error().code == ErrorCode::kOutOfRange) co_return Result<void>{};
    if (!response) co_return response.error();
    for (const auto& event : response->events()) {
      if (event.type() == wire::Event::DELETE) co_return Result<void>{};
    }
  }
}

// Ends when no key of the lock is older than `create_revision`.
Task<Result<void>> wait_until_oldest(ClusterConnection& connection, std::string name,
                                     std::int64_t create_revision, Deadline deadline) {
  for (;;) {
    Kv kv(connection);
    GetOptions options{.range = KeyRange::prefix(name + "/"),
                       .limit = 1,
                       .order = Order::kDescending,
                       .sort_by = SortBy::kCreate,
                       .max_create_revision = create_revision - 1};
    const auto older = co_await kv.get(std::move(options), call_deadline(deadline));
    if (!older) co_return older.error();
    if (older->kvs().empty()) co_return Result<void>{};
    const auto deleted =
        co_await wait_deleted(connection, older->kvs(0).key(), older->header().revision() + 1);
    if (!deleted) co_return deleted;
  }
}

}  // namespace

LeaseSession::LeaseSession(Executor executor, ClusterConnection& connection)
    : connection_(&connection), keep_alive_(executor, connection), scope_(executor, Logger{}) {}

Task<Result<void>> LeaseSession::open(std::chrono::seconds ttl, Deadline deadline) {
  Leases leases(*connection_);
  GrantOptions options{.ttl = ttl};
  const auto granted = co_await leases.grant(options, deadline);
  if (!granted) co_return granted.error();
  id_ = granted->id();
  keep_alive_.keep(id_, std::chrono::seconds(granted->ttl()));
  scope_.spawn("lease session", renew());
  co_return Result<void>{};
}

Task<> LeaseSession::renew() {
  for (;;) {
    const auto renewed = co_await keep_alive_.next();
    if (renewed && renewed->ttl() > 0) continue;
    lost_.set();
    co_return;
  }
}

Task<> LeaseSession::close(Deadline deadline) {
  co_await scope_.close();
  co_await keep_alive_.close();
  if (id_ == 0 || lost_.is_set()) co_return;
  Leases leases(*connection_);
  auto revoke = leases.revoke(std::exchange(id_, 0), deadline);
  const auto revoked = co_await async::shielded(std::move(revoke));
  (void)revoked;
}

Task<Result<HeldLock>> acquire_lock(ClusterConnection& connection, LockOptions options,
                                    Deadline deadline) {
  HeldLock lock{
      .key = fmt::format("{}/{:x}", options.name, static_cast<std::uint64_t>(options.lease))};
  // Idempotent because the compare allows only one creation.
  auto created =
      co_await call<wire::TxnResponse>(connection, path::kTxn, Idempotency::kIdempotent,
                                       lock_request(lock.key, options), call_deadline(deadline));
  if (!created) co_return std::move(created).error();
  lock.create_revision = created->header().revision();
  lock.revision = lock.create_revision;
  if (!created->succeeded()) {
    const auto& existing = created->responses(0).response_range();
    if (existing.kvs().empty()) co_return lease_not_found();
    lock.create_revision = existing.kvs(0).create_revision();
  }
  const auto waited =
      co_await wait_until_oldest(connection, options.name, lock.create_revision, deadline);
  if (!waited) co_return waited.error();
  // The lease may have ended during the wait.
  Kv kv(connection);
  GetOptions own_key{.range = KeyRange::one(lock.key)};
  const auto current = co_await kv.get(std::move(own_key), call_deadline(deadline));
  if (!current) co_return current.error();
  if (current->kvs().empty()) co_return lease_not_found();
  lock.revision = current->header().revision();
  co_return lock;
}

Task<Result<void>> release_lock(ClusterConnection& connection, HeldLock lock, Deadline deadline) {
  wire::TxnRequest request;
  auto& compare = *request.add_compare();
  compare.set_key(lock.key);
  compare.set_target(wire::Compare::CREATE);
  compare.set_result(wire::Compare::EQUAL);
  compare.set_create_revision(lock.create_revision);
  request.add_success()->mutable_request_delete_range()->set_key(lock.key);
  const auto response = co_await call<wire::TxnResponse>(
      connection, path::kTxn, Idempotency::kIdempotent, std::move(request), deadline);
  if (!response) co_return response.error();
  co_return Result<void>{};
}

LockHolderWatch::LockHolderWatch(ClusterConnection& connection, const std::string& name)
    : connection_(&connection), range_(KeyRange::prefix(name + "/")) {}

LockHolderWatch::~LockHolderWatch() = default;

// The current holder; waits until there is one.
Task<Result<wire::RangeResponse>> LockHolderWatch::first() {
  for (;;) {
    Kv kv(*connection_);
    GetOptions options{
        .range = range_, .limit = 1, .order = Order::kAscending, .sort_by = SortBy::kCreate};
    auto oldest = co_await kv.get(std::move(options), call_deadline(Deadline::max()));
    if (!oldest || !oldest->kvs().empty()) co_return oldest;
    WatchOptions any{
        .range = range_, .start_revision = oldest->header().revision() + 1, .no_delete = true};
    Watch watch(*connection_, std::move(any));
    for (bool created = false; !created;) {
      const auto response = co_await watch.next();
      if (!response && response.error().code != ErrorCode::kOutOfRange) co_return response.error();
      created = !response || !response->events().empty();
    }
  }
}

Task<Result<wire::RangeResponse>> LockHolderWatch::next() {
  while (watch_) {
    auto response = co_await watch_->next();
    if (!response && response.error().code != ErrorCode::kOutOfRange)
      co_return std::move(response).error();
    const auto* last =
        response && !response->events().empty() ? &*response->events().rbegin() : nullptr;
    if (response && last == nullptr) continue;
    if (last == nullptr || last->type() == wire::Event::DELETE) {
      watch_.reset();
      break;
    }
    wire::RangeResponse holder;
    *holder.mutable_header() = response->header();
    *holder.add_kvs() = last->kv();
    co_return std::move(holder);
  }
  auto holder = co_await first();
  if (!holder) co_return holder;
  WatchOptions options{.range = KeyRange::one(holder->kvs(0).key()),
                       .start_revision = holder->header().revision() + 1};
  watch_ = std::make_unique<Watch>(*connection_, std::move(options));
  co_return std::move(holder);
}

}  // namespace etcdmon::etcd
