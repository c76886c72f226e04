#include "etcdlog/known_message.hpp"

#include <algorithm>
#include <iterator>
#include <set>

#include <boost/algorithm/string/trim.hpp>
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "alert/words/runbooks/runbooks.hpp"
#include "base/testing/patterns.hpp"
#include "etcdlog/matcher.hpp"

namespace etcdmon::etcdlog {

namespace {

TEST(KnownMessages, AreFoundInTheirSamples) {
  for (const auto& message : known_messages()) {
    std::vector<const KnownMessage*> found;
    Matcher::instance().find(message.sample, found);
    ASSERT_FALSE(found.empty()) << message.sample;
    EXPECT_EQ(found.front()->name(), message.name()) << message.sample;
  }
}

struct ReportedLine {
  std::string_view line;
  std::string_view message;
};

// From public bug reports.
constexpr ReportedLine kReportedLines[] = {
    {"W | etcdserver: apply entries took too long [179.049088ms for 1 entries]",
     "apply request took too long"},
    {"W | etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 71ms)",
     "leader failed to send out heartbeat on time"},
    {"W0413 18:07:15.351276    6372 clientconn.go:1331] [core] grpc: addrConn.createTransport "
     "failed to connect to {127.0.0.1:2379}. Err: connection error: desc = \"transport: "
     "authentication handshake failed: context canceled\". Reconnecting...",
     "authentication handshake failed"},
    {"E1015 10:17:36.804307 14274 watcher.go:214] watch chan error: etcdserver: mvcc: required "
     "revision has been compacted",
     "required revision has been compacted"},
    {R"({"level":"warn","msg":"unrecognized environment variable","environment-variable":"A=b"})",
     "Running http and grpc server on single port"},
    {"systemd[1]: etcd.service start operation timed out. Terminating.",
     "start operation timed out"},
    {"member \"e72a\" has previously registered with discovery service token (https://a.test/5)",
     "has previously registered with discovery service token"},
    {"panic: assertion failed: tx closed", "panic: "},
    {"C | mvcc: range cannot find rev (1713602,0)", "range failed to find revision pair"},
    {R"({"level":"panic","msg":"failed to update; member unknown","cluster-id":"cdf8"})",
     "failed to update; member unknown"},
    {"panic: no lessor to attach lease", "panic: "},
    {"rejected connection from \"10.0.0.2:54860\" (error \"EOF\", ServerName \"\")",
     "rejected connection"},
    {"leaderelection.go:341] Failed to update lock: etcdserver: request timed out",
     "request timed out, possibly due to previous leader failure"},
    {"client: etcd cluster is unavailable or misconfigured; error #0: client: etcd member "
     "http://127.0.0.1:2379 has no leader",
     "transport is closing"},
    {"etcd cluster join failed: cannot fetch cluster info from peer urls: could not retrieve "
     "cluster information from the given URLs",
     "could not retrieve cluster information from the given URLs"},
    {"preparing server: bootstrap data already found and encrypted with different token",
     "encrypted with different token"},
    {"Failed to update lock: Put \"https://a.test/leases?timeout=5s\": net/http: request canceled "
     "(Client.Timeout exceeded while awaiting headers)",
     "context deadline exceeded"},
    {"failed to dial 7196e1d26380cfc5 on stream MsgApp v2 (EOF)", "failed to dial"},
    {"W | etcdmain: found invalid file/dir .bash_logout under data dir /var/lib/etcd (Ignore this)",
     "found invalid file under data directory"},
    {"[etcd] Failed to bring up Etcd Plane: [etcd] Etcd Cluster is not healthy",
     "Etcd Cluster is not healthy"},
};

TEST(KnownMessages, ExplainLinesOfBugReports) {
  for (const auto& [line, message] : kReportedLines) {
    std::vector<const KnownMessage*> found;
    Matcher::instance().find(line, found);
    ASSERT_FALSE(found.empty()) << line;
    EXPECT_EQ(found.front()->name(), message) << line;
  }
}

// An empty message: the line is not known.
constexpr ReportedLine kLinesInContext[] = {
    {"lease keepalive failed: rpc error: code = Unknown desc = not a primary lessor",
     "not a primary lessor"},
    {"panic: unmarshal should never fail (proto: Entry: illegal tag 0 (wire type 0))", "panic: "},
    {"etcd[15007]: unexpected fault address 0x7f232c01f000", "unexpected fault address"},
    {"W | auth: failed to parse jwt token: crypto/rsa: verification error", "signature is invalid"},
    {R"({"level":"warn","msg":"failed to parse a JWT token","error":"token is expired"})",
     "invalid auth token"},
    {R"({"level":"warn","msg":"alarm raised","alarm":"NOSPACE"})", "mvcc: database space exceeded"},
    {R"({"level":"warn","msg":"alarm disarmed","alarm":"NOSPACE"})", "alarm disarmed"},
    {R"({"level":"warn","msg":"alarm disarmed","alarm":"CORRUPT"})", "alarm disarmed"},
    {"2026-03-01 10:00:00 I | etcdserver: alarm disarmed action:DEACTIVATE alarm:NOSPACE",
     "alarm disarmed"},
    {R"({"level":"error","msg":"Validation on configuration change failed","error":"membership: too many learner members in cluster"})",
     "etcdserver: too many learner members in cluster"},
    {R"({"level":"fatal","msg":"discovery failed","error":"membership: too many learner members in cluster"})",
     "membership: too many learner members in cluster"},
    {R"({"level":"error","msg":"Validation on configuration change failed","error":"membership: ID exists"})",
     ""},
    {"listen tcp 192.0.2.7:2380: bind: cannot assign requested address",
     "cannot assign requested address"},
    {"dial tcp [::1]:2379: connect: cannot assign requested address",
     "connect: cannot assign requested address"},
    {R"({"level":"panic","msg":"detected disallowed v2 WAL for stage --v2-deprecation=write-only"})",
     "detected disallowed v2 WAL"},
    {R"({"level":"warn","msg":"failed to get cluster response","error":"connection refused"})",
     "failed to get cluster response"},
    {R"({"level":"warn","msg":"rejected connection","error":"tls: no cipher suite supported"})",
     ""},
    {R"({"level":"error","msg":"failed to save the index","error":"context canceled"})", ""},
    {R"({"level":"error","msg":"setting up serving from embedded etcd failed.","error":"bad file descriptor"})",
     ""},
    {R"({"level":"fatal","msg":"failed to join","error":"context deadline exceeded"})", "panic: "},
    {R"({"level":"debug","msg":"request stats","time spent":"1ms"})", ""},
    {R"({"level":"warn","msg":"apply request took too long","request":"key:\"/events/OOMKilled\" "})",
     "apply request took too long"},
    {R"(W | etcdserver: read-only range request "key:\"/OOMKilled\" " with result "size:5" took too long (1s))",
     "apply request took too long"},
};

