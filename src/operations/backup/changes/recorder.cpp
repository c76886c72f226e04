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
// A shorter delay does not get a segment of its own, so only its revisions are marked.
constexpr std::chrono::seconds kShortestLateSpan{1};
// An empty cluster is at revision 1, which has no changes.
constexpr std::int64_t kFirstChange = 2;

std::string mark_of(std::span<const snapshot::KeyEntry> changes) {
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

std::size_t bytes_of(std::span<const snapshot::KeyEntry> changes) {
  std::size_t bytes = 0;
  for (const auto& change : changes) bytes += change.key.size() + change.value.size();
  return bytes;
}

}  // namespace

Recorder::Recorder(Spool& spool, const std::optional<SegmentName>& last, const BacklogBasis& basis)
    : spool_(spool), backlog_(basis) {
  if (last) resume_after(*last);
}

void Recorder::resume_after(const SegmentName& last) {
  chain_ = last.chain;
  position_ = origin_ = last.last;
  mark_ = last.mark;
  until_ = last.until;
  watch_.expected = Expected::kRepetition;
}

std::optional<ChainCause> Recorder::why_not_continued(const ClusterHead& head, bool has_compacted,
                                                      const Now& now) const {
  if (!chain_) return ChainCause::kStart;
  if (head.id != chain_->cluster || head.revision < position_) return ChainCause::kRestored;
  if (end_) return end_;
  if (chain_->began > now.wall + kLongestPause || is_from_future(until_, now.wall))
    return ChainCause::kClock;
  if (backlog_.is_too_large(head.revision - position_, head.size))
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
  failures_.broken_at.reset();
  backlog_.restart(head.size);
}

std::int64_t Recorder::connect(const ClusterHead& head, bool has_compacted, const Now& now) {
  if (const auto last = std::exchange(joined_, std::nullopt)) {
    close_segment(now.steady);
    end_.reset();
    resume_after(*last);
  }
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
  backlog_.measure(head.size, position_);
  const bool skips_head = mark_.empty() && failures_.avoids_past;
  return std::max(position_ + (skips_head ? 1 : 0), kFirstChange);
}

void Recorder::end_chain(ChainCause cause) {
  const bool is_overdue = cause == ChainCause::kCompacted || cause == ChainCause::kBehind;
  if (!end_) end_ = is_overdue && watch_.is_held_up ? ChainCause::kStorage : cause;
  confirmation_.reset();
  // The newest revision may be the costly one.
  if (cause == ChainCause::kBehind) failures_.avoids_past = true;
}

bool Recorder::may_lack_deletions(const ChangeBatch& batch) const {
  const auto first = batch.changes.front().revision;
  // A repetition is compared, and the backup of a new chain has the first revision.
  if (first <= position_) return false;
  return first < batch.member_revision || first <= watch_.late_until;
}

bool Recorder::add(const ChangeBatch& batch, const Now& now) {
  // Otherwise each later segment would claim to be complete up to that future time.
  if (is_from_future(until_, now.wall)) end_chain(ChainCause::kClock);
  if (end_ || joined_) return false;
  note_running(now.steady);
  if (batch.changes.front().revision < batch.member_revision)
    watch_.late_until = std::max(watch_.late_until, batch.member_revision);
  auto arrival = now;
  for (std::span rest(batch.changes); !rest.empty();) {
    const auto next = std::ranges::find_if(
        rest, [&rest](const auto& change) { return change.revision != rest.front().revision; });
    if (!add_revision({rest.begin(), next}, arrival)) return false;
    rest = {next, rest.end()};
    // Each revision with an exact time gets one of its own, so that the time can select it.
    if (position_ > watch_.late_until) arrival.wall += std::chrono::microseconds(1);
  }
  if (backlog_.is_too_large(batch.member_revision - position_)) end_chain(ChainCause::kBehind);
  return !end_;
}

void Recorder::measure(const DatabaseSize& size) {
  if (needs_size() && backlog_.is_too_large(size.revision - position_, size))
    end_chain(ChainCause::kBehind);
  watch_.was_paused = false;
  backlog_.measure(size, position_);
}

bool Recorder::add_revision(std::span<const snapshot::KeyEntry> changes, const Now& now) {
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
    const bool follows = is_beginning || revision == position_ + 1;
    if (!follows || !spool_.add(*chain_, stamp, changes, mark, now.steady,
                                sort_by_lateness(stamp, now.steady))) {
      end_chain(ChainCause::kSkipped);
      // It is too large, and would be so again.
      failures_.avoids_past = follows;
      return false;
    }
    failures_.avoids_past = false;
    if (!is_beginning) backlog_.add(revision, changes.size(), bytes_of(changes));
    if (!stamp.is_late) until_ = std::max(until_, now.wall);
  }
  // The first segment of a chain is closed at once, so that a restart can continue the chain.
  const bool is_first = mark_.empty();
  watch_.expected = Expected::kNext;
  position_ = revision;
  mark_ = std::move(mark);
  apply_confirmation();
  if (is_caught_up()) {
    watch_.is_held_up = false;
    failures_ = {};
  }
  close_late_segment(now.wall, now.steady);
  if (is_first || spool_.is_segment_full()) close_segment(now.steady);
  return true;
}

bool Recorder::sort_by_lateness(const snapshot::RevisionStamp& stamp, SteadyTime now) {
  const bool is_late = stamp.is_late && !mark_.empty() &&
                       (spool_.is_open_late() || stamp.time - until_ > kShortestLateSpan);
  if (is_late != spool_.is_open_late()) close_segment(now);
  return is_late;
}

void Recorder::close_late_segment(WallTime caught_up_at, SteadyTime now) {
  if (!spool_.is_open_late() || !is_caught_up() || watch_.is_in_doubt) return;
  until_ = std::max(until_, caught_up_at);
  close_segment(now);
}

void Recorder::note_silence() {
  if (!is_verified() && watch_.has_compacted) end_chain(ChainCause::kCompacted);
}

void Recorder::note_broken_watch() {
  if (std::exchange(failures_.broken_at, position_) == position_) end_chain(ChainCause::kBehind);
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
  close_late_segment(head.at, running_at_);
}

void Recorder::apply_confirmation() {
  if (!confirmation_ || !is_verified() || position_ < confirmation_->revision) return;
  until_ = std::max(until_, confirmation_->at);
  confirmation_.reset();
}

void Recorder::note_running(SteadyTime now) {
  if (now - std::exchange(running_at_, now) > kLongestPause)
    watch_.is_in_doubt = watch_.was_paused = true;
  if (watch_.read_since && now - *watch_.read_since > kLongestRead) watch_.is_in_doubt = true;
}

void Recorder::close_segment(SteadyTime now) {
  spool_.close(until_, now);
}

}  // namespace etcdmon::backup
