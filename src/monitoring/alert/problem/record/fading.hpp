// alert/problem/record/fading.hpp: how long the measurement of an effect outlasts its cause.
#pragma once

#include <chrono>

namespace etcdmon::alert {

/// Rates cover one minute, and their rules are evaluated a little later.
inline constexpr std::chrono::minutes kFades{2};

}  // namespace etcdmon::alert
