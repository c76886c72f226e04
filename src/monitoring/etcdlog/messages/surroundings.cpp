// What other programs write about etcd: systemd, kubeadm, K3s, Rancher.
#include "etcdlog/messages/subjects.hpp"

namespace etcdmon::etcdlog {

using model::CauseKind;
using model::Severity;

std::vector<KnownMessage> surrounding_messages() {
  return {
      {.texts = {{"start operation timed out"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kMember,
       .severity = Severity::kCritical,
       .headline = "systemd stopped etcd, because it was not ready in time.",
       .meaning = "etcd reports that it is ready only when it has found a leader. Without a "
                  "majority of the members, systemd keeps restarting it.",
       .next = "Start all members at the same time. If they are running, read etcd's own lines "
               "before this "
               "one. `TimeoutStartSec=infinity` in the unit stops the restarts.",
       .lookup = Lookup::kLog,
       .runbook = "CrashLoop",
       .sample =
           "Mar 01 10:00:00 m1 systemd[1]: etcd.service: start operation timed out. Terminating.",
       .written_by = "systemd"},
      {.texts = {{"etcd.service: Main process exited"},
                 {"etcd.service: Failed with result"},
                 {"etcd.service: Scheduled restart job"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kMember,
       .severity = Severity::kCritical,
       .headline = "etcd exited with an error, and systemd is restarting it.",
       .meaning = "The reason is in etcd's last lines before this one. `status=9/KILL` without a "
                  "reason usually means that it ran out of memory.",
       .next =
           "Read the lines before this one, or pass the whole log to `etcd-monitor explain-log`.",
       .lookup = Lookup::kLog,
       .runbook = "CrashLoop",
       .sample = "Mar 01 10:00:00 m1 systemd[1]: etcd.service: Main process exited, code=exited, "
                 "status=2/INVALIDARGUMENT",
       .written_by = "systemd"},
      {.texts = {{"encrypted with different token"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "The K3s server has a different token than the cluster.",
       .meaning = "It cannot read the certificates that the first server has stored in etcd, and "
                  "does not start.",
       .next = "Start it with the token of the first server, which is in "
               "`/var/lib/rancher/k3s/server/token` there.",
       .command = "cat /var/lib/rancher/k3s/server/token",
       .sample =
           "starting kubernetes: preparing server: bootstrap data already found and encrypted "
           "with different token",
       .written_by = "K3s"},
      {.texts = {{"Etcd Cluster is not healthy"},
                 {"etcd cluster is unhealthy"},
                 {"failed to check etcd health"},
                 {"Failed to bring up Etcd Plane"},
                 {"timeout waiting for etcd cluster to be available"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .severity = Severity::kCritical,
       .headline = "The Kubernetes installer did not get a response from etcd.",
       .meaning = "It only knows that etcd did not become healthy. The reason is in the log of the "
                  "etcd containers.",
       .next = "Run `etcd-monitor check --hosts`, or read that log on each control plane node.",
       .lookup = Lookup::kLog,
       .runbook = "QuorumLost",
       .sample =
           "FATA[0231] [etcd] Failed to bring up Etcd Plane: [etcd] Etcd Cluster is not healthy",
       .written_by = "Rancher or kubeadm"},
  };
}

std::vector<KnownMessage> unspecific_messages() {
  constexpr std::string_view kRepeatedPanic = "panic: execute job failed";
  return {
      {.texts = {{"execute job failed", 6, 7}},
       .with = {kRepeatedPanic},
       .level = SourceLevel::kPanic,
       .kind = CauseKind::kOther,
       .severity = Severity::kInfo,
       .headline = "etcd repeats the panic of the line before.",
       .meaning = "This line does not show the reason.",
       .next = "Pass the lines before it to `etcd-monitor explain-log`.",
       .lookup = Lookup::kLog,
       .sample = kRepeatedPanic},
      {.texts = {{"panic: "}, {"\"level\":\"panic\""}, {"\"level\":\"fatal\""}, {" C | "}},
       .unless = {kRepeatedPanic},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kMember,
       .severity = Severity::kCritical,
       .headline = "The process exited with an unrecognized error.",
       .meaning = "If etcd wrote this line, the member is down until it is started again.",
       .next = "Start the member again. If it exits with the same error, search etcd's issues for "
               "that text. Do not move its data before you know the cause.",
       .lookup = Lookup::kLog,
       .runbook = "CrashLoop",
       .is_generic = true,
       .sample = "panic: no lessor to attach lease",
       .written_by = "etcd or a library"},
  };
}

}  // namespace etcdmon::etcdlog