TEST(KnownMessages, AreMatchedInTheirContext) {
  for (const auto& [line, message] : kLinesInContext) {
    std::vector<const KnownMessage*> found;
    Matcher::instance().find(line, found);
    EXPECT_EQ(found.empty() ? "" : found.front()->name(), message) << line;
  }
}

TEST(KnownMessages, AreInTheirRunbooks) {
  constexpr auto* kRemedy = " is missing; run scripts/generate/log_messages.py PROGRAM";
  for (const auto& message : known_messages()) {
    const auto name = fmt::format("`{}`", boost::algorithm::trim_copy(std::string(message.name())));
    if (message.runbook.empty()) continue;
    auto runbook = std::string(alert::find_runbook(message.runbook)->text);
    std::ranges::replace(runbook, '\n', ' ');
    // After the steps, which the reader needs first.
    const auto section = runbook.find("## Messages in the log", runbook.find("## What to do"));
    EXPECT_NE(runbook.find(name, section), std::string::npos) << name << kRemedy;
  }
}

TEST(KnownMessages, AreComplete) {
  std::set<std::string_view> texts;
  for (const auto& message : known_messages()) {
    EXPECT_NE(message.kind, model::CauseKind::kUnknown) << message.name();
    EXPECT_THAT(message.headline, testing::EndsWith(".")) << message.name();
    EXPECT_THAT(message.meaning, testing::EndsWith(".")) << message.name();
    EXPECT_THAT(message.next, testing::EndsWith(".")) << message.name();
    const bool is_harmless_warning =
        message.severity == model::Severity::kInfo && message.level == SourceLevel::kWarn;
    EXPECT_EQ(message.level != SourceLevel::kNone,
              message.written_by.empty() || is_harmless_warning)
        << message.name();
    EXPECT_THAT(std::string(message.command),
                testing::Not(contains_pattern("journalctl|systemctl|crictl")));
    EXPECT_TRUE(message.command.empty() || message.lookup == Lookup::kNone) << message.name();
    if (!message.runbook.empty()) {
      EXPECT_NE(alert::find_runbook(message.runbook), nullptr) << message.runbook;
    }
    for (const auto& [text, first, last] : message.texts) {
      EXPECT_TRUE(texts.insert(text).second) << "twice: " << text;
      EXPECT_LE(first, last) << text;
    }
  }
}

}  // namespace

}  // namespace etcdmon::etcdlog
