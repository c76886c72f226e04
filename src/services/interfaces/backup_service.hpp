// interfaces/backup_service.hpp: lists, requests and records backups.
#pragma once

#include <string>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::interfaces {

/// Threads: the loop only.
class BackupService {
 public:
  virtual ~BackupService() = default;

  /// Records a good backup that another program made. Errors: those of the store.
  virtual Task<Result<void>> report(std::string cluster, WallTime at) = 0;
  /// Makes a backup as soon as possible, in the background. Errors: kFailedPrecondition: no storage
  /// is configured, or a backup is in progress.
  virtual Result<void> request_backup(const std::string& cluster) = 0;
  /// The backups that the monitor made of a cluster, as JSON.
  virtual std::string page(const std::string& cluster, WallTime now) const = 0;
};

}  // namespace etcdmon::interfaces
