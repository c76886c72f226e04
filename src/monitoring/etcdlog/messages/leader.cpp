// Elections and heartbeats.
#include "etcdlog/messages/subjects.hpp"

namespace etcdmon::etcdlog {

using model::CauseKind;
using model::Severity;

std::vector<KnownMessage> leader_messages() {
  return {
      {.texts = {{"leader failed to send out heartbeat on time"},
                 {"failed to send out heartbeat on time"},
                 {"server is likely overloaded", 4, 4}},
       .kind = CauseKind::kLatency,
       .severity = Severity::kWarning,
       .headline = "The leader is sending heartbeats late.",
       .meaning = "It was waiting for its disk, or did not get enough CPU. If the delay exceeds "
                  "`--election-timeout`, the other members elect a new leader.",
       .next = "Check the leader's disk first, then its CPU. Faster disks help; a longer timeout "
               "only hides the problem.",
       .command = "vmstat 1 5",
       .runbook = "HeartbeatFailures",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/raft.go:416","msg":"leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk","to":"91bc3c398fb3c146","heartbeat-interval":"100ms","expected-duration":"200ms","exceeded-duration":"1.1s"})log"},
      {.texts = {{"stepped down to follower since quorum is not active"}},
       .kind = CauseKind::kLeader,
       .severity = Severity::kCritical,
       .headline = "The leader lost contact with most members and stepped down.",
       .meaning = "Writes fail without a majority. Either other members are down, or this member "
                  "is cut off from the network.",
       .next = "Start the members that are down, and check port 2380 between the machines.",
       .command = kShowStatus,
       .runbook = "QuorumLost",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","logger":"raft","caller":"etcdserver/zap_raft.go:85","msg":"8e9e05c52164694d stepped down to follower since quorum is not active"})log"},
      {.texts = {{" lost leader "}},
       .level = SourceLevel::kInfo,
       .kind = CauseKind::kLeader,
       .severity = Severity::kWarning,
       .headline = "A member lost its leader.",
       .meaning = "Writes wait until a new one is elected, usually one or two seconds. The leader "
                  "stopped, or its heartbeats arrived too late.",
       .next = "Check the old leader's log just before this for a shutdown, a slow disk, or lost "
               "connections.",
       .command = kShowStatus,
       .runbook = "LeaderChanges",
       .at_transfer = AtTransfer::kExpected,
       .sample =
           R"log({"level":"info","ts":"2026-03-01T10:00:00.000Z","logger":"raft","caller":"etcdserver/zap_raft.go:77","msg":"raft.node: 8e9e05c52164694d lost leader 91bc3c398fb3c146 at term 7"})log"},
      {.texts = {{" changed leader from "}},
       .level = SourceLevel::kInfo,
       .kind = CauseKind::kLeader,
       .severity = Severity::kWarning,
       .headline = "The leader has changed.",
       .meaning = "One change is harmless, for example after a restart. Several in an hour mean a "
                  "slow disk, not enough CPU or an unreliable network.",
       .next = "If it keeps happening, check the old leader's disk.",
       .command = kShowStatus,
       .runbook = "LeaderChanges",
       .sample = "raft2026/03/01 10:00:00 INFO: raft.node: 8e9e05c52164694d changed leader from "
                 "91bc3c398fb3c146 to fd422379fda50e48 at term 8"},
      {.texts = {{"is starting a new election at term"}},
       .level = SourceLevel::kInfo,
       .kind = CauseKind::kLeader,
       .severity = Severity::kWarning,
       .headline = "A member has no leader and is starting an election.",
       .meaning = "If it repeats every second or two, the member cannot reach a majority: the "
                  "others are down or are rejecting it.",
       .next = "Check that the other members are running and that port 2380 is open in both "
               "directions.",
       .command = kShowHealth,
       .runbook = "NoLeader",
       .at_start = AtStart::kExpected,
       .at_transfer = AtTransfer::kExpected,
       .sample =
           R"log({"level":"info","ts":"2026-03-01T10:00:00.000Z","logger":"raft","caller":"etcdserver/zap_raft.go:77","msg":"8e9e05c52164694d is starting a new election at term 46"})log"},
      {.texts = {{"no leader at term"},
                 {"etcdserver: no leader"},
                 {"serving /health false; no leader", 5, 7},
                 {"/health error; no leader", 4, 4},
                 {"election: no leader"}},
       .level = SourceLevel::kInfo,
       .kind = CauseKind::kLeader,
       .severity = Severity::kCritical,
       .headline = "The cluster has no leader and is rejecting requests.",
       .meaning = "During an election this lasts a second or two. If it persists, too few members "
                  "can reach each other to form a majority.",
       .next = "Start the members that are down, and check port 2380 between the machines.",
       .command = kShowHealth,
       .runbook = "NoLeader",
       .at_start = AtStart::kExpected,
       .sample = "etcdserver: no leader"},
      {.texts = {{"etcdserver: leader changed"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kErrors,
       .severity = Severity::kWarning,
       .headline = "A request was interrupted by an election.",
       .meaning = "Clients can retry it. A write may still have been applied.",
       .next = "If it keeps happening, find out why the leader changes: slow disks are the usual "
               "reason.",
       .command = kShowStatus,
       .runbook = "LeaderChanges",
       .sample = "E0301 10:00:00.000000       1 status.go:71] apiserver received an error that is "
                 "not an metav1.Status: rpc error: code = Unavailable desc = etcdserver: leader "
                 "changed"},
      {.texts = {{"received MsgTimeoutNow from"}, {"starts to transfer leadership to"}},
       .level = SourceLevel::kInfo,
       .kind = CauseKind::kChange,
       .severity = Severity::kInfo,
       .headline = "The leader handed its role over to another member.",
       .meaning = "A leader does this before it stops, for `move-leader`, and during a repair by "
                  "etcd-monitor. The election that follows takes a few milliseconds.",
       .next = "No action is needed.",
       .command = kShowStatus,
       .at_transfer = AtTransfer::kBegins,
       .sample =
           "8e9e05c52164694d [term 2] received MsgTimeoutNow from 91bc3c398fb3c146 and starts "
           "an election to get leadership."},
      {.texts = {{"leadership transfer failed"},
                 {"failed to transfer leadership", 4, 4},
                 {"leader transfer took too long"}},
       .kind = CauseKind::kLeader,
       .severity = Severity::kInfo,
       .headline = "The leader could not transfer leadership before it stopped.",
       .meaning = "The other members elect a new leader after `--election-timeout` instead of "
                  "immediately.",
       .next = "No action is needed if the member was stopped on purpose.",
       .command = kShowStatus,
       .runbook = "LeaderChanges",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/server.go:1500","msg":"leadership transfer failed","local-member-id":"8e9e05c52164694d","error":"etcdserver: request timed out, leader transfer took too long"})log"},
      {.texts = {{"failed to publish local member to cluster through raft"},
                 {"publish error", 4, 4}},
       .kind = CauseKind::kLeader,
       .severity = Severity::kWarning,
       .headline = "The member started, but cannot find a working cluster.",
       .meaning = "It publishes its client URLs to the cluster, which requires a majority. It "
                  "retries until the other members respond.",
       .next = "Start the other members. If they are running, check port 2380 and the peer "
               "certificates.",
       .command = kShowHealth,
       .runbook = "QuorumLost",
       .at_start = AtStart::kExpected,
       .sample = "2026-03-01 10:00:00.000000 E | etcdserver: publish error: etcdserver: request "
                 "timed out"},
      {.texts = {{" elected leader "}, {" became leader at term"}},
       .level = SourceLevel::kInfo,
       .kind = CauseKind::kLeader,
       .severity = Severity::kInfo,
       .headline = "The members have elected a leader.",
       .meaning = "The cluster accepts writes again.",
       .next = "No action is needed.",
       .command = kShowStatus,
       .runbook = "LeaderChanges",
       .at_start = AtStart::kSettles,
       .sample =
           R"log({"level":"info","ts":"2026-03-01T10:00:00.000Z","logger":"raft","caller":"etcdserver/zap_raft.go:77","msg":"raft.node: 8e9e05c52164694d elected leader 8e9e05c52164694d at term 8"})log"},
  };
}

}  // namespace etcdmon::etcdlog
