// prefixes/writes/read_budget.hpp: limits the samples of all clusters together. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>

#include "base/clock.hpp"

namespace etcdmon::prefixes {

/// A read that is refused does not wait, because etcd would then have more revisions to send: it is
/// tried again after the next pulse.
class ReadBudget {
 public:
  static constexpr int kMaxRunning = 4;
  static constexpr int kMaxPerSecond = 10;

  struct Finish {
    void operator()(int* running) const { --*running; }
  };
  /// Held while a read is running.
  using Permit = std::unique_ptr<int, Finish>;

  void set_clusters(std::size_t count) { clusters_ = static_cast<Duration::rep>(count); }
  /// Between the reads of a steady cluster. Steady clusters leave most of the budget to storms.
  Duration interval() const {
    return std::clamp<Duration>(clusters_ * std::chrono::milliseconds(300),
                                std::chrono::seconds(15), std::chrono::seconds(60));
  }
  /// Between two saves of a cluster's history.
  Duration save_interval() const {
    return std::clamp<Duration>(clusters_ * std::chrono::seconds(5), std::chrono::minutes(1),
                                std::chrono::minutes(15));
  }

  /// An empty permit: not now. The budget must outlive it.
  Permit try_start(SteadyTime now) {
    if (now - second_ >= std::chrono::seconds(1)) {
      second_ = now;
      started_ = 0;
    }
    if (running_ == kMaxRunning || started_ == kMaxPerSecond) return nullptr;
    ++running_;
    ++started_;
    return Permit(&running_);
  }

 private:
  Duration::rep clusters_ = 0;
  SteadyTime second_{};
  int started_ = 0;  ///< since `second_`
  int running_ = 0;
};

}  // namespace etcdmon::prefixes
