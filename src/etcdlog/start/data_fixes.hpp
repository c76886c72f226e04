// etcdlog/start/data_fixes.hpp: the fixes that take a member's data out of use.
#pragma once

#include <cstdint>

#include "etcdlog/start/situation.hpp"

namespace etcdmon::etcdlog {

/// What is still good in the data directory of a member that cannot start with it.
enum class Remains : std::uint8_t {
  kNothing,
  kDatabase,  ///< `member/snap/db`, which a restore can use without the write-ahead log
};

/// Chooses by one question: where else is this data?
///
/// | the data is                                  | fix                                        |
/// |----------------------------------------------|--------------------------------------------|
/// | in a quorum that has just answered           | set it aside, and join again               |
/// | in other members, which have no quorum now   | start those first                          |
/// | only in the member's own database            | restore that                               |
/// | nowhere                                      | restore a backup                           |
/// | unknown, since there are only logs           | name the branches, and `check --hosts`     |
///
/// No fix deletes anything.
Fix get_data_back(const Situation& situation, const Subject& subject, Remains remains);

/// Lets `joining` join the cluster of `keeper` with empty data directories, one at a time. The
/// caller must know that their data is not needed.
Fix join_cluster(const Situation& situation, const Subjects& joining, const Subject& keeper);

/// Starts `members` as a new, empty cluster with these settings. The caller must know that none of
/// them has a key. If a host was not read, the fix only says so.
Fix create_cluster(const Situation& situation, const Subjects& members, const PeerList& list,
                   const std::string& token);

/// For a cluster whose second voter never started, so that the first one has lost its quorum.
FixStep restore_alone(const Situation& situation, const Subject& survivor);

/// Whether it changes the member list, on which every other such fix depends.
bool changes_membership(const Fix& fix);

/// The step for when only logs were read.
FixStep ask_hosts(const Situation& situation);

}  // namespace etcdmon::etcdlog
