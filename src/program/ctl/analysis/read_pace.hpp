// ctl/analysis/read_pace.hpp: how long to pause between the pages of a large read.
#pragma once

#include <cstdint>
#include <optional>

#include "base/clock.hpp"

namespace etcdmon::ctl {

/// An idle member is read without pauses. The pauses grow with the cluster's rate of writes, which
/// the revision of each page shows, with the member's rate of other reads, and when the member
/// needs longer for a page than before. One object is for one member.
///
/// Pure.
class ReadPace {
 public:
  /// The pace on a busy cluster. If keys are so large that this leaves no pause, the member still
  /// gets half of the time.
  static constexpr std::int64_t kBusyKeysPerSecond = 20'000;

  struct Page {
    std::int64_t keys = 0;
    std::int64_t bytes = 0;
    std::int64_t revision = 0;  ///< the member's current one
    SteadyTime requested{};
    SteadyTime received{};
    bool was_one_of_two = false;  ///< the member had another page to work on
  };
  Duration pause_after(const Page& page);

  /// Whether to call set_other_reads() now: often at first, and then once a second.
  bool wants_other_reads(SteadyTime now) const { return now >= next_count_; }
  /// `total`: a counter of the member's reads, without those for the pages. nullopt: the member
  /// does not tell, and is not asked again.
  void set_other_reads(std::optional<double> total, SteadyTime now);

 private:
  /// Of about the last second.
  double writes_per_second(const Page& page);
  /// How much longer the page took than the fastest one leads to expect; at least 0.
  double seconds_late(const Page& page);

  struct ReadCount {
    double total = 0;
    SteadyTime at{};
  };

  std::optional<Page> last_;
  std::optional<ReadCount> last_count_;
  SteadyTime next_count_ = SteadyTime::min();
  double reads_per_second_ = 0;
  double writes_ = 0;   ///< older ones count less
  double seconds_ = 0;  ///< in which they were made
  std::optional<double> best_seconds_per_key_;
};

}  // namespace etcdmon::ctl
