#include "repair/steps.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "etcd/defragmentation.hpp"
#include "etcd/kv.hpp"
#include "etcd/leader_calls.hpp"
#include "etcd/maintenance.hpp"
#include "model/etcd_release.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::repair {

namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

constexpr auto kMaxCompaction = 10min;
constexpr auto kMaxElection = 10s;
constexpr auto kPoll = 500ms;
// etcd commits its writes every 100 ms, and 3.4 counts freed pages only after several commits.
constexpr auto kCommit = 300ms;
constexpr int kWrittenAlarms = 3;

bool is_compacted(const Error& error) {
  return error.reason == ErrorReason::kCompacted;
}

Error not_verified(std::string message) {
  return {ErrorCode::kDeadlineExceeded, std::move(message)};
}

std::int64_t size_in_use(const etcd::ClusterState& state) {
  std::int64_t sum = 0;
  for (const auto& member : state.members) sum += member.db_size_in_use;
  return sum;
}

// etcd answers when one member has compacted its database; the others need a little longer.
Task<Result<void>> wait_until_compacted(etcd::MemberConnections& connections) {
  std::int64_t last = -1;
  for (const auto until = steady_clock::now() + kMaxCompaction; steady_clock::now() < until;) {
    const auto state = co_await etcd::read_cluster_state(connections);
    const auto size = state ? size_in_use(*state) : -1;
    if (size >= 0 && size == last) co_return Result<void>{};
    last = size;
    co_await async::sleep_for(2 * kPoll);
  }
  co_return not_verified("the members are still compacting after ten minutes");
}

// Makes all members write although they refuse the writes of clients: raises the NOSPACE alarm for
// one more member, and disarms it. If that fails, the repair may overestimate the size of the data
// until its next compaction, and its last step disarms all alarms.
Task<> write_an_alarm(etcd::MemberConnections& connections, const etcd::ClusterState& state) {
  etcd::Maintenance maintenance(connections.cluster());
  // An operator may have disarmed the alarm meanwhile: a first one would stop the writes again.
  const auto alarms = co_await maintenance.alarms(connections.deadline());
  if (!alarms) co_return;
  const auto active = std::ranges::find(alarms->alarms(), wire::NOSPACE, &wire::AlarmMember::alarm);
  if (active == alarms->alarms().end()) co_return;
  const auto other = std::ranges::find_if(state.members, [&](const etcd::MemberState& member) {
    return member.id.value != active->member_id();
  });
  // etcd accepts any id, which a cluster with a single member needs.
  const auto id = other == state.members.end() ? MemberId{active->member_id() ^ 1U} : other->id;
  const model::AlarmEntry alarm{id, model::AlarmType::kNospace};
  static_cast<void>(co_await maintenance.raise(alarm, connections.deadline()));
  co_await async::sleep_for(kCommit);
  static_cast<void>(co_await maintenance.disarm(alarm, connections.deadline()));
  co_await async::sleep_for(kCommit);
}

Task<Result<void>> compact(etcd::MemberConnections& connections, std::int64_t revision,
                           etcd::ClusterState state) {
  etcd::Kv kv(connections.cluster());
  const etcd::CompactOptions options{.revision = revision, .physical = true};
  const auto reply = co_await kv.compact(options, steady_clock::now() + kMaxCompaction);
  if (!reply && !is_compacted(reply.error())) co_return reply.error();
  // Revisions begin at 1.
  if (revision > 1) {
    etcd::GetOptions old{
        .range = etcd::KeyRange::one("health"), .revision = revision - 1, .count_only = true};
    const auto read = co_await kv.get(std::move(old), connections.deadline());
    if (read) co_return not_verified("etcd still has the history that it compacted");
    if (!is_compacted(read.error())) co_return read.error();
  }
  const auto compacted = co_await wait_until_compacted(connections);
  // etcd reports the space that a compaction freed as used until its next writes.
  const bool is_full = state.has_alarm(model::AlarmType::kNospace);
  for (int i = 0; i < kWrittenAlarms && compacted && is_full; ++i)
    co_await write_an_alarm(connections, state);
  co_return compacted;
}

Task<Result<void>> move_leader(etcd::MemberConnections& connections, MemberId to, MemberId from,
                               std::string leader_url) {
  const auto moved = co_await etcd::move_leader(connections, std::move(leader_url), to,
                                                steady_clock::now() + kMaxElection);
  // A slow leader may hand over and answer too late, and an election may choose another member.
  for (const auto until = steady_clock::now() + kMaxElection; steady_clock::now() < until;) {
    const auto state = co_await etcd::read_cluster_state(connections);
    const auto* const now = state ? state->leader() : nullptr;
    if (now != nullptr && now->id != from) co_return Result<void>{};
    co_await async::sleep_for(kPoll);
  }
  if (!moved) co_return moved.error();
  co_return not_verified("the members are not following the new leader");
}

