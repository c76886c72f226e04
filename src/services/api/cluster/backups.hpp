// api/cluster/backups.hpp: /api/v1/backups: lists the backups of a cluster, and starts one. POST
// /api/v1/cluster/backup: backup jobs report that they succeeded.
#pragma once

#include <string>

#include "api/http/http_router.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::api {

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

/// The references outlive the router.
void add_backups(HttpRouter& router, BackupService& service, const Clock& clock);

}  // namespace etcdmon::api
