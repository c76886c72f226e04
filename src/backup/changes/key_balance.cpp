#include "backup/changes/key_balance.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "backup/mass_deletion.hpp"
#include "base/key_prefix.hpp"
#include "base/units.hpp"

namespace etcdmon::backup {

namespace {

// A fall ends when the number of keys has not reached a new low for this long.
constexpr std::chrono::seconds kFallPause{30};

bool is_mass_deletion(const MassDeletion& fall) {
  return deleted_percent(fall.keys, fall.keys_before) > kMassDeletionPercent;
}

}  // namespace

std::string describe(const MassDeletion& deletion,
                     const std::function<std::string(WallTime)>& format_time) {
  return fmt::format("a mass deletion: {} of {} keys were deleted, beginning at {}",
                     human_number(static_cast<double>(deletion.keys)),
                     human_number(static_cast<double>(deletion.keys_before)),
                     format_time(deletion.began));
}

void KeyBalance::add(const snapshot::Segment& segment, std::int64_t first, std::int64_t last) {
  Second* second = nullptr;
  for (auto revision = first; revision <= last; ++revision) {
    const auto& stored = *segment.find(revision);
    const auto time = std::chrono::floor<std::chrono::seconds>(stored.stamp.time);
    if (second == nullptr || second->time != time)
      second = &(seconds_[revision] = {.time = time, .peak_revision = revision - 1});
    stored.visit([second](const snapshot::KeyEntry& change) {
      const bool changes_count = change.is_deletion || change.version == 1;
      if (!changes_count || kubernetes_resource(kubernetes_prefix(change.key)) == "events") return;
      second->growth += change.is_deletion ? -1 : 1;
    });
    second->low = std::min(second->low, second->growth);
    if (second->growth < second->peak) continue;
    second->peak = second->low = second->growth;
    second->peak_revision = revision;
  }
}

std::optional<MassDeletion> KeyBalance::largest_fall(std::int64_t keys) const {
  std::optional<MassDeletion> largest;
  MassDeletion fall;
  WallTime last_low;
  for (const auto& [revision, second] : seconds_) {
    if (keys + second.peak >= fall.keys_before || second.time - last_low > kFallPause) {
      fall = {.began = second.time,
              .intact_revision = second.peak_revision,
              .keys_before = keys + second.peak};
      last_low = second.time;
    }
    const auto missing = fall.keys_before - (keys + second.low);
    keys += second.growth;
    if (missing <= fall.keys) continue;
    fall.keys = missing;
    last_low = second.time;
    if (is_mass_deletion(fall) && (!largest || fall.keys > largest->keys)) largest = fall;
  }
  if (largest) largest->is_made_up = keys >= largest->keys_before;
  return largest;
}

}  // namespace etcdmon::backup