Task<Result<void>> defragment(etcd::MemberConnections& connections, MemberId id, std::string url,
                              std::size_t voters_up) {
  const auto member = connections.connect_to_member(url);
  if (!member) co_return member.error();
  const etcd::ConnectedMember target{id, *member};
  const auto done = co_await etcd::defragment(connections, target, voters_up,
                                              steady_clock::now() + etcd::kMaxDefragmentation);
  if (!done) co_return done.error();
  if (done->recovered) co_return Result<void>{};
  co_return not_verified("the cluster did not become healthy again within a minute");
}

Task<Result<void>> disarm(etcd::MemberConnections& connections) {
  etcd::Maintenance maintenance(connections.cluster());
  const auto alarms = co_await maintenance.alarms(connections.deadline());
  if (!alarms) co_return alarms.error();
  for (const auto& alarm : alarms->alarms()) {
    if (alarm.alarm() != wire::NOSPACE) continue;
    const model::AlarmEntry entry{MemberId{alarm.member_id()}, model::AlarmType::kNospace};
    const auto reply = co_await maintenance.disarm(entry, connections.deadline());
    if (!reply) co_return reply.error();
  }
  const auto left = co_await maintenance.alarms(connections.deadline());
  if (!left) co_return left.error();
  for (const auto& alarm : left->alarms()) {
    if (alarm.alarm() == wire::NOSPACE)
      co_return Error{ErrorCode::kFailedPrecondition, "the alarm was raised again immediately"};
  }
  // The status of a member that applies this late would look like a new alarm.
  for (const auto until = steady_clock::now() + kMaxElection; steady_clock::now() < until;) {
    const auto state = co_await etcd::read_cluster_state(connections);
    if (state && !state->has_alarm(model::AlarmType::kNospace)) break;
    co_await async::sleep_for(kPoll);
  }
  co_return Result<void>{};
}

Task<Result<void>> promote(etcd::MemberConnections& connections, MemberId id,
                           std::string leader_url) {
  const auto promoted = co_await etcd::promote_learner(connections, std::move(leader_url), id,
                                                       connections.deadline());
  // An operator may have promoted it at the same time, and a lost reply proves nothing.
  for (const auto until = steady_clock::now() + kMaxElection; steady_clock::now() < until;) {
    const auto state = co_await etcd::read_cluster_state(connections);
    const auto* const member = state ? state->find(id) : nullptr;
    if (member != nullptr && !member->learner && member->up) co_return Result<void>{};
    if (!promoted && member != nullptr && member->learner) co_return promoted.error();
    co_await async::sleep_for(kPoll);
  }
  co_return not_verified("the new voter is not responding");
}

}  // namespace

Task<Result<etcd::ClusterState>> read_state(etcd::MemberConnections& connections,
                                            std::chrono::seconds patience) {
  auto state = co_await etcd::read_cluster_state(connections);
  if (!state) co_return std::move(state).error();
  const auto blocked = co_await etcd::find_blocked_member(connections, *state, patience);
  if (!blocked.empty())
    co_return Error{ErrorCode::kUnavailable,
                    fmt::format("{} is not responding to reads and may be defragmenting", blocked)};
  co_return state;
}

Task<Result<void>> check_access(etcd::MemberConnections& connections) {
  // HashKV needs the root role in every version. etcd rejects a future revision after it has
  // checked the permission, and before it reads any key.
  etcd::Maintenance maintenance(connections.cluster());
  const auto reply = co_await maintenance.hash_kv(std::numeric_limits<std::int64_t>::max(),
                                                  connections.deadline());
  if (!reply && reply.error().code != ErrorCode::kOutOfRange) co_return reply.error();
  co_return Result<void>{};
}

Task<Result<void>> run_step(etcd::MemberConnections& connections, Step step,
                            etcd::ClusterState state) {
  const auto* const member = state.find(step.member);
  const auto* const leader = state.leader();
  switch (step.kind) {
    case Step::Kind::kCompact:
      co_return co_await compact(connections, step.revision, std::move(state));
    case Step::Kind::kMoveLeader:
      if (leader == nullptr) break;
      co_return co_await move_leader(connections, step.member, leader->id, leader->endpoint);
    case Step::Kind::kDefragment:
      if (member == nullptr) break;
      co_return co_await defragment(connections, member->id, member->endpoint, state.voters_up());
    case Step::Kind::kDisarm:
      co_return co_await disarm(connections);
    case Step::Kind::kPromote:
      if (leader == nullptr) break;
      co_return co_await promote(connections, step.member, leader->endpoint);
  }
  co_return Error{ErrorCode::kFailedPrecondition, "the member no longer exists"};
}

}  // namespace etcdmon::repair
