// ctl/changes/deletion_scope.hpp: reads from the cluster what a deletion would remove.
#pragma once

#include <vector>

#include "ctl/changes/deletion_plan.hpp"

namespace etcdmon::ctl {

/// Cost: about ten small requests. For five of them a member counts keys in its index in memory:
/// 0.3 s for a million keys. A range with many applications needs up to three more for each.
///
/// Errors: those with which the deletion would fail too. Missing permissions to read and a timeout
///         are in the result.
Task<Result<DeletionScope>> read_deletion_scope(CommandContext& context,
                                                std::vector<etcd::KeyRange> ranges);

/// The usual roots of API servers, and the directories in `ranges` that could be one.
/// Cost: a request for one key in each of the first 16 top-level directories.
Task<Result<std::vector<std::string>>> read_possible_roots(
    CommandContext& context, const std::vector<etcd::KeyRange>& ranges);

}  // namespace etcdmon::ctl
