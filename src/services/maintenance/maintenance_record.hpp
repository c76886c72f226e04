// maintenance/maintenance_record.hpp: planned work as it is saved in state.db.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "model/maintenance.hpp"

namespace etcdmon::maintenance {

struct MaintenanceRecord {
  /// Those that have ended, then the others. The last one is running or starts next, and the other
  /// fields are about it.
  std::vector<model::Maintenance> all{};
  std::string members_silence{};  ///< ids; empty: none
  std::string cluster_silence{};
  bool is_announced = false;  ///< the event about the start of the last one was published
};

std::string to_json(const MaintenanceRecord& record);
/// Errors: kDataLoss.
Result<MaintenanceRecord> parse_maintenance(std::string_view json);

}  // namespace etcdmon::maintenance
