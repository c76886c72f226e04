#include "ctl/undelete/missing_key_writer.hpp"

#include <algorithm>
#include <deque>
#include <span>
#include <utility>

#include "ctl/terminal/transfer_progress.hpp"
#include "ctl/undelete/cluster_checks.hpp"
#include "os/terminal.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

using PendingEntries = std::deque<const recovery::KeyVersion*>;

// The defaults of etcd's --max-txn-ops and --max-request-bytes, the latter with room for the login.
constexpr std::size_t kUndeleteOperations = 128;
constexpr std::size_t kUndeleteBytes = (1536U - 4U) << 10U;
constexpr std::size_t kEncodingPerKey = 64;

// Not a nested transaction for each key: etcd does not check those against its quota.
wire::TxnRequest put_if_all_missing(const PendingEntries& pending, std::size_t max_keys) {
  wire::TxnRequest request;
  std::size_t bytes = 0;
  for (const auto* const entry : pending) {
    bytes += 3 * entry->key.size() + entry->value.size() + kEncodingPerKey;
    const auto keys = static_cast<std::size_t>(request.compare_size());
    if (keys == max_keys || (keys > 0 && bytes > kUndeleteBytes)) break;
    const std::string key(entry->key);
    auto& compare = *request.add_compare();
    compare.set_key(key);
    compare.set_target(wire::Compare::CREATE);
    compare.set_result(wire::Compare::EQUAL);
    compare.set_create_revision(0);
    *request.add_success() =
        etcd::operation(etcd::PutOptions{.key = key, .value = std::string(entry->value)});
    *request.add_failure() = etcd::operation(etcd::GetOptions{.range = etcd::KeyRange::one(key)});
  }
  return request;
}

bool exceeds_request_limit(const Error& error) {
  const auto says = [&error](const char* text) {
    return error.message.find(text) != std::string::npos;
  };
  return says("too many operations") || says("request is too large") || says("larger than max");
}

// Removes the keys that exist now. A key with the planned value counts as written, since a
// transaction is sent again if its response is lost.
void settle_entries(const wire::TxnResponse& reply, PendingEntries& pending, WrittenKeys& result) {
  PendingEntries missing;
  for (const auto& response : reply.responses()) {
    if (pending.empty()) break;
    const auto* const entry = pending.front();
    pending.pop_front();
    const auto& found = response.response_range().kvs();
    if (reply.succeeded() || (!found.empty() && found[0].value() == entry->value)) {
      result.written.push_back(entry->key);
    } else if (found.empty()) {
      missing.push_back(entry);
    } else {
      result.existing.push_back(*entry);
    }
  }
  pending.insert(pending.begin(), missing.begin(), missing.end());
  result.revision = reply.header().revision();
}

Task<Result<void>> write_without_pause(CommandContext& context,
                                       std::span<const recovery::PlannedWrite> writes,
                                       WrittenKeys& result) {
  etcd::Kv kv(context.cluster());
  PendingEntries pending;
  for (const auto& write : writes) pending.push_back(&write.entry);
  TransferProgress progress;
  auto max_keys = kUndeleteOperations;
  Result<void> outcome;
  while (outcome && !pending.empty()) {
    auto request = put_if_all_missing(pending, max_keys);
    const auto keys = static_cast<std::size_t>(request.compare_size());
    const auto reply = co_await kv.idempotent_txn(std::move(request), context.deadline());
    if (reply) {
      const auto before = pending.size();
      settle_entries(*reply, pending, result);
      if (pending.size() == before)
        outcome = Error{ErrorCode::kInternal, "a transaction failed although its keys are missing"};
    } else if (!exceeds_request_limit(reply.error())) {
      outcome = reply.error();
    } else if (keys > 1) {
      max_keys = keys / 2;
    } else {
      result.too_large.push_back(pending.front()->key);
      pending.pop_front();
      max_keys = kUndeleteOperations;
    }
    if (os::is_terminal(os::kStderr))
      progress.show_keys(std::ssize(writes) - std::ssize(pending), std::ssize(writes));
  }
  progress.clear();
  co_return outcome;
}

Task<Result<void>> find_deleted_again(CommandContext& context, const recovery::UndeletePlan& plan,
                                      const recovery::KubernetesRoots& roots, WrittenKeys& result) {
  std::vector<recovery::Candidate> keys;
  for (const auto key : result.written) keys.push_back(recovery::Candidate{{.key = key}});
  std::ranges::sort(keys, {}, &recovery::Candidate::key);
  co_await async::sleep_for(plan.recheck_after);
  const auto missing = co_await find_missing_keys(context, roots, keys);
  if (!missing) co_return missing.error();
  for (const auto& each : *missing) result.deleted_again.push_back(each.key);
  std::erase_if(result.written, [&result](std::string_view key) {
    return std::ranges::binary_search(result.deleted_again, key);
  });
  co_return Result<void>{};
}

}  // namespace

Task<Result<void>> write_missing_keys(CommandContext& context, const recovery::UndeletePlan& plan,
                                      const recovery::KubernetesRoots& roots, WrittenKeys& result) {
  const std::span writes(plan.writes);
  result.written.reserve(writes.size());
  std::size_t next = 0;
  for (const auto& pause : plan.pauses) {
    const auto done =
        co_await write_without_pause(context, writes.subspan(next, pause.first - next), result);
    if (!done) co_return done.error();
    co_await async::sleep_for(pause.second);
    next = pause.first;
  }
  const auto done = co_await write_without_pause(context, writes.subspan(next), result);
  if (!done || plan.recheck_after.count() == 0) co_return done;
  co_return co_await find_deleted_again(context, plan, roots, result);
}

}  // namespace etcdmon::ctl
