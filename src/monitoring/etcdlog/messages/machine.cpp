// What the machine and its limits do to etcd: disk, clock, memory, open files.
#include "etcdlog/messages/subjects.hpp"

namespace etcdmon::etcdlog {

using model::CauseKind;
using model::Severity;

std::vector<KnownMessage> machine_messages() {
  return {
      {.texts = {{"no space left on device"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kDiskFull,
       .severity = Severity::kCritical,
       .headline = "The disk is full.",
       .meaning = "etcd cannot write its log or its database, and the member stops. This is the "
                  "file system, not etcd's quota.",
       .next = "Free up space on the data directory's file system: old logs, snapshots, images. "
               "Never delete files in `member/`. Then start etcd again.",
       .command = "df -h; df -i",
       .runbook = "CrashLoop",
       .sample =
           R"log({"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/raft.go:230","msg":"failed to save Raft hard state and entries","error":"write /var/lib/etcd/member/wal/0000000000000001-0000000000001234.wal: no space left on device"})log",
       .written_by = "Linux"},
      {.texts = {{"read-only file system"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kDisk,
       .severity = Severity::kCritical,
       .headline = "The file system of the data directory is read-only.",
       .meaning =
           "Linux remounts a file system read-only after disk errors. The member cannot write "
           "and stops.",
       .next =
           "Check the kernel log for disk errors. Repair or replace the disk. If its data is lost, "
           "`etcd-monitor check --hosts` prints how to get it back.",
       .command = "dmesg --level=err,warn | tail -n 30",
       .runbook = "MemberUnreachable",
       .sample =
           "2026-03-01 10:00:00.000000 C | etcdserver: create snapshot directory error: mkdir "
           "/var/lib/etcd/member/snap: read-only file system",
       .written_by = "Linux"},
      {.texts = {{"structure needs cleaning"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kDisk,
       .severity = Severity::kCritical,
       .headline = "The file system of the data directory is corrupt.",
       .meaning = "Linux found errors in the directories or the journal of the file system, "
                  "usually after a power failure. The member cannot write and stops.",
       .next = "Unmount the file system and repair it with `fsck`. If files are lost, replace the "
               "member: it gets its data from the others.",
       .command = "dmesg --level=err,warn | tail -n 30",
       .runbook = "CrashLoop",
       .sample = "etcd wal: failed to allocate space when creating a new WAL (structure needs "
                 "cleaning)",
       .written_by = "Linux"},
      {.texts = {{"input/output error"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kDisk,
       .severity = Severity::kCritical,
       .headline = "The disk is returning I/O errors.",
       .meaning = "A read or write of etcd's files failed in the disk or its controller. The files "
                  "may be corrupt.",
       .next = "Check the kernel log for disk errors. Replace the disk, then the member: it "
               "gets its data from the others.",
       .command = "dmesg --level=err,warn | tail -n 30",
       .runbook = "CrashLoop",
       .sample = "read /var/lib/etcd/member/snap/db: input/output error",
       .written_by = "Linux"},
      {.texts = {{"too many open files"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kLoad,
       .severity = Severity::kCritical,
       .headline = "etcd has run out of file descriptors.",
       .meaning = "Each connection and each file needs one. etcd refuses new connections, "
                  "including those from its peers, and stops if it cannot open a file.",
       .next =
           "Raise the limit (systemd: `LimitNOFILE=65536` in the unit), restart the member, and "
           "find the client that is opening so many connections.",
       .command = "grep 'open files' /proc/$(pidof etcd)/limits",
       .runbook = "FdHigh",
       .sample = "http: Accept error: accept tcp [::]:2379: accept4: too many open files; retrying "
                 "in 1s",
       .written_by = "Linux"},
      {.texts = {{"80% of file descriptors are used"},
                 {"80% of the file descriptor limit is used", 4, 4},
                 {"file descriptor limit of etcd process is too low"},
                 {"] of etcd process is too low, and should be set higher than", 4, 4}},
       .kind = CauseKind::kLoad,
       .severity = Severity::kWarning,
       .headline = "etcd is running low on file descriptors.",
       .meaning =
           "Each client connection needs one. When they run out, etcd refuses connections and "
           "stops.",
       .next =
           "Raise the limit (systemd: `LimitNOFILE=65536` in the unit), restart the member, and "
           "find the client that is opening so many connections.",
       .command = "grep 'open files' /proc/$(pidof etcd)/limits",
       .runbook = "FdHigh",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/metrics.go:231","msg":"80% of file descriptors are used","used":820,"limit":1024})log"},
      {.texts = {{"Out of memory: Killed process"},
                 {"OOMKilled"},
                 {"oom-kill"},
                 {"cannot allocate memory"},
                 {"fatal error: runtime: out of memory"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kMemory,
       .severity = Severity::kCritical,
       .headline = "The machine or the container does not have enough memory.",
       .meaning = "Linux kills the process that uses the most memory. etcd needs about as much "
                  "memory as the size of its database, and more for large reads and many watchers.",
       .next = "Raise the memory limit of etcd, or move other programs to another machine. Large "
               "lists of Kubernetes objects are the usual cause of sudden growth.",
       .command = "free -m; etcd-monitor ctl endpoint status --cluster -w table",
       .runbook = "CrashLoop",
       .sample = "Mar 01 10:00:00 m1 kernel: Out of memory: Killed process 812 (etcd) "
                 "total-vm:11534336kB, anon-rss:8123456kB",
       .written_by = "Linux"},
      {.texts = {{"slow fdatasync"}, {"sync duration of", 4, 4}},
       .kind = CauseKind::kDisk,
       .severity = Severity::kWarning,
       .headline = "The disk is too slow for etcd's write-ahead log.",
       .meaning = "One write to the disk took over a second. Clients wait for it, and if it is the "
                  "leader's disk, the members may elect a new leader.",
       .next = "Give etcd a dedicated fast disk (SSD), and look for other programs that write to "
               "it. The p99 fsync latency should stay below 10 ms.",
       .command = "vmstat 1 5",
       .runbook = "etcdHighFsyncDurations",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"wal/wal.go:805","msg":"slow fdatasync","took":"1.2s","expected-duration":"1s"})log"},
      {.texts = {{"A tick missed to fire. Node blocks too long!"}},
       .kind = CauseKind::kCpu,
       .severity = Severity::kWarning,
       .headline = "etcd did not get enough CPU, or was waiting for its disk.",
       .meaning = "The member missed its own timer. If it continues, the other members consider it "
                  "dead and elect a new leader.",
       .next = "Check the machine's load, the container's CPU limit, and the disk.",
       .command = "uptime; vmstat 1 5",
       .runbook = "LeaderChanges",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","logger":"raft","caller":"etcdserver/zap_raft.go:85","msg":"8e9e05c52164694d A tick missed to fire. Node blocks too long!"})log"},
      {.texts = {{"prober found high clock drift"}, {"the clock difference against peer", 4, 4}},
       .kind = CauseKind::kClock,
       .severity = Severity::kWarning,
       .headline = "The clocks of two members differ by more than a second.",
       .meaning = "Raft does not need synchronized clocks, but certificates, tokens and the order "
                  "of log lines do.",
       .next = "Synchronize the clock on every member with chrony or systemd-timesyncd.",
       .command = "date -u",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/probing_status.go:86","msg":"prober found high clock drift","round-tripper-name":"ROUND_TRIPPER_RAFT_MESSAGE","remote-peer-id":"91bc3c398fb3c146","clock-drift":"3.2s","rtt":"1ms"})log"},
  };
}

}  // namespace etcdmon::etcdlog
