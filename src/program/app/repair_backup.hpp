// app/repair_backup.hpp: the backup before a repair deletes the history.
#pragma once

#include <cstdint>
#include <string>

#include "app/settings.hpp"
#include "async/task.hpp"

namespace etcdmon::app {

/// Takes 30 s and 20 s for each GB at most, whatever happens to the storage. `db_size` is in bytes.
/// Returns a sentence: that there is a backup, or why there is none.
Task<std::string> back_up_for_repair(Executor executor, Settings settings, std::string cluster,
                                     std::uint64_t db_size);

}  // namespace etcdmon::app
