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
       .headline = "The leader sends its heartbeats late.",
       .meaning = "It waited for its disk, or had too little CPU. If it takes longer than "
                  "`--election-timeout`, the others elect another leader.",
       .next = "Look at the leader's disk first, then at its CPU. Faster disks help; a longer "
               "timeout only hides it.",
       .command = "vmstat 1 5",
       .runbook = "HeartbeatFailures",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/raft.go:416","msg":"leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk","to":"91bc3c398fb3c146","heartbeat-interval":"100ms","expected-duration":"200ms","exceeded-duration":"1.1s"})log"},
      {.texts = {{"stepped down to follower since quorum is not active"}},
       .kind = CauseKind::kLeader,
       .severity = Severity::kCritical,
       .headline = "The leader lost contact with most members and gave up.",
       .meaning = "Without a majority no write succeeds. Either other members are down, or this "
                  "one's network is cut.",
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
                  "stopped, or its heartbeats came too late.",
       .next =
           "Check the old leader's log just before this: a stop, a slow disk, or lost connections.",
       .command = kShowStatus,
       .runbook = "LeaderChanges",
       .sample =
           R"log({"level":"info","ts":"2026-03-01T10:00:00.000Z","logger":"raft","caller":"etcdserver/zap_raft.go:77","msg":"raft.node: 8e9e05c52164694d lost leader 91bc3c398fb3c146 at term 7"})log"},
      {.texts = {{" changed leader from "}},
       .level = SourceLevel::kInfo,
       .kind = CauseKind::kLeader,
       .severity = Severity::kWarning,
       .headline = "The leader has changed.",
       .meaning = "One change is harmless, for example after a restart. Several in an hour mean a "
                  "slow disk, too little CPU or a bad network.",
       .next = "If it repeats, look at the disk of the old leader.",
       .command = kShowStatus,
       .runbook = "LeaderChanges",
       .sample = "raft2026/03/01 10:00:00 INFO: raft.node: 8e9e05c52164694d changed leader from "
                 "91bc3c398fb3c146 to fd422379fda50e48 at term 8"},
      {.texts = {{"is starting a new election at term"}},
       .level = SourceLevel::kInfo,
       .kind = CauseKind::kLeader,
       .severity = Severity::kWarning,
       .headline = "A member has no leader and starts an election.",
       .meaning = "If it repeats every second or two, the member reaches no majority: the others "
                  "are down or refuse it.",
       .next = "Check that the other members run, and port 2380 in both directions.",
       .command = kShowHealth,
       .runbook = "NoLeader",
       .at_start = AtStart::kExpected,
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
       .headline = "The cluster has no leader, and refuses requests.",
       .meaning = "During an election this lasts a second or two. If it stays, fewer than half of "
                  "the members reach each other.",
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
       .meaning = "Clients may repeat it. A write may still have been applied.",
       .next = "If it repeats, find out why the leader changes: slow disks are the usual reason.",
       .command = kShowStatus,
       .runbook = "LeaderChanges",
       .sample = "E0301 10:00:00.000000       1 status.go:71] apiserver received an error that is "
                 "not an metav1.Status: rpc error: code = Unavailable desc = etcdserver: leader "
                 "changed"},
      {.texts = {{"leadership transfer failed"},
                 {"failed to transfer leadership", 4, 4},
                 {"leader transfer took too long"}},
       .kind = CauseKind::kLeader,
       .severity = Severity::kInfo,
       .headline = "The leader could not hand over before it stopped.",
       .meaning = "The others elect a new one after `--election-timeout` instead of at once.",
       .next = "Nothing, if the member was stopped on purpose.",
       .command = kShowStatus,
       .runbook = "LeaderChanges",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/server.go:1500","msg":"leadership transfer failed","local-member-id":"8e9e05c52164694d","error":"etcdserver: request timed out, leader transfer took too long"})log"},
      {.texts = {{"failed to publish local member to cluster through raft"},
                 {"publish error", 4, 4}},
       .kind = CauseKind::kLeader,
       .severity = Severity::kWarning,
       .headline = "The member started, but finds no working cluster.",
       .meaning = "It writes its client URLs into the cluster, which needs a majority. It repeats "
                  "that until the others answer.",
       .next = "Start the other members. If they run, check port 2380 and the certificates of the "
               "peers.",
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
       .next = "Nothing.",
       .command = kShowStatus,
       .runbook = "LeaderChanges",
       .at_start = AtStart::kSettles,
       .sample =
           R"log({"level":"info","ts":"2026-03-01T10:00:00.000Z","logger":"raft","caller":"etcdserver/zap_raft.go:77","msg":"raft.node: 8e9e05c52164694d elected leader 8e9e05c52164694d at term 8"})log"},
  };
}

}  // namespace etcdmon::etcdlog
