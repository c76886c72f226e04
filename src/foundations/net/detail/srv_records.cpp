#include "net/detail/srv_records.hpp"

#include <algorithm>
#include <string>
#include <tuple>

#include <fmt/format.h>

namespace etcdmon::net::detail {

Result<std::vector<SrvRecord>> usable_targets(std::string_view name,
                                              std::vector<SrvRecord> targets) {
  // RFC 2782: the target "." means that the service does not exist.
  std::erase_if(targets, [](const SrvRecord& target) {
    return target.host.empty() || target.host == "." || target.port == 0;
  });
  if (targets.empty()) {
    return Error{ErrorCode::kNotFound, fmt::format("resolve SRV {}: no record", name)};
  }
  std::ranges::sort(targets, [](const SrvRecord& a, const SrvRecord& b) {
    return std::tie(a.priority, b.weight, a.host, a.port) <
           std::tie(b.priority, a.weight, b.host, b.port);
  });
  return targets;
}

}  // namespace etcdmon::net::detail
