#include "ctl/analysis/read_pace.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>

namespace etcdmon::ctl {

namespace {

using FractionalSeconds = std::chrono::duration<double>;

// A request that arrives while the member reads a page may have to wait. The pauses let this many
// requests a second do so.
constexpr double kDisturbedPerSecond = 2;
constexpr std::chrono::milliseconds kFirstCountInterval{30};
constexpr std::chrono::seconds kLongestCountInterval{1};
// For a member, this many bytes are as much work as another key, and a request as this many keys.
constexpr double kBytesLikeOneKey = 1'000;
constexpr double kKeysLikeOneRequest = 1'000;
// The pages of an idle member differ by this factor, mostly because of its garbage collector.
constexpr double kUsualSlowdown = 2;
constexpr double kPausePerDelay = 10;

double seconds_for(const ReadPace::Page& page) {
  return FractionalSeconds(page.received - page.requested).count();
}

}  // namespace

Duration ReadPace::pause_after(const Page& page) {
  const double took = seconds_for(page);
  const double requests_per_second = writes_per_second(page) + reads_per_second_;
  const double for_load = took * (requests_per_second / kDisturbedPerSecond - 1);
  const double for_delay = kPausePerDelay * seconds_late(page);
  const double when_busy =
      std::max(took, static_cast<double>(page.keys) / kBusyKeysPerSecond - took);
  last_ = page;
  return std::chrono::round<Duration>(
      FractionalSeconds(std::min(std::max(for_load, for_delay), when_busy)));
}

void ReadPace::set_other_reads(std::optional<double> total, SteadyTime now) {
  if (!total) {
    next_count_ = SteadyTime::max();
    return;
  }
  Duration interval = kFirstCountInterval;
  if (last_count_ && now > last_count_->at) {
    const auto passed = now - last_count_->at;
    // As for writes, a single read is no rate. The counter falls if the member restarts.
    reads_per_second_ =
        std::max(0.0, *total - last_count_->total - 1) / FractionalSeconds(passed).count();
    interval = std::min<Duration>(8 * passed, kLongestCountInterval);
  }
  last_count_ = {*total, now};
  next_count_ = now + interval;
}

double ReadPace::writes_per_second(const Page& page) {
  if (!last_) return 0;
  const double passed = FractionalSeconds(page.received - last_->received).count();
  const double weight = std::exp(-passed);
  // After a failover, the next member may lag behind.
  const auto writes = std::max<std::int64_t>(0, page.revision - last_->revision);
  writes_ = writes_ * weight + static_cast<double>(writes);
  seconds_ = seconds_ * weight + passed;
  // A single write within a few milliseconds is no rate.
  return writes_ > 1 && seconds_ > 0 ? (writes_ - 1) / seconds_ : 0;
}

double ReadPace::seconds_late(const Page& page) {
  const double keys = kKeysLikeOneRequest + static_cast<double>(page.keys) +
                      static_cast<double>(page.bytes) / kBytesLikeOneKey;
  const double per_key = seconds_for(page) / keys;
  best_seconds_per_key_ = std::min(per_key, best_seconds_per_key_.value_or(per_key));
  // Waiting for the command's own other page is no sign of load.
  const double usual = kUsualSlowdown * (page.was_one_of_two ? 2 : 1) * *best_seconds_per_key_;
  return std::max(0.0, per_key - usual) * keys;
}

}  // namespace etcdmon::ctl
