#include "insight/objectives/time_slots.hpp"

#include <iterator>

namespace etcdmon::insight {

LevelCounts& LevelCounts::operator+=(const LevelCounts& more) {
  good += more.good;
  bad += more.bad;
  reads += more.reads;
  slow += more.slow;
  unreported_bad += more.unreported_bad;
  unreported_slow += more.unreported_slow;
  read_only += more.read_only;
  return *this;
}

std::optional<double> LevelCounts::quorum_percent() const {
  if (good + bad <= 0) return std::nullopt;
  return 100 * static_cast<double>(good) / static_cast<double>(good + bad);
}

std::optional<double> LevelCounts::writes_percent() const {
  if (good + bad <= 0) return std::nullopt;
  return 100 * static_cast<double>(good - read_only) / static_cast<double>(good + bad);
}

std::optional<double> LevelCounts::fast_percent() const {
  if (reads <= 0) return std::nullopt;
  return 100 * static_cast<double>(reads - slow) / static_cast<double>(reads);
}

std::int64_t TimeSlots::index_of(WallTime at) const {
  return std::chrono::floor<std::chrono::seconds>(at).time_since_epoch() / width_;
}

void TimeSlots::add(WallTime at, const LevelCounts& counts) {
  const auto index = index_of(at);
  slots_[index] += counts;
  while (slots_.size() > most_) {
    // Slots from a time at which the clock was ahead would otherwise replace all new ones.
    const auto newest = std::prev(slots_.end());
    const bool is_ahead = newest->first - index > index - slots_.begin()->first;
    slots_.erase(is_ahead ? newest : slots_.begin());
  }
}

LevelCounts TimeSlots::sum(WallTime from, WallTime to) const {
  LevelCounts total;
  for (auto slot = slots_.lower_bound(index_of(from)); slot != slots_.end(); ++slot) {
    if (WallTime(width_ * slot->first) >= to) break;
    total += slot->second;
  }
  return total;
}

std::map<WallTime, LevelCounts> TimeSlots::between(WallTime from, WallTime to) const {
  std::map<WallTime, LevelCounts> found;
  for (auto slot = slots_.lower_bound(index_of(from)); slot != slots_.end(); ++slot) {
    const WallTime start(width_ * slot->first);
    if (start >= to) break;
    found.emplace(start, slot->second);
  }
  return found;
}

}  // namespace etcdmon::insight
