#include "prefixes/writes/sample_schedule.hpp"

#include <algorithm>
#include <cmath>
#include <ranges>
#include <span>
#include <utility>

namespace etcdmon::prefixes {

namespace {

using namespace std::chrono_literals;

// With etcd's default limit of requests, only the deletion of a huge range is larger. etcd would
// hold up writes while it reads that.
constexpr double kLargestRevision = 4e6;
// Less growth may be the database's own bookkeeping.
constexpr double kTellingGrowth = 256e3;
constexpr double kSimilarSize = 0.25;
// A pulse with this many times the revisions or bytes of any earlier one has found a burst.
constexpr double kBurstFactor = 4;

}  // namespace

void SampleSchedule::add(const Pulse& pulse) {
  if (!last_) {
    last_ = pulse;
    started_ = since_ = pulse.at.steady;
    return;
  }
  const double growth = pulse.in_use > 0 && last_->in_use > 0 ? pulse.in_use - last_->in_use : 0;
  const Progress progress{.revisions = static_cast<double>(pulse.revision - last_->revision),
                          .bytes = std::max(0.0, growth)};
  const WallTime from = pulse.at.wall - (pulse.at.steady - last_->at.steady);
  last_ = pulse;
  if (progress.revisions > 0) {
    steps_.push_back({progress, from, pulse.at.wall, pulse.revision, growth < 0});
  } else if (has_pending()) {
    // The size follows the revision, at the next commit of the database.
    steps_.back().bytes += progress.bytes;
  } else {
    return;
  }
  pending_.revisions += progress.revisions;
  pending_.bytes += progress.bytes;
  count_recent(pulse.at.steady, progress);
}

void SampleSchedule::count_recent(SteadyTime now, const Progress& progress) {
  const auto slot = [this](std::int64_t minute) -> Progress& {
    return recent_.at(static_cast<std::size_t>(minute) % recent_.size());
  };
  const std::int64_t minute = (now - started_) / 1min;
  recent_minute_ = std::max<std::int64_t>(recent_minute_, minute - std::ssize(recent_));
  while (recent_minute_ < minute) slot(++recent_minute_) = {};
  slot(minute).revisions += progress.revisions;
  slot(minute).bytes += progress.bytes;
}

void SampleSchedule::skip() {
  if (last_) since_ = last_->at.steady;
  steps_.clear();
  pending_ = {};
}

bool SampleSchedule::is_due(Duration interval) const {
  if (!last_) return false;
  if (!has_pending()) return pending_for() >= interval;
  if (pending_for() >= kLongestPending) return true;
  if (pending_.revisions < kMaxRevisions && pending_.bytes < kTellingGrowth) return false;
  Progress recent;
  for (const auto& each : recent_) {
    recent.revisions += each.revisions;
    recent.bytes += each.bytes;
  }
  const auto age = last_->at.steady - started_;
  const std::chrono::duration<double> window =
      std::min<Duration>(age, (std::ssize(recent_) - 1) * 1min + age % 1min);
  const double strides = window / interval;
  // Rare large values are among the newest revisions only now. A later sample would miss them.
  const auto& newest = steps_.back();
  const bool is_unusual = newest.bytes >= kTellingGrowth &&
                          newest.bytes / newest.revisions >= 3 * recent.bytes / recent.revisions;
  if (is_unusual && 2 * pending_.bytes >= recent.bytes / strides) return true;
  return pending_.revisions >= std::max<double>(kMaxRevisions, recent.revisions / strides) ||
         pending_.bytes >= std::max(kMaxBytes, recent.bytes / strides);
}

void SampleSchedule::choose_revisions(ReadPlan& plan, double revision_size) const {
  double count = 0;
  double room = kMaxBytes;
  Progress touched;
  for (const auto& step : steps_ | std::views::reverse) {
    const double size = std::max({1.0, revision_size, step.bytes / step.revisions});
    const double least =
        count == 0 && size <= std::max(kLargestRevision, 2 * revision_size) ? 1 : 0;
    const double fitting =
        std::min({step.revisions, kMaxRevisions - count, std::max(least, std::floor(room / size))});
    if (fitting == 0) break;
    count += fitting;
    room -= fitting * size;
    touched.revisions += step.revisions;
    touched.bytes += step.bytes;
    if (fitting < step.revisions) break;
  }
  plan.first = plan.last - static_cast<std::int64_t>(count) + 1;
  plan.similar = plan.pending;
  if (touched.bytes < kTellingGrowth || count == pending_.revisions) return;
  plan.large_from = kSimilarSize * touched.bytes / touched.revisions;
  double similar = 0;
  double similar_read = 0;
  double unassigned = count;
  for (const auto& step : steps_ | std::views::reverse) {
    const double read = std::min(unassigned, step.revisions);
    unassigned -= read;
    if (!step.has_shrunk && step.bytes < plan.large_from * step.revisions) continue;
    similar += step.revisions;
    similar_read += read;
  }
  plan.similar = std::min<std::int64_t>(plan.pending, std::llround(count * similar / similar_read));
}

std::vector<ReadPlan::MinuteShare> SampleSchedule::minute_shares() const {
  std::vector<ReadPlan::MinuteShare> minutes;
  std::vector<Progress> peaks;
  for (auto begin = steps_.begin(); begin != steps_.end();) {
    const auto start = std::chrono::floor<std::chrono::minutes>(begin->to);
    const auto end = std::find_if(begin, steps_.end(), [start](const Step& step) {
      return std::chrono::floor<std::chrono::minutes>(step.to) != start;
    });
    const std::span<const Step> steps(std::exchange(begin, end), end);
    Progress sum;
    auto& peak = peaks.emplace_back();
    for (const auto& step : steps) {
      sum = {sum.revisions + step.revisions, sum.bytes + step.bytes};
      peak = {std::max(peak.revisions, step.revisions), std::max(peak.bytes, step.bytes)};
    }
    minutes.push_back({start, sum.revisions / pending_.revisions, steps.back().revision});
    for (const auto& step : steps) {
      const double share = step.revisions / sum.revisions;
      minutes.back().pulses.push_back(
          {step.from, step.to, share,
           sum.bytes >= kTellingGrowth ? step.bytes / sum.bytes : share});
    }
  }
  for (std::size_t i = 0; i + 1 < minutes.size(); ++i) {
    const auto& newest = peaks.back();
    minutes[i].precedes_burst =
        newest.revisions >= kBurstFactor * peaks[i].revisions ||
        newest.bytes >= std::max(kTellingGrowth, kBurstFactor * peaks[i].bytes);
  }
  return minutes;
}

ReadPlan SampleSchedule::take(double revision_size, std::int64_t compacted) {
  ReadPlan plan{.from = last_->at.wall - pending_for(),
                .to = last_->at.wall,
                .pending = static_cast<std::int64_t>(pending_.revisions),
                .last = last_->revision};
  choose_revisions(plan, revision_size);
  plan.first = std::max(plan.first, compacted + 1);
  plan.minutes = minute_shares();
  skip();
  return plan;
}

}  // namespace etcdmon::prefixes
