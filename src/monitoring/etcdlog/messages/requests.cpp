// What clients notice: slow, refused and interrupted requests.
#include "etcdlog/messages/subjects.hpp"

namespace etcdmon::etcdlog {

using model::CauseKind;
using model::Severity;

namespace {

std::vector<KnownMessage> slow_requests() {
  return {
      {.texts = {{"apply request took too long"},
                 {"took too long (", 4, 4},
                 {"apply entries took too long", 0, 3},
                 {"request stats"}},
       // At this level, etcd logs the stats of every request.
       .unless = {R"("level":"debug")"},
       .kind = CauseKind::kLatency,
       .severity = Severity::kWarning,
       .headline = "Requests are slow.",
       .meaning = "Each took over 100 ms inside etcd. The cause is a slow disk, not enough CPU, or "
                  "a client "
                  "that reads a large number of keys at once (`range_response_count`).",
       .next = "If the slow requests are large, make the client paginate (`--limit`) or read less "
               "often. If they are small, check the disk and the CPU.",
       .command = "vmstat 1 5",
       .runbook = "etcdGRPCRequestsSlow",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/util.go:170","msg":"apply request took too long","took":"1.2s","expected-duration":"100ms","prefix":"read-only range ","request":"key:\"/registry/health\" ","response":"range_response_count:0 size:6"})log"},
      {.texts = {{"waiting for ReadIndex response took too long, retrying"},
                 {"timed out waiting for read index response"},
                 {"ignored out-of-date read index response"},
                 {"ignored out-of-date read index"}},
       .kind = CauseKind::kLatency,
       .severity = Severity::kWarning,
       .headline = "Reads are waiting for the leader.",
       .meaning =
           "A linearizable read first asks the leader for its commit index. The leader is slow or "
           "missing, or the network between the members is unreliable.",
       .next = "Check that there is a leader, then check its disk and CPU, then the network.",
       .command = kShowStatus,
       .runbook = "ReadFailing",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/v3_server.go:840","msg":"waiting for ReadIndex response took too long, retrying","sent-request-id":15516200,"retry-timeout":"500ms"})log"},
      {.texts = {{"request timed out, possibly due to previous leader failure"},
                 {"request timed out, possibly due to connection lost"},
                 {"waiting for the applied index took too long"},
                 {"etcdserver: request timed out"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kErrors,
       .severity = Severity::kWarning,
       .headline = "The cluster did not confirm a request in time.",
       .meaning =
           "There is no leader or no majority, or the disks are very slow. A write may still "
           "have been applied.",
       .next = "Check that a majority of the members is up. If so, check the leader's disk.",
       .command = kShowHealth,
       .runbook = "HighLatency",
       .sample = "Error: etcdserver: request timed out"},
      {.texts = {{"etcdserver: too many requests"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kLatency,
       .severity = Severity::kCritical,
       .headline = "etcd is rejecting writes because 5,000 are waiting to be applied.",
       .meaning = "Writes arrive faster than etcd can apply them. Usually its disk or CPU is too "
                  "slow, or a client is writing in a loop.",
       .next = "Find the most frequently written keys, and stop the client that writes them.",
       .command = "etcd-monitor ctl top-keys --duration=10s",
       .runbook = "ApplyLag",
       .sample = "etcdserver: too many requests"},
  };
}

std::vector<KnownMessage> refused_requests() {
  return {
      {.texts = {{"etcdserver: request is too large"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kErrors,
       .severity = Severity::kWarning,
       .headline = "A write exceeds etcd's request size limit.",
       .meaning =
           "The limit is 1.5 MiB (`--max-request-bytes`). In Kubernetes, the cause is a large "
           "ConfigMap, Secret or custom resource.",
       .next = "Split the object or store it elsewhere. A higher limit makes all writes slower.",
       .command = "etcd-monitor ctl du --depth=2",
       .runbook = "etcdHighNumberOfFailedGRPCRequests",
       .sample = "Error: etcdserver: request is too large"},
      {.texts = {{"received message larger than max"}, {"trying to send message larger than max"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .severity = Severity::kWarning,
       .headline = "A message is larger than the client allows.",
       .meaning = "The client reads too many keys at once, or writes a value of over 2 MiB.",
       .next = "Paginate reads (`--limit`), or raise `MaxCallRecvMsgSize` or `MaxCallSendMsgSize` "
               "in the client.",
       .command = "etcd-monitor ctl du --depth=2",
       .sample =
           "rpc error: code = ResourceExhausted desc = grpc: received message larger than max "
           "(5242929 vs. 4194304)",
       .written_by = "gRPC"},
      {.texts = {{"too many operations in txn request"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kErrors,
       .severity = Severity::kWarning,
       .headline = "A transaction contains more than 128 operations.",
       .meaning = "etcd rejects it.",
       .next = "Split it, or raise `--max-txn-ops` on all members.",
       .sample = "etcdserver: too many operations in txn request"},
      {.texts = {{"duplicate key given in txn request"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kErrors,
       .severity = Severity::kWarning,
       .headline = "A transaction writes the same key twice.",
       .meaning = "etcd rejects it. This is a bug in the client.",
       .next = "Write each key only once per transaction.",
       .sample = "etcdserver: duplicate key given in txn request"},
      {.texts = {{"requested lease not found"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kErrors,
       .severity = Severity::kInfo,
       .headline = "A client is using a lease that has expired.",
       .meaning =
           "It did not renew the lease in time, because it paused or etcd was slow. Its keys "
           "are deleted.",
       .next = "The client must create a new lease and write its keys again. If many clients are "
               "affected, look for slow requests and elections.",
       .command = "etcd-monitor ctl lease list",
       .sample = "etcdserver: requested lease not found"},
      {.texts = {{"etcdserver: key is not provided"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kErrors,
       .severity = Severity::kInfo,
       .headline = "A request has an empty key.",
       .meaning = "etcd rejects it. This is a bug in the client.",
       .next = "Check the name that the client builds the key from.",
       .sample = "etcdserver: key is not provided"},
  };
}

std::vector<KnownMessage> interrupted_requests() {
  return {
      {.texts = {{"not a primary lessor"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kErrors,
       .severity = Severity::kWarning,
       .headline = "A lease was not renewed, because the member is no longer the leader.",
       .meaning =
           "Only the leader renews leases. This member has lost the leadership, or could not "
           "confirm it because its disk stalled or it was cut off. The lease has not expired.",
       .next = "Make the client renew the lease again, at another member. If this happens often, "
               "look for elections and slow disks at that time.",
       .command = kShowStatus,
       .runbook = "etcdHighNumberOfLeaderChanges",
       .sample = "rpc error: code = Unknown desc = not a primary lessor"},
      {.texts = {{"etcdserver: server stopped"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kMember,
       .severity = Severity::kWarning,
       .headline = "The member stopped while a request was in flight.",
       .meaning = "The client tries another member, if it knows one.",
       .next = "Configure all members as endpoints of the client.",
       .command = kShowMembers,
       .runbook = "MemberRestarted",
       .sample = "etcdserver: server stopped"},
      {.texts = {{"Health check error"}, {"/health error"}, {"serving /health false"}},
       .kind = CauseKind::kErrors,
       .severity = Severity::kWarning,
       .headline = "An etcd health check failed.",
       .meaning = "/health returns 503 if there is no leader, an alarm is active, or a read fails. "
                  "The kubelet restarts etcd after repeated failures.",
       .next = "The end of the line gives the reason. If it does not, look for elections and slow "
               "disks around that time.",
       .command = "etcd-monitor check",
       .runbook = "ReadFailing",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdhttp/health.go:86","msg":"/health error","output":"{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}","status-code":503})log"},
      {.texts = {{"failed to receive watch request from gRPC stream"},
                 {"failed to send watch response to gRPC stream"},
                 {"failed to receive lease keepalive request from gRPC stream"},
                 {"failed to send watch control response to gRPC stream"}},
       .kind = CauseKind::kErrors,
       .severity = Severity::kInfo,
       .headline = "A client closed its watch or its lease.",
       .meaning = "This happens when clients exit or restart, and is harmless.",
       .next = "No action is needed.",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"v3rpc/watch.go:475","msg":"failed to send watch response to gRPC stream","error":"rpc error: code = Unavailable desc = transport is closing"})log"},
      {.texts = {{"retrying of unary invoker failed"}},
       .kind = CauseKind::kErrors,
       .severity = Severity::kWarning,
       .headline = "A client is not getting a response from etcd.",
       .meaning =
           "The client library writes this, not the server. `error` gives the reason: usually a "
           "wrong endpoint, missing certificates, or a cluster without a majority.",
       .next = "Check the client's endpoint (`target`), scheme (http or https) and certificates. "
               "If these are correct, check the health of the members.",
       .command = kShowHealth,
       .runbook = "ReadFailing",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","logger":"etcd-client","caller":"v3/retry_interceptor.go:62","msg":"retrying of unary invoker failed","target":"etcd-endpoints://0xc000354a80/127.0.0.1:2379","attempt":0,"error":"rpc error: code = DeadlineExceeded desc = context deadline exceeded"})log"},
      {.texts = {{"transport is closing"},
                 {"error reading server preface"},
                 {"all SubConns are in TransientFailure"},
                 {"last connection error"},
                 {"etcd cluster is unavailable or misconfigured"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .severity = Severity::kWarning,
       .headline = "A client's connection to etcd was lost or refused.",
       .meaning = "The member restarted, or the client uses http where etcd expects https, or a "
                  "certificate is missing.",
       .next = "If it continues, check the client's scheme and certificates, and read etcd's log "
               "for the same time.",
       .command = kShowHealth,
       .runbook = "EndpointUnusable",
       .sample = "rpc error: code = Unavailable desc = transport is closing",
       .written_by = "gRPC"},
      {.texts = {{"context deadline exceeded"},
                 {"DeadlineExceeded"},
                 {"Client.Timeout exceeded"},
                 {"TLS handshake timeout"},
                 {"request canceled while waiting for connection"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .severity = Severity::kWarning,
       .headline = "A client's request timed out.",
       .meaning = "etcd is slow, has no leader or cannot be reached. With etcdctl it is usually a "
                  "wrong endpoint, or https without `--cacert`, `--cert` and `--key`.",
       .next = "Check the endpoint and certificates first, then the health of the members.",
       .command = kShowHealth,
       .runbook = "HighLatency",
       .sample = "Error: context deadline exceeded",
       .written_by = "Go"},
      {.texts = {{"context canceled"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kErrors,
       .severity = Severity::kInfo,
       .headline = "A client canceled its request.",
       .meaning = "The client exited or stopped waiting. Occasional lines are harmless.",
       .next = "If there are many, look for slow requests.",
       .sample = "rpc error: code = Canceled desc = context canceled",
       .written_by = "Go"},
  };
}

}  // namespace

std::vector<KnownMessage> request_messages() {
  auto messages = slow_requests();
  for (auto* const part : {&refused_requests, &interrupted_requests}) {
    for (auto& message : part()) messages.push_back(std::move(message));
  }
  return messages;
}

}  // namespace etcdmon::etcdlog
