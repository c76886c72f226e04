#include "collect/member_list_check.hpp"

#include <algorithm>
#include <utility>

namespace etcdmon::collect {

using std::chrono::seconds;
using std::chrono::steady_clock;

namespace {

constexpr seconds kAfterNews{1};
constexpr seconds kWhileIncomplete{5};

bool is_refused(const std::optional<model::ProbeOutcome>& read) {
  return read && read->error && etcd::is_not_authorised(*read->error);
}

Task<> read_since(WatchPtr watch, SteadyTime since) {
  const auto& read = watch->facts().linearizable_read;
  const bool done = read && read->sent >= since;
  if (!done && watch->answering()) co_await watch->linearizable_read();
}

// Before etcd 3.6, a member that was added and does not run appears on the pages only with the
// messages that the leader fails to send to it. A removed member stays there in the same way.
bool is_unlisted_recipient(const model::MembershipFacts& list,
                           const model::MetricsFacts::Peer& peer) {
  return peer.sent_failures_total > 0 && !is_listed(list, peer.id);
}

}  // namespace

bool OtherLogEntries::has_new(const model::StatusSample& leader, std::uint64_t write_probes) {
  const auto now = static_cast<std::int64_t>(leader.raft_applied_index) - leader.revision;
  const auto added = now - std::exchange(without_revision_, now).value_or(now);
  const auto sent =
      static_cast<std::int64_t>(write_probes - std::exchange(write_probes_, write_probes));
  const auto expected = unapplied_probes_ + sent;
  // A probe that has failed must not hide later entries.
  unapplied_probes_ = std::clamp<std::int64_t>(expected - added, 0, sent);
  return added > expected;
}

WatchPtr MemberListCheck::take_leader_to_ask(const std::vector<WatchPtr>& watches,
                                             std::uint64_t write_probes) {
  for (const auto& watch : watches) {
    const auto& facts = watch->facts();
    if (facts.entry.id.none() || !facts.status || !facts.status->is_leader() || facts.missed > 0)
      continue;
    return log_.has_new(*facts.status, write_probes) ? watch : nullptr;
  }
  return nullptr;
}

bool MemberListCheck::is_due(const std::vector<WatchPtr>& watches) const {
  const auto passed = steady_clock::now() - asked_at_;
  if (running_ || !membership_.has_members() || passed < kAfterNews) return false;
  return std::ranges::any_of(watches, [&](const WatchPtr& watch) {
    const auto& facts = watch->facts();
    const auto& list = membership_.facts();
    // A removed member ends its process, and one that replaces it may answer at its address.
    if (facts.connection.last_ended > asked_at_ || finds_new_member(list, facts)) return true;
    if (facts.entry.id.none()) return false;
    if (facts.local_members && facts.local_members_at > asked_at_ &&
        !same_members(*facts.local_members, list.members))
      return true;
    const auto is_new = [&](const model::MetricsFacts::Peer& peer) {
      return is_unlisted_recipient(list, peer) && !former_peers_.contains(peer.id);
    };
    if (facts.metrics && std::ranges::any_of(facts.metrics->peers, is_new)) return true;
    const bool incomplete =
        !watch->has_url() || (facts.pulse && !watch->answering()) || contradicts(list, facts);
    return incomplete && passed >= kWhileIncomplete;
  });
}

Task<bool> MemberListCheck::run(std::vector<WatchPtr> watches, SteadyTime since) {
  if (running_) co_return false;
  running_ = true;
  asked_at_ = steady_clock::now();
  former_peers_.clear();
  for (const auto& watch : watches) {
    if (!watch->facts().metrics) continue;
    for (const auto& peer : watch->facts().metrics->peers)
      if (is_unlisted_recipient(membership_.facts(), peer)) former_peers_.insert(peer.id);
  }
  const bool changed = co_await confirm(std::move(watches), since);
  running_ = false;
  co_return changed;
}

Task<bool> MemberListCheck::confirm(std::vector<WatchPtr> watches, SteadyTime since) {
  const auto& known = membership_.facts();
  const auto generation = membership_.generation();
  std::vector<model::MemberListPtr> lists;
  for (const auto& watch : watches) {
    co_await read_since(watch, since);
    const auto& read = watch->facts().linearizable_read;
    const bool refused = is_refused(read) && !watch->id().none();
    if (!read || read->sent < since || (!read->ok() && !refused)) continue;
    const auto reply = co_await watch->quorum_members(steady_clock::now() + seconds(2));
    if (!reply || generation != membership_.generation()) continue;
    if (known.cluster_id && reply->header.cluster_id != *known.cluster_id) continue;
    // A second cluster with the same id must not take the place of this one.
    if (!have_common_member(reply->members, known.members) &&
        has_answering_voter(facts_of(watches)))
      continue;
    if (refused) {
      lists.push_back(std::make_shared<const std::vector<model::MemberEntry>>(reply->members));
      continue;
    }
    membership_.set_cluster_id(reply->header.cluster_id);
    co_return take(reply->members, watches);
  }
  // These watches still have the lists of the cluster that was replaced in the meantime.
  if (generation != membership_.generation()) co_return false;
  // Without permission to read, a majority of equal lists is the next best proof.
  if (const auto list = majority_list(lists)) co_return take(*list, watches);
  if (const auto list = changed_list(known.members, facts_of(watches), since))
    co_return take(*list, watches);
  if (membership_.has_members()) co_return false;
  // The list of a single member is better than none.
  for (const auto& watch : watches) {
    const auto& list = watch->facts().local_members;
    if (list) co_return membership_.set_members(*list);
  }
  co_return false;
}

bool MemberListCheck::take(std::vector<model::MemberEntry> members,
                           const std::vector<WatchPtr>& watches) {
  for (const auto& watch : watches) {
    const auto& list = watch->facts().local_members;
    if (list) add_missing_attributes(members, *list);
  }
  return membership_.confirm(std::move(members), steady_clock::now());
}

}  // namespace etcdmon::collect
