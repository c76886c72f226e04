// Damaged or different data, and files that etcd cannot read.
#include "etcdlog/messages/subjects.hpp"

namespace etcdmon::etcdlog {

using model::CauseKind;
using model::Severity;

namespace {

constexpr std::string_view kReplaceMember =
    "Do not move any data yet: `etcd-monitor check --hosts` finds out where else it is, and prints "
    "the commands. If "
    "the other members have a quorum, this one gets all data from them again. If it is the only "
    "member, restore its own "
    "database, `member/snap/db`, if that is intact, or else a backup.";

}  // namespace

std::vector<KnownMessage> data_messages() {
  return {
      {.texts = {{"found data inconsistency with peers"},
                 {"checkInitialHashKV failed", 5, 7},
                 {"found different hash values from remote peer"},
                 {"found hash mismatch"},
                 {"Detected compaction hash mismatch", 6, 7},
                 {"same compact revision then hashes must match"},
                 {"etcdserver: corrupt cluster"},
                 {"alarm CORRUPT raised by peer", 4, 4},
                 {"\"alarm\":\"CORRUPT\"", 4, 5}},
       .unless = {"alarm disarmed"},
       .level = SourceLevel::kWarn,
       .kind = CauseKind::kData,
       .severity = Severity::kCritical,
       .headline = "The members have different data.",
       .meaning = "The result of a read depends on which member serves it. etcd raises the CORRUPT "
                  "alarm and rejects writes.",
       .next = "Find the member whose hash differs from the others, and replace it. Do not disarm "
               "the alarm before that.",
       .command = "etcd-monitor ctl endpoint hashkv --cluster -w table",
       .runbook = "AlarmCorrupt",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/corrupt.go:105","msg":"found different hash values from remote peer","local-member-id":"8e9e05c52164694d","remote-peer-id":"91bc3c398fb3c146"})log"},
      {.texts = {{"Was the raft log corrupted, truncated, or lost?"}},
       .level = SourceLevel::kPanic,
       .kind = CauseKind::kData,
       .severity = Severity::kCritical,
       .headline = "The member has lost part of its data.",
       .meaning = "Its data directory is older than what it acknowledged to the leader: an old "
                  "copy, an empty volume, or writes that the disk lost in a power failure. The "
                  "member cannot start with it.",
       .next = kReplaceMember,
       .command = kShowStatus,
       .runbook = "CrashLoop",
       .sample = "panic: tocommit(12) is out of range [lastIndex(3)]. Was the raft log corrupted, "
                 "truncated, or lost?"},
      {.texts = {{"walpb: crc mismatch"},
                 {"wal: crc mismatch", 4, 5},
                 {"failed to read WAL, cannot be repaired"},
                 {"and cannot be repaired", 4, 4},
                 {"failed to repair WAL"},
                 {"max entry size limit exceeded"},
                 {"wal: file not found"}},
       .level = SourceLevel::kFatal,
       .kind = CauseKind::kData,
       .severity = Severity::kCritical,
       .headline = "The member's write-ahead log is corrupt.",
       .meaning = "The member cannot start. Common causes are a power failure, a full disk, or a "
                  "data directory that was copied while etcd was running.",
       .next = kReplaceMember,
       .command = kShowStatus,
       .runbook = "CrashLoop",
       .sample =
           R"log({"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/storage.go:95","msg":"failed to read WAL, cannot be repaired","error":"walpb: crc mismatch"})log"},
      {.texts = {{"failed to recover v3 backend from snapshot"},
                 {"recovering backend from snapshot error", 4, 4},
                 {"snap: snapshot file doesn't exist"},
                 {"failed to find database snapshot file"},
                 {"of the backend is missing"}},
       .level = SourceLevel::kPanic,
       .kind = CauseKind::kData,
       .severity = Severity::kCritical,
       .headline = "The member's database does not match its write-ahead log.",
       .meaning = "`member/snap/db` is missing, older than the log, or corrupt. The member cannot "
                  "start. This is caused by power failures and incomplete copies.",
       .next = kReplaceMember,
       .command = kShowStatus,
       .runbook = "CrashLoop",
       .sample =
           R"log({"level":"panic","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/server.go:515","msg":"failed to recover v3 backend from snapshot","error":"failed to find database snapshot file (snap: snapshot file doesn't exist)"})log"},
      {.texts = {{"snap: crc mismatch"}, {"snap file is corrupt"}, {"snap: empty snapshot"}},
       .level = SourceLevel::kWarn,
       .kind = CauseKind::kData,
       .severity = Severity::kWarning,
       .headline = "A raft snapshot file is corrupt.",
       .meaning =
           "etcd renames the file and uses an older one. If there is none, the member cannot "
           "start.",
       .next = "If the member starts, check the disk for errors. Otherwise, replace the member.",
       .command = "dmesg --level=err,warn | tail -n 30",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"snap/snapshotter.go:194","msg":"snap file is corrupt","path":"/var/lib/etcd/member/snap/0000000000000002-000000000000c351.snap","prev-crc":123,"new-crc":456})log"},
      {.texts = {{"freepages: failed to get all reachable pages"},
                 {"assertion failed: Page expected to be"},
                 {"freed page ("},
                 {"invalid freelist page"},
                 {"above high water mark"},
                 {"detected duplicated free page ID"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kData,
       .severity = Severity::kCritical,
       .headline = "The member's database file is corrupt.",
       .meaning = "bbolt, which stores the data, found corrupt pages, and the member stops. This "
                  "is caused by power failures and failing disks.",
       .next = kReplaceMember,
       .command = kShowStatus,
       .runbook = "CrashLoop",
       .sample = "panic: freepages: failed to get all reachable pages (page 3452: multiple "
                 "references)",
       .written_by = "bbolt, etcd's storage library"},
      {.texts = {{"unexpected fault address"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kData,
       .severity = Severity::kCritical,
       .headline = "etcd has crashed, probably because its database file is truncated or corrupt.",
       .meaning = "etcd maps `member/snap/db` into memory, and crashes if a page is missing. A "
                  "failing disk or faulty memory has the same effect, but this line does not "
                  "show that.",
       .next = "Suspect the disk only if the kernel log has errors. If the member crashes at each "
               "start, `etcd-monitor check --hosts` finds out where else its data is, and prints "
               "the commands. Do not move any data before that.",
       .command = "dmesg --level=err,warn | tail -n 30",
       .runbook = "CrashLoop",
       .sample = "unexpected fault address 0x7f232c01f000",
       .written_by = "Go's runtime"},
      {.texts = {{"failed to open database"}, {"cannot open database at", 4, 4}},
       .level = SourceLevel::kPanic,
       .kind = CauseKind::kData,
       .severity = Severity::kCritical,
       .headline = "etcd cannot open its database file.",
       .meaning = "The member does not start. The end of the line gives the reason: permissions, a "
                  "corrupt file (`invalid database`), or not enough memory.",
       .next = "Correct the permissions of the data directory. If the file is corrupt, replace the "
               "member, or restore a backup if it is the only member.",
       .lookup = Lookup::kLog,
       .runbook = "CrashLoop",
       .sample =
           R"log({"level":"panic","ts":"2026-03-01T10:00:00.000Z","caller":"backend/backend.go:189","msg":"failed to open database","path":"/var/lib/etcd/member/snap/db","error":"invalid database"})log"},
      {.texts = {{"range failed to find revision pair"},
                 {"range cannot find rev", 4, 4},
                 {"'put' with an unexpected smaller revision"},
                 {"put with unexpected smaller revision", 4, 4}},
       .level = SourceLevel::kFatal,
       .kind = CauseKind::kData,
       .severity = Severity::kCritical,
       .headline = "The member's index does not match its database.",
       .meaning = "The member stops. Its data was corrupted by a failing disk, or by a known bug "
                  "in etcd 3.5.0 to 3.5.2.",
       .next = kReplaceMember,
       .command = kShowStatus,
       .runbook = "DataDivergence",
       .sample =
           R"log({"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"mvcc/kvstore_txn.go:153","msg":"range failed to find revision pair","revision-main":123,"revision-sub":0})log"},
      {.texts = {{"failed to save Raft hard state and entries"},
                 {"failed to save state and entries error", 4, 4},
                 {"failed to commit tx"},
                 {"cannot commit tx", 4, 4},
                 {"failed to save Raft snapshot"}},
       .level = SourceLevel::kFatal,
       .kind = CauseKind::kDisk,
       .severity = Severity::kCritical,
       .headline = "etcd could not write to its disk, and stopped.",
       .meaning = "The end of the line gives the reason. A member that cannot save data must not "
                  "acknowledge it, so it exits.",
       .next = "Check the free disk space and look for disk errors in the kernel log, then start "
               "etcd again.",
       .command = "df -h; dmesg --level=err,warn | tail -n 30",
       .runbook = "CrashLoop",
       .sample = "2026-03-01 10:00:00.000000 C | etcdserver: failed to save state and entries "
                 "error: write /var/lib/etcd/member/wal/0.tmp: file already closed"},
  };
}

}  // namespace etcdmon::etcdlog
