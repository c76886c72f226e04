// What the scripts of Bitnami's image, and of Milvus's fork of it, write before they start etcd.
// The image runs in pods and under Compose, so no message has a command for one of them.
#include "etcdlog/messages/subjects.hpp"

namespace etcdmon::etcdlog {

using model::CauseKind;
using model::Severity;

namespace {

constexpr std::string_view kImage = "Bitnami's image";

}  // namespace

std::vector<KnownMessage> bitnami_messages() {
  return {
      {.texts = {{"The ETCD_ROOT_PASSWORD environment variable is empty or not set"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "The container has no root password for etcd.",
       .meaning = "It exits before it starts etcd. The data is unchanged.",
       .next = "Set `ETCD_ROOT_PASSWORD` (`auth.rbac.rootPassword` in the chart), which also turns "
               "on authentication. If the cluster already has a root password, use that one. To "
               "run without authentication, set `ALLOW_NONE_AUTHENTICATION=yes` instead.",
       .runbook = "CrashLoop",
       .sample = "etcd 10:00:00.12 ERROR ==> The ETCD_ROOT_PASSWORD environment variable is empty "
                 "or not set.",
       .written_by = kImage},
      {.texts = {{"/bitnami/etcd/data"}},
       .with = {"Permission denied", "permission denied"},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "The container does not have permission to write to its volume.",
       .meaning = "Bitnami's image runs as user 1001, and the volume belongs to another user. This "
                  "is common with host directories and NFS, where `fsGroup` may have no effect.",
       .next = "Set `volumePermissions.enabled=true` in the chart, or let the user 1001 write to "
               "the directory that is mounted at `/bitnami/etcd`, and give it `data` there.",
       .sample = "cannot access data directory: mkdir /bitnami/etcd/data: permission denied",
       .written_by = kImage},
      {.texts = {{"Headless service domain does not have an IP per initial member"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kNetwork,
       .severity = Severity::kCritical,
       .headline = "The pod did not find all members of a new cluster in DNS.",
       .meaning = "The pod has no data. It waited a minute for the headless Service to have an "
                  "address for each member, and exited before it started etcd.",
       .next = "If another pod is Pending, `kubectl describe pod` says why: usually an unbound "
               "volume or too few nodes. If all pods have an IP address, check the cluster's DNS "
               "and the chart's `clusterDomain`. If this etcd cluster had data before, first find "
               "out why the pod's volume is empty.",
       .runbook = "MemberUnstarted",
       .sample = "etcd 10:00:00.12 ERROR ==> Headless service domain does not have an IP per "
                 "initial member in the cluster",
       .written_by = kImage},
      {.texts = {{"bad member ID arg (strconv.ParseUint: parsing \"\""},
                 {"/member_id: No such file or directory"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "A script passed an empty member ID to etcdctl.",
       .meaning = "In Bitnami's image, the file `/bitnami/etcd/data/member_id` is empty or "
                  "missing, and the container exits. This does not mean that etcd's data is "
                  "damaged.",
       .next = "If the member is in the member list, write its ID to that file, and restart the "
               "container. Otherwise it was removed: run `etcd-monitor check --hosts`.",
       .command = kShowMembers,
       .runbook = "CrashLoop",
       .sample = "Error: bad member ID arg (strconv.ParseUint: parsing \"\": invalid syntax), "
                 "expecting ID in Hex",
       .written_by = kImage},
      {.texts = {{"new_member_envs: No such file or directory"},
                 {"Env file not found. If it's not an initial member"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "The container has no data, but its member is still in the member list.",
       .meaning = "Usually its volume was replaced or is not mounted. The scripts only add a "
                  "member that is not in the list, and etcd cannot reuse a member ID without its "
                  "data.",
       .next = "If the old volume still exists, mount it again. If it is lost and the other "
               "members have a quorum, run `etcd-monitor member remove NAME` and restart the "
               "container, which then adds itself as a new member.",
       .command = kShowMembers,
       .runbook = "MemberUnstarted",
       .sample = "/opt/bitnami/scripts/libetcd.sh: line 740: /bitnami/etcd/data/new_member_envs: "
                 "No such file or directory",
       .written_by = kImage},
      {.texts = {{"Cluster not healthy, not adding self to cluster"},
                 {"No active endpoints in cluster"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kMember,
       .severity = Severity::kCritical,
       .headline = "The container has no data, and finds no healthy cluster to join.",
       .meaning = "It does not start etcd. Either too few of the other members are running, or it "
                  "cannot query them because of DNS, TLS or a wrong `ETCD_ROOT_PASSWORD`. If no "
                  "pod has ever had data, the release was upgraded before its first start, which "
                  "sets `ETCD_INITIAL_CLUSTER_STATE=existing`.",
       .next = "Keep all volumes, because another pod may have the only copy of the data. "
               "`etcd-monitor check --hosts` reads the logs of all pods.",
       .command = kCheck,
       .runbook = "QuorumLost",
       .sample = "etcd 10:00:00.12 WARN  ==> Cluster not healthy, not adding self to cluster for "
                 "now, keeping trying...",
       .written_by = kImage},
      {.texts = {{"Failed to add self to cluster"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .headline = "The container could not add itself to the cluster.",
       .meaning = "It retries `etcdctl member add` every 10 seconds. etcd refuses a new member "
                  "while another one is down, and for a few seconds after one has reconnected.",
       .next = "If it keeps failing, read etcdctl's error in the line before this one. Start the "
               "members that are down.",
       .command = kShowMembers,
       .runbook = "MemberUnstarted",
       .sample = "etcd 10:00:00.12 WARN  ==> Failed to add self to cluster, keeping trying...",
       .written_by = kImage},
      {.texts = {{"You are trying to initialize etcd from a snapshot, but no snapshot was found"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "The snapshot that the container should start from is missing.",
       .meaning = "With `ETCD_START_FROM_SNAPSHOT=yes`, it looks for the file on every start, even "
                  "if the member already has data, and exits if the file is not there.",
       .next = "If the cluster was already restored, set `startFromSnapshot.enabled=false` in the "
               "chart. Otherwise, correct `startFromSnapshot.snapshotFilename` or "
               "`startFromSnapshot.existingClaim`.",
       .runbook = "CrashLoop",
       .sample = "etcd 10:00:00.12 ERROR ==> You are trying to initialize etcd from a snapshot, "
                 "but no snapshot was found.",
       .written_by = kImage},
      {.texts = {{"There was no snapshot to restore!"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "Bitnami's disaster recovery found no snapshot, and the container exited.",
       .meaning = "Too few of the other members responded, so it tried to replace this member's "
                  "data with a snapshot. The data is unchanged, but the container does not start "
                  "etcd until the other members have a quorum.",
       .next = "Set `disasterRecovery.enabled=false` in the chart (`ETCD_DISASTER_RECOVERY=no`), "
               "and restart the pods that are down, so that they start with their own data. Do "
               "not put a snapshot into `/snapshots`: it would replace that data.",
       .runbook = "QuorumLost",
       .sample = "etcd 10:00:00.12 ERROR ==> There was no snapshot to restore!",
       .written_by = kImage},
      {.texts = {{"Restoring etcd cluster from snapshot"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kData,
       .severity = Severity::kCritical,
       .headline = "Bitnami's disaster recovery replaced this member's data with a snapshot.",
       .meaning = "It does so whenever a container starts while too few of the other members "
                  "respond, even after an ordinary restart of all pods. This member has lost the "
                  "writes since that snapshot.",
       .next = "Do not restart the other pods yet, because they may still have those writes. Copy "
               "`/bitnami/etcd/data/member/snap/db` from each of them first.",
       .command = kCheck,
       .runbook = "DataRolledBack",
       .sample = "etcd 10:00:00.12 INFO  ==> Restoring etcd cluster from snapshot",
       .written_by = kImage},
      {.texts = {{"The remote cluster ID is different from the local cluster ID"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kData,
       .severity = Severity::kCritical,
       .headline = "The container discarded its data, because the other pods are another cluster.",
       .meaning = "It empties its data directory and joins them. If they had created a new cluster "
                  "on empty volumes, this member may have had the only copy of the old data.",
       .next = "Check whether your keys are still there. If they are not, restore a backup with "
               "`etcd-monitor backup restore-plan`.",
       .command = kCheck,
       .runbook = "DataLost",
       .sample = "etcd 10:00:00.12 INFO  ==> The remote cluster ID is different from the local "
                 "cluster ID",
       .written_by = kImage},
      {.texts = {{"The remote member ID is different from the local member ID"},
                 {"etcd exited with a fatal error, treating node as not a member"},
                 {"member id already removed, we clean up the data dir"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .headline = "The container discarded its data to rejoin as a new member.",
       .meaning = "Other members responded, but this one had been removed from the cluster, or "
                  "etcd failed to start with its data. The leader sends it a new copy.",
       .next = "No action is needed if the member becomes healthy. If this repeats, set "
               "`BITNAMI_DEBUG=true` (`image.debug=true` in the chart) to see etcd's error.",
       .command = kCheck,
       .runbook = "MemberUnstarted",
       .sample =
           "etcd 10:00:00.12 INFO  ==> The remote member ID is different from the local member ID",
       .written_by = kImage},
      {.texts = {{"Failed to enable etcd authentication"}, {"Timed out waiting for RBAC"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kMember,
       .severity = Severity::kCritical,
       .headline = "The container exited, because it could not confirm that authentication is on.",
       .meaning = "With `ETCD_ROOT_PASSWORD`, the first pod turns on authentication, and the "
                  "others wait for it. That needs a quorum and a running first pod.",
       .next = "Make sure that all pods are running and can reach each other. "
               "`BITNAMI_DEBUG=true` (`image.debug=true` in the chart) shows etcd's own log.",
       .command = kCheck,
       .runbook = "CrashLoop",
       .sample = "etcd 10:00:00.12 ERROR ==> Failed to enable etcd authentication",
       .written_by = kImage},
      {.texts = {{"Unable to list members, are all members healthy?"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .headline = "The chart's pre-upgrade job cannot reach etcd, so `helm upgrade` fails.",
       .meaning = "The job removes members before a scale-down. It fails if etcd is down or not "
                  "installed yet, or if it has the wrong password or certificates. It has changed "
                  "nothing.",
       .next = "If the upgrade is meant to repair etcd and does not reduce `replicaCount`, run it "
               "with `preUpgradeJob.enabled=false`. Otherwise, read etcdctl's error in the line "
               "before this one.",
       .command = kCheck,
       .sample = "etcd 10:00:00.12 ERROR ==> Unable to list members, are all members healthy?",
       .written_by = kImage},
      {.texts = {{"Cluster not responding!"},
                 {"Disaster recovery is disabled, the cluster will try to recover"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .headline = "Too few of the other members responded when the container started.",
       .meaning = "This is normal when several pods start at once, and under Compose, where the "
                  "scripts do not query the others. Unless disaster recovery is on, etcd starts "
                  "with its data and waits for a quorum.",
       .next = "If the cluster does not become healthy, keep all volumes and run `etcd-monitor "
               "check --hosts`.",
       .command = kCheck,
       .runbook = "QuorumLost",
       .sample = "etcd 10:00:00.12 WARN  ==> Cluster not responding!",
       .written_by = kImage},
      {.texts = {{"Unhealthy endpoint!"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .headline = "The container's health check failed.",
       .meaning = "The check fails if etcd has not started yet, has no quorum or has an alarm, or "
                  "if `ETCD_ROOT_PASSWORD` is wrong. As a liveness probe, it restarts the "
                  "container even if this member is not at fault.",
       .next = "Check the cluster. If the member only needs more time to start, set "
               "`startupProbe.enabled=true` in the chart.",
       .command = kCheck,
       .runbook = "CrashLoop",
       .sample = "etcd 10:00:00.12 ERROR ==> Unhealthy endpoint!",
       .written_by = kImage},
      // Steps of a normal start. Their kind is never an effect, since they have no time to show
      // that they came before a problem.
      {.texts = {{"** Starting etcd setup **"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kInfo,
       .headline = "A container of Bitnami's image started.",
       .meaning = "Its scripts check the settings and the membership first. etcd's own log begins "
                  "after `** Starting etcd **`.",
       .next = "No action is needed if the start was planned.",
       .sample = "etcd 10:00:00.12 INFO  ==> ** Starting etcd setup **",
       .written_by = kImage},
      {.texts = {{"Bootstrapping a new cluster"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kInfo,
       .headline = "The container has no data, and starts as a member of a new, empty cluster.",
       .meaning = "This is normal after an installation. At any other time, the pod has lost its "
                  "volume, and either `ETCD_INITIAL_CLUSTER_STATE` is still `new` or the pod could "
                  "not query all other members.",
       .next = "If the cluster had data before, do not restart the other pods. Run `etcd-monitor "
               "check --hosts`.",
       .command = kCheck,
       .sample = "etcd 10:00:00.12 INFO  ==> Bootstrapping a new cluster",
       .written_by = kImage},
      {.texts = {{"Updating member in existing cluster"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kInfo,
       .headline = "The container has data, and updates its member's peer URL.",
       .meaning = "It uses the ID in `/bitnami/etcd/data/member_id`. If `member not found` "
                  "follows, that ID was removed from the cluster, usually by the chart's `preStop` "
                  "hook.",
       .next = "If the container exits after this line, run `etcd-monitor check --hosts`.",
       .command = kShowMembers,
       .sample = "etcd 10:00:00.12 INFO  ==> Updating member in existing cluster",
       .written_by = kImage},
      {.texts = {{"Starting etcd in background"}, {"==> Cluster is healthy"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kInfo,
       .headline = "The scripts run etcd briefly, and hide its log.",
       .meaning = "They do so to check the membership or to set up authentication. If the log ends "
                  "here, etcd has failed or is waiting for its peers, and the reason is not shown.",
       .next = "If the log ends here, set `BITNAMI_DEBUG=true` (`image.debug=true` in the chart), "
               "restart this container, and read its log again.",
       .sample = "etcd 10:00:00.12 INFO  ==> Starting etcd in background",
       .written_by = kImage},
      {.texts = {{"fail to get member_id due to"}, {"==> cluster size < 1"}},
       .level = SourceLevel::kWarn,
       .kind = CauseKind::kChange,
       .severity = Severity::kInfo,
       .headline = "The scripts did not find this member in a running cluster.",
       .meaning = "Milvus's image writes this before a member joins, and when it runs alone.",
       .next = "No action is needed if etcd starts afterwards.",
       .sample = "etcd 10:00:00.12 WARN  ==> fail to get member_id due to not find self",
       .written_by = kImage},
      {.texts = {{"You set the environment variable ALLOW_NONE_AUTHENTICATION"}},
       .level = SourceLevel::kWarn,
       .kind = CauseKind::kChange,
       .severity = Severity::kInfo,
       .headline = "The container is allowed to run without a root password.",
       .meaning = "The scripts write this warning on every start. It is never why a start fails.",
       .next = "Make sure that etcd requires a password or a client certificate, or that only "
               "trusted clients can reach it.",
       .sample = "etcd 10:00:00.12 WARN  ==> You set the environment variable "
                 "ALLOW_NONE_AUTHENTICATION=yes.",
       .written_by = kImage},
  };
}

}  // namespace etcdmon::etcdlog
