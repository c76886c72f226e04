// ctl/changes/cluster_binding.hpp: keeps a change away from a cluster that it was not planned for.
#pragma once

#include <optional>

#include "base/ids.hpp"
#include "ctl/context/command_context.hpp"

namespace etcdmon::ctl {

/// Cost: one request, which needs no quorum.
Task<Result<ClusterId>> read_cluster_id(CommandContext& context);

/// nullopt: the endpoints lead to that cluster.
Task<std::optional<Exit>> refuse_other_cluster(CommandContext& context, ClusterId planned);

/// The same for --cluster-id, if it is set.
Task<std::optional<Exit>> check_cluster_id_flag(CommandContext& context, const FlagValues& flags);

}  // namespace etcdmon::ctl
