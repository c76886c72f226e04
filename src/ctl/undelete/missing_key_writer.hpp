// ctl/undelete/missing_key_writer.hpp: writes keys in order, each only if it does not exist.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "ctl/context/command_context.hpp"
#include "recovery/undo/undelete_plan.hpp"

namespace etcdmon::ctl {

/// What has happened so far; also valid after an error.
struct WrittenKeys {
  std::vector<std::string_view> written{};
  std::vector<recovery::KeyVersion> existing{};   ///< another client created them in the meantime
  std::vector<std::string_view> too_large{};      ///< for one request to this cluster
  std::vector<std::string_view> deleted_again{};  ///< right after they were written
  std::int64_t revision = 0;                      ///< of the cluster after the last transaction
};

/// Uses as few transactions as the cluster's limits and the plan's pauses allow. Each one can be
/// repeated safely. Errors: those of Kv. Cancel: the current transaction may or may not be applied.
Task<Result<void>> write_missing_keys(CommandContext& context, const recovery::UndeletePlan& plan,
                                      const recovery::KubernetesRoots& roots, WrittenKeys& result);

}  // namespace etcdmon::ctl
