// repair/wait.hpp: the reasons for which a repair can wait, and how an operator learns of each.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "repair/settings.hpp"

namespace etcdmon::repair {

enum class Wait : std::uint8_t {
#define ETCDMON_WAIT(enumerator, ...) enumerator,
#include "repair/waits.def"
};

enum class Restriction : std::uint8_t {
  kNone,
  kAsks,    ///< a judgement call: the repair needs an approval, also in `mode: auto`
  kBlocks,  ///< no step may begin
};

/// Why an operator is not surprised by a wait.
enum class Notice : std::uint8_t {
  kWarning,   ///< RepairBlocked fires before the repair is needed
  kOwnAlert,  ///< the cause has its own alert
  kProposal,  ///< RepairProposed fires; no full database waits for it in `mode: auto`
  kEnds,      ///< the wait ends by itself
};

/// A row of waits.def.
struct WaitDefinition {
  Wait reason;
  std::string_view name;
  Restriction routine;
  Restriction full;
  Notice notice;
  std::string_view fix;
};
std::span<const WaitDefinition> all_waits();
const WaitDefinition& definition_of(Wait reason);
Restriction restriction_of(Wait reason, Kind kind);

/// A reason to wait that applies now.
struct Obstacle {
  Wait reason = Wait::kNotReady;
  std::string text{};  ///< a clause: "m2 is 9000 entries behind"

  bool operator==(const Obstacle&) const = default;
};
using Obstacles = std::vector<Obstacle>;

/// Whether such a repair defragments members.
bool defragments(Kind kind);
/// Whether etcd refuses writes until such a repair has ended.
bool ends_nospace(Kind kind);

}  // namespace etcdmon::repair
