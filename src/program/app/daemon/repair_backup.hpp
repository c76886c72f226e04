// app/daemon/repair_backup.hpp: makes a backup before a repair deletes the history of a cluster.
#pragma once

#include <cstdint>
#include <string>

#include "app/settings.hpp"
#include "async/task.hpp"

namespace etcdmon::app {

class Backups;

struct RepairBackup {
  Executor executor;
  const Settings& settings;
  const Backups& backups;
  std::string cluster{};
  std::int64_t revision = 0;  ///< a backup of this revision has all data
  std::uint64_t db_size = 0;  ///< bytes
};

/// Takes 30 s and 20 s for each GB at most, whatever happens to the storage. Returns a sentence:
/// which backup there is, or why there is none.
Task<std::string> back_up_for_repair(RepairBackup request);

}  // namespace etcdmon::app
