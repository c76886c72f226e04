// api/cluster/backups.hpp: /api/v1/backups: lists the backups of a cluster, and starts one. POST
// /api/v1/cluster/backup: backup jobs report that they succeeded.
#pragma once

#include "api/http/http_router.hpp"
#include "base/clock.hpp"
#include "interfaces/backup_service.hpp"

namespace etcdmon::api {

using interfaces::BackupService;

/// The references outlive the router.
void add_backups(HttpRouter& router, BackupService& service, const Clock& clock);

}  // namespace etcdmon::api
