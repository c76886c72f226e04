// api/cluster/backups.hpp: /api/v1/backups: lists the backups of a cluster, and starts one. POST
// /api/v1/cluster/backup: backup jobs report that they succeeded.
#pragma once

#include <string>

#include "api/http/http_router.hpp"
#include "api/view_source.hpp"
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

/// Lifetime: outlives the router that it was added to; so do the references.
class Backups {
 public:
  Backups(BackupService& service, const ViewSource& views, const Clock& clock)
      : service_(service), views_(views), clock_(clock) {}

  void add_to(HttpRouter& router);

 private:
  net::Response start(const net::Request& request, const Caller& caller);
  Task<net::Response> answer(const net::Request& request, const Caller& caller);

  BackupService& service_;
  const ViewSource& views_;
  const Clock& clock_;
};

}  // namespace etcdmon::api
