#include "recovery/notices/key_counts.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "model/counters.hpp"
#include "model/member_position.hpp"

namespace etcdmon::recovery {

namespace {

constexpr std::chrono::minutes kSudden{2};
// Within this time, small falls do not make the monitor read the keys again.
constexpr std::chrono::hours kLastingKeysKnownFor{1};

// A metrics page may contain any number.
std::int64_t as_count(std::optional<double> value) {
  return value > 0 && value < 9e18 ? static_cast<std::int64_t>(*value) : 0;
}

// A follower may lag, and counts from zero while it applies a snapshot.
std::optional<std::size_t> counted_member(const model::Observation& seen,
                                          const std::vector<model::MemberView>& members) {
  std::optional<std::size_t> chosen;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& facts = seen.members[i];
    const auto position = model::position_of(facts);
    if (!position || !facts.metrics || facts.missed > 0 || !position->has_leader ||
        facts.metrics->snapshot_apply_inflight == true ||
        !members[i].values.get(model::Metric::kKeys))
      continue;
    if (position->is_leader) return i;
    if (!chosen) chosen = i;
  }
  return chosen;
}

bool started_around(std::optional<double> started, WallTime since) {
  constexpr double kClockSkew = 60;
  return started > std::chrono::duration<double>(since.time_since_epoch()).count() - kClockSkew;
}

// A user who may not read all keys may not list the leases either, and depends on them most.
std::optional<double> leases_of(const model::MemberView& member) {
  if (const auto leases = member.values.get(model::Metric::kLeases)) return leases;
  if (member.counters && member.counters->least_leases >= 0) return member.counters->least_leases;
  return std::nullopt;
}

}  // namespace

double Fall::percent(std::int64_t deleted) const {
  return backup::deleted_percent({.lasting = lasting.value_or(baseline),
                                  .deleted = deleted,
                                  .baseline = baseline,
                                  .left = to.keys});
}

bool Fall::may_exceed(double limit) const {
  if (lasting) return percent(keys()) > limit;
  // All other keys may be Events, or have a lease.
  const auto missing = std::min(keys(), baseline - to.keys);
  return missing >= (from.keys <= kKeysOfSmallCluster ? backup::kFewestOfAllKeys : kFewestKeys);
}

bool KeyCounts::add(const model::Observation& seen, const std::vector<model::MemberView>& members) {
  const auto index = counted_member(seen, members);
  if (!index) return false;
  const auto& facts = seen.members[*index];
  const auto& page = *facts.metrics;
  const auto position = *model::position_of(facts);
  const auto earlier = std::exchange(revision_, position.revision);
  is_of_leader_ = position.is_leader;
  if (page.at <= scraped_at_) return false;
  if (!counts_.empty()) {
    // A restore may raise the revision and keep the cluster ID, but it restarts every member.
    const bool restarted = facts.entry.id == member_
                               ? page.process_start_time != member_started_
                               : started_around(page.process_start_time, counts_.back().at.wall);
    if (restarted || revision_ < counts_.back().revision) {
      counts_.clear();
      lasting_.reset();
    }
  }
  scraped_at_ = page.at;
  member_ = facts.entry.id;
  member_started_ = page.process_start_time;
  compact_revision_ = as_count(page.compact_revision);
  const auto& values = members[*index].values;
  const KeyCount count{
      .at = seen.at,
      .keys = as_count(values.get(model::Metric::kKeys)),
      .revision =
          std::max(compact_revision_, counts_.empty() || position.is_scraped ? revision_ : earlier),
      .leases = leases_of(members[*index])};
  has_fallen_ = count.keys < keys();
  while (counts_.size() > 1 &&
         count.at.steady - counts_[0].at.steady > kSudden + backup::kBaselineOver)
    counts_.erase(counts_.begin());
  if (!counts_.empty() && counts_.back().keys == count.keys) counts_.pop_back();
  counts_.push_back(count);
  return true;
}

std::optional<Fall> KeyCounts::fall() const {
  if (!has_fallen_ || counts_.size() < 2) return std::nullopt;
  const auto& newest = counts_.back();
  auto peak = counts_.rbegin() + 1;
  for (auto each = peak; each != counts_.rend(); ++each)
    if (newest.at.steady - each->at.steady <= kSudden && each->keys > peak->keys) peak = each;
  Fall found{.from = *peak, .to = newest, .baseline = peak->keys};
  for (auto each = peak; each != counts_.rend(); ++each)
    if (peak->at.steady - each->at.steady <= backup::kBaselineOver)
      found.baseline = std::min(found.baseline, each->keys);
  // The keys before a compaction cannot be read, so nothing could be named or offered for undo.
  // If only a surplus over the baseline has gone until then, the fall begins after it.
  const auto is_readable = [this](const KeyCount& count) {
    return count.revision >= compact_revision_;
  };
  const auto readable = std::find_if(peak.base() - 1, counts_.end() - 1, is_readable);
  if (readable != counts_.end() - 1 && readable->keys >= found.baseline) found.from = *readable;
  if (newest.at.steady - accepted_at_ < kLastingKeysKnownFor) found.lasting = lasting_;
  return found.may_exceed(0) ? std::optional(found) : std::nullopt;
}

void KeyCounts::accept(const Fall& fall, std::int64_t deleted, double limit) {
  accepted_at_ = fall.to.at.steady;
  lasting_ = fall.lasting;
  if (!fall.may_exceed(limit)) return;
  if (lasting_) *lasting_ -= deleted;
  if (!counts_.empty()) counts_.erase(counts_.begin(), counts_.end() - 1);
}

}  // namespace etcdmon::recovery
