#include "recovery/undo/burst_search.hpp"

#include <algorithm>
#include <deque>

namespace etcdmon::recovery {

namespace {

constexpr std::chrono::hours kListedAtOnce{1};
// Longer than the time between two status reports of a node.
constexpr std::chrono::minutes kContextOfBursts{10};
// Each takes about 150 bytes.
constexpr std::size_t kMaxHeldChanges = 300'000;

/// Decides when the search has gone far enough back to list what it has passed.
class BurstSearcher {
 public:
  using Listener = std::function<bool(const std::vector<Burst>&)>;

  BurstSearcher(const KeyTarget& target, const Period& period, const Listener& on_bursts)
      : finder_(target), period_(period), on_bursts_(on_bursts) {}

  Result<BurstSearchEnd> run(HistoryReader& reader, KeySet keys) {
    ETCDMON_TRY(const auto revisions, revisions_around(reader, period_));
    const auto add = [this](const snapshot::KeyEntry& entry,
                            const std::optional<ChangeTime>& time) { finder_.add(entry, time); };
    bool goes_on = true;
    std::optional<WallTime> oldest;
    const auto on_reached = [&](std::int64_t revision, std::optional<WallTime> time) {
      oldest = time;
      goes_on = !time || list_if_due({revision, *time});
      return goes_on;
    };
    ETCDMON_TRY(auto reached,
                reader.search_backwards({std::move(keys), revisions, add, on_reached}));
    if (goes_on) {
      list_since(0);
      end_.revision = reached.revision;
      end_.time = oldest;
    }
    end_.has_older = !goes_on || revisions.first > 0;
    std::erase_if(reached.gaps, [this](RevisionRange gap) { return gap.last < end_.revision; });
    end_.gaps = std::move(reached.gaps);
    end_.routine = finder_.routine();
    return end_;
  }

 private:
  struct Place {
    std::int64_t revision = 0;
    WallTime time{};
  };

  bool list_since(std::int64_t revision) {
    auto bursts = finder_.take_since(revision);
    std::erase_if(bursts, [this](const Burst& each) {
      std::optional<ChangeTime> time;
      if (each.began && each.ended) time = {each.began->earliest, each.ended->latest};
      return !period_.overlaps({each.first, each.last}, time);
    });
    end_.bursts += bursts.size();
    return bursts.empty() || on_bursts_(bursts);
  }

  // False: the search is over.
  bool list_if_due(Place reached) {
    if (!newest_) newest_ = reached.time;
    passed_.push_back(reached);
    // Only the oldest place with enough context behind it matters.
    while (passed_.size() > 1 && passed_[1].time - reached.time >= kContextOfBursts)
      passed_.pop_front();
    auto place = passed_.front();
    const bool has_context = place.time - reached.time >= kContextOfBursts;
    if (finder_.size() > kMaxHeldChanges) {
      if (!has_context) place = passed_[passed_.size() - std::min<std::size_t>(2, passed_.size())];
    } else if (!has_context || end_.time.value_or(*newest_) - place.time < kListedAtOnce) {
      return true;
    }
    std::erase_if(passed_, [&place](const Place& each) { return each.revision > place.revision; });
    end_.revision = place.revision;
    end_.time = place.time;
    if (!list_since(place.revision)) return false;
    return period_.from || end_.bursts == 0 || *newest_ - place.time < kListedAtOnce;
  }

  BurstFinder finder_;
  const Period& period_;
  const Listener& on_bursts_;
  std::optional<WallTime> newest_;
  std::deque<Place> passed_;  ///< the newest first
  BurstSearchEnd end_;
};

}  // namespace

backup::PointInTime Period::before() const {
  // The change log has microseconds.
  if (from->time) return {.time = *from->time - std::chrono::microseconds(1)};
  return {.revision = std::max<std::int64_t>(1, from->revision - 1)};
}

bool Period::overlaps(RevisionRange revisions, const std::optional<ChangeTime>& time) const {
  const bool is_before =
      from && (from->time ? time && time->latest < *from->time : revisions.last < from->revision);
  const bool is_after =
      to && (to->time ? time && time->earliest > *to->time : revisions.first > to->revision);
  return !is_before && !is_after;
}

Result<RevisionRange> revisions_around(HistoryReader& reader, const Period& period) {
  ETCDMON_TRY(const auto* const log, reader.change_log());
  auto revisions = kAllRevisions;
  if (log == nullptr) return revisions;
  if (period.from) revisions.first = log->around(*period.from, kContextOfBursts).first;
  if (period.to) revisions.last = log->around(*period.to, kContextOfBursts).last;
  return revisions;
}

Result<BurstSearchEnd> search_bursts(
    HistoryReader& reader, const KeyTarget& target, const Period& period,
    const std::function<bool(const std::vector<Burst>&)>& on_bursts) {
  return BurstSearcher(target, period, on_bursts).run(reader, target.keys());
}

}  // namespace etcdmon::recovery
