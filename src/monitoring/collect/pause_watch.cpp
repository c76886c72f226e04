#include "collect/pause_watch.hpp"

namespace etcdmon::collect {

namespace {

// The answers to several requests overlap, so that a slow one is no pause.
constexpr std::chrono::seconds kReadTimeout{2};
constexpr std::chrono::milliseconds kMaxLag{100};
// An answer may be late by this much without a reason in the cluster.
constexpr std::chrono::milliseconds kShortestPause{250};

}  // namespace

void PauseMeter::add_success(Now at) {
  if (last_success_ && at.steady > last_success_->steady) {
    const auto pause = at.steady - last_success_->steady - kInterval;
    if (pause >= kShortestPause && (!longest_ || pause > longest_->length))
      longest_ = model::WritePause{.length = pause, .at = last_success_->wall};
  }
  if (!last_success_ || at.steady > last_success_->steady) last_success_ = at;
}

void PauseWatch::set(bool is_on) {
  if (is_on != is_on_) meter_ = {};
  is_on_ = is_on;
}

std::vector<Task<>> PauseWatch::requests(const std::vector<WatchPtr>& watches, Duration lag) {
  std::vector<Task<>> reads;
  if (!is_on_) return reads;
  if (lag > kMaxLag) meter_.skip();
  for (const auto& watch : watches) {
    if (!watch->id().none() && !watch->facts().entry.learner) reads.push_back(read(watch));
  }
  return reads;
}

Task<> PauseWatch::read(WatchPtr watch) {
  const bool works =
      co_await watch->works_with_quorum(std::chrono::steady_clock::now() + kReadTimeout);
  if (works && is_on_) meter_.add_success(SystemClock{}.now());
}

}  // namespace etcdmon::collect
