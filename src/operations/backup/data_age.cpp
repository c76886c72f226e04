#include "backup/data_age.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <sstream>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::backup {

namespace {

// Each comparison reads a whole file, and an idle cluster may have thousands with one revision.
constexpr int kMostComparedFiles = 8;
// A job may take hours to deliver a snapshot to the directory.
constexpr std::chrono::hours kUsualDelivery{12};

}  // namespace

RevisionHistory RevisionHistory::parse(std::string_view text) {
  RevisionHistory history;
  std::istringstream fields{std::string(text)};
  std::int64_t seconds = 0;
  std::int64_t revision = 0;
  while (fields >> seconds >> revision)
    history.add(WallTime(std::chrono::seconds(seconds)), revision);
  return history;
}

std::string RevisionHistory::to_text() const {
  std::string text;
  for (const auto& [time, revision] : samples_) {
    const auto seconds = std::chrono::floor<std::chrono::seconds>(time.time_since_epoch());
    text += fmt::format("{} {}\n", seconds.count(), revision);
  }
  return text;
}

void RevisionHistory::add(WallTime time, std::int64_t revision) {
  std::erase_if(samples_,
                [&](const Sample& each) { return each.revision > revision || each.time > time; });
  samples_.push_back({time, revision});
  std::vector<Sample> kept{samples_.front()};
  for (std::size_t i = 1; i < samples_.size(); ++i) {
    const auto& sample = samples_[i];
    const auto* const next = i + 1 < samples_.size() ? &samples_[i + 1] : nullptr;
    const bool is_needed =
        next == nullptr || (next->revision != kept.back().revision &&
                            next->time - kept.back().time >= (time - next->time) / 10);
    if (is_needed) kept.push_back(sample);
  }
  samples_ = std::move(kept);
}

std::optional<WallTime> RevisionHistory::last_at(std::int64_t revision) const {
  const auto beyond = std::ranges::upper_bound(samples_, revision, {}, &Sample::revision);
  return beyond == samples_.begin() ? std::nullopt : std::optional(std::prev(beyond)->time);
}

std::optional<WallTime> RevisionHistory::first_beyond(std::int64_t revision) const {
  const auto beyond = std::ranges::upper_bound(samples_, revision, {}, &Sample::revision);
  return beyond == samples_.end() ? std::nullopt : std::optional(beyond->time);
}

std::optional<NewestSnapshot::Found> NewestSnapshot::date(const DatedSnapshot& snapshot) const {
  const auto beyond = snapshot.revision ? history_.first_beyond(*snapshot.revision) : std::nullopt;
  if (!beyond) return Found{snapshot, snapshot.written};
  const auto current = history_.last_at(*snapshot.revision);
  if (snapshot.written <= *beyond)
    return Found{snapshot, snapshot.written, current && *current >= snapshot.written};
  return current ? std::optional(Found{snapshot, *current}) : std::nullopt;
}

bool NewestSnapshot::needs(WallTime written) const {
  if (compared_ >= kMostComparedFiles) return false;
  return !found_ || !found_->is_certain || written > found_->time;
}

void NewestSnapshot::compare_with_older(const DatedSnapshot& older) {
  const auto revision = *found_->snapshot.revision;
  // A revision that the cluster has not reached is from before a restore, or from another cluster.
  if (!older.revision || *older.revision < revision || *older.revision > history_.latest()) {
    found_->is_certain = true;
  } else if (const auto current = history_.last_at(revision); current && *current > older.written) {
    found_->time = *current;
    found_->is_certain = true;
  } else {
    found_ = date(older);
  }
}

void NewestSnapshot::add(const DatedSnapshot& snapshot) {
  if (!newest_file_) newest_file_ = snapshot;
  if (found_) ++compared_;
  if (found_ && !found_->is_certain) return compare_with_older(snapshot);
  const auto dated = date(snapshot);
  if (dated && (!found_ || dated->time > found_->time)) found_ = dated;
}

std::string NewestSnapshot::trouble() const {
  if (!newest_file_ || !newest_file_->revision ||
      (found_ && newest_file_->written - found_->time <= kUsualDelivery))
    return {};
  return fmt::format(
      "{} is a recent file with old data: the cluster has moved on from its revision {}",
      newest_file_->path, *newest_file_->revision);
}

std::optional<WallTime> NewestSnapshot::outdated_since() const {
  if (found_ || !newest_file_ || !newest_file_->revision) return std::nullopt;
  return history_.first_beyond(*newest_file_->revision);
}

}  // namespace etcdmon::backup
