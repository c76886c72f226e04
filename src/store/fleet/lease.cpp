#include "store/fleet/lease.hpp"

#include <algorithm>

namespace etcdmon::store {

namespace {

// Two failed reads in a row: after an outage of PostgreSQL, the owner must have time to write
// first.
constexpr auto kLongestGap = 2 * LeaseTimes::kAnswerWithin + LeaseTimes::kRenewEvery;

bool contains(const std::vector<std::string>& holders, const std::string& holder) {
  return std::ranges::find(holders, holder) != holders.end();
}

}  // namespace

OwnerWatch::Finding OwnerWatch::add(const OwnerRow& row, SteadyTime asked, std::int64_t changed) {
  // A fork only wins if no other monitor has continued from the same state.
  if (changed > local_.beat || (seen_ && *seen_ != row)) local_.is_fork = false;
  const bool is_same = seen_ && *seen_ == row && asked - read_at_ <= kLongestGap;
  same_ = is_same ? same_ + 1 : 1;
  older_ = row.beat < local_.beat ? older_ + 1 : 0;
  // The beat may have caught up after a failover, so it says nothing about another holder's rows.
  const bool continues = seen_ && seen_->holder == row.holder && seen_->beat <= row.beat;
  const bool missed_deletions = copied_beat_ > 0 && row.beat - copied_beat_ >= kKeptBeats;
  if (!continues || missed_deletions) {
    ++generation_;
    copied_beat_ = 0;
  }
  if (!seen_ || *seen_ != row) changed_at_ = asked;
  seen_ = row;
  read_at_ = asked;
  return judge(row);
}

OwnerWatch::Finding OwnerWatch::judge(const OwnerRow& row) const {
  const bool has_failed = same_ >= LeaseTimes::kReadsUntilFailed;
  if (row.beat == 0) {
    // Only a monitor with an older state.db may come first, so slow reads do not prolong the wait.
    const bool has_waited =
        read_at_ - changed_at_ >= (LeaseTimes::kReadsUntilFailed - 1) * LeaseTimes::kRenewEvery;
    const bool is_first = local_.is_older_than_fleet || !local_.holders.empty() || has_failed ||
                          (local_.beat == 0 && has_waited);
    return is_first ? Finding::kIsNewest : Finding::kWorks;
  }
  if (contains(local_.holders, row.holder))
    return local_.yields && same_ < 2 * LeaseTimes::kReadsUntilFailed ? Finding::kYields
                                                                      : Finding::kIsNewest;
  if (row.holder == holder_) return Finding::kIsOwner;
  // A standby leaves the owner, whose state is at least as new, the time to notice it too.
  if (older_ > 0) {
    const bool has_waited = !local_.holders.empty() || older_ >= LeaseTimes::kReadsUntilFailed;
    return has_waited ? Finding::kIsNewest : Finding::kIsBehind;
  }
  const bool is_free = row.released || has_failed;
  if (local_.is_fork || (row.is_incomplete && local_.beat > 0))
    return is_free ? Finding::kIsNewest : Finding::kIsBehind;
  return is_free ? Finding::kFailed : Finding::kWorks;
}

void OwnerWatch::set_copied(std::int64_t changed) {
  copied_beat_ = seen_ ? seen_->beat : 0;
  local_ = {.beat = changed};
}

void OwnerWatch::claim() {
  stop_yielding();
  if (!contains(local_.holders, holder_)) local_.holders.push_back(holder_);
}

void HeldLease::on_accepted(const OwnerRow& row, SteadyTime asked, bool is_change) {
  if (is_change) changed_ = row.beat;
  row_ = row;
  confirmed_ = asked;
  failing_since_.reset();
}

HeldLease::Refusal HeldLease::on_refused(const OwnerRow& found) {
  failing_since_.reset();
  if (holders_.empty()) return Refusal::kReplaced;
  if (found.beat < changed_) return Refusal::kWritesLost;
  if (found.holder == row_.holder && found.beat >= row_.beat && !found.released) {
    row_ = found;
    changed_ = found.beat;
    return Refusal::kReplyLost;
  }
  // A missing row: the database was replaced by an empty one.
  const bool is_own = found.beat == 0 || contains(holders_, found.holder);
  return is_own ? Refusal::kWritesLost : Refusal::kReplaced;
}

void HeldLease::on_failed(SteadyTime asked, SteadyTime now) {
  if (!failing_since_) failing_since_ = asked;
  last_failed_ = now;
}

bool HeldLease::is_unavailable(SteadyTime now) const {
  // After a pause of this process, an old failure proves nothing.
  return failing_since_ && now - *failing_since_ >= LeaseTimes::kAnswerWithin &&
         now - last_failed_ <= kLongestGap;
}

}  // namespace etcdmon::store
