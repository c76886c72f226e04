#include "net/detail/response_memory.hpp"

#include <algorithm>
#include <map>

namespace etcdmon::net::detail {

std::optional<std::vector<std::size_t>> connections_to_drop(
    std::span<const LargeResponse> responses, std::string_view requested, std::size_t limit,
    SteadyTime stalled_before) {
  std::map<const char*, std::size_t> client_counts;  // clients of each response, by its address
  std::size_t bytes = 0;
  std::vector<std::size_t> evicted;
  for (std::size_t i = 0; i < responses.size(); ++i) {
    if (++client_counts[responses[i].body.data()] == 1) bytes += responses[i].body.size();
    if (responses[i].stalled_since <= stalled_before) evicted.push_back(i);
  }
  if (client_counts.contains(requested.data())) return std::vector<std::size_t>{};
  const auto fits = [&] { return bytes == 0 || bytes + requested.size() <= limit; };
  std::ranges::sort(evicted, {}, [responses](std::size_t i) { return responses[i].stalled_since; });
  std::size_t needed = 0;
  for (; needed < evicted.size() && !fits(); ++needed) {
    const auto body = responses[evicted[needed]].body;
    if (--client_counts[body.data()] == 0) bytes -= body.size();
  }
  if (!fits()) return std::nullopt;
  evicted.resize(needed);
  // If other clients receive the same response, disconnecting this one frees no memory.
  std::erase_if(evicted,
                [&](std::size_t i) { return client_counts[responses[i].body.data()] > 0; });
  return evicted;
}

}  // namespace etcdmon::net::detail
