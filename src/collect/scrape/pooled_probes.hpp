// collect/scrape/pooled_probes.hpp: the latencies of one kind of probe to all voters of a cluster.
#pragma once

#include <optional>
#include <string>

#include "base/clock.hpp"
#include "collect/scrape/probe_window.hpp"
#include "model/member.hpp"
#include "model/probe_latencies.hpp"

namespace etcdmon::collect {

/// The probes of all voters. They are few, so the high percentiles are usually the slowest one.
///
/// Threads: one owner.
class PooledProbes {
 public:
  explicit PooledProbes(Duration window) : length_(window), window_(window) {}

  /// An answer is a sample. So is a timeout, which counts with the time that the probe has waited,
  /// or the slowest requests would be missing. Other errors only explain why samples are missing.
  void add(const model::ProbeOutcome& outcome);
  /// No probe was sent.
  void skip(std::string why) { unavailable_ = std::move(why); }

  model::ProbeLatency latency(SteadyTime now) const;

 private:
  Duration length_;
  ProbeWindow window_;
  std::string unavailable_;
};

/// Whether etcd refuses a kind of request. A refused request is sent once an hour, and logged once.
class Refusal {
 public:
  static constexpr Duration kRetryAfter = std::chrono::hours(1);

  enum class Change { kNone, kBegins, kEnds };
  Change note(const model::ProbeOutcome& outcome);
  bool allows(SteadyTime now) const { return !retry_at_ || now >= *retry_at_; }

 private:
  int in_a_row_ = 0;
  std::optional<SteadyTime> retry_at_;
};

}  // namespace etcdmon::collect
