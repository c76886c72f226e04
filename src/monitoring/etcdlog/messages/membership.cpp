// Members that are added, removed, promoted or configured for another cluster.
#include "etcdlog/messages/subjects.hpp"

namespace etcdmon::etcdlog {

using model::CauseKind;
using model::Severity;

std::vector<KnownMessage> membership_messages() {
  return {
      {.texts = {{"the member has been permanently removed from the cluster"},
                 {"data-dir used by this member must be removed"},
                 {"rejected stream from remote peer because it was removed"},
                 {"rejected the stream from peer", 4, 4},
                 {"rejected Raft message from removed member"},
                 {"reject message from removed member", 4, 4}},
       .level = SourceLevel::kWarn,
       .kind = CauseKind::kMember,
       .severity = Severity::kCritical,
       .headline = "A member was removed from the cluster, but is still running or starting.",
       .meaning = "The other members reject it. Its ID cannot be reused. If --force-new-cluster "
                  "has removed it, it may have writes that the cluster lacks.",
       .next = "To bring it back, it has to be added again and started with an empty data "
               "directory. `etcd-monitor check "
               "--hosts` makes sure that the others have the data, and prints the commands.",
       .command = kShowMembers,
       .runbook = "MemberUnreachable",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/server.go:1150","msg":"server error","error":"the member has been permanently removed from the cluster"})log"},
      {.texts = {{"has already been bootstrapped"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "The member started without data, but the cluster already knows it.",
       .meaning = "Its data directory is empty or the wrong one, and `--initial-cluster-state` is "
                  "`new`. To protect the cluster, the member refuses to start.",
       .next = "If the data still exists, correct `--data-dir` or mount its volume. Otherwise, the "
               "member has to be "
               "replaced. `etcd-monitor check --hosts` tells which, and prints the commands.",
       .command = kShowMembers,
       .runbook = "MemberUnstarted",
       .sample =
           R"log({"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"member 91bc3c398fb3c146 has already been bootstrapped"})log"},
      {.texts = {{"member count is unequal"},
                 {"error validating peerURLs"},
                 {"couldn't find local name"},
                 {"but missing from --initial-cluster="},
                 {"missing from --initial-advertise-peer-urls="},
                 {"to match --initial-cluster="}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "`--initial-cluster` does not match the members of the cluster.",
       .meaning =
           "A new member compares its flags with the member list, and does not start if they "
           "differ. Members that have data ignore these flags.",
       .next = "If the member list lacks this member, add it with `etcd-monitor member add`. If it "
               "was added with another "
               "peer URL, update that. Otherwise, list every member in `--initial-cluster` as "
               "NAME=PEER_URL, including "
               "this member's `--name` and `--initial-advertise-peer-urls`.",
       .command = kShowMembers,
       .runbook = "MemberUnstarted",
       .sample =
           R"log({"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"error validating peerURLs {ClusterID:cdf818194e3a8c32 Members:[] RemovedMemberIDs:[]}: member count is unequal"})log"},
      {.texts = {{"request sent was ignored by remote peer due to cluster ID mismatch"},
                 {"request cluster ID mismatch"},
                 {"request sent was ignored (cluster ID mismatch", 4, 4},
                 {"cluster ID mismatch"}},
       .level = SourceLevel::kWarn,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "Two members belong to different clusters.",
       .meaning =
           "They have each other's addresses, but different cluster IDs, and reject each other. "
           "One was started with `--initial-cluster-state=new`, with another list or token, or "
           "with old data, or was restored on its own.",
       .next = "Do not move or delete any data until you know which cluster has your keys: it may "
               "be this member, even if it is alone. With the client URLs of all members in "
               "`--endpoints`, this command shows the members and keys of each cluster.",
       .command = "etcd-monitor check",
       .runbook = "ClusterIdMismatch",
       .sample = "2026-03-01 10:00:00.000000 E | rafthttp: request cluster ID mismatch (got "
                 "7e27652122e8b2ae want cdf818194e3a8c32)"},
      {.texts = {{"failed to find remote peer in cluster"},
                 {"failed to find member", 4, 4},
                 {"ignored streaming request; ID mismatch"},
                 {"streaming request ignored (ID mismatch", 4, 4},
                 {"rejected Raft message to mismatch member"},
                 {"failed to find local node"}},
       .level = SourceLevel::kWarn,
       .kind = CauseKind::kChange,
       .severity = Severity::kWarning,
       .headline = "A member is receiving requests from an unknown peer.",
       .meaning =
           "This is normal for a few seconds after startup, until the member list is loaded. If it "
           "persists, the peer was removed, or has the data of another cluster.",
       .next = "Compare the member list and the peer URLs with the machines. `etcd-monitor check "
               "--hosts` shows which member "
               "does not belong here, and where the data is.",
       .command = kShowMembers,
       .runbook = "MisAddressed",
       .normal_for = std::chrono::seconds(60),
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/http.go:358","msg":"failed to find remote peer in cluster","local-member-id":"8e9e05c52164694d","remote-peer-id-from":"91bc3c398fb3c146","cluster-id":"cdf818194e3a8c32"})log"},
      {.texts = {{"re-configuration failed due to not enough started members"},
                 {"started member will be less than quorum"},
                 {"will be less than the quorum number of the cluster", 4, 4},
                 {"reconfigure breaks active quorum"},
                 {"etcdserver: unhealthy cluster"},
                 {"request; not enough healthy members"},
                 {"not healthy for reconfigure, rejecting member", 4, 4}},
       .level = SourceLevel::kWarn,
       .kind = CauseKind::kChange,
       .severity = Severity::kWarning,
       .headline = "etcd rejected a membership change that could break quorum.",
       .meaning =
           "A member is down, was never started, or was started only seconds ago. The change "
           "was not made.",
       .next = "Start the missing member, or remove it first. Then retry the change. `etcd-monitor "
               "member` performs the steps in a safe order.",
       .command = kShowHealth,
       .runbook = "MemberUnstarted",
       .sample = "Error: etcdserver: re-configuration failed due to not enough started members"},
      {.texts = {{"can only promote a learner member which is in sync with leader"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kChange,
       .severity = Severity::kInfo,
       .headline = "The learner has not caught up with the leader yet.",
       .meaning = "It can be promoted only when it has nearly all the data.",
       .next = "Wait and try again. If the learner never catches up, check its disk and network.",
       .command = kShowStatus,
       .runbook = "LearnerLagging",
       .sample =
           "Error: etcdserver: can only promote a learner member which is in sync with leader"},
      {.texts = {{"membership: too many learner members in cluster"}},
       .unless = {"Validation on configuration change failed"},
       .level = SourceLevel::kError,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "etcd counts more learners than it allows.",
       .meaning = "If etcd 3.6 or later exits with this error at startup, either the cluster has "
                  "more learners than `--max-learners`, or etcd mistakes voters for learners "
                  "because a version before 3.5.20 did not save their promotion. If etcd keeps "
                  "running, it only refused to add a learner.",
       .next = "If the member list shows several learners, promote or remove them, or raise "
               "`--max-learners`. If it does not, start the old version again, upgrade all members "
               "to the latest 3.5, and only then to 3.6.",
       .command = kShowMembers,
       .runbook = "KnownBadVersion",
       .sample = "membership: too many learner members in cluster"},
      {.texts = {{"etcdserver: too many learner members in cluster"},
                 {"Validation on configuration change failed"}},
       .with = {"too many learner members"},
       .level = SourceLevel::kError,
       .kind = CauseKind::kErrors,
       .severity = Severity::kWarning,
       .headline = "etcd refused to add another learner.",
       .meaning = "The cluster already has as many learners as it allows: one by default. It keeps "
                  "working.",
       .next = "Promote or remove the existing learner, then add the new one again.",
       .command = kShowMembers,
       .runbook = "LearnerNotPromoted",
       .sample = "Error: etcdserver: too many learner members in cluster"},
      {.texts = {{"rpc not supported for learner"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kErrors,
       .severity = Severity::kWarning,
       .headline = "A client is sending requests to a learner.",
       .meaning = "A learner rejects almost all requests until it is promoted.",
       .next = "Promote the learner when it has caught up, or remove it from the client's "
               "endpoints.",
       .command = kShowMembers,
       .runbook = "LearnerNotPromoted",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"clientv3/retry_interceptor.go:62","msg":"retrying of unary invoker failed","error":"rpc error: code = Unavailable desc = etcdserver: rpc not supported for learner"})log"},
      {.texts = {{"Peer URLs already exists"}, {"membership: peerURL exists"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kChange,
       .severity = Severity::kWarning,
       .headline = "A member with this peer URL already exists.",
       .meaning = "The member was not added. The existing one is often left over from an earlier "
                  "attempt, or from a "
                  "machine that was replaced.",
       .next = "Remove the old member if its machine is gone, then add the new one. "
               "`etcd-monitor member replace NAME` does both.",
       .command = kShowMembers,
       .runbook = "MemberUnstarted",
       .sample = "Error: etcdserver: Peer URLs already exists"},
      {.texts = {{"a not a member of the etcd cluster"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "The address of this K3s server is not in etcd's member list.",
       .meaning = "Usually the server's address has changed since it joined. K3s waits and does "
                  "not start.",
       .next = "Restore the machine's old address. Or remove the old member on a healthy server, "
               "rename `/var/lib/rancher/k3s/server/db/etcd` here, and join again.",
       .command = "ip -brief address",
       .sample =
           R"log(time="2026-03-01T10:00:00Z" level=info msg="Failed to test data store connection: this server is a not a member of the etcd cluster. Found [s1-1ab2=https://10.0.0.1:2380], expect: s1-1ab2=10.0.0.9")log",
       .written_by = "K3s"},
      {.texts = {{"failed to update; member unknown"},
                 {"error updating attributes of unknown member", 4, 4}},
       .level = SourceLevel::kPanic,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "The member is missing from the member list in its own data.",
       .meaning = "The data was restored from a snapshot with different values for `--name`, "
                  "`--initial-cluster` or `--initial-advertise-peer-urls`, or over older data.",
       .next = "Restore the snapshot again into an empty directory, with the values that etcd is "
               "started with. `etcd-monitor backup restore-plan` prints the commands.",
       .lookup = Lookup::kLog,
       .runbook = "CrashLoop",
       .sample =
           R"log({"level":"panic","ts":"2026-03-01T10:00:00.000Z","caller":"membership/cluster.go:503","msg":"failed to update; member unknown","cluster-id":"cdf818194e3a8c32","local-member-id":"8e9e05c52164694d","unknown-remote-peer-id":"8e9e05c52164694d"})log"},
      {.texts = {{"has previously registered with discovery service token", 4, 4},
                 {"member has been registered with discovery service", 4, 6},
                 {"member with duplicated name has already been registered", 4, 6},
                 {"discovery token was already used"}},
       .level = SourceLevel::kWarn,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "The discovery token belongs to a cluster that already exists.",
       .meaning = "A token can be used only once, for a new cluster. This member has lost its data "
                  "directory, "
                  "or its name was used before.",
       .next = "If the data still exists, correct `--data-dir`. Otherwise, remove `--discovery`, "
               "and replace the member from a healthy one: `etcd-monitor member replace NAME`.",
       .lookup = Lookup::kLog,
       .runbook = "MemberUnstarted",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:143","msg":"member has been registered with discovery service","name":"m1","discovery-token":"https://discovery.example.com/57e3"})log"},
      {.texts = {{"etcdserver: member not found"}, {"membership: ID not found"}},
       .unless = {"Validation on configuration change failed"},
       .level = SourceLevel::kError,
       .kind = CauseKind::kChange,
       .severity = Severity::kWarning,
       .headline = "No member has this ID.",
       .meaning = "The member was already removed, or the ID is not in hexadecimal.",
       .next = "Copy the ID from the member list.",
       .command = kShowMembers,
       .sample = "Error: etcdserver: member not found"},
      {.texts = {{"could not retrieve cluster information from the given URLs"},
                 {"cannot fetch cluster info from peer urls"}},
       .level = SourceLevel::kWarn,
       .kind = CauseKind::kNetwork,
       .severity = Severity::kCritical,
       .headline = "A new member cannot reach any other member.",
       .meaning =
           "It asks them for the member list before it starts, and exits if none of them responds.",
       .next = "Check the peer URLs in `--initial-cluster`, port 2380 in firewalls, and whether "
               "the other members are running.",
       .command = "ss -tlnp '( sport = :2379 or sport = :2380 )'",
       .runbook = "MemberUnstarted",
       .sample = "cannot fetch cluster info from peer urls: could not retrieve cluster information "
                 "from the given URLs"},
      {.texts = {{"failed to get cluster response"}, {"could not get cluster response from", 4, 4}},
       .kind = CauseKind::kNetwork,
       .severity = Severity::kWarning,
       .headline = "A starting member could not get the member list from one of its peers.",
       .meaning = "It asks the next peer. One response is enough to join the cluster.",
       .next = "If the member does not start, check the address in the line and whether that peer "
               "is running.",
       .command = kShowHealth,
       .runbook = "MemberUnstarted",
       .at_start = AtStart::kExpected,
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/cluster_util.go:79","msg":"failed to get cluster response","address":"http://10.0.0.2:2380/members","error":"Get \"http://10.0.0.2:2380/members\": dial tcp 10.0.0.2:2380: connect: connection refused"})log"},
  };
}

}  // namespace etcdmon::etcdlog
