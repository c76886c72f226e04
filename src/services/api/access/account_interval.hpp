// api/access/account_interval.hpp: how soon a monitor sees changes of its users and tokens.
#pragma once

#include <chrono>

namespace etcdmon::api {

/// A running monitor looks for changes in state.db at this interval. Each look wakes two threads,
/// which is a few percent of what an idle cluster costs.
inline constexpr std::chrono::milliseconds kAccountInterval{1'000};

}  // namespace etcdmon::api
