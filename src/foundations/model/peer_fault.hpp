// model/peer_fault.hpp: why members cannot work together, with one remedy for each reason.
#pragma once

#include <cstdint>
#include <string_view>

namespace etcdmon::model {

/// Logs, peer ports and hosts show the same faults in different ways. Whoever finds one takes its
/// remedy from here. If several apply, the earlier one has to be fixed first.
enum class PeerFault : std::uint8_t {
  kNoSuchHost,
  kWrongScheme,
  kExpired,
  kNotYetValid,
  kWrongName,
  kUnknownAuthority,
  kWrongUsage,
  kRefused,
  kUnreachable,
  kRejected,  ///< the other side rejected our certificate, and only its log says why
  kAddedAsNew,
  kListsDiffer,
  kTokensDiffer,
};

struct PeerFaultText {
  std::string_view cause;     ///< its name in outputs
  std::string_view headline;  ///< {} stands for the names of the members that have the fault
  /// Sentences that do not name a member. None of them moves data.
  std::string_view remedy;
};

const PeerFaultText& text_of(PeerFault fault);

}  // namespace etcdmon::model
