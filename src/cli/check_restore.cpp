// `check restore`: the last step of a restore plan. An empty cluster is healthy too, so this
// compares the data with the backup.
#include <charconv>
#include <cstdio>

#include <fmt/format.h>

#include "async/run_on.hpp"
#include "base/printable_text.hpp"
#include "cli/check.hpp"
#include "cli/command.hpp"
#include "cli/detail/chosen_cluster.hpp"
#include "etcd/cluster_state.hpp"
#include "etcd/files/database.hpp"
#include "etcd/kv.hpp"
#include "etcd/maintenance.hpp"
#include "etcd/member_connections.hpp"
#include "etcd/snapshot_contents.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::cli {

namespace {

// Counting millions of keys takes seconds.
constexpr std::chrono::seconds kCountTimeout{60};

struct KeyCount {
  ClusterId cluster_id;
  std::int64_t revision = 0;  ///< the current one
  std::int64_t keys = 0;
};

// `revision` 0: the current one.
Task<Result<KeyCount>> count_keys(etcd::ClusterConnection& connection, std::int64_t revision) {
  etcd::Kv kv(connection);
  etcd::GetOptions all{.range = etcd::KeyRange::all(), .revision = revision, .count_only = true};
  const auto reply =
      co_await kv.get(std::move(all), std::chrono::steady_clock::now() + kCountTimeout);
  if (!reply) co_return reply.error();
  co_return KeyCount{.cluster_id = ClusterId{reply->header().cluster_id()},
                     .revision = reply->header().revision(),
                     .keys = reply->count()};
}

RestoreResult not_restored(const std::string& why) {
  return {kUnhealthy, fmt::format("The restore has FAILED: {}. Do not start the clients.", why)};
}

// Each member was restored separately, so each is asked.
Task<Result<RestoreResult>> compare_hashes(etcd::MemberConnections& connections,
                                           const etcd::ClusterState& state,
                                           const RestoredState& expected) {
  const auto not_compared = [](const std::string& why) {
    return RestoreResult{kOk, fmt::format("The hash was not compared: {}.", why)};
  };
  const auto file = etcd::map_database(expected.snapshot);
  if (!file) co_return not_compared(file.error().message);
  const auto contents = etcd::read_snapshot(file->mapping.bytes());
  if (!contents) co_return not_compared(contents.error().message);
  if (contents->revision() != expected.revision)
    co_return not_compared("etcd cannot hash the old revision after a revision bump");
  for (const auto& member : state.members) {
    if (member.learner) continue;
    const auto connection = connections.connect_to_member(member.endpoint);
    if (!connection) co_return connection.error();
    etcd::Maintenance maintenance(**connection);
    const auto deadline = std::chrono::steady_clock::now() + kCountTimeout;
    const auto reply = co_await maintenance.hash_kv(expected.revision, deadline);
    if (!reply && reply.error().code == ErrorCode::kOutOfRange)
      co_return not_compared("the revision has been compacted");
    if (!reply) co_return reply.error();
    const auto hash =
        etcd::kv_hash(file->mapping.bytes(), expected.revision, reply->compact_revision());
    if (!hash) co_return not_compared(hash.error().message);
    if (*hash != reply->hash()) {
      co_return not_restored(
          fmt::format("the keys on {} have hash {:08x}, but the backup has hash {:08x}",
                      member.title(), reply->hash(), *hash));
    }
  }
  co_return RestoreResult{kOk, "Every member's hash matches the backup."};
}

// etcd checks the quota for both branches of a transaction, so this one writes nothing.
Task<Result<wire::TxnResponse>> try_quota(etcd::ClusterConnection& connection, Deadline deadline) {
  wire::TxnRequest request;
  *request.add_failure() = etcd::operation(etcd::PutOptions{.key = "health"});
  etcd::Kv kv(connection);
  co_return co_await kv.idempotent_txn(std::move(request), deadline);
}

// A restore gives the members new ids, so the alarms from the backup are those of other members.
Task<Result<RestoreResult>> disarm_old_alarms(etcd::MemberConnections& connections,
                                              const etcd::ClusterState& state) {
  RestoreResult result;
  etcd::Maintenance maintenance(connections.cluster());
  for (const auto& alarm : state.alarms) {
    if (state.find(alarm.member) != nullptr) continue;
    const auto disarmed = co_await maintenance.disarm(alarm, connections.deadline());
    if (!disarmed) co_return disarmed.error();
    result.text = "The alarms carried over from the backup were disarmed.";
  }
  const auto tried = co_await try_quota(connections.cluster(), connections.deadline());
  if (tried) co_return result;
  if (tried.error().code != ErrorCode::kResourceExhausted) co_return tried.error();
  co_return RestoreResult{kUnhealthy,
                          "However, the database is full, so the cluster is read-only: compact and "
                          "defragment it (`etcd-monitor check` shows how), and check again."};
}

// Errors: it is too early to tell.
Task<Result<RestoreResult>> compare_keys(etcd::MemberConnections& connections,
                                         const etcd::ClusterState& state,
                                         const RestoredState& expected) {
  const auto now = co_await count_keys(connections.cluster(), 0);
  if (!now) co_return now.error();
  if (expected.cluster_id && now->cluster_id != *expected.cluster_id) {
    co_return not_restored(
        fmt::format("the cluster that responded is not the restored one: its id is {}, not {}, and "
                    "it has {} keys",
                    to_hex(now->cluster_id), to_hex(*expected.cluster_id), now->keys));
  }
  if (now->revision < expected.revision) {
    co_return not_restored(fmt::format(
        "the cluster has revision {} and {} keys, but should have revision {} and {} keys",
        now->revision, now->keys, expected.revision, expected.keys));
  }
  for (const auto& member : state.members) {
    if (!member.learner && !member.up)
      co_return Error{ErrorCode::kUnavailable, member.title() + " is not responding"};
  }
  const auto then = co_await count_keys(connections.cluster(), expected.revision);
  if (!then && then.error().code != ErrorCode::kOutOfRange) co_return then.error();
  if (!then) {
    // Only the restore gives a cluster this id.
    co_return RestoreResult{
        expected.cluster_id ? kOk : kUsage,
        fmt::format(
            "{}. Revision {} has been compacted, so the keys cannot be compared exactly: the "
            "cluster has {} now, and the backup has {}.",
            expected.cluster_id ? "This is the restored cluster"
                                : "It is unknown whether the restore succeeded",
            expected.revision, now->keys, expected.keys)};
  }
  if (then->keys != expected.keys) {
    co_return not_restored(
        fmt::format("the cluster has {} keys at revision {}, but the backup has {}", then->keys,
                    expected.revision, expected.keys));
  }
  co_return RestoreResult{
      kOk, fmt::format("The cluster has the {} keys of the backup at revision {}.", expected.keys,
                       expected.revision)};
}

Task<Result<RestoreResult>> compare_with_backup(etcd::MemberConnections& connections,
                                                const RestoredState& expected) {
  const auto state = co_await etcd::read_cluster_state(connections);
  if (!state) co_return state.error();
  auto result = co_await compare_keys(connections, *state, expected);
  if (!result || result->exit == kUnhealthy) co_return result;
  if (!expected.snapshot.empty()) {
    auto hashes = co_await compare_hashes(connections, *state, expected);
    if (!hashes || hashes->exit != kOk) co_return hashes;
    result->text += " " + hashes->text;
  }
  if (expected.disarms) {
    auto alarms = co_await disarm_old_alarms(connections, *state);
    if (!alarms) co_return alarms;
    if (!alarms->text.empty()) result->text += " " + alarms->text;
    if (alarms->exit != kOk) result->exit = alarms->exit;
  }
  co_return result;
}

Task<RestoreResult> wait_and_compare(etcd::ClusterConnections& connections, RestoredState expected,
                                     Deadline deadline) {
  std::string reported;
  auto result = co_await compare_with_backup(connections, expected);
  while (!result && !etcd::is_not_authorised(result.error()) &&
         std::chrono::steady_clock::now() < deadline) {
    if (std::exchange(reported, result.error().message) != result.error().message)
      fmt::print(stderr, "etcd-monitor check: waiting: {}\n", printable_line(reported));
    co_await async::sleep_for(std::chrono::milliseconds(500));
    result = co_await compare_with_backup(connections, expected);
  }
  co_await connections.close();
  if (result) co_return *std::move(result);
  if (!etcd::is_not_authorised(result.error())) co_return not_restored(result.error().message);
  co_return RestoreResult{
      kUsage, fmt::format("The keys cannot be counted: {}. Set `clusters[].privileged`, or pass a "
                          "--user with the root role.",
                          result.error().message)};
}

Result<std::int64_t> required_number(const config::ParsedFlags& flags, std::string_view name) {
  const auto* const text = flags.last(name);
  if (text == nullptr) {
    return Error{
        ErrorCode::kInvalidArgument,
        fmt::format("--{} is missing; `backup restore-plan` prints the full command", name)};
  }
  std::int64_t number = 0;
  const auto* const end = text->data() + text->size();
  const auto parsed = std::from_chars(text->data(), end, number);
  if (parsed.ec == std::errc() && parsed.ptr == end && number >= 0) return number;
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("--{}: \"{}\" is not a number", name, *text)};
}

}  // namespace

Result<RestoredState> parse_restored_state(const config::ParsedFlags& flags) {
  RestoredState state;
  ETCDMON_TRY(state.revision, required_number(flags, "revision"));
  ETCDMON_TRY(state.keys, required_number(flags, "keys"));
  if (const auto* const text = flags.last("cluster-id")) {
    const auto id = parse_hex(*text);
    if (!id) {
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("--cluster-id: \"{}\" is not a hexadecimal id", *text)};
    }
    state.cluster_id = ClusterId{*id};
  }
  if (const auto* const path = flags.last("snapshot")) state.snapshot = *path;
  state.disarms = flags.is_on("disarm");
  return state;
}

RestoreResult check_restore(const app::ClusterSettings& cluster, const RestoredState& expected,
                            std::chrono::nanoseconds timeout) {
  auto options = root_connection(cluster);
  if (!options) return {kUsage, options.error().message};
  Loop loop(1);
  net::Resolver resolver(loop.get_executor());
  etcd::ClusterConnections connections(loop.get_executor(), resolver,
                                       {.connection = *std::move(options)}, Logger{});
  return run_on(
      loop, wait_and_compare(connections, expected, std::chrono::steady_clock::now() + timeout));
}

}  // namespace etcdmon::cli
