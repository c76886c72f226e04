// repair/pauses.hpp: how long no repair begins after earlier ones. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "repair/plan.hpp"
#include "repair/settings.hpp"

namespace etcdmon::repair {

/// No repair of this kind begins before `until`.
struct Pause {
  Kind kind = Kind::kDefragment;
  WallTime until{};
  std::string reason{};  ///< "the last repair failed"

  bool operator==(const Pause&) const = default;
};

/// After a failure, the pauses grow from minutes to a day. Those before the recovery of a full
/// database are shorter, since etcd refuses writes until then. nullopt: there is none.
std::optional<Pause> find_pause(const RemediationSettings& settings, const Memory& memory,
                                Kind kind, WallTime now);
/// Of all kinds that the settings allow.
std::vector<Pause> active_pauses(const RemediationSettings& settings, const Memory& memory,
                                 WallTime now);
/// "the last repair failed: the next one may begin in 25 min".
std::string describe(const Pause& pause, WallTime now);

/// An operator lets the next repairs begin at once.
void lift_pauses(Memory& memory, std::string by, std::string reason, WallTime now);

}  // namespace etcdmon::repair
