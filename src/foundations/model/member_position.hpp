// model/member_position.hpp: a member's revision and role, also where etcd denies Status.
#pragma once

#include <cstdint>
#include <optional>

#include "model/member.hpp"

namespace etcdmon::model {

struct MemberPosition {
  std::int64_t revision = 0;
  bool has_leader = false;
  bool is_leader = false;
  /// It is as old as the last scrape of /metrics, instead of the last pulse.
  bool is_scraped = false;
};

/// Whether the member has answered the last pulse with an error, such as a missing permission.
inline bool refuses_status(const MemberFacts& member) {
  return member.pulse && member.pulse->error && member.pulse->error->cause == Cause::kNone;
}

/// The last known position: from Status, or from /metrics while the member refuses that call.
inline std::optional<MemberPosition> position_of(const MemberFacts& member) {
  if (!refuses_status(member)) {
    const auto& status = member.status;
    if (!status) return std::nullopt;
    return MemberPosition{.revision = status->revision,
                          .has_leader = !status->leader.none(),
                          .is_leader = status->is_leader()};
  }
  const auto& page = member.metrics;
  // A metrics page may contain any number.
  if (!page || !(page->revision > 0 && page->revision < 9e18)) return std::nullopt;
  return MemberPosition{.revision = static_cast<std::int64_t>(*page->revision),
                        .has_leader = page->has_leader == true,
                        .is_leader = page->is_leader == true,
                        .is_scraped = true};
}

}  // namespace etcdmon::model
