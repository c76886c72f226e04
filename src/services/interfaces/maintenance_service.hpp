// interfaces/maintenance_service.hpp: starts, extends and ends planned work.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "model/maintenance.hpp"

namespace etcdmon::interfaces {

struct NewMaintenance {
  std::string cluster{};
  std::vector<std::string> members{};  ///< names or ids; empty: all
  WallTime starts_at{};
  WallTime until{};
  std::string by{};
  std::string reason{};  ///< may be empty
};

/// Threads: the loop only.
class MaintenanceService {
 public:
  virtual ~MaintenanceService() = default;

  /// Planned and running ones, and the last that have ended; the newest first.
  virtual std::vector<model::Maintenance> maintenance() const = 0;
  /// What start() would do. Errors: kInvalidArgument: an unknown member, or a time in the past;
  /// kUnavailable: the members are not known yet.
  virtual Result<model::Maintenance> plan(const NewMaintenance& wanted) const = 0;
  /// Errors: those of plan(); kFailedPrecondition: it overlaps another one of the cluster.
  virtual Result<model::Maintenance> start(const NewMaintenance& wanted) = 0;
  /// Errors, here and below: kNotFound; kFailedPrecondition: it has ended, or would overlap
  /// another.
  virtual Result<model::Maintenance> extend(std::string_view id, WallTime until) = 0;
  virtual Result<model::Maintenance> end(std::string_view id, std::string by) = 0;
};

}  // namespace etcdmon::interfaces
