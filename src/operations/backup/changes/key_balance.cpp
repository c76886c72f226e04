#include "backup/changes/key_balance.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <unordered_map>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "backup/mass_deletion.hpp"
#include "base/units.hpp"

namespace etcdmon::backup {

namespace {

// A fall ends when the number of keys has not reached a new low for this long.
constexpr std::chrono::seconds kFallPause{30};

std::size_t hash_of_key(std::string_view key) {
  return std::hash<std::string_view>{}(key);
}

struct FoundFall {
  MassDeletion deletion{};
  std::int64_t last = 0;  // the revision at which the fewest keys were left
  Drain drain{};
};

// Follows the number of lasting keys, one revision at a time, and collects its mass deletions.
class FallFinder {
 public:
  explicit FallFinder(std::int64_t keys) : keys_(keys) {}

  void begin_revision(std::int64_t revision, WallTime time) {
    if (revision == revision_) return;
    end_revision();
    revision_ = revision;
    time_ = time;
    while (!lows_.empty() && lows_.back().keys >= keys_) lows_.pop_back();
    lows_.push_back({time, keys_});
    while (time - lows_.front().until > kBaselineOver) lows_.pop_front();
    if (keys_ < fall_.keys_before && time - lowest_at_ <= kFallPause) return;
    end_fall();
    fall_ = {.began = time, .intact_revision = revision - 1, .keys_before = keys_};
    baseline_ = lows_.front().keys;
    lowest_at_ = time;
  }
  void add_creation() { ++keys_; }
  void add_deletion(std::string_view queue) {
    --keys_;
    ++deleted_[queue];
  }

  std::vector<FoundFall> finish() && {
    end_revision();
    end_fall();
    return std::move(found_);
  }

 private:
  struct Count {
    WallTime until{};
    std::int64_t keys = 0;
  };

  void end_revision() {
    if (fall_.keys_before - keys_ <= fall_.keys) return;
    fall_.keys = fall_.keys_before - keys_;
    lowest_at_ = time_;
    lowest_revision_ = revision_;
  }

  void end_fall() {
    const auto deleted = std::exchange(deleted_, {});
    const FallCounts counts{.lasting = fall_.keys_before,
                            .deleted = fall_.keys,
                            .baseline = baseline_,
                            .left = fall_.keys_before - fall_.keys};
    if (deleted_percent(counts) <= kMassDeletionPercent) return;
    const auto most =
        std::ranges::max_element(deleted, {}, [](const auto& each) { return each.second; });
    const Drain drain{lowest_at_, counts.left, std::string(most->first)};
    if (is_regular(drain, drains_)) {
      // The monitor may know the drains before the backup. Here only hindsight can replace them.
      std::erase_if(found_, [&drain](const auto& each) {
        return repeats(drain, each.drain) && repeats(each.drain, drain);
      });
    } else {
      found_.push_back({fall_, lowest_revision_, drain});
    }
    drains_.push_back(drain);
  }

