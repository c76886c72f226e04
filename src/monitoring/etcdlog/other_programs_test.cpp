// Logs of the programs around etcd: Bitnami's scripts, Kubernetes, Patroni and Milvus.
#include <gmock/gmock.h>

#include "base/rfc3339.hpp"
#include "etcdlog/log_reader.hpp"

namespace etcdmon::etcdlog {

namespace {

// What Bitnami's scripts write on every start.
constexpr std::string_view kBitnamiSetup = R"(etcd 10:00:00.10
etcd 10:00:00.10 Welcome to the Bitnami etcd container
etcd 10:00:00.11 INFO  ==> ** Starting etcd setup **
etcd 10:00:00.12 WARN  ==> You set the environment variable ALLOW_NONE_AUTHENTICATION=yes.
etcd 10:00:00.13 INFO  ==> Initializing etcd
)";

struct ProgramLog {
  std::string name;
  std::string log;
  std::vector<std::string> findings;  ///< effects with "  " in front
};

std::vector<ProgramLog> program_logs() {
  const std::string setup(kBitnamiSetup);
  return {
      {"BitnamiWithEmptyMemberId",
       setup + R"(etcd 10:00:00.26 INFO  ==> Detected data from previous deployments
etcd 10:00:00.35 INFO  ==> Updating member in existing cluster
Error: bad member ID arg (strconv.ParseUint: parsing "": invalid syntax), expecting ID in Hex)",
       {"bad member ID arg (strconv.ParseUint: parsing \"\""}},
      {"BitnamiWithoutPeersInDns",
       setup + R"(etcd 10:00:00.24 INFO  ==> Bootstrapping a new cluster
etcd 10:01:00.32 ERROR ==> Headless service domain does not have an IP per initial member in the cluster)",
       {"Headless service domain does not have an IP per initial member"}},
      {"BitnamiWithoutSnapshot",
       setup + R"(etcd 10:00:10.24 WARN  ==> Cluster not responding!
etcd 10:00:10.32 ERROR ==> There was no snapshot to restore!)",
       {"There was no snapshot to restore!", "  Cluster not responding!"}},
      {"BitnamiLosesDataAtLevelInfo",
       setup + R"(etcd 10:00:00.24 INFO  ==> Cluster is healthy
etcd 10:00:01.32 INFO  ==> The remote cluster ID is different from the local cluster ID)",
       {"The remote cluster ID is different from the local cluster ID"}},
      {"BitnamiWithoutPermission",
       setup + "mkdir: cannot create directory '/bitnami/etcd/data': Permission denied",
       {"/bitnami/etcd/data"}},
      {"BitnamiPathWithAnotherError",
       setup + "open /bitnami/etcd/data/member/snap/db: no space left on device",
       {"no space left on device"}},
      {"ApiServerReadiness",
       R"(Error from server (InternalError): an error on the server ("[+]ping ok\n[-]etcd failed: reason withheld\nreadyz check failed") has prevented the request from succeeding)",
       {"[-]etcd failed"}},
      {"ApiServerWithEtcdsReason",
       "[-]etcd failed: error getting data from etcd: etcdserver: no leader",
       {"no leader at term"}},
      {"KubeadmWithExpiredCertificate",
       "error syncing endpoints with etcd: x509: certificate has expired or is not yet valid",
       {"certificate has expired or is not yet valid"}},
      {"ApiServerWithExpiredCertificate",
       "addrConn.createTransport failed to connect: remote error: tls: expired certificate",
       {"remote error: tls: expired certificate"}},
      {"ApiServerSeesAnExpiredServer",
       "addrConn.createTransport failed to connect: x509: certificate has expired or is not yet "
       "valid",
       {"certificate has expired or is not yet valid"}},
      {"PatroniLosesEtcd",
       R"(2026-03-01 10:00:00,100 INFO: no action. I am (db1), the leader with the lock
2026-03-01 10:00:03,400 ERROR: Request to server http://10.0.0.1:2379 failed: MaxRetryError("[Errno 111] Connection refused")
2026-03-01 10:00:10,100 ERROR: Error communicating with DCS
2026-03-01 10:00:10,200 INFO: demoting self because DCS is not accessible and I was a leader)",
       {"Failed to get list of machines from", "  Error communicating with DCS",
        "  demoting self because DCS is not accessible"}},
      {"MilvusAfterSlowDisk",
       R"({"level":"warn","ts":"2026-03-01T10:00:00Z","msg":"slow fdatasync"}
[2026/03/01 18:00:09.405 +08:00] [WARN] [etcd/etcd_kv.go:656] ["Slow etcd operation save"]
[2026/03/01 18:00:40.036 +08:00] [ERROR] [datacoord/server.go:233] ["disconnected from etcd and exited"])",
       {"slow fdatasync", "  Slow etcd operation", "  disconnected from etcd, process will exit"}},
  };
}

class ProgramLogs : public testing::TestWithParam<ProgramLog> {};

TEST_P(ProgramLogs, AreExplainedWithoutUnknownLines) {
  LogReader reader({TimeZone::utc(), *parse_rfc3339("2026-03-02")});
  reader.add(GetParam().log);
  reader.end();
  const auto explanation = reader.explain(0);
  std::vector<std::string> findings;
  findings.reserve(explanation.problems.size());
  for (const auto& problem : explanation.problems)
    findings.push_back((problem.cause ? "  " : "") + std::string(problem.message->name()));
  EXPECT_EQ(findings, GetParam().findings);
  EXPECT_EQ(explanation.unknown_lines, 0U);
  EXPECT_EQ(explanation.unclassified_lines, 0U);
}

INSTANTIATE_TEST_SUITE_P(Programs, ProgramLogs, testing::ValuesIn(program_logs()),
                         [](const auto& log) { return log.param.name; });

}  // namespace

}  // namespace etcdmon::etcdlog
