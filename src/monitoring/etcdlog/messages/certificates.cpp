// TLS: certificates that are expired, signed by another authority or made for another name.
#include "etcdlog/messages/subjects.hpp"
#include "model/peer_fault.hpp"

namespace etcdmon::etcdlog {

using model::CauseKind;
using model::PeerFault;
using model::Severity;

namespace {

constexpr std::string_view kGo = "Go's TLS library";
// The certificates that the member sends. The client port has its own, and does not answer before
// the cluster has formed.
constexpr std::string_view kShowCertificate =
    "for port in 2380 2379; do echo \"Port $port:\"; timeout 3 openssl s_client -connect \"$(ss "
    "-Htln "
    "sport = :$port | awk '{ sub(/^[*]/, \"localhost\", $4); print $4; exit }')\" </dev/null "
    "2>/dev/null | openssl "
    "x509 -noout -subject -issuer -dates -ext subjectAltName,extendedKeyUsage; done";

constexpr std::string_view kRenewClientCertificate =
    "Renew the client's certificate, and restart the client. For an API server of kubeadm, run "
    "`kubeadm certs renew apiserver-etcd-client` on its host. etcd needs no restart.";

}  // namespace

std::vector<KnownMessage> certificate_messages() {
  return {
      {.texts = {{"x509: certificate has expired"}},
       .with = {"rejected connection on client endpoint"},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kCertificate,
       .severity = Severity::kCritical,
       .headline = "A client's certificate has expired, or the clock is wrong.",
       .meaning =
           "etcd refuses the client whose address is in this line. If that is the member's "
           "own address, the client may be its gateway, which uses the member's certificate.",
       .next = kRenewClientCertificate,
       .runbook = "CertificateExpired",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"embed/config_logging.go:170","msg":"rejected connection on client endpoint","remote-addr":"10.0.0.7:45110","server-name":"","error":"tls: failed to verify certificate: x509: certificate has expired or is not yet valid: current time 2026-03-01T10:00:00Z is after 2026-02-27T08:00:00Z"})log",
       .written_by = kGo},
      // Only a client logs these contexts, so the remote side is etcd.
      {.texts = {{"remote error: tls: expired certificate"}},
       .with = {"addrConn.createTransport", "error reading server preface"},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kCertificate,
       .severity = Severity::kCritical,
       .headline = "etcd has rejected this client's certificate as expired.",
       .meaning = "The program that wrote this line cannot connect. The certificate that etcd "
                  "presents was accepted.",
       .next = kRenewClientCertificate,
       .runbook = "CertificateExpired",
       .sample =
           R"log(W0301 10:00:00.100000       1 logging.go:55] [core] grpc: addrConn.createTransport failed to connect to {Addr: "10.0.0.1:2379"}. Err: connection error: desc = "error reading server preface: remote error: tls: expired certificate")log",
       .written_by = kGo},
      {.texts = {{"certificate has expired or is not yet valid"},
                 {"tls: expired certificate"},
                 {"certificate has expired"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kCertificate,
       .severity = Severity::kCritical,
       .headline = "A certificate has expired, or the clock is wrong.",
       .meaning = "The connection is refused. With expired peer certificates, the members cannot "
                  "reach each other, so the cluster loses quorum.",
       .next = text_of(PeerFault::kExpired).remedy,
       .command = kShowCertificate,
       .runbook = "CertificateExpired",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/probing_status.go:68","msg":"prober detected unhealthy status","remote-peer-id":"91bc3c398fb3c146","error":"x509: certificate has expired or is not yet valid: current time 2026-03-01T10:00:00Z is after 2026-02-28T23:59:59Z"})log",
       .written_by = kGo},
      {.texts = {{"certificate signed by unknown authority"},
                 {"tls: unknown certificate authority"},
                 {"tls: unknown certificate"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kCertificate,
       .severity = Severity::kCritical,
       .headline = "A certificate was signed by a CA that the other side does not trust.",
       .meaning = "The connection is refused. Usually the member has a new CA, or the client was "
                  "given the wrong file.",
       .next = "Compare the issuer with `--trusted-ca-file` and `--peer-trusted-ca-file`, and with "
               "the CA that the client uses (`--cacert`).",
       .command = kShowCertificate,
       .runbook = "MemberUnreachable",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"embed/config_logging.go:169","msg":"rejected connection","remote-addr":"10.0.0.7:51012","server-name":"","error":"tls: failed to verify certificate: x509: certificate signed by unknown authority"})log",
       .written_by = kGo},
      {.texts = {{"x509: certificate is valid for"},
                 {"x509: cannot validate certificate for"},
                 {"x509: certificate is not valid for any names"},
                 {"certificate relies on legacy Common Name field"},
                 {"does not match any of DNSNames"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kCertificate,
       .severity = Severity::kCritical,
       .headline = "A certificate does not contain the name or address that the client uses.",
       .meaning = "The connection is refused. The name must be in the certificate's Subject "
                  "Alternative Names; the Common Name does not count. A client may instead connect "
                  "with a name that the certificate has.",
       .next = text_of(PeerFault::kWrongName).remedy,
       .command = kShowCertificate,
       .runbook = "MemberUnreachable",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/stream.go:223","msg":"failed to dial","error":"x509: certificate is valid for 127.0.0.1, 10.0.0.1, not 10.0.0.2"})log",
       .written_by = kGo},
      {.texts = {{"certificate specifies an incompatible key usage"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kCertificate,
       .severity = Severity::kCritical,
       .headline = "A certificate was not issued for this purpose.",
       .meaning = "etcd uses a member's certificate as both a server and a client certificate: its "
                  "gateway and "
                  "its peers connect with it.",
       .next = text_of(PeerFault::kWrongUsage).remedy,
       .command = kShowCertificate,
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"embed/config_logging.go:169","msg":"rejected connection","remote-addr":"127.0.0.1:40106","server-name":"","error":"tls: failed to verify client certificate: x509: certificate specifies an incompatible key usage"})log",
       .written_by = kGo},
      {.texts = {{"remote error: tls: bad certificate"}, {"tls: bad certificate"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kCertificate,
       .severity = Severity::kWarning,
       .headline = "The other side rejected this member's certificate.",
       .meaning = "The other side's log has the reason: the certificate has expired, or has the "
                  "wrong CA or name. This line shows the other side's address.",
       .next = "Find out which client has the address in this line, and read its log. If it trusts "
               "the wrong certificate authority, correct its configuration.",
       .command = kShowCertificate,
       .runbook = "CertificateExpired",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"embed/config_logging.go:169","msg":"rejected connection","remote-addr":"10.0.0.9:50434","server-name":"","error":"remote error: tls: bad certificate"})log",
       .written_by = kGo},
      {.texts = {{"tls: client didn't provide a certificate"}, {"tls: certificate required"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kCertificate,
       .severity = Severity::kWarning,
       .headline = "A client is connecting without a certificate.",
       .meaning =
           "`--client-cert-auth` is enabled, so etcd refuses the connection. The client is often a "
           "monitoring system or a health check.",
       .next = "Give the client a certificate (`--cert`, `--key`), or point health checks at "
               "`--listen-metrics-urls`, which does not require one.",
       .command = "ss -tnp state established '( sport = :2379 )'",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"embed/config_logging.go:169","msg":"rejected connection","remote-addr":"10.0.0.9:50434","server-name":"","error":"tls: client didn't provide a certificate"})log",
       .written_by = kGo},
      {.texts = {{"tls: first record does not look like a TLS handshake"},
                 {"server gave HTTP response to HTTPS client"},
                 {"client sent an HTTP request to an HTTPS server"},
                 {"malformed HTTP response"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kCertificate,
       .severity = Severity::kWarning,
       .headline = "One side uses http and the other uses https.",
       .meaning = "The connection is refused. During a migration to TLS, members log this until "
                  "all of them have switched.",
       .next = "Use the same scheme in the client's endpoints, in the advertised URLs of the "
               "members, and in `--listen-client-urls` and `--listen-peer-urls`.",
       .command = kShowMembers,
       .runbook = "EndpointUnusable",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"embed/config_logging.go:169","msg":"rejected connection","remote-addr":"10.0.0.9:39412","server-name":"","error":"tls: first record does not look like a TLS handshake"})log",
       .written_by = kGo},
      {.texts = {{"authentication handshake failed"}},
       .level = SourceLevel::kNone,
       .kind = CauseKind::kCertificate,
       .severity = Severity::kWarning,
       .headline = "A client cannot establish a TLS connection to etcd.",
       .meaning =
           "The rest of the line gives the reason. `context canceled` or `deadline exceeded`: the "
           "port is open, but etcd is not responding, for example during startup.",
       .next = "If it continues, check that etcd is running and that the client's certificates are "
               "correct.",
       .command = kShowCertificate,
       .runbook = "EndpointUnusable",
       .sample = "connection error: desc = \"transport: authentication handshake failed: context "
                 "canceled\"",
       .written_by = "gRPC"},
      {.texts = {{"KeyFile and CertFile must both be present"},
                 {"KeyFile and CertFile are not presented"},
                 {"must be provided for client url"}},
       .level = SourceLevel::kError,
       .kind = CauseKind::kChange,
       .severity = Severity::kCritical,
       .headline = "An https address is configured without a certificate or its key.",
       .meaning = "etcd does not start.",
       .next = "Set `--cert-file` and `--key-file`, and for peers `--peer-cert-file` and "
               "`--peer-key-file`. Or use http addresses.",
       .lookup = Lookup::kLog,
       .sample = "KeyFile and CertFile must both be present[key: , cert: /etc/etcd/server.crt]"},
      {.texts = {{"rejected connection"}},
       .with = {"EOF", "connection reset by peer", "broken pipe",
                "use of closed network connection"},
       .kind = CauseKind::kCertificate,
       .severity = Severity::kInfo,
       .headline = "A TLS connection was closed before the handshake completed.",
       .meaning = "A health check or a load balancer only opened the port, which is harmless.",
       .next = "No action is needed. To avoid these lines, have the health check request /health "
               "over https, or use `--listen-metrics-urls`.",
       .command = "ss -tnp state established '( sport = :2379 )'",
       .sample =
           R"log({"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"embed/config_logging.go:169","msg":"rejected connection","remote-addr":"10.0.0.9:39412","server-name":"","error":"EOF"})log"},
  };
}

}  // namespace etcdmon::etcdlog
