// collect/judge/slow_pulses.hpp: whether a member keeps answering slowly.
#pragma once

#include <chrono>

#include "model/member.hpp"
#include "model/slow_answer.hpp"

namespace etcdmon::collect {

/// A throttled member answers some pulses at once and misses others, so the last one says little.
class SlowPulses {
 public:
  void add(const model::ProbeOutcome& pulse) {
    if (!pulse.ok()) return;
    if (pulse.rtt() < model::kSlowAnswer) {
      if (slow_ > 0 && ++fast_in_a_row_ >= kFastAsProof) slow_ = 0;
      return;
    }
    slow_ = is_recent(pulse.finished) ? slow_ + 1 : 1;
    fast_in_a_row_ = 0;
    last_slow_ = pulse.finished;
  }

  bool are_frequent(SteadyTime now) const { return slow_ >= kSlowAsProof && is_recent(now); }

 private:
  static constexpr int kSlowAsProof = 3;
  static constexpr int kFastAsProof = 5;
  static constexpr std::chrono::seconds kForgottenAfter{20};

  bool is_recent(SteadyTime now) const { return now - last_slow_ < kForgottenAfter; }

  int slow_ = 0;
  int fast_in_a_row_ = 0;
  SteadyTime last_slow_;
};

}  // namespace etcdmon::collect
