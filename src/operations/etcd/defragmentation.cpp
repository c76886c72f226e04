#include "etcd/defragmentation.hpp"

#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "async/when_all.hpp"
#include "etcd/kv.hpp"
#include "etcd/maintenance.hpp"
#include "etcd/member_connections.hpp"
#include "model/quota.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::etcd {

namespace {

using std::chrono::steady_clock;

// etcd itself rejects requests if a member is 5000 entries behind.
constexpr std::uint64_t kFarBehind = 5'000;
constexpr std::chrono::seconds kRecoveryTimeout{60};
constexpr std::chrono::milliseconds kRecoveryPoll{500};

Task<> read_from(MemberConnections& connections, const MemberState& member,
                 std::chrono::seconds patience, std::string& blocked) {
  const auto connection = connections.connect_to_member(member.endpoint);
  if (!connection) co_return;
  Kv kv(**connection);
  GetOptions read{.range = KeyRange::one("health"),
                  .consistency = Consistency::kSerializable,
                  .count_only = true};
  const auto reply = co_await kv.get(std::move(read), steady_clock::now() + patience);
  // Other errors, such as a missing permission, are responses too.
  if (!reply && reply.error().code == ErrorCode::kDeadlineExceeded) blocked = member.title();
}

Task<bool> wait_for_recovery(MemberConnections& connections, ConnectedMember target,
                             std::size_t voters_up) {
  const auto until = steady_clock::now() + kRecoveryTimeout;
  while (steady_clock::now() < until) {
    const auto state = co_await read_cluster_state(connections);
    const auto* member = state ? state->find(target.id) : nullptr;
    if (member != nullptr && member->up && state->voters_up() >= voters_up &&
        state->newest_applied_index() - member->applied_index < model::kCaughtUp) {
      Kv kv(*target.connection);
      GetOptions read{.range = KeyRange::one("health"), .count_only = true};
      const auto reply = co_await kv.get(std::move(read), connections.deadline());
      if (reply || reply.error().code == ErrorCode::kPermissionDenied) co_return true;
    }
    co_await async::sleep_for(kRecoveryPoll);
  }
  co_return false;
}

}  // namespace

std::vector<MemberId> defragment_order(const ClusterState& state,
                                       std::vector<std::string>& skipped) {
  std::vector<MemberId> order;
  std::vector<MemberId> leader;
  const auto newest = state.newest_applied_index();
  for (const auto& member : state.members) {
    if (member.learner) {
      skipped.push_back(fmt::format("{} is skipped: it is a learner.", member.title()));
    } else if (!member.up) {
      skipped.push_back(fmt::format("{} is skipped: it is not responding.", member.title()));
    } else if (newest - member.applied_index > kFarBehind) {
      skipped.push_back(
          fmt::format("{} is skipped: it is {} entries behind and may be receiving a snapshot.",
                      member.title(), newest - member.applied_index));
    } else {
      (member.leader ? leader : order).push_back(member.id);
    }
  }
  order.insert(order.end(), leader.begin(), leader.end());
  return order;
}

std::string quorum_danger(const ClusterState& state) {
  const auto voters = state.voters();
  const auto up = state.voters_up();
  if (up < voters) return fmt::format("{} of {} voters are not responding", voters - up, voters);
  if (voters > 1 && up - 1 < quorum_of(voters))
    return fmt::format(
        "a cluster of {} voters loses quorum while one of them is being defragmented", voters);
  return {};
}

std::int64_t room_to_defragment(const ClusterState& state) {
  const auto newest = state.newest_applied_index();
  std::int64_t data = 0;
  // All members have the same data. After a compaction, a member reports the old size until it
  // writes again, which it does not during a NOSPACE alarm: the smallest size is the current one.
  for (const auto& member : state.members) {
    const auto used = member.db_size_in_use > 0 ? member.db_size_in_use : member.db_size;
    if (!member.up || newest - member.applied_index > model::kCaughtUp || used <= 0) continue;
    if (data == 0 || used < data) data = used;
  }
  // The pages of the new file are filled to 90 %.
  return data + data / 10 + kDefragmentationMargin;
}

Task<std::string> find_blocked_member(MemberConnections& connections, const ClusterState& state,
                                      std::chrono::seconds patience) {
  std::string blocked;
  std::vector<Task<>> reads;
  for (const auto& member : state.members)
    if (member.up) reads.push_back(read_from(connections, member, patience, blocked));
  co_await async::when_all(std::move(reads));
  co_return blocked;
}

Task<Result<Defragmentation>> defragment(MemberConnections& connections, ConnectedMember member,
                                         std::optional<std::size_t> voters_up, Deadline deadline) {
  const auto begun = steady_clock::now();
  Maintenance maintenance(*member.connection);
  const auto reply = co_await maintenance.defragment(deadline);
  if (!reply) co_return reply.error();
  Defragmentation done{.took = steady_clock::now() - begun};
  if (voters_up) done.recovered = co_await wait_for_recovery(connections, member, *voters_up);
  co_return done;
}

std::string find_full_member(const ClusterState& state) {
  for (const auto& member : state.members) {
    const auto quota = member.db_size_quota;
    if (member.up && model::reaches_quota(member.db_size, quota))
      return fmt::format("the database of {} uses {} of its quota of {} bytes", member.title(),
                         member.db_size, quota);
  }
  return {};
}

}  // namespace etcdmon::etcd
