// repair/request.hpp: what an operator asks of the monitor that repairs a cluster.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace etcdmon::repair {

/// Monitors pass it to each other, since the operator may not know which one repairs the cluster.
struct Request {
  enum class Kind : std::uint8_t { kApprove, kReject, kMoveLeader, kResume };

  Kind kind = Kind::kApprove;
  /// Of the repair. kMoveLeader: of the new one, empty: a random one; kResume: empty.
  std::string id{};
  std::string member{};  ///< kMoveLeader: the member that is going to be restarted
  std::string by{};
  std::string reason{};  ///< may be empty
  /// kMoveLeader: see RepairLoop::keep_alive(). Not passed to other monitors.
  bool needs_keep_alive = false;

  bool operator==(const Request&) const = default;
};

/// A random id of a repair.
std::string new_repair_id();

std::string to_json(const Request& request);
/// Errors: kDataLoss.
Result<Request> parse_request(std::string_view json);

}  // namespace etcdmon::repair
