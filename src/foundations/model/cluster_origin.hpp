// model/cluster_origin.hpp: whether a cluster began empty, or with the data of a snapshot.
#pragma once

#include <cstdint>

namespace etcdmon::model {

/// A restore begins a new raft log, but keeps the revision of the snapshot. Each revision takes an
/// entry. Every new log also has an entry that adds each of the `voters`, one for each of them that
/// has `started`, one for the leader and one for the version; and revisions begin at 1.
///
/// False proves less than true: in time, logins and leases hide the revisions of a small snapshot.
inline bool has_snapshot_revisions(std::uint64_t applied, std::int64_t revision, int voters,
                                   int started) {
  return revision > 1 && static_cast<std::int64_t>(applied) - revision <= voters + started;
}

}  // namespace etcdmon::model
