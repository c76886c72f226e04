// collect/judge/rejection_memory.hpp: what the judgement remembers about rejected requests.
#pragma once

#include <optional>

#include "base/clock.hpp"
#include "model/verdict.hpp"

namespace etcdmon::collect {

/// How many requests etcd usually rejects, and since when it rejects more (rejections.cpp).
struct RejectionMemory {
  std::optional<SteadyTime> first_at{};  ///< nullopt: there is no baseline yet
  SteadyTime last_at{};
  double usual_rate = 0;  ///< per second
  double usual_share = 0;
  std::optional<SteadyTime> risen_since{};
  std::optional<model::Severity> reported{};  ///< of the verdict; nullopt: there is none
};

}  // namespace etcdmon::collect
