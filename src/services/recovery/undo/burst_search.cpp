#include "recovery/undo/burst_search.hpp"

#include <algorithm>
#include <charconv>
#include <deque>

#include <fmt/format.h>

#include "base/moment.hpp"

namespace etcdmon::recovery {

namespace {

constexpr std::chrono::hours kListedAtOnce{1};
// Each takes about 150 bytes.
constexpr std::size_t kMaxHeldChanges = 300'000;

Result<SharedDatabase> read_stored_state(HistoryReader& reader, std::int64_t revision) {
  const Need need{.kind = Need::Kind::kState, .revisions = {revision, revision}};
  ETCDMON_TRY(const auto read, reader.read_files(need));
  return read.state;
}

// The revisions of `period`, and at least some minutes on both sides.
Result<RevisionRange> revisions_around(HistoryReader& reader, const Period& period) {
  Need need{.kind = Need::Kind::kCoverage};
  for (const auto& end : {period.from, period.to})
    if (end && end->time) need.exact_times_until = *end->time;
  if (const auto listed = reader.read_files(need); !listed) return listed.error();
  const auto stored = reader.inventory().stored;
  auto revisions = kAllRevisions;
  if (period.from) revisions.first = stored.around(*period.from, kContextOfBursts).first;
  if (period.to) revisions.last = stored.around(*period.to, kContextOfBursts).last;
  return revisions;
}

// nullopt: the keys are the same on both sides, or one side is not stored.
Result<std::optional<Burst>> burst_in_gap(HistoryReader& reader, const KeyTarget& target,
                                          RevisionRange gap) {
  // A compaction may have taken the state at the end of the gap too.
  const auto end = reader.inventory().first_state_from(gap.last);
  if (end == 0) return std::nullopt;
  const auto before = read_stored_state(reader, gap.first - 1);
  const auto after = before ? read_stored_state(reader, end) : before;
  if (!after && after.error().code != ErrorCode::kOutOfRange) return after.error();
  if (!after) return std::nullopt;
  return BurstFinder::between((*before)->log, (*after)->log, target);
}

// A restored cluster has the last changes from before the restore too, but not their exact times.
void cut_at_restore(const HistoryReader& reader, BurstFinder& finder) {
  const auto* const log = reader.change_log();
  if (log == nullptr) return;
  const auto own = log->stretches();
  const backup::Stretch* before = nullptr;
  for (const auto& each : log->catalogue().coverage().stretches) {
    if (!own.empty() && &each == own.front()) break;
    before = &each;
  }
  if (before == nullptr) return;
  std::vector<std::int64_t> compactions;
  const auto history = reader.history();
  for (const auto& part : history->parts) compactions.push_back(part.file->log.compact_revision());
  const auto first_seen = own.empty() ? kAllRevisions.last : own.front()->first;
  for (const auto revision : possible_restore_points(*before, first_seen, compactions))
    finder.cut_after(revision);
}

/// Decides when the search has gone far enough back to list what it has passed.
class BurstSearcher {
 public:
  using Listener = std::function<bool(const std::vector<Burst>&)>;

  /// Lists the bursts that overlap `period`, and cuts them at the ends of `limits`.
  BurstSearcher(const KeyTarget& target, const Period& period, const Period& limits,
                const Listener& on_bursts)
      : target_(target), finder_(target), period_(period), limits_(limits), on_bursts_(on_bursts) {}

