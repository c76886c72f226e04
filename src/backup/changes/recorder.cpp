#include "backup/changes/recorder.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "backup/record.hpp"
#include "base/digest.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::chrono::seconds kLongestPause{3};
constexpr std::chrono::seconds kLongestRead{1};
// An empty cluster is at revision 1, which has no changes.
constexpr std::int64_t kFirstChange = 2;

std::string mark_of(const std::vector<WatchedChange>& changes) {
  std::string all;
  for (const auto& change : changes) {
    fmt::format_to(std::back_inserter(all), "{} {} {} {} {} {} {}\n", change.revision,
                   change.is_deletion, change.create_revision, change.version, change.lease,
                   change.key.size(), change.value.size());
    all += change.key;
    all += change.value;
  }
  return sha256_hex(all);
}

std::vector<snapshot::KeyEntry> entries_of(const std::vector<WatchedChange>& changes) {
  std::vector<snapshot::KeyEntry> entries;
  entries.reserve(changes.size());
  for (const auto& change : changes) {
    entries.push_back({.key = change.key,
                       .value = change.value,
                       .revision = change.revision,
                       .create_revision = change.create_revision,
                       .version = change.version,
                       .lease = change.lease,
                       .is_deletion = change.is_deletion});
  }
  return entries;
}

}  // namespace

Recorder::Recorder(Spool& spool, const std::optional<SegmentName>& last) : spool_(spool) {
  if (!last) return;
  chain_ = last->chain;
  position_ = origin_ = last->last;
  mark_ = last->mark;
  until_ = last->until;
  watch_.expected = Expected::kRepetition;
}

std::optional<ChainCause> Recorder::why_not_continued(const ClusterHead& head, bool has_compacted,
                                                      const Now& now) const {
  if (!chain_) return ChainCause::kStart;
  if (head.id != chain_->cluster || head.revision < position_) return ChainCause::kRestored;
  if (end_) return end_;
  if (chain_->began > now.wall + kLongestPause || is_from_future(until_, now.wall))
    return ChainCause::kClock;
  if (head.revision - position_ > kMaxBacklog)
    return has_compacted ? ChainCause::kCompacted : ChainCause::kBehind;
  // Without a revision to compare, the cluster may have been restored meanwhile.
  if (mark_.empty() && position_ >= kFirstChange && head.revision != position_)
    return chain_->cause;
  return std::nullopt;
}

void Recorder::begin_chain(const ClusterHead& head) {
  chain_ = Chain{.number = chain_ ? chain_->number + 1 : 1,
                 .began = std::chrono::floor<std::chrono::milliseconds>(head.at),
                 .cluster = head.id,
                 .cause = *end_};
  end_.reset();
  position_ = origin_ = head.revision;
  mark_.clear();
  until_ = head.at;
}

std::int64_t Recorder::connect(const ClusterHead& head, bool has_compacted, const Now& now) {
  if (const auto cause = why_not_continued(head, has_compacted, now)) {
    end_.reset();
    end_chain(*cause);
    spool_.close(until_, now.steady);
    begin_chain(head);
  }
  watch_ = {.expected = mark_.empty() ? Expected::kBeginning : Expected::kRepetition,
            .late_until = head.revision,
            .has_compacted = has_compacted,
            .is_held_up = watch_.is_held_up && head.revision > position_};
  running_at_ = now.steady;
  confirmation_ = head;
  return std::max(position_, kFirstChange);
}

void Recorder::end_chain(ChainCause cause) {
  const bool is_overdue = cause == ChainCause::kCompacted || cause == ChainCause::kBehind;
  if (!end_) end_ = is_overdue && watch_.is_held_up ? ChainCause::kStorage : cause;
  confirmation_.reset();
}

bool Recorder::may_lack_deletions(const ChangeBatch& batch) const {
  const auto first = batch.changes.front().revision;
  // A repetition is compared, and the backup of a new chain has the first revision.
  if (!watch_.unfinished.empty() || first <= position_) return false;
  return first < batch.member_revision || first <= watch_.late_until;
}

