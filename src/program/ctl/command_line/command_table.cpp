#include "ctl/command_line/command_table.hpp"

#include <algorithm>
#include <array>

namespace etcdmon::ctl {

namespace {

using enum Flag::Type;

constexpr Flag toggle(std::string_view name, std::string_view help) {
  return Flag{name, kSwitch, "false", help};
}
constexpr Flag text(std::string_view name, std::string_view value, std::string_view help) {
  return Flag{name, kText, value, help};
}
constexpr Flag number(std::string_view name, std::string_view value, std::string_view help) {
  return Flag{name, kNumber, value, help};
}

// For commands that change more than one key.
constexpr Flag kYes = toggle("yes", "do not ask for confirmation");
constexpr Flag kDryRun = toggle("dry-run", "print what would be changed, and change nothing");
constexpr Flag kCluster = toggle("cluster", "all members of the cluster, not only --endpoints");
// For commands that take a revision, which means something else in every cluster.
constexpr Flag kClusterIdFlag =
    text("cluster-id", "", "refuse any cluster but the one with this ID (hex)");
// For commands that select keys.
constexpr Flag kPrefix = toggle("prefix", "all keys with this prefix");
constexpr Flag kFromKey = toggle("from-key", "all keys starting from this one");
// For the commands that other commands print: see base/key_argument.hpp.
constexpr Flag kEscaped = toggle("escaped", R"(the key has escapes, as in lists: '/a\x00b\n')");
// For commands that accept the names of Kubernetes objects instead of keys.
constexpr Flag kAllNamespaces = {"all-namespaces", kSwitch, "false",
                                 "Kubernetes objects in all namespaces or in none: nodes -A", 'A'};
constexpr Flag kNamespace = {"namespace", kText, "",
                             "Kubernetes objects in this namespace: pods -n default", 'n'};
// For commands that can read a file.
constexpr Flag kFileFlag =
    text("file", "", "read from this snapshot, monitor backup, or member/snap/db");
constexpr Flag kAtFlag =
    text("at", "", "read from the monitor's change log: 03:12 (UTC), 10m (ago), or r48211");
constexpr Flag kHistoryFlag =
    text("history", "", "revisions are those that the cluster had at this time, before a restore");

constexpr std::array kGlobal = {
    text("auth-jwt-token", "", "authenticate with this token instead of --user"),
    text("cacert", "", "certificate authority (CA) file to verify the servers"),
    text("cert", "", "client certificate file"),
    Flag{"command-timeout", kDuration, "5s", "request timeout; 0: no limit"},
    text("compat", "3.6", "version of etcdctl whose output to match: 3.4, 3.5, 3.6, 3.7"),
    toggle("debug", "log each request to standard error"),
    Flag{"dial-timeout", kDuration, "2s", "timeout for each connection attempt"},
    Flag{"discovery-srv", kText, "", "domain whose SRV records list the endpoints", 'd'},
    text("discovery-srv-name", "", "service name of these SRV records"),
    Flag{"endpoints", kList, "127.0.0.1:2379", "endpoints to connect to, comma-separated"},
    toggle("hex", "print bytes and ids in hex"),
    Flag{"insecure-discovery", kSwitch, "true", "accept SRV records of endpoints without TLS"},
    toggle("insecure-skip-tls-verify", "do not verify the servers' certificates (only for tests)"),
    Flag{"insecure-transport", kSwitch, "true", "connect without TLS unless an endpoint is https"},
    Flag{"keepalive-time", kDuration, "2s",
         "idle time before a connection is probed; at least 10s"},
    Flag{"keepalive-timeout", kDuration, "6s", "timeout for a keepalive probe"},
    text("key", "", "private key file of the client certificate"),
    number("max-recv-bytes", "0", "maximum size of a response; 0: no limit"),
    number("max-request-bytes", "0", "maximum size of a request; 0: 2 MiB"),
    text("password", "", "password for --user"),
    toggle("show-secrets", "print the values of Kubernetes Secrets on a terminal too"),
    text("tls-server-name", "", "name to verify in the servers' certificates, instead of the host"),
    text("user", "", "name[:password]; asks for a missing password"),
    Flag{"write-out", kText, "simple", "output format: simple, fields, json, protobuf, table", 'w'},
};

constexpr Flag kCompactAfter = toggle("auto-compact", "compact afterwards");
constexpr Flag kDefragAfter = toggle("auto-defrag", "defragment afterwards");
constexpr std::array kCheckDatascale = {
    kCompactAfter, kDefragAfter, text("load", "s", "s, m, l or xl: 10000 to 3000000 keys of 1 KiB"),
    text("prefix", "/etcdctl-check-datascale/",
         "prefix for the test keys; must not contain keys yet")};
constexpr std::array kCheckPerf = {
    kCompactAfter, kDefragAfter, text("load", "s", "s, m, l or xl: 150 to 15000 writes per second"),
    text("prefix", "/etcdctl-check-perf/", "prefix for the test keys; must not contain keys yet")};
constexpr std::array kCompaction = {
    kClusterIdFlag, kDryRun,
    toggle("physical", "wait until the old revisions are removed from the database"), kYes};
constexpr std::array kDecode = {
    kAllNamespaces,
    kAtFlag,
    text("consistency", "l", "l: linearizable; s: serializable, without quorum"),
    kEscaped,
    kFileFlag,
    kFromKey,
    kHistoryFlag,
    number("limit", "0", "maximum number of keys; 0: all"),
    toggle("manifest", "omit owners and what the API server sets, for `kubectl create -f -`"),
    kNamespace,
    kPrefix,
    number("rev", "0", "revision to read; 0: the latest")};
constexpr std::array kDefrag = {
    kCluster, text("data-dir", "", "not supported: use etcdutl for a stopped member"), kDryRun,
    kYes};
constexpr std::array kDel = {kAllNamespaces,
                             kDryRun,
                             kFromKey,
                             kNamespace,
                             kPrefix,
                             toggle("prev-kv", "print the deleted keys and values"),
                             toggle("range", "delete a range without the two-second delay"),
                             kYes};
constexpr Flag kRate =
    number("rate", "", "keys to read per second; 0: no limit; unset: adapts to the load");
constexpr std::array kDiff = {
    kAllNamespaces,
    kAtFlag,
    kCluster,
    text("dest-cacert", "", "CA file to verify the other cluster"),
    text("dest-cert", "", "client certificate file for the other cluster"),
    Flag{"dest-insecure-transport", kSwitch, "true", "connect to the other cluster without TLS"},
    text("dest-key", "", "private key file of that certificate"),
    text("dest-password", "", "password for --dest-user"),
    text("dest-prefix", "", "prefix in the other cluster, if it differs from --prefix"),
    text("dest-user", "", "name[:password] in the other cluster"),
    kEscaped,
    kFileFlag,
    kNamespace,
    text("prefix", "", "compare only keys with this prefix"),
    kRate,
    number("rev", "0", "revision to read in --file; 0: the latest")};
constexpr std::array kDu = {
    kAllNamespaces,
    kAtFlag,
    number("depth", "2", "number of path segments below the prefix to group by"),
    kEscaped,
    kFileFlag,
    kNamespace,
    kRate,
    number("rev", "0", "revision to read; 0: the latest"),
    number("top", "20", "number of rows to print; 0: all")};
constexpr std::array kElect = {
    Flag{"listen", kSwitch, "false", "only print the leader, do not take part", 'l'}};
constexpr std::array kEndpoint = {kCluster};
constexpr std::array kHashKv = {kCluster,
                                number("rev", "0", "hash up to this revision; 0: the latest")};
constexpr std::array kGet = {
    kAllNamespaces,
    kAtFlag,
    text("consistency", "l", "l: linearizable; s: serializable, without quorum"),
    toggle("count-only", "print only the number of keys (with -w fields)"),
    kEscaped,
    kFileFlag,
    kFromKey,
    kHistoryFlag,
    toggle("keys-only", "do not print values"),
    number("limit", "0", "maximum number of keys; 0: all"),
    number("max-create-rev", "0", "only keys created at or before this revision"),
    number("max-mod-rev", "0", "only keys last changed at or before this revision"),
    number("min-create-rev", "0", "only keys created at or after this revision"),
    number("min-mod-rev", "0", "only keys last changed at or after this revision"),
    kNamespace,
    text("order", "", "ASCEND or DESCEND"),
    kPrefix,
    toggle("print-value-only", "print only values (with -w simple)"),
    number("rev", "0", "revision to read; 0: the latest"),
    text("sort-by", "", "CREATE, KEY, MODIFY, VALUE or VERSION"),
    toggle("stream", "for etcdctl compatibility: keys are always printed as they arrive")};
constexpr Flag kSnapshotDir =
    text("snapshot-dir", "", "for saved values; default: ~/.local/state/etcd-monitor");
constexpr Flag kAlwaysPrefix =
    toggle("prefix", "the argument is a prefix, even if it is also a key");
constexpr Flag kSearchFrom =
    text("from", "", "search back to this time or revision: 03:12 (UTC), 7d (ago), or r48211");
constexpr std::array kHistoryFlags = {
    kAllNamespaces, kEscaped,
    kFileFlag,      kSearchFrom,
    kNamespace,     kAlwaysPrefix,
    kSnapshotDir,   text("to", "", "omit changes after this time or revision")};
constexpr std::array kKeepAlive = {toggle("once", "renew the lease once and exit")};
constexpr std::array kTimeToLive = {toggle("keys", "print the attached keys too")};
constexpr std::array kLock = {
    number("ttl", "10", "seconds until the lock expires if this program is killed")};
constexpr std::array kMirror = {
    text("dest-cacert", "", "CA file to verify the destination"),
    text("dest-cert", "", "client certificate file for the destination"),
    Flag{"dest-insecure-transport", kSwitch, "true", "connect to the destination without TLS"},
    text("dest-key", "", "private key file of that certificate"),
    text("dest-password", "", "password for --dest-user"),
    text("dest-prefix", "", "replace --prefix with this prefix in the destination"),
    text("dest-user", "", "name[:password] at the destination"),
    Flag{"max-txn-ops", kCount, "128", "maximum number of operations in a transaction"},
    toggle("no-dest-prefix", "remove --prefix from the keys in the destination"),
    text("prefix", "", "copy only keys with this prefix"),
    number("rev", "0", "copy only changes from this revision on; 0: all keys")};
constexpr std::array kMemberAdd = {
    kDryRun, toggle("learner", "add the member as a learner, which does not vote"),
    text("peer-urls", "", "peer URLs of the member, comma-separated"), kYes};
constexpr std::array kMemberList = {
    text("consistency", "l", "l: linearizable; s: this member's local list")};
constexpr std::array kMemberUpdate = {text("peer-urls", "", "new peer URLs, comma-separated")};
constexpr std::array kConfirmed = {kDryRun, kYes};
constexpr std::array kPut = {kAllNamespaces,
                             toggle("ignore-lease", "keep the current lease"),
                             toggle("ignore-value", "keep the current value"),
                             text("lease", "0", "lease id (hex) to attach the key to"),
                             kNamespace,
                             toggle("prev-kv", "print the previous key and value")};
constexpr std::array kPermission = {kFromKey, kPrefix};
constexpr std::array kRestore = {
    number("bump-revision", "0", "increase the revision by this number"),
    text("data-dir", "", "data directory to create; default: NAME.etcd"),
    text("initial-advertise-peer-urls", "http://localhost:2380", "peer URLs of this member"),
    text("initial-cluster", "", "all members: name=url,name=url"),
    text("initial-cluster-token", "etcd-cluster", "token that distinguishes clusters"),
    number("initial-memory-map-size", "0", "initial size of the database's memory map; 0: default"),
    toggle("mark-compacted", "mark the revisions before the new one as compacted"),
    text("name", "default", "name of this member"),
    toggle("skip-hash-check", "accept a file without a checksum (copied from a data directory)"),
    text("wal-dir", "", "write-ahead log directory; default: inside --data-dir")};
constexpr std::array kTopKeys = {
    kAllNamespaces, number("depth", "2", "number of path segments below the prefix to group by"),
    Flag{"duration", kDuration, "10s", "how long to watch; at most 10m"}, kNamespace,
    number("top", "20", "number of rows to print; 0: all")};
constexpr std::array kTxn = {Flag{"interactive", kSwitch, "false", "prompt for each part", 'i'}};
constexpr std::array kDeletionsFlags = {kAllNamespaces, kEscaped,   kFileFlag,     kSearchFrom,
                                        kHistoryFlag,   kNamespace, kAlwaysPrefix, kSnapshotDir};
constexpr std::array kUndelete = {
    kAllNamespaces,
    kClusterIdFlag,
    number("deletion", "0", "undo only the deletion that includes this revision"),
    kDryRun,
    kEscaped,
    kFileFlag,
    kHistoryFlag,
    kNamespace,
    kAlwaysPrefix,
    number("rev", "0", "select the keys that existed at this revision"),
    kSnapshotDir,
    kYes};
constexpr std::array kRevertFlags = {
    kAllNamespaces,
    kClusterIdFlag,
    toggle("delete-newer", "also delete newer keys; a prefix then needs a trailing / or --prefix"),
    kDryRun,
    kEscaped,
    text("from", "", "undo only the changes from this time or revision up to --to"),
    kHistoryFlag,
    kNamespace,
    kAlwaysPrefix,
    kSnapshotDir,
    text("to", "", "a time, such as 03:12 (UTC) or 10m (ago), or a revision (r48211)"),
    text("undo", "", "undo an earlier revert; it has printed the value for this flag"),
    kYes};
constexpr std::array kUserAdd = {
    Flag{"interactive", kSwitch, "true",
         "ask for the password; false: read it from standard input"},
    text("new-user-password", "", "password; visible in the process list"),
    toggle("no-password", "create a user that can only log in with a certificate")};
constexpr std::array kUserGet = {toggle("detail", "print the permissions of its roles too")};
constexpr std::array kUserPasswd = {Flag{
    "interactive", kSwitch, "true", "ask for the password; false: read it from standard input"}};
constexpr std::array kWatch = {
    kAllNamespaces,
    Flag{"interactive", kSwitch, "false", "read `watch` commands from standard input", 'i'},
    kNamespace,
    kPrefix,
    toggle("prev-kv", "print the key and value before the change too"),
    toggle("progress-notify", "print the revision periodically when there are no changes"),
    number("rev", "0", "start at this revision; 0: only new changes")};

constexpr std::string_view kCheckDatascaleDetails =
    "Writes the test keys, prints how much memory the first endpoint's process used for\n"
    "them, and deletes them. Ctrl-C deletes them too.";
constexpr std::string_view kCheckPerfDetails =
    "Writes for a minute. Passes if 90 % of the rate is reached, no write takes more than 500 ms,\n"
    "and the standard deviation is below 100 ms. Ctrl-C deletes the keys. `etcd-monitor bench`\n"
    "measures more.";
constexpr std::string_view kDecodeDetails =
    "Prints objects as the API server does; with -w json, one line for each key; with -w yaml, as\n"
    "YAML. Fails if the one key or object does not exist. Without a key, decodes one value from\n"
    "standard input.\n\n"
    "  decode lease/kube-scheduler -n kube-system -w yaml\n"
    "  decode --prefix /registry/pods/default/ -w json | jq -r .object.spec.nodeName";
constexpr std::string_view kDelDetails =
    "With range_end: all keys from <key> up to, but not including, range_end. On a terminal, asks\n"
    "before nearly all keys of the cluster, or nearly all Kubernetes objects, are deleted.\n\n"
    "  del foo\n  del --prefix /app/ --dry-run";
constexpr std::string_view kDiffDetails =
    "Compares two clusters by their keys and values. Compares the members of one cluster by the\n"
    "hash of their data at one revision and, if the hashes differ, by their keys. Reads in pages\n"
    "and without quorum. Does not print values: - exists only in the first, + only in the second,\n"
    "~ is different. Exit code 0: no difference; 1: different; 2: the comparison failed.\n"
    "With --file or --at, that state is the first and the cluster the second: a restore would\n"
    "lose + and ~. The argument then selects keys, as for `revert`.\n\n"
    "  diff --file backup.db\n  diff namespace/shop --at=03:12 --config monitor.yaml\n"
    "  diff --cluster\n  diff --prefix /registry/ https://standby:2379 --dest-cacert ca.pem";
constexpr std::string_view kDuDetails =
    "Reads every key with the prefix once, in pages, without quorum, and from a follower if\n"
    "--endpoints has one. Counts the keys that exist and, with --file, old revisions too.\n"
    "Without --depth, Kubernetes keys are grouped by resource. `etcd-monitor history prefixes`\n"
    "prints what has grown. Without --rate, it pauses between pages only while the member has\n"
    "other clients or slows down.\n\n"
    "  du --file backup.db\n"
    "  du\n  du pods\n  du pods -n default\n  du widgets.example.com\n  du /app/ --depth 1";
constexpr std::string_view kGetDetails =
    "With range_end: all keys from <key> up to, but not including, range_end.\n\n"
    "  get foo\n  get --prefix /app/ --keys-only --limit 10\n  get --rev 100 foo\n"
    "  get pods -n default --keys-only\n  get --file backup.db --prefix /app/\n"
    "  get --at=03:12 foo --config monitor.yaml";
constexpr std::string_view kHistoryDetails =
    "For a prefix, a namespace or a definition, lists bursts of changes, newest first, each with\n"
    "the command that undoes it. Searches back hour by hour until it finds a burst, or as far as\n"
    "--from says.\n\n"
    "For one key, lists its versions, oldest first, with the changed fields of an object. `get` "
    "and\n"
    "`decode` print a whole version with --rev or --at, and so does -w json, in base64.\n\n"
    "Changes that etcd has compacted come from saved values and, with --config, from the\n"
    "monitor's files, also if the cluster is down. Encrypted ones need AGE_KEY_FILE.\n"
    "Exit code 1: nothing was found, or the list may be incomplete.\n\n"
    "  history /app/ --config monitor.yaml\n"
    "  history namespace/shop --from=2d --config monitor.yaml\n"
    "  history /app/config\n  history deployment/web -n shop --file backup.db";
constexpr std::string_view kDeletionsDetails =
    "Lists deletions, oldest first, each with the command that undoes it. Without --file, "
    "searches\n"
    "the cluster, the values that earlier runs saved and, with --config, the monitor's change log\n"
    "and up to 32 backups or 8 GB, also if the cluster is down. Encrypted ones need AGE_KEY_FILE.\n"
    "Deleted values that only etcd has are saved in a private file until they are restored.\n\n"
    "A namespace, a custom resource definition or a Helm release is one deletion. Other deletes\n"
    "are grouped if they are at most 5 seconds apart, or in the same namespace or folder and at\n"
    "most 10 revisions and a minute apart. Times come from the change log, the running monitor or\n"
    "deletionTimestamp. Keys with a lease and pods with an owner are not listed.\n"
    "In the change log, it stops at a backup once it has found deletions and gone back an hour;\n"
    "with -w json or --from it goes on. Exit code 1: the list may be incomplete.\n\n"
    "  deletions\n  deletions /app/ -w json\n  deletions -n shop --config monitor.yaml\n"
    "  deletions crd/widgets.example.com --file backup.db";
constexpr std::string_view kUndeleteDetails =
    "Prints what it can and cannot restore, and asks for confirmation. Never overwrites a key.\n"
    "Without --file, searches the same history as `deletions`. If several deletions match, asks\n"
    "which one; --yes undoes all in the newest matching snapshot or backup, or the last one in "
    "the\n"
    "change log. With --deletion, the argument is optional.\n"
    "With --file, takes the keys that exist in the file. Skips keys with a lease, and pods\n"
    "with an owner. After an interruption, run it again. Exit code 1: no keys were found, or some\n"
    "could not be restored.\n\n"
    "  undelete /app/ --dry-run\n  undelete namespace/shop\n"
    "  undelete crd/widgets.example.com --deletion 48211 --config monitor.yaml\n"
    "  undelete deployment/web -n shop --file backup.db";
constexpr std::string_view kRevertDetails =
    "With --to alone, returns keys to their state at that time. With --from, undoes only the\n"
    "changes of the period from --from to --to: keys that were changed again later are listed, "
    "and\n"
    "left alone. `history PREFIX` prints such a command for each burst of changes.\n"
    "The --undo command that a revert prints takes back only the writes of that revert.\n\n"
    "Prints its plan and asks for confirmation; scripts need --yes to replace a\n"
    "value. A key that changes after the plan is left alone. New keys stay, unless --delete-newer\n"
    "is given. A key that had a lease is written only if it still has that lease. For a "
    "Kubernetes\n"
    "object, it writes nothing, and prints a kubectl command that patches it. A time needs the\n"
    "monitor's change log (--config); a revision may also be in the cluster or a backup.\n"
    "Exit code 1: some keys were not reverted.\n\n"
    "  revert /app/ --to=03:12 --config monitor.yaml --dry-run\n"
    "  revert /app/ --from=03:12 --to=03:15 --config monitor.yaml\n"
    "  revert /app/config --to=r48211\n"
    "  revert namespace/shop --to=10m --config monitor.yaml";
constexpr std::string_view kPutDetails =
    "Without <value>, reads it from standard input. Write -- before a value that begins with a\n"
    "dash. Refuses to write the placeholder that a terminal shows for a Kubernetes Secret.\n\n"
    "  put foo bar\n  put --lease 1234abcd foo bar\n  put foo < file\n  put foo -- -bar";
constexpr std::string_view kTopKeysDetails =
    "Watches and counts all changes below the prefix. One member, a follower if --endpoints has\n"
    "one, sends each change with its value to this program; the amount is printed at the end.\n"
    "Lists the keys that changed repeatedly and, for Kubernetes objects, the component that wrote\n"
    "them. Ctrl-C prints the changes counted so far.\n\n"
    "  top-keys\n  top-keys leases -n kube-system\n  top-keys widgets.example.com --duration 1m";
constexpr std::string_view kTxnDetails =
    "Reads three parts from standard input, each ended by an empty line: comparisons, requests to\n"
    "run if all of them are true, and requests to run otherwise.\n\n"
    "  comparisons  ver(\"key\") create(\"key\") mod(\"key\") val(\"key\") lease(\"key\")\n"
    "               with = != < > and a value in quotes: mod(\"foo\") > \"0\"\n"
    "  requests     get, put and del with their flags; 'single' and \"double\" quotes";
constexpr std::string_view kWatchDetails =
    "Runs the command after -- for every event, with ETCD_WATCH_REVISION, ETCD_WATCH_EVENT_TYPE,\n"
    "ETCD_WATCH_KEY and ETCD_WATCH_VALUE in its environment. ETCDCTL_WATCH_KEY and\n"
    "ETCDCTL_WATCH_RANGE_END replace the arguments.\n\n"
    "  watch foo\n  watch --prefix /registry/leases/ --rev 100\n  watch foo -- sh -c 'echo "
    "$ETCD_WATCH_KEY'";
constexpr std::string_view kRestoreDetails =
    "Creates the data directory of a member of a new cluster. Restore every member from the same\n"
    "file, each with its own --name and --initial-advertise-peer-urls.";

constexpr std::array kCommandSpecs = {
    CommandSpec{"alarm disarm", "", "disarm all alarms", {}, kConfirmed},
    CommandSpec{"alarm list", "", "list alarms"},
    CommandSpec{"auth disable", "", "disable authentication", {}, kConfirmed},
    CommandSpec{"auth enable", "", "enable authentication"},
    CommandSpec{"auth status", "", "print whether authentication is enabled"},
    CommandSpec{"check datascale", "", "measure the memory that a member needs for many keys",
                kCheckDatascaleDetails, kCheckDatascale},
    CommandSpec{"check perf", "", "check the write performance of the cluster", kCheckPerfDetails,
                kCheckPerf},
    CommandSpec{
        "compaction", "<revision>", "delete the history before a revision", {}, kCompaction},
    CommandSpec{"completion", "bash|zsh|fish", "print a completion script for a shell"},
    CommandSpec{"decode", "[key] [range_end]", "print Kubernetes objects as JSON or YAML",
                kDecodeDetails, kDecode},
    CommandSpec{"defrag", "", "release free space of the database to the file system", {}, kDefrag},
    CommandSpec{"del", "<key> [range_end]", "delete keys", kDelDetails, kDel},
    CommandSpec{"deletions", "[prefix, namespace/NAME or crd/NAME]",
                "list deletions that can be undone", kDeletionsDetails, kDeletionsFlags},
    CommandSpec{"diff", "[endpoints of another cluster, or keys]",
                "compare clusters, members or a backup", kDiffDetails, kDiff},
    CommandSpec{"downgrade cancel", "", "cancel a downgrade"},
    CommandSpec{"downgrade enable", "<version>", "start a downgrade"},
    CommandSpec{"downgrade validate", "<version>", "check whether a downgrade is possible"},
    CommandSpec{"du", "[prefix or resource]", "print the number and size of keys by prefix",
                kDuDetails, kDu},
    CommandSpec{
        "elect", "<name> [proposal]", "take part in an election, or observe it", {}, kElect},
    CommandSpec{"endpoint hashkv", "", "print a hash of the data of each member", {}, kHashKv},
    CommandSpec{"endpoint health", "", "check the health of members", {}, kEndpoint},
    CommandSpec{"endpoint status", "", "print the status of members", {}, kEndpoint},
    CommandSpec{"get", "<key> [range_end]", "print keys", kGetDetails, kGet},
    CommandSpec{"help", "[command]", "print help"},
    CommandSpec{"history", "<key, prefix or namespace/NAME>", "list what has changed, and when",
                kHistoryDetails, kHistoryFlags},
    CommandSpec{"lease grant", "<ttl>", "create a lease"},
    CommandSpec{"lease keep-alive", "<lease>", "renew a lease until interrupted", {}, kKeepAlive},
    CommandSpec{"lease list", "", "list leases"},
    CommandSpec{"lease revoke", "<lease>", "revoke a lease and delete its keys"},
    CommandSpec{
        "lease timetolive", "<lease>", "print the remaining TTL of a lease", {}, kTimeToLive},
    CommandSpec{"lock",
                "<name> [command …]",
                "hold a lock until interrupted, or while a command runs",
                {},
                kLock},
    CommandSpec{
        "make-mirror", "<destination>", "copy keys to another cluster continuously", {}, kMirror},
    CommandSpec{"member add", "<name>", "add a member", {}, kMemberAdd},
    CommandSpec{"member list", "", "list members", {}, kMemberList},
    CommandSpec{"member promote", "<id or name>", "promote a learner to a voter"},
    CommandSpec{"member remove", "<id or name>", "remove a member", {}, kConfirmed},
    CommandSpec{
        "member update", "<id or name>", "change the peer URLs of a member", {}, kMemberUpdate},
    CommandSpec{"move-leader", "<id or name>", "transfer leadership to another member"},
    CommandSpec{"options", "", "print the global flags"},
    CommandSpec{"put", "<key> [value]", "write a key", kPutDetails, kPut},
    CommandSpec{"revert", "<key, prefix or namespace/NAME> [--from=TIME] --to=TIME",
                "restore the earlier values of keys", kRevertDetails, kRevertFlags},
    CommandSpec{"role add", "<role>", "add a role"},
    CommandSpec{"role delete", "<role>", "delete a role"},
    CommandSpec{"role get", "<role>", "print the permissions of a role"},
    CommandSpec{"role grant-permission",
                "<role> read|write|readwrite <key> [range_end]",
                "grant a permission to a role",
                {},
                kPermission},
    CommandSpec{"role list", "", "list roles"},
    CommandSpec{"role revoke-permission",
                "<role> <key> [range_end]",
                "revoke a permission from a role",
                {},
                kPermission},
    CommandSpec{"shell", "", "run commands at a prompt, with history and completion"},
    CommandSpec{"snapshot restore", "<file>", "create a data directory from a snapshot",
                kRestoreDetails, kRestore},
    CommandSpec{"snapshot save", "<file>", "save the database of one member"},
    CommandSpec{"snapshot status", "<file>", "print a summary of a snapshot"},
    CommandSpec{"top-keys", "[prefix or resource]", "print which keys are written most often",
                kTopKeysDetails, kTopKeys},
    CommandSpec{"txn", "", "run several requests in one transaction", kTxnDetails, kTxn},
    CommandSpec{"undelete", "<key, prefix or namespace/NAME>", "restore deleted keys",
                kUndeleteDetails, kUndelete},
    CommandSpec{"user add", "<name[:password]>", "add a user", {}, kUserAdd},
    CommandSpec{"user delete", "<name>", "delete a user"},
    CommandSpec{"user get", "<name>", "print the roles of a user", {}, kUserGet},
    CommandSpec{"user grant-role", "<name> <role>", "grant a role to a user"},
    CommandSpec{"user list", "", "list users"},
    CommandSpec{"user passwd", "<name>", "change the password of a user", {}, kUserPasswd},
    CommandSpec{"user revoke-role", "<name> <role>", "revoke a role from a user"},
    CommandSpec{"version", "", "print the version"},
    CommandSpec{"watch", "[key] [range_end] [-- command …]", "print changes as they happen",
                kWatchDetails, kWatch},
};

}  // namespace

std::span<const CommandSpec> command_specs() {
  return kCommandSpecs;
}

const CommandSpec* find_command_spec(std::string_view path) {
  const auto* const it = std::ranges::find(kCommandSpecs, path, &CommandSpec::path);
  return it == kCommandSpecs.end() ? nullptr : &*it;
}

std::span<const Flag> global_flags() {
  return kGlobal;
}

}  // namespace etcdmon::ctl
