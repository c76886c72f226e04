#include "backup/changes/spool.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace etcdmon::backup {

namespace {

constexpr std::size_t kMaxKnownLeases = 200'000;
constexpr std::size_t kMarkDigits = 16;
// Anyone who can list the files could test guesses of a secret value against a longer hash.
constexpr std::size_t kEncryptedMarkDigits = 4;

std::size_t mark_digits(bool is_encrypted, bool is_late) {
  if (is_encrypted) return kEncryptedMarkDigits + (is_late ? 1 : 0);
  return kMarkDigits - (is_late ? 1 : 0);
}

}  // namespace

bool Spool::add(const Chain& chain, const snapshot::RevisionStamp& stamp,
                std::span<const snapshot::KeyEntry> changes, std::string_view mark, SteadyTime now,
                bool is_late) {
  if (!open_) {
    open_.emplace(Draft{
        .writer = snapshot::SegmentWriter({.cluster = chain.cluster, .chain = to_string(chain)}),
        .name = {.chain = chain, .first = stamp.revision, .is_encrypted = options_.is_encrypted},
        .since = now});
  }
  if (!open_->writer.add_revision(stamp, changes)) {
    if (!open_->writer.has_revisions()) open_.reset();
    return false;
  }
  open_->name.last = stamp.revision;
  open_->name.mark = mark.substr(0, mark_digits(options_.is_encrypted, is_late));
  for (const auto& change : changes) {
    if (change.lease == 0 || !open_->leases.insert(change.lease).second) continue;
    if (!ttls_.contains(change.lease) && unknown_.size() < kMaxKnownLeases)
      unknown_.insert(change.lease);
  }
  return true;
}

std::optional<SteadyTime> Spool::open_since() const {
  return open_ ? std::optional(open_->since) : std::nullopt;
}

void Spool::close(WallTime until, SteadyTime now) {
  if (!open_) return;
  open_->name.until = std::chrono::floor<std::chrono::milliseconds>(until);
  open_->since = now;
  bytes_ += open_->writer.size();
  closed_.push_back(*std::move(open_));
  open_.reset();
  // Compressed, it takes less of the limit while the storage hangs.
  std::ignore = front(now);
}

std::optional<std::int64_t> Spool::unknown_lease() const {
  return unknown_.empty() ? std::nullopt : std::optional(*unknown_.begin());
}

void Spool::set_lease(const snapshot::SegmentLease& lease) {
  unknown_.erase(lease.id);
  ttls_[lease.id] = lease.ttl_seconds;
}

void Spool::finish(Draft draft) {
  bytes_ -= draft.writer.size();
  draft.leases.merge(postponed_);
  postponed_.clear();
  for (const auto id : draft.leases) {
    const auto known = ttls_.find(id);
    // Without room for the record, a restore uses kUnknownLeaseSeconds.
    if (known != ttls_.end()) std::ignore = draft.writer.add_lease({id, known->second});
    if (unknown_.contains(id)) postponed_.insert(id);
  }
  if (ttls_.size() > kMaxKnownLeases && closed_.empty()) {
    std::erase_if(ttls_, [this](const auto& lease) {
      return !open_ || !open_->leases.contains(lease.first);
    });
  }
  finished_.push_back({.name = std::move(draft.name), .bytes = std::move(draft.writer).finish()});
  bytes_ += finished_.back().bytes.size();
}

const FinishedSegment* Spool::front(SteadyTime now) {
  while (!closed_.empty()) {
    const bool is_waiting =
        now - closed_.front().since < kLeaseWait &&
        std::ranges::any_of(
            closed_.front().leases, [this](auto id) { return unknown_.contains(id); });
    if (is_waiting) break;
    auto draft = std::move(closed_.front());
    closed_.pop_front();
    finish(std::move(draft));
  }
  return finished_.empty() ? nullptr : &finished_.front();
}

const std::deque<FinishedSegment>& Spool::finish_all() {
  for (; !closed_.empty(); closed_.pop_front()) finish(std::move(closed_.front()));
  return finished_;
}

SegmentName Spool::adopt(FinishedSegment segment) {
  auto& name = segment.name;
  if (options_.is_encrypted && !std::exchange(name.is_encrypted, true))
    name.mark = name.mark.substr(0, mark_digits(true, name.is_late()));
  bytes_ += segment.bytes.size();
  return finished_.emplace_back(std::move(segment)).name;
}

void Spool::pop() {
  bytes_ -= finished_.front().bytes.size();
  finished_.pop_front();
}

}  // namespace etcdmon::backup
