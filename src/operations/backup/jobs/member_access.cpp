#include "backup/jobs/member_access.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "async/blocking_pool.hpp"
#include "async/run_on.hpp"
#include "backup/majority.hpp"
#include "etcd/cluster_connection.hpp"
#include "etcd/kv.hpp"
#include "etcd/snapshot.hpp"
#include "snapshot/bolt_file.hpp"
#include "snapshot/snapshot_contents.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::backup {

namespace {

constexpr std::chrono::seconds kShortCall{10};
constexpr Duration kLongestComparison = std::chrono::minutes(1);

Result<etcd::ClusterConnectionOptions> connection_to(const MemberAccess& access,
                                                     const std::string& url) {
  etcd::ClusterConnectionOptions options{
      .dial_timeout = std::chrono::duration_cast<std::chrono::milliseconds>(access.dial_timeout)};
  ETCDMON_TRY(auto endpoint, net::parse_endpoint(url));
  if (endpoint.tls) {
    ETCDMON_TRY(options.tls, net::TlsContext::client(access.tls));
  }
  options.endpoints = {std::move(endpoint)};
  if (!access.login.user.empty()) options.tokens = etcd::make_token_source(access.login);
  return options;
}

// A login without a quorum then fails within seconds.
Task<Result<void>> read_any_key(etcd::ClusterConnection& connection) {
  etcd::Kv kv(connection);
  etcd::GetOptions any{.range = etcd::KeyRange::one("health"),
                       .consistency = etcd::Consistency::kSerializable};
  const auto read = co_await kv.get(std::move(any), std::chrono::steady_clock::now() + kShortCall);
  if (!read) co_return read.error();
  co_return Result<void>{};
}

Error with_missing_role(Error error, const std::string& user) {
  if (error.reason != ErrorReason::kPermissionDenied) return error;
  error.message = fmt::format(
      "a snapshot needs etcd's root role, which {} does not have ({}). Set `privileged` in the "
      "cluster's configuration to a user with that role; `etcd-monitor check permissions` shows "
      "how",
      user.empty() ? "the user in the client certificate" : "the user " + user, error.message);
  return error;
}

Task<Result<void>> add_hash(etcd::ClusterConnection& connection, MemberId member,
                            std::vector<DataHash>& hashes) {
  const auto hash = co_await read_data_hash(connection, member);
  if (hash) hashes.push_back(*hash);
  co_return Result<void>{};
}

}  // namespace

Result<std::vector<MemberId>> ask_for_majority(Job& job, const MemberAccess& access,
                                               const model::ClusterView& view) {
  auto& loop = job.loop();
  net::Resolver resolver(loop.get_executor());
  const auto& members = view.observation.members;
  std::vector<DataHash> hashes;
  std::size_t voters = 0;
  for (const auto& member : view.assessment.members) {
    if (!member.voter) continue;
    ++voters;
    const auto facts =
        std::ranges::find(members, member.id, [](const auto& each) { return each.entry.id; });
    if (facts == members.end() || !member.state.responds()) continue;
    const auto options = connection_to(access, facts->endpoint);
    if (!options) continue;
    etcd::ClusterConnection connection(loop.get_executor(), resolver, *options, Logger{});
    const auto asked = job.wait(add_hash(connection, member.id, hashes));
    run_on(loop, connection.close());
    if (!asked) return asked.error();
  }
  return find_majority(hashes, voters);
}

HashComparison compare_snapshot(Job& job, const MemberAccess& access, const Witnesses& witnesses,
                                const std::string& path, std::int64_t revision) {
  const auto file = snapshot::MappedFile::open(path);
  if (!file) return {};
  auto& loop = job.loop();
  net::Resolver resolver(loop.get_executor());
  const auto now = std::chrono::steady_clock::now();
  const auto deadline = now + std::min<Duration>(kLongestComparison, (job.deadline() - now) / 2);
  const auto of_member = [&](const Voter& voter) -> std::optional<DataHash> {
    const auto options = connection_to(access, voter.endpoint);
    if (!options || job.stop() || std::chrono::steady_clock::now() >= deadline) return std::nullopt;
    etcd::ClusterConnection connection(loop.get_executor(), resolver, *options, Logger{});
    const auto hash = run_interruptible(loop, read_data_hash(connection, voter.id, revision),
                                        job.stop(), deadline);
    run_on(loop, connection.close());
    return hash.value_or(std::nullopt);
  };
  const auto of_snapshot = [&](std::int64_t compact_revision) {
    const auto hash = snapshot::kv_hash(file->bytes(), revision, compact_revision);
    return hash ? std::optional(*hash) : std::nullopt;
  };
  return compare_with_majority(witnesses, {of_member, of_snapshot});
}

Result<void> receive_snapshot(Job& job, const MemberAccess& access, const SourceMember& member,
                              const std::string& path, bool may_lack_quorum) {
  ETCDMON_TRY(const auto options, connection_to(access, member.endpoint));
  auto& loop = job.loop();
  net::Resolver resolver(loop.get_executor());
  etcd::ClusterConnection connection(loop.get_executor(), resolver, options, Logger{});
  async::BlockingPool pool({.name = "backup", .threads = 1});
  auto done = may_lack_quorum ? job.wait(read_any_key(connection)) : Result<void>();
  if (done) {
    etcd::SaveSnapshotOptions save{.path = path, .on_progress = job.options().progress};
    // Other backups and programs may write to the same disk meanwhile.
    const auto directory = std::filesystem::path(path).parent_path().string();
    save.grant_space = [&](std::uint64_t remaining) {
      return job.grant_space(directory, remaining, member.db_size);
    };
    const auto saved = job.wait(etcd::save_snapshot(connection, pool, std::move(save)));
    if (!saved) done = with_missing_role(saved.error(), access.login.user);
  }
  job.end_progress();
  run_on(loop, pool.close(std::chrono::steady_clock::now() + kShortCall));
  run_on(loop, connection.close());
  return done;
}

}  // namespace etcdmon::backup
