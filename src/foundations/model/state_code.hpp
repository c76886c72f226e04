// model/state_code.hpp: a member's state as a number, for the history and for /metrics.
#pragma once

#include <optional>

#include "model/state.hpp"

namespace etcdmon::model {

/// The value of Metric::kStateCode; nullopt: unknown. A worse state has a larger code, so the
/// maximum of an interval is a state, while its average is not. Stored data depends on the codes.
constexpr std::optional<double> code_of(State state) {
  switch (state) {
    case State::kUnknown:
      break;
    case State::kServing:
      return 1;
    case State::kSlow:
      return 2;
    case State::kOutOfReach:
      return 3;
    case State::kStarting:
      return 4;
    case State::kFailing:
      return 5;
    case State::kDown:
      return 6;
  }
  return std::nullopt;
}

}  // namespace etcdmon::model
