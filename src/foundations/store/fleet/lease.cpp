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

OwnerWatch::Finding OwnerWatch::add(const OwnerRow& row, SteadyTime asked) {
  const bool is_same = seen_ && *seen_ == row && asked - read_at_ <= kLongestGap;
  same_ = is_same ? same_ + 1 : 1;
  // The beat may have caught up after a failover, so it says nothing about another holder's rows.
  const bool continues = seen_ && seen_->holder == row.holder && seen_->beat <= row.beat;
  const bool missed_deletions = copied_beat_ > 0 && row.beat - copied_beat_ >= kKeptBeats;
  if (!continues || missed_deletions) {
    ++generation_;
    copied_beat_ = 0;
  }
  if (!seen_ || *seen_ != row) {
    changed_at_ = asked;
    went_back_ = seen_ && row.beat < seen_->beat;
  }
  seen_ = row;
  read_at_ = asked;
  return judge(row);
}

OwnerWatch::Finding OwnerWatch::judge(const OwnerRow& row) const {
  if (row.beat == 0) {
    // Only a monitor with an older state.db may come first, so slow reads do not prolong the wait.
    const bool has_waited =
        read_at_ - changed_at_ >= (LeaseTimes::kReadsUntilFailed - 1) * LeaseTimes::kRenewEvery;
    const bool is_first = local_.is_older_than_fleet || !local_.holders.empty() || has_waited;
    return is_first ? Finding::kResumes : Finding::kWorks;
  }
  if (contains(local_.holders, row.holder))
    return local_.yields && same_ < 2 * LeaseTimes::kReadsUntilFailed ? Finding::kYields
                                                                      : Finding::kResumes;
  if (row.holder == holder_) return Finding::kIsOwner;
  if (same_ >= LeaseTimes::kReadsUntilFailed) return Finding::kFailed;
  if (went_back_) return Finding::kWentBack;
  return row.released ? Finding::kFailed : Finding::kWorks;
}

std::optional<HeldLease> OwnerWatch::without_database(bool can_write, SteadyTime asked,
                                                      SteadyTime now) {
  if (can_write) {
    unavailable_since_.reset();
    return std::nullopt;
  }
  if (!unavailable_since_) unavailable_since_ = asked;
  const bool was_owner = !local_.holders.empty();
  const auto wait =
      was_owner || local_.is_fork ? LeaseTimes::kContinueAfter : LeaseTimes::kWatchAfter;
  if (now - *unavailable_since_ < wait) return std::nullopt;
  HeldLease lease({.holder = was_owner ? local_.holders.back() : holder_}, local_.holders,
                  SteadyTime{});
  lease.on_failed(*unavailable_since_, now);
  return lease;
}

void OwnerWatch::set_copied() {
  copied_beat_ = seen_ ? seen_->beat : 0;
  local_ = {};
}

void OwnerWatch::claim() {
  stop_yielding();
  if (!contains(local_.holders, holder_)) local_.holders.push_back(holder_);
}

bool HeldLease::was_holder(const std::string& holder) const {
  return contains(holders_, holder);
}

void HeldLease::on_accepted(const OwnerRow& row, SteadyTime asked) {
  row_ = row;
  confirmed_ = asked;
  failing_since_.reset();
}

HeldLease::Refusal HeldLease::on_refused(const OwnerRow& found) {
  failing_since_.reset();
  if (holders_.empty()) return Refusal::kReplaced;
  if (found.beat < row_.beat) return Refusal::kWritesLost;
  if (found.holder == row_.holder && !found.released) {
    row_ = found;
    return Refusal::kReplyLost;
  }
  // A missing row: the database was replaced by an empty one.
  const bool is_own = found.beat == 0 || was_holder(found.holder);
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
