// api/access/account_interval.hpp: how soon a monitor sees changes of its users and tokens.
#pragma once

#include <chrono>

namespace etcdmon::api {

/// A running monitor looks for changes in state.db at this interval.
inline constexpr std::chrono::milliseconds kAccountInterval{500};

}  // namespace etcdmon::api
