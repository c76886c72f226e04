// startup/fixes/data_fixes.hpp: the fixes that take a member's data out of use.
#pragma once

#include <cstdint>
#include <optional>

#include "startup/situation.hpp"

namespace etcdmon::startup {

/// What is still good in the data directory of a member that cannot start with it.
enum class Remains : std::uint8_t {
  kNothing,
  kDatabase,  ///< `member/snap/db`, which a restore can use without the write-ahead log
};

/// The fixes for a member that cannot start with its data, in the order of one question: where else
/// is that data?
///
/// | the data is                                     | fix                           |
/// |-------------------------------------------------|-------------------------------|
/// | in a quorum that has just answered              | set it aside, and join again  |
/// | only partly in that quorum                      | save both                     |
/// | in members that can form a quorum again         | start those first             |
/// | in the database of one member                   | restore that                  |
/// | in the databases of several                     | copy each, restore the newest |
/// | nowhere                                         | restore a backup              |
///
/// No fix deletes anything, or chooses between two copies.
Fix get_data_back(const Situation& situation, const Subject& subject, Remains remains);

/// Lets `joining` join the cluster of `keeper` with empty data directories, one at a time.
Fix join_cluster(const Situation& situation, const Subjects& joining, const Subject& keeper);

/// Starts `members` as a new, empty cluster with these settings.
Fix create_cluster(const Subjects& members, const PeerList& list, const std::string& token);

/// Restores a cluster of `members` from the data of `source`. For an empty list, the members stay.
Fix restore_from(const Situation& situation, const Subject& source, const PeerList& members,
                 std::string summary);
/// The same for whichever member has the newest database, which only copies of all of them can
/// show.
Fix restore_newest(const Situation& situation, const Subject& subject, const PeerList& members,
                   std::string summary);
/// For a member that has data which the cluster of `keeper` lacks. Only the user can tell which of
/// them is needed.
Fix save_both(const Situation& situation, const Subject& subject, const Subject& keeper);
/// A sentence on how to restore a backup if the data is nowhere else.
std::string mention_of_backup(const Situation& situation, const Subject& subject);
/// The way out if the hosts that were not reached never return. Only the user can know that, so the
/// step is a sentence with its condition: a replacement if the others have a quorum, and a restore
/// if they cannot have one. nullopt: neither is known.
std::optional<FixStep> mention_of_lost_hosts(const Situation& situation);

FixStep promote_learner(const Situation& situation, const Subject& subject, const Subject& keeper);
FixStep update_peer_url(const Situation& situation, const Subject& subject, MemberId id,
                        const std::string& url);

/// "3 members are serving, at revision 301 or higher."
std::string describe_outcome(std::size_t members, std::optional<std::int64_t> revision);

/// Whether it changes the member list, on which every other such fix depends.
bool changes_membership(const Fix& fix);

}  // namespace etcdmon::startup
