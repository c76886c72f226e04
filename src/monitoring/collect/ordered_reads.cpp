#include "collect/ordered_reads.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace etcdmon::collect {

namespace {

// A member runs one read at a time, and others may follow the round of pulses.
constexpr std::chrono::milliseconds kAfterOtherReads{200};
constexpr int kBothOrders = 2;

bool has_comparable_revision(const model::MemberFacts& member) {
  return !member.entry.id.none() && !member.entry.learner && member.pulse && member.pulse->ok() &&
         member.status && !member.status->leader.none() && member.linearizable_read &&
         member.linearizable_read->ok();
}

struct RevisionRange {
  int voters = 0;
  std::int64_t lowest = std::numeric_limits<std::int64_t>::max();
  std::int64_t highest = 0;
};

RevisionRange revision_range(const std::vector<const model::MemberFacts*>& members) {
  RevisionRange range;
  for (const auto* member : members) {
    if (!has_comparable_revision(*member)) continue;
    ++range.voters;
    range.lowest = std::min(range.lowest, member->status->revision);
    range.highest = std::max(range.highest, member->status->revision);
  }
  return range;
}

}  // namespace

bool OrderedReads::take_due(const std::vector<const model::MemberFacts*>& members, SteadyTime now) {
  const auto range = revision_range(members);
  if (running_ || range.voters < 2) return false;
  if (range.lowest != range.highest) equal_runs_ = 0;
  if (checked_at_ && now - *checked_at_ < kInterval) return false;
  const bool is_first = !std::exchange(checked_at_, now);
  const bool is_busy = std::exchange(revision_, range.highest) != range.highest;
  running_ = !is_first && is_busy && equal_runs_ < kBothOrders;
  return running_;
}

Task<> OrderedReads::run(std::vector<WatchPtr> watches) {
  co_await async::sleep_for(kAfterOtherReads);
  std::erase_if(watches,
                [](const WatchPtr& watch) { return !has_comparable_revision(watch->facts()); });
  if (is_reversed_) std::ranges::reverse(watches);
  for (const auto& watch : watches) {
    if (watch != watches.front()) co_await watch->linearizable_read();
    co_await watch->pulse();
  }
  on_run_ended(facts_of(watches));
}

void OrderedReads::on_run_ended(const std::vector<const model::MemberFacts*>& members) {
  const auto range = revision_range(members);
  equal_runs_ = range.lowest == range.highest ? equal_runs_ + 1 : 0;
  is_reversed_ = !is_reversed_;
  running_ = false;
}

}  // namespace etcdmon::collect
