// `check restore`: the last step of a restore plan. An empty cluster is healthy too, so this
// compares the data with the backup.
#include <algorithm>
#include <cstdio>

#include <fmt/format.h>

#include "async/run_on.hpp"
#include "backup/restore/cluster_check.hpp"
#include "base/printable_text.hpp"
#include "cli/command/command.hpp"
#include "cli/status/check.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/v2_store.hpp"
#include "etcd/client.hpp"
#include "etcd/cluster_state.hpp"
#include "etcd/kv.hpp"
#include "etcd/maintenance.hpp"
#include "etcd/member_connections.hpp"
#include "snapshot/files/database.hpp"
#include "snapshot/snapshot_contents.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::cli {

namespace {

using backup::KeyCount;
using backup::RestoreVerdict;

// Counting millions of keys takes seconds.
constexpr std::chrono::seconds kCountTimeout{60};

class EndpointConnections final : public etcd::MemberConnections {
 public:
  explicit EndpointConnections(etcd::MemberConnections& all) : all_(all) {}

  etcd::ClusterConnection& cluster() override { return all_.cluster(); }
  Result<etcd::ClusterConnection*> connect_to_member(std::string_view url) override {
    if (std::ranges::count(endpoint_names(), url) > 0) return all_.connect_to_member(url);
    return Error{ErrorCode::kInvalidArgument, fmt::format("{} is not one of the endpoints", url)};
  }
  const std::vector<std::string>& endpoint_names() const override { return all_.endpoint_names(); }
  Deadline deadline() const override { return all_.deadline(); }

