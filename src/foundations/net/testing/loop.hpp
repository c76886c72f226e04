// net/testing/loop.hpp: run(), deadlines and bytes for unit tests of coroutines.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include "async/testing/run.hpp"
#include "base/clock.hpp"

namespace etcdmon::net::test {

using async::test::run;

inline SteadyTime in(std::chrono::milliseconds wait) {
  return std::chrono::steady_clock::now() + wait;
}

inline std::span<const std::byte> bytes_of(std::string_view text) {
  return std::as_bytes(std::span(text));
}

}  // namespace etcdmon::net::test