bool Recorder::add(ChangeBatch batch, const Now& now) {
  // Otherwise each later segment would claim to be complete up to that future time.
  if (is_from_future(until_, now.wall)) end_chain(ChainCause::kClock);
  if (end_) return false;
  note_running(now.steady);
  if (batch.changes.front().revision < batch.member_revision)
    watch_.late_until = std::max(watch_.late_until, batch.member_revision);
  auto& unfinished = watch_.unfinished;
  for (auto& change : batch.changes) {
    const bool begins_next = !unfinished.empty() && unfinished.front().revision != change.revision;
    if (begins_next && !finish_revision(now)) return false;
    watch_.unfinished_bytes += change.key.size() + change.value.size();
    unfinished.push_back(std::move(change));
  }
  if (!batch.is_fragment && !finish_revision(now)) return false;
  if (watch_.unfinished_bytes > snapshot::kMaxSegmentBytes) end_chain(ChainCause::kSkipped);
  if (batch.member_revision - position_ > kMaxBacklog) end_chain(ChainCause::kBehind);
  return !end_;
}

bool Recorder::finish_revision(const Now& now) {
  const auto changes = std::exchange(watch_.unfinished, {});
  watch_.unfinished_bytes = 0;
  const auto revision = changes.front().revision;
  auto mark = mark_of(changes);
  if (watch_.expected == Expected::kRepetition) {
    if (revision != position_ || !mark.starts_with(mark_)) {
      end_chain(watch_.has_compacted ? ChainCause::kCompacted : ChainCause::kRestored);
      return false;
    }
  } else {
    const bool is_beginning = watch_.expected == Expected::kBeginning && revision == position_;
    const snapshot::RevisionStamp stamp{
        .revision = revision,
        .time = now.wall,
        .is_late = watch_.is_in_doubt || revision <= watch_.late_until};
    if ((!is_beginning && revision != position_ + 1) ||
        !spool_.add(*chain_, stamp, entries_of(changes), mark, now.steady)) {
      end_chain(ChainCause::kSkipped);
      return false;
    }
    if (!stamp.is_late) until_ = std::max(until_, now.wall);
  }
  // The first segment of a chain is closed at once, so that a restart can continue the chain.
  const bool is_first = mark_.empty();
  watch_.expected = Expected::kNext;
  position_ = revision;
  mark_ = std::move(mark);
  apply_confirmation();
  if (is_caught_up()) watch_.is_held_up = false;
  if (is_first || spool_.is_segment_full()) close_segment(now.steady);
  return true;
}

void Recorder::give_up_waiting() {
  if (!is_verified() && watch_.has_compacted) end_chain(ChainCause::kCompacted);
}

void Recorder::note_read(SteadyTime now) {
  if (!watch_.read_since) watch_.read_since = now;
}

void Recorder::confirm(const ClusterHead& head) {
  if (end_ || !chain_ || head.id != chain_->cluster) return;
  watch_.read_since.reset();
  if (std::exchange(watch_.is_in_doubt, false))
    watch_.late_until = std::max(watch_.late_until, head.revision);
  confirmation_ = head;
  apply_confirmation();
}

void Recorder::apply_confirmation() {
  if (!confirmation_ || !is_verified() || position_ < confirmation_->revision) return;
  until_ = std::max(until_, confirmation_->at);
  confirmation_.reset();
}

void Recorder::note_running(SteadyTime now) {
  if (now - std::exchange(running_at_, now) > kLongestPause) watch_.is_in_doubt = true;
  if (watch_.read_since && now - *watch_.read_since > kLongestRead) watch_.is_in_doubt = true;
}

void Recorder::close_segment(SteadyTime now) {
  spool_.close(until_, now);
}

}  // namespace etcdmon::backup
