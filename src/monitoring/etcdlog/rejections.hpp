// etcdlog/rejections.hpp: who opened a TLS connection that etcd has rejected.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "etcdlog/known_message.hpp"

namespace etcdmon::etcdlog {

/// In the order of how much such a connection can explain.
enum class Caller : std::uint8_t {
  kPeerPortVisitor,  ///< at the peer port, but it does not retry, like this program
  kVisitor,          ///< it does not retry, and may be a client
  kPossibleMember,
};

/// The host that a line "rejected connection" names. Empty: it is another line.
std::string rejected_host(std::string_view line);

/// etcd logs the same error for a member as for the monitor, which reads the certificates of the
/// peer ports, possibly from a member's host. But a running member retries many times a second.
/// Follows the log of one member, in bounded memory.
class Rejections {
 public:
  /// Without a time, or for another kind of line, the caller may be a member.
  Caller add(std::string_view line, std::optional<WallTime> at);

 private:
  struct Burst {
    WallTime began{};
    int connections = 0;
  };
  std::map<std::string, Burst> bursts_;  ///< by host
};

/// Explains the lines of a Caller::kPeerPortVisitor. No text identifies them, so it is not among
/// known_messages().
const KnownMessage& peer_port_visit();

}  // namespace etcdmon::etcdlog