 private:
  etcd::MemberConnections& all_;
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

// Each member was restored separately, so each is asked.
Task<Result<RestoreVerdict>> compare_hashes(etcd::MemberConnections& connections,
                                            const etcd::ClusterState& state,
                                            const RestoredState& expected) {
  const auto file = snapshot::map_database(expected.snapshot);
  if (!file) co_return backup::hash_not_compared(file.error().message);
  const auto contents = snapshot::read_snapshot(file->mapping.bytes());
  if (!contents) co_return backup::hash_not_compared(contents.error().message);
  if (auto verdict = backup::judge_hash_revision(contents->revision(), expected.revision))
    co_return *std::move(verdict);
  for (const auto& member : state.members) {
    if (member.learner) continue;
    const auto connection = connections.connect_to_member(member.endpoint);
    if (!connection) co_return connection.error();
    etcd::Maintenance maintenance(**connection);
    const auto deadline = std::chrono::steady_clock::now() + kCountTimeout;
    const auto reply = co_await maintenance.hash_kv(expected.revision, deadline);
    if (!reply) co_return backup::judge_hash_error(reply.error());
    const auto hash =
        snapshot::kv_hash(file->mapping.bytes(), expected.revision, reply->compact_revision());
    if (auto verdict = backup::judge_member_hash(member, reply->hash(), hash))
      co_return *std::move(verdict);
  }
  co_return RestoreVerdict{.text = "Every member's hash matches the backup.",
                           .has_equal_hashes = true};
}

// etcd checks the quota for both branches of a transaction, so this one writes nothing.
Task<Result<wire::TxnResponse>> try_quota(etcd::ClusterConnection& connection, Deadline deadline) {
  wire::TxnRequest request;
  *request.add_failure() = etcd::operation(etcd::PutOptions{.key = "health"});
  etcd::Kv kv(connection);
  co_return co_await kv.idempotent_txn(std::move(request), deadline);
}

Task<Result<RestoreVerdict>> disarm_old_alarms(etcd::MemberConnections& connections,
                                               const etcd::ClusterState& state) {
  const auto alarms = backup::alarms_from_backup(state);
  etcd::Maintenance maintenance(connections.cluster());
  for (const auto& alarm : alarms) {
    const auto disarmed = co_await maintenance.disarm(alarm, connections.deadline());
    if (!disarmed) co_return disarmed.error();
  }
  const auto tried = co_await try_quota(connections.cluster(), connections.deadline());
  const auto write = tried ? Result<void>() : Result<void>(tried.error());
  co_return backup::judge_quota(write, !alarms.empty());
}

// Errors: it is too early to tell.
Task<Result<RestoreVerdict>> compare_keys(etcd::MemberConnections& connections,
                                          const etcd::ClusterState& state,
                                          const backup::ExpectedCluster& expected) {
  const auto now = co_await count_keys(connections.cluster(), 0);
  if (!now) co_return now.error();
  if (auto verdict = backup::judge_identity(expected, *now)) co_return *std::move(verdict);
  if (const auto up = backup::require_all_voters(state); !up) co_return up.error();
  const auto then = co_await count_keys(connections.cluster(), expected.revision);
  co_return backup::judge_key_count(expected, *now, then);
}

Task<Result<RestoreVerdict>> compare_with_backup(etcd::MemberConnections& connections,
                                                 const RestoredState& expected) {
  const auto state = co_await etcd::read_cluster_state(connections);
  if (!state) co_return state.error();
  const backup::ExpectedCluster cluster{
      .revision = expected.revision, .keys = expected.keys, .cluster_id = expected.cluster_id};
  auto result = co_await compare_keys(connections, *state, cluster);
  if (!result || result->has_failed()) co_return result;
  if (!expected.snapshot.empty()) {
    auto hashes = co_await compare_hashes(connections, *state, expected);
    if (!hashes || hashes->has_failed()) co_return hashes;
    result->add(*hashes);
  }
  if (expected.disarms) {
    auto alarms = co_await disarm_old_alarms(connections, *state);
    if (!alarms) co_return alarms;
    result->add(*alarms);
  }
  co_return result;
}

Task<Result<RestoreVerdict>> wait_and_compare(etcd::ClusterConnections& connections,
                                              RestoredState expected, Deadline deadline) {
  EndpointConnections only_endpoints(connections);
  etcd::MemberConnections* used = &connections;
  if (expected.stays_at_endpoints) used = &only_endpoints;
  std::string reported;
  auto result = co_await compare_with_backup(*used, expected);
  while (!result && backup::is_worth_waiting(result.error()) &&
         std::chrono::steady_clock::now() < deadline) {
    if (std::exchange(reported, result.error().message) != result.error().message)
      print_warning("waiting: {}", printable_line(reported));
    co_await async::sleep_for(std::chrono::milliseconds(500));
    result = co_await compare_with_backup(*used, expected);
  }
  co_await connections.close();
  co_return result;
}

Task<bool> has_wrong_password(etcd::ClusterConnections& connections) {
  etcd::Kv kv(connections.cluster());
  etcd::GetOptions any{.range = etcd::KeyRange::one("health"), .count_only = true};
  const auto read = co_await kv.get(std::move(any), connections.deadline());
  co_await connections.close();
  co_return !read && backup::is_wrong_password(read.error());
}

Exit exit_code_of(const RestoreVerdict& verdict) {
  if (verdict.outcome == RestoreVerdict::Outcome::kPassed) return Exit::kOk;
  return verdict.has_failed() ? Exit::kFailed : Exit::kUnknown;
}

}  // namespace

RestoreResult check_restore(const app::ClusterSettings& cluster, const RestoredState& expected,
                            std::chrono::nanoseconds timeout) {
  auto options = root_connection(cluster);
  if (!options) return {Exit::kUnknown, options.error().message};
  Loop loop(1);
  net::Resolver resolver(loop.get_executor());
  etcd::ClusterConnections connections(loop.get_executor(), resolver, {.connection = *options},
                                       Logger{});
  const auto compared = run_on(
      loop, wait_and_compare(connections, expected, std::chrono::steady_clock::now() + timeout));
  const auto root = root_login(cluster).user;
  if (!compared && backup::is_wrong_password(compared.error()))
    return {Exit::kUnknown, backup::judge_wrong_password(root).text, true};
  auto verdict = compared ? *compared : backup::judge_last_error(compared.error());
  bool refuses_login = false;
  // The health check that follows logs in as the monitor's own user.
  if (!verdict.has_failed() && !cluster.user.empty() && cluster.user != root) {
    options->tokens = etcd::make_token_source({cluster.user, cluster.password});
    etcd::ClusterConnections own(loop.get_executor(), resolver, {.connection = *options}, Logger{});
    refuses_login = run_on(loop, has_wrong_password(own));
    if (refuses_login) verdict.add(backup::judge_wrong_password(cluster.user));
  }
  if (!verdict.has_failed()) {
    const auto v2 = ask_v2_store(cluster);
    if (v2 == membership::V2Store::kEmpty || v2 == membership::V2Store::kHasData)
      verdict.add(backup::v2_not_restored());
  }
  return {exit_code_of(verdict), verdict.text, refuses_login, verdict.has_equal_hashes};
}

}  // namespace etcdmon::cli
