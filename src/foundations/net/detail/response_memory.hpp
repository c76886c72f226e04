// net/detail/response_memory.hpp: selects slow clients to disconnect, to make room for other large
// responses.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::net::detail {

/// A client that receives a large response. Several may share the one at the same address.
struct LargeResponse {
  std::string_view body;
  SteadyTime stalled_since;  ///< SteadyTime::max(): it does not keep the server waiting
};

/// The indices of `responses` to disconnect so that at most `limit` bytes are held including
/// `requested`: none if there is room, else the slowest of those that have kept the server waiting
/// since `stalled_before`. A single response is always allowed, whatever its size. nullopt:
/// disconnecting them is not enough.
std::optional<std::vector<std::size_t>> connections_to_drop(
    std::span<const LargeResponse> responses, std::string_view requested, std::size_t limit,
    SteadyTime stalled_before);

}  // namespace etcdmon::net::detail
