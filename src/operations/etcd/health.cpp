#include "etcd/health.hpp"

#include <utility>
#include <vector>

#include "etcd/client.hpp"
#include "etcd/cluster_connection.hpp"
#include "etcd/detail/convert.hpp"
#include "etcd/kv.hpp"
#include "etcd/maintenance.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::etcd {

namespace {

std::string names_of(const std::vector<model::AlarmType>& alarms) {
  std::string out = "Active Alarm(s): ";
  for (const auto alarm : alarms) {
    out += alarm == model::AlarmType::kNospace   ? "NOSPACE "
           : alarm == model::AlarmType::kCorrupt ? "CORRUPT "
                                                 : "UNKNOWN ";
  }
  return out;
}

// From the Alarm RPC; from Status for the versions where the Alarm RPC is unsafe.
Task<Result<std::vector<model::AlarmType>>> alarms_of(ClusterConnection& connection,
                                                      Deadline deadline) {
  std::vector<model::AlarmType> found;
  Maintenance maintenance(connection);
  const auto status = co_await maintenance.status(deadline);
  if (status && is_alarm_list_unsafe(status->version())) {
    for (const auto& alarm : alarms_from_status({status->errors().begin(), status->errors().end()}))
      found.push_back(alarm.type);
    co_return found;
  }
  const auto response = co_await maintenance.alarms(deadline);
  if (!response) co_return response.error();
  for (const auto& alarm : response->alarms()) found.push_back(to_alarm_type(alarm.alarm()));
  co_return found;
}

}  // namespace

Task<EndpointHealth> endpoint_health(ClusterConnection& connection, Deadline deadline) {
  EndpointHealth health;
  const auto begun = std::chrono::steady_clock::now();
  Kv kv(connection);
  GetOptions options{.range = KeyRange::one("health")};
  const auto read = co_await kv.get(std::move(options), deadline);
  health.took = std::chrono::steady_clock::now() - begun;
  // "Permission denied" proves a quorum too: etcd checks permissions after the linearizable read.
  if (!read && read.error().code != ErrorCode::kPermissionDenied) {
    health.reason = read.error().message;
    co_return health;
  }
  const auto alarms = co_await alarms_of(connection, deadline);
  if (!alarms) {
    health.reason = "Unable to fetch the alarm list";
  } else if (!alarms->empty()) {
    health.reason = names_of(*alarms);
  }
  health.healthy = health.reason.empty();
  co_return health;
}

}  // namespace etcdmon::etcd
