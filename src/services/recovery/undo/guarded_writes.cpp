#include "recovery/undo/guarded_writes.hpp"

#include <algorithm>
#include <deque>
#include <utility>

#include "etcd/errors.hpp"
#include "recovery/undo/cluster_checks.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::recovery {

namespace {

using PendingEntries = std::deque<const PlannedWrite*>;

// The defaults of etcd's --max-txn-ops and --max-request-bytes, the latter with room for the login.
constexpr std::size_t kOperationsPerWrite = 128;
constexpr std::size_t kBytesPerWrite = (1536U - 4U) << 10U;
constexpr std::size_t kEncodingPerKey = 64;

wire::RequestOp operation_of(const PlannedWrite& write) {
  const std::string key(write.entry.key);
  if (write.action == PlannedWrite::Action::kDelete)
    return etcd::operation(etcd::DeleteOptions{.range = etcd::KeyRange::one(key)});
  return etcd::operation(
      etcd::PutOptions{.key = key,
                       .value = std::string(write.entry.value),
                       .keep_lease = write.action == PlannedWrite::Action::kPutKeepingLease});
}

// Not a nested transaction for each key: etcd does not check those against its quota.
wire::TxnRequest write_if_all_unchanged(const PendingEntries& pending, std::size_t max_keys) {
  wire::TxnRequest request;
  std::size_t bytes = 0;
  for (const auto* const write : pending) {
    bytes += 3 * write->entry.key.size() + write->entry.value.size() + kEncodingPerKey;
    const auto keys = static_cast<std::size_t>(request.compare_size());
    if (keys == max_keys || (keys > 0 && bytes > kBytesPerWrite)) break;
    const std::string key(write->entry.key);
    auto& compare = *request.add_compare();
    compare.set_key(key);
    compare.set_target(wire::Compare::MOD);
    compare.set_result(wire::Compare::EQUAL);
    compare.set_mod_revision(write->seen_revision);
    *request.add_success() = operation_of(*write);
    *request.add_failure() = etcd::operation(etcd::GetOptions{.range = etcd::KeyRange::one(key)});
  }
  return request;
}

bool exceeds_request_limit(const Error& error) {
  return error.reason == ErrorReason::kTooManyOperations || etcd::is_too_large(error);
}

// Removes the keys that have changed. A key with the planned value counts as written, since a
// transaction is sent again if its response is lost.
void settle_entries(const wire::TxnResponse& reply, PendingEntries& pending, WrittenKeys& result) {
  PendingEntries unchanged;
  for (const auto& response : reply.responses()) {
    if (pending.empty()) break;
    const auto* const write = pending.front();
    pending.pop_front();
    const auto& found = response.response_range().kvs();
    const bool is_as_planned = write->action == PlannedWrite::Action::kDelete
                                   ? found.empty()
                                   : !found.empty() && found[0].value() == write->entry.value;
    if (!reply.succeeded() &&
        (found.empty() ? 0 : found[0].mod_revision()) == write->seen_revision) {
      unchanged.push_back(write);
    } else if (reply.succeeded() || is_as_planned) {
      if (reply.succeeded()) result.confirmed.push_back({write, reply.header().revision()});
      result.written.push_back(write->entry.key);
    } else {
      result.changed.push_back(write->entry);
    }
  }
  pending.insert(pending.begin(), unchanged.begin(), unchanged.end());
  result.revision = reply.header().revision();
}

Task<Result<void>> find_deleted_again(etcd::MemberConnections& context, const UndeletePlan& plan,
                                      const KubernetesRoots& roots, WrittenKeys& result) {
  std::vector<Candidate> keys;
  for (const auto key : result.written) keys.push_back(Candidate{{.key = key}});
  std::ranges::sort(keys, {}, &Candidate::key);
  co_await async::sleep_for(plan.recheck_after);
  const auto missing = co_await find_missing_keys(context, roots, keys);
  if (!missing) co_return missing.error();
  const auto is_missing = [&missing](std::string_view key) {
    return std::ranges::binary_search(*missing, key, {}, &Candidate::key);
  };
  std::erase_if(result.written, is_missing);
  std::vector<const PlannedWrite*> gone;
  for (const auto& write : plan.writes)
    if (is_missing(write.entry.key)) gone.push_back(&write);
  const auto since = result.confirmed.empty() ? result.revision : result.confirmed[0].revision;
  auto superseded = co_await find_superseded(context, plan, gone, since);
  if (!superseded) co_return superseded.error();
  result.superseded = *std::move(superseded);
  for (const auto& each : *missing) {
    if (!std::ranges::binary_search(result.superseded, each.key))
      result.deleted_again.push_back(each.key);
  }
  co_return Result<void>{};
}

}  // namespace

Task<Result<void>> write_guarded(etcd::MemberConnections& context,
                                 std::span<const PlannedWrite> writes,
                                 const WriteProgress& progress, WrittenKeys& result) {
  etcd::Kv kv(context.cluster());
  PendingEntries pending;
  for (const auto& write : writes) pending.push_back(&write);
  auto max_keys = kOperationsPerWrite;
  Result<void> outcome;
  while (outcome && !pending.empty()) {
    auto request = write_if_all_unchanged(pending, max_keys);
    const auto keys = static_cast<std::size_t>(request.compare_size());
    const auto reply = co_await kv.idempotent_txn(std::move(request), context.deadline());
    if (reply) {
      const auto before = pending.size();
      settle_entries(*reply, pending, result);
      if (pending.size() == before)
        outcome =
            Error{ErrorCode::kInternal, "a transaction failed although its keys are unchanged"};
    } else if (!exceeds_request_limit(reply.error())) {
      outcome = reply.error();
    } else if (keys > 1) {
      max_keys = keys / 2;
    } else {
      result.too_large.push_back(pending.front()->entry.key);
      pending.pop_front();
      max_keys = kOperationsPerWrite;
    }
    if (progress) progress(std::ssize(writes) - std::ssize(pending), std::ssize(writes));
  }
  if (progress) progress(std::ssize(writes), std::ssize(writes));
  co_return outcome;
}

Task<Result<void>> write_missing_keys(etcd::MemberConnections& context, const UndeletePlan& plan,
                                      const KubernetesRoots& roots, const WriteProgress& progress,
                                      WrittenKeys& result) {
  const std::span writes(plan.writes);
  result.written.reserve(writes.size());
  std::size_t next = 0;
  for (const auto& pause : plan.pauses) {
    const auto done =
        co_await write_guarded(context, writes.subspan(next, pause.first - next), progress, result);
    if (!done) co_return done.error();
    co_await async::sleep_for(pause.second);
    next = pause.first;
  }
  const auto done = co_await write_guarded(context, writes.subspan(next), progress, result);
  if (!done || plan.recheck_after.count() == 0) co_return done;
  co_return co_await find_deleted_again(context, plan, roots, result);
}

}  // namespace etcdmon::recovery
