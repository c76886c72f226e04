// The size of the database: quota, compaction, defragmentation, snapshots.
#include "etcdlog/messages/subjects.hpp"

namespace etcdmon::etcdlog {

using model::CauseKind;
using model::Severity;

std::vector<KnownMessage> quota_messages() {
  return {
      {.texts = {{"mvcc: database space exceeded"},
                 {"etcdserver: no space"},
                 {"message exceeded backend quota; raising alarm"},
                 {"applying raft message exceeded backend quota", 4, 4},
                 {"alarm NOSPACE raised by peer", 4, 4},
                 {"\"alarm\":\"NOSPACE\"", 4, 5},
                 {"alarm:NOSPACE"},
                 {"ALARM NOSPACE"}},
       .unless = {"alarm disarmed"},
       .level = SourceLevel::kWarn,
       .kind = CauseKind::kDatabase,
       .severity = Severity::kCritical,
       .headline = "The database has reached its quota, and the cluster rejects all writes.",
       .meaning = "etcd has raised the NOSPACE alarm. Reads and deletions still work. The alarm "
                  "stays active until it is disarmed, even after space is freed.",
       .next =
           "Compact, defragment one member at a time, then disarm the alarm: the runbook "
           "has the commands. A running monitor does this after approval (`etcd-monitor repair`).",
       .command = kShowStatus,
       .runbook = "AlarmNospace",
       .sample = "Error: etcdserver: mvcc: database space exceeded"},
      {.texts = {{"alarm disarmed", 4, 5}},
       .kind = CauseKind::kDatabase,
       .severity = Severity::kInfo,
       .headline = "An alarm was disarmed.",
       .meaning = "The cluster accepts writes again, unless another alarm is active. If the cause "
                  "is still there, etcd raises the alarm again.",
       .next = "Check that no alarms remain.",
       .command = "etcd-monitor ctl alarm list",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/apply.go:775","msg":"alarm disarmed","alarm":"NOSPACE","from":"8e9e05c52164694d"})log"},
      {.texts = {{"quota exceeds the maximum value"}, {"exceeds maximum recommended quota", 4, 4}},
       .kind = CauseKind::kDatabase,
       .severity = Severity::kInfo,
       .headline = "`--quota-backend-bytes` is larger than the recommended 8 GiB.",
       .meaning = "etcd still works. With a database this large, startup, snapshots and adding "
                  "members are slow.",
       .next = "This is not urgent. Find out what is filling the database.",
       .command = "etcd-monitor ctl du --depth=2",
       .runbook = "DatabaseSize",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/quota.go:121","msg":"quota exceeds the maximum value","quota-name":"v3-applier","quota-size-bytes":17179869184,"quota-maximum-size-bytes":8589934592})log"},
      {.texts = {{"required revision has been compacted"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kErrors,
       .severity = Severity::kInfo,
       .headline = "A client asked for history that was deleted by a compaction.",
       .meaning =
           "It was disconnected or too slow for longer than the history is retained. Kubernetes "
           "then lists the objects again, which is normal after a restart.",
       .next = "No action is needed if this is rare. A custom client must read the keys again and "
               "watch from "
               "the new revision. To retain more history, raise `--auto-compaction-retention`. It "
               "counts revisions if `--auto-compaction-mode` is `revision`.",
       .command = kShowStatus,
       .runbook = "SlowWatchers",
       .sample = "etcdserver: mvcc: required revision has been compacted"},
      {.texts = {{"required revision is a future revision"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kData,
       .severity = Severity::kWarning,
       .headline = "A client asked for a newer revision than etcd has.",
       .meaning = "The cluster was restored from an older backup, or this member is behind.",
       .next = "After a restore, restart the clients (in Kubernetes: kube-apiserver, controllers, "
               "kubelets). Next time restore with `--bump-revision`.",
       .command = kShowStatus,
       .runbook = "DataRolledBack",
       .sample = "etcdserver: mvcc: required revision is a future revision"},
      {.texts = {{"failed auto periodic compaction"},
                 {"failed auto revision compaction"},
                 {"compaction encountered error"},
                 {"Failed compaction", 5, 7}},
       .kind = CauseKind::kCompaction,
       .severity = Severity::kWarning,
       .headline = "A compaction failed.",
       .meaning = "Old revisions stay in the database, so it keeps growing. etcd will retry.",
       .next =
           "If it keeps happening, read the error at the end of the line and watch the size of the "
           "database.",
       .command = kShowStatus,
       .runbook = "CompactionStalled",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"v3compactor/periodic.go:154","msg":"failed auto periodic compaction","revision":1234,"compact-period":"5m0s","error":"etcdserver: request timed out"})log"},
      {.texts = {{"failed to defragment"}},
       .kind = CauseKind::kDefragmentation,
       .severity = Severity::kWarning,
       .headline = "A defragmentation failed.",
       .meaning = "The member keeps its old file. Usually the disk has no space for the copy.",
       .next = "Free up as much space as the database needs, then try again.",
       .command = "df -h",
       .runbook = "etcdDatabaseHighFragmentationRatio",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"v3rpc/maintenance.go:122","msg":"failed to defragment","error":"write /var/lib/etcd/member/snap/db.tmp.1: disk quota exceeded"})log"},
      {.texts = {{"starting defragment"}, {"starting to defragment the storage backend", 4, 4}},
       .level = SourceLevel::kInfo,
       .kind = CauseKind::kDefragmentation,
       .severity = Severity::kWarning,
       .headline = "A defragmentation was started.",
       .meaning = "The member does not serve requests until it finishes, which takes a few seconds "
                  "per GiB.",
       .next = "Wait for it to finish. Defragment one member at a time, the leader last.",
       .command = kShowHealth,
       .runbook = "Defragmenting",
       .sample =
           R"log({"level":"info","ts":"2026-03-01T10:00:00.000Z","caller":"v3rpc/maintenance.go:117","msg":"starting defragment"})log"},
      {.texts = {{"finished scheduled compaction"},
                 {"finished defragment"},
                 {"finished defragmenting directory", 5, 7}},
       .level = SourceLevel::kInfo,
       .kind = CauseKind::kCompaction,
       .severity = Severity::kInfo,
       .headline = "A compaction or defragmentation has finished.",
       .meaning = "This is normal maintenance. `took` is its duration; clients notice long ones.",
       .next = "No action is needed.",
       .command = kShowStatus,
       .runbook = "etcdDatabaseHighFragmentationRatio",
       .sample =
           R"log({"level":"info","ts":"2026-03-01T10:00:00.000Z","caller":"mvcc/kvstore_compaction.go:68","msg":"finished scheduled compaction","compact-revision":1234,"took":"45ms"})log"},
      {.texts = {{"snapshotting taking too long to transfer"},
                 {"snapshotting is taking more than", 4, 4}},
       .kind = CauseKind::kNetwork,
       .severity = Severity::kWarning,
       .headline = "Sending a database snapshot is slow.",
       .meaning = "It is being read by a backup, or by a member that is far behind. Meanwhile the "
                  "database file "
                  "cannot reuse pages and grows.",
       .next = "Wait. If it keeps happening for one member, check that member's network and disk.",
       .command = kShowStatus,
       .runbook = "etcdMemberCommunicationSlow",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"backend/backend.go:343","msg":"snapshotting taking too long to transfer","taking":"30.1s","bytes":2147483648,"size":"2.1 GB"})log"},
  };
}

}  // namespace etcdmon::etcdlog
