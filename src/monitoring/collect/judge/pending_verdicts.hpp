// collect/judge/pending_verdicts.hpp: verdicts that need several samples.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "model/check.hpp"

namespace etcdmon::collect {

/// A verdict that is reported only after several samples confirmed it.
struct PendingVerdict {
  model::Check check{};
  std::string subject;
  SteadyTime since;
  std::uint64_t sample = 0;   ///< the last one that showed it
  std::uint32_t samples = 0;  ///< how many showed it
  bool observed = false;      ///< by this judgement
};

class PendingVerdicts {
 public:
  /// `sample` identifies the data that shows the verdict, so that the same data counts once.
  const PendingVerdict& observe(model::Check check, std::string_view subject, std::uint64_t sample,
                                SteadyTime now);
  void begin_judgement();
  /// Forgets verdicts that were not observed since begin_judgement().
  void end_judgement();

 private:
  std::vector<PendingVerdict> verdicts_;
};

}  // namespace etcdmon::collect
