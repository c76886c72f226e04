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

}  // namespace

bool MemberListCheck::is_due(const std::vector<WatchPtr>& watches) const {
  const auto passed = steady_clock::now() - asked_at_;
  if (running_ || !membership_.has_members() || passed < kAfterNews) return false;
  return std::ranges::any_of(watches, [&](const WatchPtr& watch) {
    const auto& facts = watch->facts();
    const auto& list = membership_.facts();
    // A removed member ends its process, and one that replaces it may answer at its address.
    if (facts.connection.last_ended > asked_at_ || finds_new_member(list, facts)) return true;
    if (facts.entry.id.none()) return false;
    const bool incomplete =
        !watch->has_url() || (facts.pulse && !watch->answering()) || contradicts(list, facts);
    return incomplete && passed >= kWhileIncomplete;
  });
}

Task<bool> MemberListCheck::run(std::vector<WatchPtr> watches, SteadyTime since) {
  if (running_) co_return false;
  running_ = true;
  asked_at_ = steady_clock::now();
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
