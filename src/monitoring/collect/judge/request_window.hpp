// collect/judge/request_window.hpp: the outcomes of the monitor's latest requests to a member.
#pragma once

#include "collect/judge/durations.hpp"

namespace etcdmon::collect {

/// An overloaded member answers some requests at once and misses others, so the last one says
/// little.
class RequestWindow {
 public:
  void add_miss() { answered_ = 0; }
  void add_answer(bool was_slow, SteadyTime at) {
    if (answered_ < kGoodAsProof) ++answered_;
    if (was_slow) return add_slow(at);
    if (slow_ > 0 && ++fast_ >= kGoodAsProof) slow_ = 0;
  }
  /// An answer that was neither slow nor fast does not end a slow time.
  void add_delayed_answer() {
    if (answered_ < kGoodAsProof) ++answered_;
    fast_ = 0;
  }
  void add_slow(SteadyTime at) {
    slow_ = at - last_slow_ < kSlowCounts ? slow_ + 1 : 1;
    fast_ = 0;
    last_slow_ = at;
  }

  bool is_slow(SteadyTime now) const {
    return slow_ >= kSlowAsProof && now - last_slow_ < kSlowCounts;
  }
  bool answers_steadily() const { return answered_ >= kGoodAsProof; }

 private:
  static constexpr int kSlowAsProof = 3;
  static constexpr int kGoodAsProof = 5;

  int slow_ = 0;
  int fast_ = 0;      ///< in a row
  int answered_ = 0;  ///< in a row
  SteadyTime last_slow_;
};

}  // namespace etcdmon::collect
