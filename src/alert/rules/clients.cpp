// Rules on clients that have gone.
#include "alert/rules/declare.hpp"
#include "alert/rules/subjects.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;

std::vector<Rule> client_rules() {
  return {
      {.name = "WatchesLost",
       .help = "All watches have ended: in Kubernetes, this means that no API server is working.",
       .tuning = after(60s, 30s),
       .check = model::Check::kWatchesLost,
       .scope = Scope::kCluster,
       .meaning = {.headline = "No client is watching the cluster.",
                   .level = model::Impact::kSomeFail,
                   .impact = "Kubernetes has had no API server since {since}, if this is its "
                             "etcd.",
                   .past = {"No client was watching the cluster.",
                            "Kubernetes had no API server for {lasted}, if this is its etcd."}},
       .ended = {Condition::kClusterWorks,
                 "Clients are watching {cluster} again. There were no watches for {duration}."},
       .next = {&find_stopped_clients},
       .chart = only(model::Metric::kWatchers),
       .relations = {.cause = CauseKind::kLoad}}};
}

}  // namespace etcdmon::alert
