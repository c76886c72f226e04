// Starts, stops and crashes of etcd.
#include "etcdlog/messages/subjects.hpp"

namespace etcdmon::etcdlog {

using model::CauseKind;
using model::Severity;

namespace {

constexpr std::string_view kListeners = "ss -tlnp '( sport = :2379 or sport = :2380 )'";

}  // namespace

std::vector<KnownMessage> start_messages() {
  return {
      {.texts = {{"address already in use"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "Another process is using etcd's port.",
       .meaning = "etcd does not start. Usually it is another etcd, started by systemd or in a "
                  "container that is still running.",
       .next = "Find the process, and stop it or change the port.",
       .command = kListeners,
       .runbook = "CrashLoop",
       .sample =
           R"log({"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"listen tcp 127.0.0.1:2380: bind: address already in use"})log",
       .written_by = "Linux"},
      {.texts = {{"cannot assign requested address"}},
       .unless = {"connect: cannot assign"},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "etcd is configured to listen on an address that this machine does not have.",
       .meaning =
           "etcd does not start. The address of the machine has changed, or the flag has the "
           "public address of a cloud instance.",
       .next = "Use an address of this machine, or 0.0.0.0, in `--listen-client-urls` and "
               "`--listen-peer-urls`. The advertised URLs can be different.",
       .command = "ip -brief address",
       .runbook = "CrashLoop",
       .sample = "listen tcp 203.0.113.7:2380: bind: cannot assign requested address",
       .written_by = "Linux"},
      {.texts = {{"connect: cannot assign requested address"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kNetwork,
       .severity = Severity::kWarning,
       .headline = "A program has no local address or port for a new connection.",
       .meaning = "Either it has used up the ephemeral ports by opening too many connections, or "
                  "it connects to an IPv6 address such as [::1] on a machine without IPv6.",
       .next = "If the address in the line is IPv6, use IPv4. Otherwise make the program reuse its "
               "connections.",
       .command = "ss -s",
       .sample = "dial tcp 10.0.0.2:2379: connect: cannot assign requested address",
       .written_by = "Linux"},
      {.texts = {{"db file is flocked by another process, or taking too long"},
                 {"another etcd process is using", 4, 4}},
       .level = SourceLevel::kInfo,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "Another process has etcd's database open.",
       .meaning =
           "etcd waits until that process exits. Usually a second etcd is using the same data "
           "directory, or the disk is very slow.",
       .next = "Stop the other process. If there is none, check the disk.",
       .command = "pgrep -a etcd",
       .runbook = "CrashLoop",
       .sample =
           R"log({"level":"info","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/backend.go:86","msg":"db file is flocked by another process, or taking too long","path":"/var/lib/etcd/member/snap/db","took":"10.001s"})log"},
      {.texts = {{"cannot access data directory"},
                 {"cannot write to member directory"},
                 {"cannot access member directory"},
                 {"cannot write to WAL directory"},
                 {"failed to create snapshot directory"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "etcd does not have permission to write to its data directory.",
       .meaning =
           "etcd does not start. The directory belongs to another user, or SELinux denies access.",
       .next = "Let etcd's user write to the directory, and give it the folder `member`: `chown -R "
               "etcd: DIRECTORY/member`.",
       .lookup = Lookup::kLog,
       .runbook = "CrashLoop",
       .sample = "cannot access data directory: open /var/lib/etcd/.touch: permission denied"},
      {.texts = {{"is required when --listen-client-urls is set explicitly"},
                 {"When listening on specific address(es), this etcd process must advertise", 4, 4},
                 {"advertise client URLs are not set"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "`--advertise-client-urls` is missing.",
       .meaning = "etcd does not start, because clients would not be able to find this member.",
       .next = "Set `--advertise-client-urls` to the address at which clients reach this member.",
       .command = "ip -brief address",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:75","msg":"failed to verify flags","error":"--advertise-client-urls is required when --listen-client-urls is set explicitly"})log"},
      {.texts = {{"flag provided but not defined"}, {"unknown flag: --"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "This version of etcd does not support a flag that it was given.",
       .meaning = "etcd does not start. Each minor version drops flags: 3.6 removed those for the "
                  "old v2 API and the proxy.",
       .next = "Remove the flag from the unit or the manifest. `etcd --help` lists the supported "
               "flags.",
       .lookup = Lookup::kLog,
       .runbook = "CrashLoop",
       .sample = "flag provided but not defined: -enable-v2",
       .written_by = "Go's flag library"},
      {.texts = {{"invalid value \"not-yet\""}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "etcd 3.6 and later do not accept `--v2-deprecation=not-yet`.",
       .meaning =
           "etcd does not start. The value keeps the v2 store writable, and 3.6 has no v2 API.",
       .next = "Migrate or delete any v2 data while still on 3.5. Then remove the flag or "
               "`ETCD_V2_DEPRECATION`.",
       .lookup = Lookup::kLog,
       .runbook = "CrashLoop",
       .sample = "invalid value \"not-yet\" for flag -v2-deprecation: invalid value \"not-yet\"",
       .written_by = "Go's flag library"},
      {.texts = {{"for flag -"}},
       .with = {"invalid value", "invalid boolean value"},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "A flag has an invalid value.",
       .meaning = "The program does not start. The line names the flag and the reason.",
       .next =
           "Correct the value. In a URL, an IPv6 address needs brackets: `http://[fd00::1]:2380`.",
       .lookup = Lookup::kLog,
       .runbook = "CrashLoop",
       .is_generic = true,
       .sample = "invalid value \"fast\" for flag -heartbeat-interval: parse error",
       .written_by = "Go's flag library"},
      {.texts = {{"conflicting environment variable"}},
       .level = SourceLevel::kFatal,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "An option is set both as a flag and as an environment variable.",
       .meaning = "etcd does not start, because it does not know which one to use.",
       .next = "Remove one of them. In a shell: `unset ETCD_NAME`, for example.",
       .lookup = Lookup::kLog,
       .sample =
           R"log({"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"flags/flag.go:85","msg":"conflicting environment variable is shadowed by corresponding command-line flag (either unset environment variable or disable flag))","environment-variable":"ETCD_NAME"})log"},
      {.texts = {{"--election-timeout["}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "`--election-timeout` is out of range for `--heartbeat-interval`.",
       .meaning = "etcd does not start. The timeout must be at least five times the interval, and "
                  "at most 50 s.",
       .next = "Use the same two values on all members. The defaults, 1000 and 100, suit a single "
               "data centre.",
       .lookup = Lookup::kLog,
       .sample = "--election-timeout[300ms] should be at least as 5 times as "
                 "--heartbeat-interval[100ms]"},
      {.texts = {{"is lower than determined cluster version"}},
       .level = SourceLevel::kPanic,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "This etcd is older than the cluster.",
       .meaning = "It does not start, because it would not be able to read the newer data.",
       .next = "Start the previous version. A downgrade requires `etcdctl downgrade enable` "
               "first, and goes one minor version at a time.",
       .lookup = Lookup::kLog,
       .runbook = "VersionSkew",
       .sample =
           R"log({"level":"panic","ts":"2026-03-01T10:00:00.000Z","caller":"membership/downgrade.go:70","msg":"invalid downgrade; server version is lower than determined cluster version","current-server-version":"3.4.27","determined-cluster-version":"3.5"})log"},
      {.texts = {{"cluster version of remote member is not compatible"},
                 {"due to server version incompatibility"},
                 {"version is too low: remote["}},
       .level = SourceLevel::kWarn,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "The versions of the members are too far apart.",
       .meaning = "Only adjacent minor versions are compatible, so this member is rejected.",
       .next = "Upgrade one minor version at a time: all members to 3.5, then all to 3.6. "
               "`etcd-monitor check upgrade --to=3.6` shows what blocks the upgrade.",
       .command = kShowStatus,
       .runbook = "VersionSkew",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/cluster_util.go:257","msg":"cluster version of remote member is not compatible; too low","remote-member-id":"91bc3c398fb3c146","remote-member-cluster-version":"3.3.0","minimum-cluster-version-supported":"3.4.0"})log"},
      // etcd also says this if no other member has told it the version of the cluster.
      {.texts = {{"incompatible with current running cluster"}},
       .level = SourceLevel::kWarn,
       .kind = CauseKind::kMember,
       .severity = Severity::kCritical,
       .headline = "No other member has confirmed a cluster version that this member can join.",
       .meaning = "etcd does not start. A new or empty cluster has no version until a majority of "
                  "its members runs. If the versions differ, the line before says so.",
       .next = "Check that the other members serve, and that they have their data. Only then "
               "start this one again.",
       .command = kShowStatus,
       .runbook = "VersionSkew",
       .sample =
           R"log({"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"incompatible with current running cluster"})log"},
      {.texts = {{"detected disallowed custom content in v2store", 5, 6}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline =
           "The database contains keys from the old v2 API, which this version cannot read.",
       .meaning = "etcd does not start. etcd 3.6 and later have no v2 API.",
       .next =
           "Copy the data directory, and start the old version again. Migrate the v2 keys that you "
           "need, delete them with `ETCDCTL_API=2 etcdctl`, "
           "and restart it once with `--snapshot-count=1`. Retry the upgrade when `etcdutl check "
           "v2store` finds nothing.",
       .lookup = Lookup::kLog,
       .runbook = "KnownBadVersion",
       .sample = "detected disallowed custom content in v2store for stage "
                 "--v2-deprecation=write-only"},
      {.texts = {{"detected disallowed v2 WAL", 6, 6}},
       .level = SourceLevel::kPanic,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline =
           "The write-ahead log contains requests from the old v2 API, which 3.6 cannot replay.",
       .meaning = "etcd does not start. Deleting the v2 keys is not enough: the requests stay in "
                  "the log until the next raft snapshot.",
       .next = "Copy the data directory. Start 3.5 again, migrate or delete any v2 keys that are "
               "left, and restart it with "
               "`--snapshot-count=1` and without `--enable-v2`. Write a few keys so that it takes "
               "a snapshot, then remove the flag. Retry the upgrade when `etcdutl check v2store` "
               "from the latest 3.5 finds nothing.",
       .lookup = Lookup::kLog,
       .runbook = "KnownBadVersion",
       .sample = "panic: detected disallowed v2 WAL for stage --v2-deprecation=write-only"},
      // etcd 3.4 to 3.6 write the same words for damaged data, with another error in brackets.
      {.texts = {{"unmarshal should never fail", 7, 7}},
       .with = {"invalid UTF-8", "cannot parse invalid wire-format data"},
       .level = SourceLevel::kPanic,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "etcd 3.7 cannot decode an entry of its write-ahead log.",
       .meaning = "etcd does not start. At the first start with 3.7.0 to 3.7.3, the data is "
                  "probably intact: those releases cannot replay the entries that 3.5 wrote after "
                  "the last Raft snapshot.",
       .next = "Keep the data, and install 3.7.4 or newer. Otherwise start 3.6 again with "
               "`--snapshot-count=1`, write a few keys, and remove the flag before you retry the "
               "upgrade. Do the same on the other members first.",
       .lookup = Lookup::kLog,
       .runbook = "KnownBadVersion",
       .sample =
           "panic: unmarshal should never fail (proto: cannot parse invalid wire-format data)"},
      {.texts = {{"discovery failed"}, {"listener failed"}},
       .level = SourceLevel::kFatal,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "etcd did not start.",
       .meaning = "The error at the end of the line gives the reason. Despite the wording, it "
                  "usually has nothing to do with the discovery service.",
       .next = "Fix the error at the end of the line, then start the member again.",
       .lookup = Lookup::kLog,
       .runbook = "CrashLoop",
       .is_generic = true,
       .sample =
           R"log({"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"wait for cluster"})log"},
      {.texts = {{"panic: runtime error"}, {"fatal error: "}, {"[signal SIG"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kMember,
       .severity = Severity::kCritical,
       .headline = "etcd has crashed.",
       .meaning = "The cause is a bug in etcd, a corrupt file or a faulty machine. The stack trace "
                  "follows this line.",
       .next = "Start the member again. If it crashes again, look for a newer patch version, and "
               "search etcd's issues for the first line after `goroutine`.",
       .lookup = Lookup::kLog,
       .runbook = "CrashLoop",
       .is_generic = true,
       .sample = "panic: runtime error: invalid memory address or nil pointer dereference",
       .written_by = "Go's runtime"},
      {.texts = {{"received signal; shutting down"}, {"signal, shutting down", 4, 4}},
       .level = SourceLevel::kInfo,
       .kind = CauseKind::kMember,
       .severity = Severity::kWarning,
       .headline = "The member was stopped by a signal.",
       .meaning = "systemd, the kubelet or a user stopped it. If nobody asked for that, a liveness "
                  "probe failed: the kubelet restarts etcd when /health does not respond.",
       .next = "If the stop was not planned, find out who requested it.",
       .lookup = Lookup::kStatus,
       .runbook = "MemberRestarted",
       .sample =
           R"log({"level":"info","ts":"2026-03-01T10:00:00.000Z","caller":"osutil/interrupt_unix.go:65","msg":"received signal; shutting down","signal":"terminated"})log"},
      {.texts = {{"setting up serving from embedded etcd failed", 6, 7}},
       .with = {"use of closed network connection", "erver closed"},
       .level = SourceLevel::kError,
       .kind = CauseKind::kMember,
       .severity = Severity::kInfo,
       .headline = "The member's servers stopped during shutdown.",
       .meaning = "etcd logs this as an error, but it is part of a normal shutdown.",
       .next = "No action is needed.",
       .sample =
           R"log({"level":"error","ts":"2026-03-01T10:00:00.000Z","caller":"embed/etcd.go:912","msg":"setting up serving from embedded etcd failed.","error":"http: Server closed"})log"},
      {.texts = {{"grpc server due to error"},
                 {"use of closed network connection"},
                 {"raft: stopped"}},
       .with = {"use of closed network connection", "erver closed", "listener closed",
                "raft: stopped", "has been stopped"},
       .kind = CauseKind::kMember,
       .severity = Severity::kInfo,
       .headline = "The member closed its ports during shutdown.",
       .meaning = "These lines are part of every shutdown.",
       .next = "No action is needed.",
       .runbook = "MemberRestarted",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"embed/serve.go:212","msg":"stopping insecure grpc server due to error","error":"accept tcp 127.0.0.1:2379: use of closed network connection"})log"},
      {.texts = {{"Running http and grpc server on single port"},
                 {"simple token is not cryptographically signed"},
                 {"it isn't recommended to use default name", 6, 7},
                 {"unrecognized environment variable"},
                 {"is deprecated in v3.", 6, 6},
                 {"use '--logger=zap' flag instead", 4, 4},
                 {"The recommended permission is"}},
       .kind = CauseKind::kChange,
       .severity = Severity::kInfo,
       .headline = "etcd recommends a different setting.",
       .meaning = "It logs this at every startup, and works without the change.",
       .next = "This is not urgent. The line names the setting.",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"auth/store.go:1241","msg":"simple token is not cryptographically signed"})log"},
      {.texts = {{"found invalid file under data directory"}, {"found invalid file/dir", 4, 4}}, .kind = CauseKind::kChange, .severity = Severity::kInfo, .headline = "The data directory contains files that do not belong to etcd.", .meaning = "etcd ignores them. Often the data directory is the home directory of its user.", .next = "This is not urgent. Only `member/` belongs to etcd.", .sample = R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:446","msg":"found invalid file under data directory","filename":".bashrc","data-dir":"/var/lib/etcd"})log"},
      {.texts = {{"starting an etcd server"}, {"starting with client TLS"}, {"etcd Version: "}},
       .level = SourceLevel::kInfo,
       .kind = CauseKind::kMember,
       .severity = Severity::kInfo,
       .headline = "The etcd process was started.",
       .meaning =
           "It logs its version and its settings, then reads its data and looks for a leader.",
       .next = "No action is needed if the start was planned.",
       .at_start = AtStart::kBegins,
       .sample =
           R"log({"level":"info","ts":"2026-03-01T10:00:00.000Z","caller":"embed/etcd.go:323","msg":"starting an etcd server","etcd-version":"3.6.14"})log"},
      {.texts = {{"restarting local member"},
                 {"restarting member", 4, 4},
                 {"ready to serve client requests"}},
       .level = SourceLevel::kInfo,
       .kind = CauseKind::kMember,
       .severity = Severity::kInfo,
       .headline = "The member started.",
       .meaning = "It has read its data. It is part of the cluster once it logs `ready to serve "
                  "client requests`.",
       .next = "No action is needed if the start was planned.",
       .command = kShowHealth,
       .runbook = "MemberRestarted",
       .sample =
           R"log({"level":"info","ts":"2026-03-01T10:00:00.000Z","caller":"embed/serve.go:103","msg":"ready to serve client requests"})log"},
  };
}

}  // namespace etcdmon::etcdlog