  Result<BurstSearchEnd> run(HistoryReader& reader) {
    ETCDMON_TRY(const auto revisions, revisions_around(reader, period_));
    cut_at_restore(reader, finder_);
    const auto add = [this](const snapshot::KeyEntry& entry,
                            const std::optional<ChangeTime>& time) {
      finder_.add(entry, time, limits_.place(entry.revision, time));
    };
    bool goes_on = true;
    std::optional<WallTime> oldest;
    const auto on_reached = [&](std::int64_t revision, std::optional<WallTime> time) {
      oldest = time;
      goes_on = !time || list_if_due({revision, *time});
      return goes_on;
    };
    const auto on_gap = [&](RevisionRange gap, std::optional<WallTime> began) -> Result<void> {
      ETCDMON_TRY(auto burst, burst_in_gap(reader, target_, gap));
      if (!burst) return {};
      if (began)
        burst->began = {*began, std::max(*began, oldest.value_or(SystemClock{}.now().wall))};
      burst->ended = burst->began;
      in_gaps_.push_back(*std::move(burst));
      return {};
    };
    ETCDMON_TRY(auto reached,
                reader.search_backwards({target_.keys(), revisions, add, on_reached, on_gap}));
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
    for (; !in_gaps_.empty() && in_gaps_.front().last >= revision; in_gaps_.pop_front())
      bursts.push_back(std::move(in_gaps_.front()));
    std::ranges::stable_sort(bursts, std::greater(), &Burst::first);
    std::erase_if(bursts, [this](const Burst& each) {
      std::optional<ChangeTime> time;
      if (each.began && each.ended) time = {each.began->earliest, each.ended->latest};
      return each.placement == Placement::kOutside ||
             !period_.overlaps({each.first, each.last}, time);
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

  const KeyTarget& target_;
  BurstFinder finder_;
  std::deque<Burst> in_gaps_;  ///< not listed yet, the newest first
  const Period& period_;
  Period limits_;
  const Listener& on_bursts_;
  std::optional<WallTime> newest_;
  std::deque<Place> passed_;  ///< the newest first
  BurstSearchEnd end_;
};

}  // namespace

Result<backup::PointInTime> parse_point_in_time(std::string_view text, WallTime now) {
  backup::PointInTime point;
  const auto* const end = text.data() + text.size();
  if (text.starts_with('r') && std::from_chars(text.data() + 1, end, point.revision).ptr == end &&
      point.revision > 0)
    return point;
  const auto time = parse_moment(text, now);
  if (time) return backup::PointInTime{.time = *time};
  if (text.empty() || text.find_first_not_of("0123456789") != std::string_view::npos)
    return time.error();
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("\"{0}\" is not a time; for a revision, write r{0}", text)};
}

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

Placement Period::place(std::int64_t revision, const std::optional<ChangeTime>& time) const {
  if (!overlaps({revision, revision}, time)) return Placement::kOutside;
  const bool may_be_before = from && from->time && (!time || time->earliest < *from->time);
  const bool may_be_after = to && to->time && (!time || time->latest > *to->time);
  return may_be_before || may_be_after ? Placement::kUncertain : Placement::kInside;
}

std::set<std::int64_t> possible_restore_points(const backup::Stretch& before,
                                               std::int64_t first_seen,
                                               const std::vector<std::int64_t>& compactions) {
  // Clients may have written before the monitor saw the restored cluster.
  const auto latest = std::min(before.last, first_seen);
  std::set<std::int64_t> points{latest};
  if (const auto* const base = before.base_of(latest)) points.insert(base->revision);
  // A snapshot from the change log is compacted up to the revision before its last one.
  for (const auto compacted : compactions)
    if (compacted > 0 && compacted < latest) points.insert(compacted + 1);
  return points;
}

Result<BurstSearchEnd> search_bursts(
    HistoryReader& reader, const KeyTarget& target, const Period& period,
    const std::function<bool(const std::vector<Burst>&)>& on_bursts) {
  return BurstSearcher(target, period, period, on_bursts).run(reader);
}

Result<std::optional<Burst>> find_burst_across(HistoryReader& reader, const KeyTarget& target,
                                               std::int64_t revision) {
  std::optional<Burst> largest;
  const Period around{.from = backup::PointInTime{.revision = revision},
                      .to = backup::PointInTime{.revision = revision}};
  const BurstSearcher::Listener keep_largest = [&](const std::vector<Burst>& bursts) {
    for (const auto& each : bursts)
      if (each.last > revision && (!largest || each.keys() > largest->keys())) largest = each;
    return true;
  };
  const auto done = BurstSearcher(target, around, {}, keep_largest).run(reader);
  if (!done) return done.error();
  return largest;
}

}  // namespace etcdmon::recovery
