// Connections between members, and to them.
#include "etcdlog/messages/subjects.hpp"
#include "model/peer_fault.hpp"

namespace etcdmon::etcdlog {

using model::CauseKind;
using model::Severity;

std::vector<KnownMessage> network_messages() {
  return {
      {.texts = {{"prober detected unhealthy status"}, {"health check for peer", 4, 4}},
       .unless = {"no such host", "server misbehaving"},
       .kind = CauseKind::kNetwork,
       .severity = Severity::kWarning,
       .headline = "A member cannot reach another member.",
       .meaning = "`connection refused`: the other member is not running, or listens only on "
                  "localhost. `i/o timeout` or `no route to host`: its machine is "
                  "down or has another address, or a firewall blocks port 2380.",
       .next = "Start the other member, or open the port. `remote-peer-id` is its ID in the member "
               "list.",
       .command = kShowHealth,
       .runbook = "MemberUnreachable",
       .at_start = AtStart::kExpected,
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/probing_status.go:68","msg":"prober detected unhealthy status","round-tripper-name":"ROUND_TRIPPER_SNAPSHOT","remote-peer-id":"91bc3c398fb3c146","rtt":"0s","error":"dial tcp 10.0.0.2:2380: connect: connection refused"})log"},
      {.texts = {{"lost TCP streaming connection with remote peer"},
                 {"lost the TCP streaming connection with peer", 4, 4},
                 {"became inactive (message send to peer failed)"}},
       .kind = CauseKind::kNetwork,
       .severity = Severity::kWarning,
       .headline = "The connection to another member was lost.",
       .meaning = "The other member stopped or restarted, or the network between them is down.",
       .next = "Check the other member's log for the same time.",
       .command = kShowHealth,
       .runbook = "MemberUnreachable",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/stream.go:421","msg":"lost TCP streaming connection with remote peer","stream-reader-type":"stream MsgApp v2","local-member-id":"8e9e05c52164694d","remote-peer-id":"91bc3c398fb3c146","error":"EOF"})log"},
      {.texts = {{"failed to dial"}},
       .kind = CauseKind::kNetwork,
       .severity = Severity::kWarning,
       .headline = "A member cannot connect to another member.",
       .meaning = "The other member is down or restarting, or port 2380 is closed. etcd retries "
                  "every 100 ms.",
       .next = "Start the other member, or open the port.",
       .command = kShowHealth,
       .runbook = "MemberUnreachable",
       .sample =
           "Mar 01 10:00:00 m1 etcd[812]: failed to dial 91bc3c398fb3c146 on stream MsgApp v2 "
           "(EOF)"},
      {.texts = {{"failed to reach the peer URL"},
                 {"failed to reach the peerURL(", 4, 4},
                 {"failed to get version"},
                 {"cannot get the version of member", 4, 4}},
       .unless = {"no such host", "server misbehaving"},
       .kind = CauseKind::kNetwork,
       .severity = Severity::kWarning,
       .headline = "The leader cannot get a member's version.",
       .meaning = "The member is down, or its peer URL cannot be reached. The line repeats every "
                  "four seconds until the member responds.",
       .next = "Start the member, or remove it if its machine is gone.",
       .command = kShowMembers,
       .runbook = "MemberUnreachable",
       .at_start = AtStart::kExpected,
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/cluster_util.go:288","msg":"failed to reach the peer URL","address":"https://10.0.0.2:2380/version","remote-member-id":"91bc3c398fb3c146","error":"Get \"https://10.0.0.2:2380/version\": dial tcp 10.0.0.2:2380: i/o timeout"})log"},
      {.texts = {{"buffer is full (overloaded network)"},
                 {"since sending buffer is full"},
                 {"buffer is full (bad/overloaded network)", 4, 4}},
       .kind = CauseKind::kNetwork,
       .severity = Severity::kWarning,
       .headline = "A member is sending or receiving more than its network or its peer can handle.",
       .meaning = "Messages are dropped and sent again. The other member is down or hung, or has a "
                  "slow disk or network.",
       .next = "Check the other member first, then the network between them.",
       .command = kShowHealth,
       .runbook = "etcdMemberCommunicationSlow",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/peer.go:267","msg":"dropped internal Raft message since sending buffer is full (overloaded network)","message-type":"MsgHeartbeat","local-member-id":"8e9e05c52164694d","remote-peer-id":"91bc3c398fb3c146","remote-peer-active":false})log"},
      {.texts = {{"failed to send database snapshot"},
                 {"] failed to be sent out (", 4, 4},
                 {"failed to save incoming database snapshot"}},
       .kind = CauseKind::kNetwork,
       .severity = Severity::kWarning,
       .headline = "A lagging member did not receive a database snapshot.",
       .meaning = "It needs the snapshot to catch up, and the leader will retry. The connection "
                  "was lost, or the receiver is out of disk space.",
       .next = "Check the free disk space on the receiving member, and the network.",
       .command = "df -h",
       .runbook = "etcdMemberCommunicationSlow",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/snapshot_sender.go:109","msg":"failed to send database snapshot","snapshot-index":1234,"remote-peer-id":"91bc3c398fb3c146","bytes":104857600,"error":"unexpected EOF"})log"},
      {.texts = {{"closed TCP streaming connection with remote peer"},
                 {"closed an existing TCP streaming connection with peer", 4, 4},
                 {"established TCP streaming connection with remote peer"},
                 {"established a TCP streaming connection with peer", 4, 4},
                 {"peer became active"}},
       .kind = CauseKind::kNetwork,
       .severity = Severity::kInfo,
       .headline = "Two members have connected.",
       .meaning = "This is normal after startup. etcd opens several connections and closes those "
                  "that it does not need.",
       .next = "No action is needed.",
       .command = kShowHealth,
       .at_start = AtStart::kSettles,
       .sample =
           R"log({"level":"info","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/stream.go:412","msg":"established TCP streaming connection with remote peer","stream-reader-type":"stream Message","remote-peer-id":"91bc3c398fb3c146"})log"},
      {.texts = {{"no such host"},
                 {"failed to resolve URL Host"},
                 {"server misbehaving"},
                 {"Temporary failure in name resolution"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kNetwork,
       .severity = Severity::kWarning,
       .headline = "A host name cannot be resolved.",
       .meaning =
           "In Kubernetes, the DNS names of StatefulSet pods exist only while the pods are ready, "
           "unless the service has `publishNotReadyAddresses: true`.",
       .next = text_of(model::PeerFault::kNoSuchHost).remedy,
       .command = "cat /etc/resolv.conf",
       .runbook = "EndpointUnusable",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"netutil/netutil.go:121","msg":"failed to resolve URL Host","url":"http://etcd-1.etcd:2380","host":"etcd-1.etcd:2380","retry-interval":"1s","error":"lookup etcd-1.etcd: no such host"})log",
       .written_by = "Go's network library"},
      {.texts = {{"connection refused"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kNetwork,
       .severity = Severity::kWarning,
       .headline = "Nothing is listening at the address.",
       .meaning = "The machine is reachable, but etcd is not running there, has not opened its "
                  "port yet, or is listening on a different address.",
       .next = "Check that etcd is running on that machine, and compare `--listen-client-urls` "
               "with the address.",
       .command = "ss -tlnp '( sport = :2379 or sport = :2380 )'",
       .runbook = "MemberUnreachable",
       .sample =
           "W0301 10:00:00.000000       1 logging.go:59] [core] grpc: addrConn.createTransport "
           "failed to connect to {127.0.0.1:2379 127.0.0.1 <nil> 0 <nil>}. Err: connection "
           "error: desc = \"transport: Error while dialing dial tcp 127.0.0.1:2379: connect: "
           "connection refused\"",
       .written_by = "Linux"},
      {.texts = {{"no route to host"},
                 {"network is unreachable"},
                 {"i/o timeout"},
                 {"connection timed out"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kNetwork,
       .severity = Severity::kWarning,
       .headline = "A machine is not responding.",
       .meaning = "It is down, its address is wrong, or a firewall drops the packets.",
       .next = "Check the machine, and ports 2379 and 2380 in firewalls and security groups.",
       .command = kShowHealth,
       .runbook = "MemberUnreachable",
       .sample = "dial tcp 10.0.0.2:2379: i/o timeout",
       .written_by = "Linux or Go"},
      {.texts = {{"connection reset by peer"}, {"broken pipe"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kNetwork,
       .severity = Severity::kInfo,
       .headline = "The other side closed a connection.",
       .meaning = "This is caused by clients that exit, restarts and load balancers. Occasional "
                  "lines are harmless.",
       .next = "No action is needed unless it keeps happening between members.",
       .command = kShowHealth,
       .sample = "read tcp 10.0.0.1:2379->10.0.0.9:50434: read: connection reset by peer",
       .written_by = "Linux"},
  };
}

}  // namespace etcdmon::etcdlog
