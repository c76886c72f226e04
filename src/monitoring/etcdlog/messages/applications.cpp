// What Kubernetes, Patroni and Milvus write when etcd stalls or is gone.
#include "etcdlog/messages/subjects.hpp"

namespace etcdmon::etcdlog {

using model::CauseKind;
using model::Severity;

std::vector<KnownMessage> application_messages() {
  return {
      {.texts = {{"error creating storage factory"}, {"Unable to create storage backend"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .severity = Severity::kCritical,
       .headline = "The Kubernetes API server exited, because it could not connect to etcd.",
       .meaning = "etcd is down or waiting for a quorum, or the API server has the wrong address "
                  "or certificates for it. The API server starts again by itself once etcd serves.",
       .next = "Check etcd at the addresses in `--etcd-servers`. If a member is down, "
               "`etcd-monitor check --hosts` says why. Do not run `kubeadm reset`, which erases "
               "the member's data.",
       .command = kCheck,
       .runbook = "QuorumLost",
       .sample = "F0301 10:00:00.223028       1 instance.go:232] Error creating leases: error "
                 "creating storage factory: context deadline exceeded",
       .written_by = "Kubernetes"},
      {.texts = {{"[-]etcd failed"},
                 {"[-]etcd-readiness failed"},
                 {"error getting data from etcd"},
                 {"etcd client connection not yet established"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .severity = Severity::kCritical,
       .headline = "The Kubernetes API server is unhealthy, because it cannot read from etcd.",
       .meaning = "Its test read failed or timed out, so etcd is down, has no leader or is very "
                  "slow. Running pods are not affected, but nothing can be scheduled or changed "
                  "through this API server.",
       .next = "Check etcd; restarting the API server does not help. If a member is down, "
               "`etcd-monitor check --hosts` says why.",
       .command = kCheck,
       .runbook = "ReadFailing",
       .sample = "[-]etcd failed: reason withheld",
       .written_by = "Kubernetes"},
      {.texts = {{"the server was unable to return a response in the time allotted"},
                 {"Timeout: request did not complete within"},
                 {"not an metav1.Status: context.deadlineExceededError"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .headline = "A request to the Kubernetes API server timed out.",
       .meaning = "The line does not say what the API server was waiting for. If requests of all "
                  "kinds time out, it is usually etcd.",
       .next = "Check etcd. If it is healthy and fast, look at admission webhooks and the load on "
               "the API server.",
       .command = kCheck,
       .runbook = "HighLatency",
       .sample = "Error from server (Timeout): the server was unable to return a response in the "
                 "time allotted, but may still be processing the request (get pods)",
       .written_by = "Kubernetes"},
      {.texts = {{"leaderelection lost"}, {"failed to renew lease kube-system/"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .headline = "A Kubernetes controller could not renew its lease in time, and exited.",
       .meaning = "This is the controller's own election, not etcd's. Each renewal is a write to "
                  "etcd, so a stall of about 10 seconds restarts the scheduler and the controller "
                  "manager. An API server that is down has the same effect.",
       .next = "Check etcd, and pass its log from that time to `etcd-monitor explain-log`. A slow "
               "disk is a common cause.",
       .command = kCheck,
       .runbook = "HighLatency",
       .sample = "F0301 10:00:00.123456       1 controllermanager.go:293] leaderelection lost",
       .written_by = "Kubernetes"},
      {.texts = {{"was refused - did you specify the right host or port?"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .headline = "kubectl cannot connect to the Kubernetes API server.",
       .meaning = "If the address is `localhost:8080`, kubectl has no kubeconfig, and etcd is not "
                  "involved. Otherwise the API server is not running, and one common reason is "
                  "that etcd is down.",
       .next = "Check etcd from a control plane node. If a member is down, `etcd-monitor check "
               "--hosts` says why.",
       .command = kCheck,
       .sample = "The connection to the server 10.0.0.1:6443 was refused - did you specify the "
                 "right host or port?",
       .written_by = "kubectl"},
      {.texts = {{"error syncing endpoints with etcd"}, {"[ERROR ExternalEtcdVersion]"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .severity = Severity::kCritical,
       .headline = "kubeadm cannot reach the existing etcd cluster.",
       .meaning = "etcd is down or has no quorum, port 2379 is closed to this node, or kubeadm has "
                  "the address of a node that no longer exists.",
       .next = "Check etcd from this node before you run kubeadm again. If a member is down, "
               "`etcd-monitor check --hosts` says why.",
       .command = kCheck,
       .runbook = "MemberUnreachable",
       .sample = "error execution phase check-etcd: error syncing endpoints with etcd: context "
                 "deadline exceeded",
       .written_by = "kubeadm"},
      {.texts = {{"error creating local etcd static pod manifest file"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .severity = Severity::kCritical,
       .headline = "kubeadm could not set up this node's etcd member.",
       .meaning = "`kubeadm join` may already have added the member. If it was added as the second "
                  "voter and did not start, the first member has lost its quorum.",
       .next = "Do not reset any node yet. `etcd-monitor check --hosts` says why the new member "
               "does not start.",
       .command = kCheck,
       .runbook = "MemberUnstarted",
       .sample = "error execution phase control-plane-join/etcd: error creating local etcd static "
                 "pod manifest file: context deadline exceeded",
       .written_by = "kubeadm"},
      {.texts = {{"DirAvailable--var-lib-etcd"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .headline = "kubeadm found files in etcd's data directory on this node.",
       .meaning = "The node is or was a member, and may have the only copy of the cluster's data. "
                  "On a new file system, the only entry may be `lost+found`.",
       .next = "If the directory has a folder `member`, do not run `kubeadm reset`, which erases "
               "it. Run `etcd-monitor check --hosts` first.",
       .command = "ls -A /var/lib/etcd",
       .sample = "[ERROR DirAvailable--var-lib-etcd]: /var/lib/etcd is not empty",
       .written_by = "kubeadm"},
      {.texts = {{"demoting self because DCS is not accessible"},
                 {"demoted self because DCS is not accessible"},
                 {"demoted self because failed to update leader lock in DCS"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .severity = Severity::kCritical,
       .headline = "Patroni demoted the PostgreSQL primary, because it could not renew its lock.",
       .meaning = "If Patroni's DCS is etcd, then etcd was down, had no quorum or stalled for "
                  "longer than `retry_timeout`. PostgreSQL is read-only until a node takes the "
                  "lock again.",
       .next = "Check etcd from this host, and pass its log from that time to `etcd-monitor "
               "explain-log`. Do not promote PostgreSQL by hand. Patroni's `failsafe_mode` keeps "
               "the primary running through such outages.",
       .command = kCheck,
       .runbook = "QuorumLost",
       .sample = "2026-03-01 10:00:00,123 INFO: demoting self because DCS is not accessible and I "
                 "was a leader",
       .written_by = "Patroni"},
      {.texts = {{"Bad response : 404 page not found"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "Patroni uses etcd's v2 API, which this etcd does not serve.",
       .meaning = "The section `etcd` of Patroni's configuration selects the v2 API. It is off by "
                  "default since etcd 3.4, and was removed in 3.6.",
       .next = "Rename that section to `etcd3` on all Patroni nodes. The two APIs do not share "
               "keys, so if some nodes still work, run `patronictl pause` first.",
       .sample = "2026-03-01 10:00:00,123 ERROR: Failed to get list of machines from "
                 "http://10.0.0.1:2379/v2: EtcdException('Bad response : 404 page not found\\n')",
       .written_by = "Patroni"},
      {.texts = {{"<Unknown error: '404 page not found'"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "Patroni needs etcd's JSON gateway, which is not served at this address.",
       .meaning = "Either the gateway is off, or the address is not etcd's client port. Up to etcd "
                  "3.5, the gateway is off if a configuration file does not mention it.",
       .next = "Make sure that Patroni uses the client port, usually 2379. Set "
               "`enable-grpc-gateway: true` in etcd's configuration file, and restart the members "
               "one at a time.",
       .runbook = "GatewayOff",
       .sample = "2026-03-01 10:00:00,123 ERROR: Failed to get list of machines from "
                 "http://10.0.0.1:2379/v3: <Unknown error: '404 page not found', code: 2>",
       .written_by = "Patroni"},
      {.texts = {{"Etcd Cluster ID changed from"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .headline = "Patroni got a response from a different etcd cluster than before.",
       .meaning = "etcd was restored or created again, or Patroni's hosts belong to separate "
                  "clusters. With separate clusters, two PostgreSQL nodes can become primary.",
       .next = "Check all of Patroni's etcd hosts together, to see whether they are one cluster.",
       .command = kCheck,
       .runbook = "ClusterIdMismatch",
       .sample = "2026-03-01 10:00:00,123 WARNING: Etcd Cluster ID changed from "
                 "14841639068965178418 to 11428138009128477399",
       .written_by = "Patroni"},
      {.texts = {{"Error communicating with DCS"},
                 {"DCS is not accessible"},
                 {"Etcd is not responding properly"},
                 {"No more machines in the cluster"},
                 {"INFO: waiting on etcd"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .severity = Severity::kCritical,
       .headline = "Patroni cannot reach etcd.",
       .meaning = "No member responded in time: etcd is down, has no quorum or is unreachable from "
                  "this host. Patroni cannot fail over, and demotes the primary unless "
                  "`failsafe_mode` is on.",
       .next = "Check etcd from this host. If a member is down, `etcd-monitor check --hosts` says "
               "why.",
       .command = kCheck,
       .runbook = "QuorumLost",
       .sample = "2026-03-01 10:00:00,123 ERROR: Error communicating with DCS",
       .written_by = "Patroni"},
      {.texts = {{"Failed to get list of machines from"}, {"ERROR: Request to server http"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .headline = "A request from Patroni to one etcd member failed.",
       .meaning = "Patroni tries the next member. PostgreSQL is not affected if that one responds "
                  "within `retry_timeout`.",
       .next = "Check the member in this line from Patroni's host. Patroni also uses the client "
               "URLs that the members advertise, so those must be reachable too.",
       .command = kCheck,
       .runbook = "MemberUnreachable",
       .sample = "2026-03-01 10:00:00,123 ERROR: Request to server http://10.0.0.1:2379 failed: "
                 "ReadTimeoutError(\"Read timed out.\")",
       .written_by = "Patroni"},
      {.texts = {{"disconnected from etcd, process will exit"},
                 {"disconnected from etcd and exited"},
                 {"connection lost detected, shuting down"},
                 {"the session is expired without activing closing"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .severity = Severity::kCritical,
       .headline = "Milvus exited, because its lease in etcd expired.",
       .meaning = "It could not renew the lease within `common.session.ttl`. Either etcd was down "
                  "or stalled, often on a disk that it shares with Milvus, or Milvus itself was "
                  "short of CPU or suspended.",
       .next = "Check etcd, and pass its log from that time to `etcd-monitor explain-log`. If the "
               "log has `slow fdatasync`, give etcd an SSD of its own. Then start Milvus again.",
       .command = kCheck,
       .runbook = "HighLatency",
       .sample =
           R"log([2026/03/01 10:00:00.823 +00:00] [ERROR] [root_coord.go:923] ["Root Coord disconnected from etcd, process will exit"] ["Server Id"=5])log",
       .written_by = "Milvus"},
      {.texts = {{"panic: failed to create etcd client"},
                 {"init with etcd failed"},
                 {" connect to etcd failed\"]"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .severity = Severity::kCritical,
       .headline = "Milvus cannot start, because it cannot connect to etcd.",
       .meaning = "etcd is not running or not ready yet, or `etcd.endpoints` (`ETCD_ENDPOINTS`) is "
                  "wrong. In a container, `localhost` is that container, not etcd's.",
       .next = "Check etcd at that address. If a member is down, `etcd-monitor check --hosts` says "
               "why. Keep etcd's volume: Milvus cannot read its collections without it.",
       .command = kCheck,
       .runbook = "MemberUnreachable",
       .sample = "panic: failed to create etcd client: context deadline exceeded",
       .written_by = "Milvus"},
      {.texts = {{"Slow etcd operation"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kLatency,
       .headline = "A request from Milvus to etcd took seconds.",
       .meaning = "etcd is stalling, usually because of its disk. If a stall outlasts "
                  "`common.session.ttl`, Milvus exits.",
       .next = "Check etcd, and pass its log from that time to `etcd-monitor explain-log`.",
       .command = kCheck,
       .runbook = "HighLatency",
       .sample =
           R"log([2026/03/01 10:00:00.405 +00:00] [WARN] [etcd/etcd_kv.go:656] ["Slow etcd operation save"] ["time spent"=7.000908158s] [key=by-dev/kv/gid/timestamp])log",
       .written_by = "Milvus"},
  };
}

}  // namespace etcdmon::etcdlog
