// ctl/undelete/deletion_text.hpp: describes deletions, with the commands that undo them.
#pragma once

#include <string>
#include <vector>

#include "ctl/undelete/deletion_search.hpp"

namespace etcdmon::ctl {

/// "etcd-monitor ctl" with the connection flags, but without the password, which ctl asks for.
std::string ctl_for_same_cluster(const FlagValues& flags);

std::string undelete_command(const FlagValues& flags, const recovery::UndeleteTarget& target,
                             const recovery::Deletion& deletion);

/// `deletions`: oldest first. Of a long list, it describes the newest and the largest.
std::vector<std::string> describe_deletions(const FlagValues& flags,
                                            const recovery::UndeleteTarget& target,
                                            std::vector<const recovery::Deletion*> deletions);

/// The commands that print the previous values of overwritten keys.
std::vector<std::string> describe_overwrites(const DeletionSearch& search);

}  // namespace etcdmon::ctl