  std::int64_t keys_;
  std::int64_t revision_ = 0;
  WallTime time_{};
  std::deque<Count> lows_;  // the recent counts that no later one undercuts, the lowest first
  MassDeletion fall_;
  std::int64_t baseline_ = 0;
  WallTime lowest_at_{};
  std::int64_t lowest_revision_ = 0;
  std::map<std::string_view, std::int64_t> deleted_;  // in this fall, by queue
  std::vector<Drain> drains_;
  std::vector<FoundFall> found_;
};

}  // namespace

std::string describe(const MassDeletion& deletion,
                     const std::function<std::string(WallTime)>& format_time) {
  return fmt::format("a mass deletion: {} of {} keys were deleted, beginning at {}",
                     human_number(static_cast<double>(deletion.keys)),
                     human_number(static_cast<double>(deletion.keys_before)),
                     format_time(deletion.began));
}

Result<std::int64_t> count_lasting_keys(
    const snapshot::KeyLog& log, const std::function<void(std::string_view key)>& on_leased) {
  ETCDMON_TRY(const auto positions, log.keys_at(etcd::KeyRange::all(), log.revision()));
  std::int64_t lasting = 0;
  for (const auto position : positions) {
    const auto entry = log.at(position);
    if (is_transient_object(entry.key)) continue;
    if (entry.lease == 0) ++lasting;
    if (entry.lease != 0 && on_leased) on_leased(entry.key);
  }
  return lasting;
}

void KeyBalance::add(const snapshot::Segment& segment, std::int64_t first, std::int64_t last) {
  for (auto revision = first; revision <= last; ++revision) {
    const auto& stored = *segment.find(revision);
    const auto time = std::chrono::floor<std::chrono::seconds>(stored.stamp.time);
    stored.visit([&](const snapshot::KeyEntry& change) {
      const bool is_update = !change.is_deletion && change.version > 1;
      if ((is_update && change.lease == 0) || is_transient_object(change.key)) return;
      const auto key = hash_of_key(change.key);
      if (change.lease != 0) {
        leased_.insert(key);
        return;
      }
      const auto* const queue =
          change.is_deletion ? &*queues_.emplace(queue_of(change.key)).first : nullptr;
      steps_.push_back({revision, time, key, queue});
    });
  }
}

std::optional<MassDeletion> KeyBalance::estimate(std::int64_t lasting_keys) {
  std::ranges::sort(steps_, {}, &Step::revision);
  FallFinder finder(lasting_keys);
  for (const auto& step : steps_) {
    if (leased_.contains(step.key)) continue;
    finder.begin_revision(step.revision, step.time);
    if (step.queue == nullptr) {
      finder.add_creation();
    } else {
      finder.add_deletion(*step.queue);
    }
  }
  auto falls = std::move(finder).finish();
  if (falls.empty()) return std::nullopt;
  std::ranges::stable_sort(falls, std::greater(),
                           [](const FoundFall& each) { return each.deletion.keys; });
  for (auto& each : falls) {
    each.deletion.undone_at = find_undo(each.deletion, each.last);
    if (!each.deletion.is_undone()) return each.deletion;
  }
  return falls.front().deletion;
}

// The entries of a queue that happened to be deleted meanwhile need not return. So a key that was
// younger than kBaselineOver counts only if it went among older ones with the same prefix. A key
// that is deleted again soon after its return is still missing.
std::int64_t KeyBalance::find_undo(const MassDeletion& deletion, std::int64_t last) const {
  const auto visit_steps = [this](const auto& visit) {
    std::unordered_map<std::size_t, WallTime> created;
    for (const auto& step : steps_) {
      if (leased_.contains(step.key)) continue;
      const auto creation = created.extract(step.key);
      if (step.queue == nullptr) created.emplace(step.key, step.time);
      visit(step, !creation.empty() && step.time - creation.mapped() < kBaselineOver);
    }
  };
  // The first and last revision at which each prefix lost an older key.
  std::map<const std::string*, std::pair<std::int64_t, std::int64_t>> spans;
  visit_steps([&](const Step& step, bool is_young) {
    if (step.queue != nullptr && !is_young && step.revision > deletion.intact_revision &&
        step.revision <= last)
      spans.try_emplace(step.queue, step.revision, 0).first->second.second = step.revision;
  });
  std::unordered_set<std::size_t> lost;
  std::unordered_set<std::size_t> missing;
  std::int64_t last_return = 0;
  visit_steps([&](const Step& step, bool is_young) {
    if (step.queue == nullptr && missing.erase(step.key) > 0) last_return = step.revision;
    const auto span = spans.find(step.queue);
    if (span == spans.end()) return;
    const bool is_part =
        step.revision >= span->second.first && step.revision <= span->second.second;
    if (is_part) lost.insert(step.key);
    if (is_part || (is_young && lost.contains(step.key))) missing.insert(step.key);
  });
  return missing.empty() ? last_return : 0;
}

Result<std::optional<MassDeletion>> KeyBalance::find(const snapshot::KeyLog& backup) {
  const auto add_leased = [this](std::string_view key) { leased_.insert(hash_of_key(key)); };
  ETCDMON_TRY(const auto lasting, count_lasting_keys(backup, add_leased));
  return estimate(lasting);
}

}  // namespace etcdmon::backup
