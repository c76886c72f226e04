#include "prefixes/rapid_growth.hpp"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <utility>

#include "alert/engine/step_key.hpp"
#include "prefixes/writes/leading.hpp"

namespace etcdmon::prefixes {

namespace {

using namespace std::chrono_literals;

constexpr auto kGrowthWindow = 10min;
constexpr auto kKeptFor = 2 * kGrowthWindow;
constexpr auto kBetweenSizes = 10s;
// The growth has ended if this time had less than a small part of it. Steady growth has 30 %.
constexpr auto kEndedAfter = 3min;
constexpr double kSmallPart = 0.15;
constexpr double kQuietPart = 0.01;
// The minutes that overlap with this time show who is writing now.
constexpr auto kLatestWrites = 20s;
// Of the latest writes. More than half, so that two similar writers do not take turns.
constexpr double kTakesOver = 2.0 / 3;

WritePeriod written_since(std::span<const WritePeriod> minutes, WallTime since) {
  const auto first = std::ranges::find_if(
      minutes, [since](const WritePeriod& minute) { return minute.end() > since; });
  return sum_of({first, minutes.end()});
}

// Samples do not always show the part of a prefix, the namespace or the writer.
bool is_same_culprit(const alert::RapidGrowth& one, const alert::RapidGrowth& other) {
  const auto agree = [](const std::string& a, const std::string& b) {
    return a.empty() || b.empty() || a == b;
  };
  return one.prefix.empty() == other.prefix.empty() &&
         alert::StepKey{one.prefix}.agrees_with(other.prefix) &&
         agree(one.name_space, other.name_space) && agree(one.writer, other.writer);
}

}  // namespace

void DatabaseSizes::add(SteadyTime at, double bytes) {
  last_ = {at, bytes, keys_};
  if (!sizes_.empty() && at - sizes_.back().at < kBetweenSizes) return;
  sizes_.push_back(last_);
  while (at - sizes_.front().at > kKeptFor) sizes_.pop_front();
}

void DatabaseSizes::add_content(SteadyTime at, double file_bytes, std::optional<double> keys,
                                SteadyTime counted_at) {
  constexpr double kMuchLess = 0.8;
  // The few keys of locks and leases come and go all the time.
  constexpr double kManyKeys = 50;
  const bool were_deleted =
      keys && keys_ && *keys < kMuchLess * *keys_ && *keys_ - *keys >= kManyKeys;
  if (were_deleted || file_bytes < kMuchLess * file_bytes_) undone_at_ = at;
  file_bytes_ = file_bytes;
  // The first page of metrics arrives a moment after the first size.
  if (!keys_ && !sizes_.empty() && at - sizes_.back().at < kBetweenSizes) sizes_.back().keys = keys;
  keys_ = keys;
  if (counted_at != counted_.at) counted_ = {counted_at, last_.bytes};
}

DatabaseSizes::Growth DatabaseSizes::growth() const {
  auto smallest = last_;
  std::optional<double> before;
  for (const auto& size : sizes_) {
    if (last_.at - size.at > kGrowthWindow) {
      before = std::max(before.value_or(0), size.bytes);
    } else if (size.at >= undone_at_ && size.bytes < smallest.bytes) {
      smallest = size;
    }
  }
  const double bytes = last_.bytes - std::max(smallest.bytes, before.value_or(0));
  // A compaction may have undone the rise.
  double rise = 0;
  double highest = last_.bytes;
  for (const auto& size : sizes_ | std::views::reverse) {
    if (last_.at - size.at > kEndedAfter || size.at < undone_at_) break;
    highest = std::max(highest, size.bytes);
    rise = std::max(rise, highest - size.bytes);
  }
  Growth growth{rise < kSmallPart * bytes ? 0 : std::max(0.0, bytes), last_.at - smallest.at};
  if (growth.bytes == 0) return growth;
  if (keys_ && smallest.keys) {
    growth.new_keys = *keys_ - *smallest.keys;
    growth.uncounted_bytes = std::max(0.0, last_.bytes - counted_.bytes);
  }
  // A quiet time before the growth must not dilute it.
  for (const auto& size : sizes_) {
    const auto within = last_.at - size.at;
    if (size.at < smallest.at || within < kBetweenSizes) continue;
    if (size.bytes - smallest.bytes <= kQuietPart * growth.bytes) growth.within = within;
    growth.bytes_per_second =
        std::max(growth.bytes_per_second,
                 (last_.bytes - size.bytes) / std::chrono::duration<double>(within).count());
  }
  return growth;
}

bool is_rapid(double bytes, double quota) {
  return quota > 0 && 100 * bytes > alert::kRapidGrowthLimit * quota;
}

void GrowthCulprit::update(const DatabaseSizes::Growth& growth,
                           std::span<const WritePeriod> minutes, double quota, WallTime now) {
  // After a compaction, what is left of the growth may be that of other keys.
  if (found_ && (!is_rapid(2 * growth.bytes, quota) || 2 * growth.bytes < found_->bytes)) {
    found_.reset();
    took_over_at_ = now;
  }
  if (!found_ && !is_rapid(growth.bytes, quota)) return;
  const WallTime began = now - growth.within;
  const auto latest = written_since(minutes, now - kLatestWrites);
  const bool is_new = !found_;
  if (is_new) {
    if (2 * growth.uncounted_bytes > growth.bytes) return;
    // The keys that were written most may have been deleted. Only writes that continue are blamed.
    if (took_over_at_ > began && latest.tally.total.bytes < kQuietPart * growth.bytes) return;
    took_over_at_ = {};
    found_ = find_growing_group(written_since(minutes, began), growth.bytes);
  }
  if (!found_) return;
  if (auto leader = find_growing_group(latest, 0);
      leader && !is_same_culprit(*leader, *found_) && leader->share >= kTakesOver) {
    const auto added = std::min(leader->share * latest.tally.total.bytes,
                                growth.bytes_per_second * latest.seconds);
    if (is_rapid(added, quota)) {
      found_ = std::move(leader);
      took_over_at_ = latest.start;
    } else if (is_new && !is_rapid(found_->share * growth.bytes, quota)) {
      // A storm that has just begun will soon lead. Until then, neither is the cause.
      found_.reset();
      return;
    }
  }
  const auto written = written_since(minutes, std::max(began, took_over_at_));
  const auto bytes =
      took_over_at_ > began ? std::min(growth.bytes, written.tally.total.bytes) : growth.bytes;
  // The figures stay at their peak while the growth leaves the window.
  if (bytes > found_->bytes) {
    found_->bytes = bytes;
    found_->within = now - std::max(began, took_over_at_);
    const auto leader = find_growing_group(written, 0);
    if (leader && is_same_culprit(*leader, *found_)) found_->share = leader->share;
  }
  if (growth.new_keys && 2 * growth.uncounted_bytes <= bytes && 2 * bytes > found_->bytes)
    found_->is_rewritten =
        2 * *growth.new_keys * found_->bytes_per_write < bytes - growth.uncounted_bytes;
  found_->bytes_per_second = growth.bytes_per_second;
  found_->quota = quota;
}

}  // namespace etcdmon::prefixes
