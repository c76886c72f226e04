// Valid, renewed, expiring and invalid certificates.
#include <algorithm>
#include <memory>
#include <thread>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kit/certificates.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/fault_proxy.hpp"
#include "kit/recorded_monitor.hpp"
#include "kit/temp_dir.hpp"
#include "kit/versions.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::all_healthy;
using kit::both;
using kit::CertificateAuthority;
using kit::EtcdCluster;
using kit::FaultProxy;
using kit::has;
using kit::healthy;
using kit::LocalEtcd;
using kit::not_met;
using kit::RecordedMonitor;
using model::Check;
using testing::HasSubstr;
using testing::IsEmpty;
using ClientAuth = CertificateAuthority::ClientAuth;

constexpr std::chrono::hours kDay{24};
constexpr auto kYear = 365 * kDay;

const model::Verdict* find(const model::ClusterView& view, Check check, std::string_view subject) {
  const auto& verdicts = view.assessment.verdicts;
  const auto found = std::ranges::find_if(verdicts, [&](const model::Verdict& verdict) {
    return verdict.check == check && verdict.subject == subject;
  });
  return found == verdicts.end() ? nullptr : &*found;
}

class Tls : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  EtcdCluster::Options options(ClientAuth client_auth) {
    return {.version = GetParam(), .tls = authority_.etcd_tls(client_auth)};
  }
  RecordedMonitor::Options watch(std::vector<std::string> endpoints, net::TlsOptions tls) const {
    return {.endpoints = std::move(endpoints),
            .adjust = [tls = std::move(tls)](app::ClusterOptions& made) {
              auto context = net::TlsContext::client(tls);
              if (!context) throw std::runtime_error(context.error().message);
              made.collect.tls = *context;
            }};
  }
  net::TlsOptions trusting() const { return {.ca_file = authority_.ca()}; }
  net::TlsOptions showing(const CertificateAuthority::Files& files) const {
    return {.ca_file = authority_.ca(), .cert_file = files.cert, .key_file = files.key};
  }

  kit::TempDir dir_;
  CertificateAuthority authority_{dir_.path()};
};

TEST_P(Tls, AClusterWithTlsIsHealthy) {
  const EtcdCluster cluster(options(ClientAuth::kNo));
  RecordedMonitor monitor(watch({cluster.endpoint(0)}, trusting()));
  monitor.until(all_healthy(3), 10s, "three healthy members");
  monitor.stays(all_healthy(3), 6s, "remains healthy");
  EXPECT_THAT(monitor.verdicts(), IsEmpty()) << monitor.report();
  for (const auto& member : monitor.view()->observation.members) {
    EXPECT_THAT(member.certificates, testing::Not(IsEmpty()));
    EXPECT_TRUE(member.metrics) << "/metrics is read with TLS too";
  }
}

TEST_P(Tls, AClusterWithClientCertificatesIsHealthy) {
  const EtcdCluster cluster(options(ClientAuth::kRequired));
  RecordedMonitor monitor(watch({cluster.endpoint(0)}, showing(authority_.client("monitor"))));
  monitor.until(all_healthy(3), 10s, "three healthy members");
  monitor.stays(all_healthy(3), 6s, "remains healthy");
  EXPECT_THAT(monitor.verdicts(), IsEmpty()) << monitor.report();
}

TEST_P(Tls, AMissingClientCertificateIsReported) {
  const EtcdCluster cluster(options(ClientAuth::kRequired));
  RecordedMonitor monitor(watch(cluster.endpoints(), trusting()));
  monitor.until(has(Check::kEndpointUnusable, cluster.endpoint(1)), 10s, "unusable");
  const auto view = monitor.view();
  const auto* verdict = find(*view, Check::kEndpointUnusable, cluster.endpoint(1));
  EXPECT_THAT(verdict->summary + verdict->detail, HasSubstr("client certificate"));
}

TEST_P(Tls, ARenewedClientCertificateIsUsedWithoutARestart) {
  std::vector<std::unique_ptr<FaultProxy>> proxies;
  auto made = options(ClientAuth::kRequired);
  made.advertise_client = [&proxies](const LocalEtcd::Member& member) {
    proxies.push_back(std::make_unique<FaultProxy>(member.client_url));
    return "https://" + proxies.back()->address();
  };
  const EtcdCluster cluster(std::move(made));
  constexpr auto kValidity = 9s;
  const CertificateAuthority::Request brief{
      .name = "monitor", .names = {}, .ends = kValidity, .for_server = false};
  const auto files = authority_.issue(brief);
  const auto expiry = std::chrono::steady_clock::now() + kValidity;
  RecordedMonitor monitor(watch({"https://" + proxies[0]->address()}, showing(files)));
  monitor.until(has(Check::kCertificateExpiry, "our client certificate"), 5s, "expires soon");

  auto renewed = brief;
  renewed.ends = 400 * kDay;
  authority_.renew(files, renewed);
  std::this_thread::sleep_until(expiry + 1s);
  monitor.clear();
  for (const auto& proxy : proxies) proxy->reset_all();
  monitor.until(all_healthy(3), 5s, "healthy with the new one");
  for (int round = 0; round < 3; ++round) {
    for (const auto& proxy : proxies) proxy->reset_all();
    monitor.stays(both(healthy(), not_met(has(Check::kMemberUnreachable))), 1s, "healthy");
  }
  monitor.until(all_healthy(3), 5s, "healthy");
  EXPECT_THAT(monitor.verdicts_except({"CertificateExpiry"}), IsEmpty()) << monitor.report();
}

// A certificate that the last member presents after its restart, and the expected texts.
struct BadCertificate {
  const char* name;
  CertificateAuthority::Request request;
  bool other_authority;
  std::vector<std::string> says;
};

TEST_P(Tls, AnInvalidServerCertificateIsExplained) {
  const kit::TempDir elsewhere;
  CertificateAuthority other(elsewhere.path(), "another CA");
  auto made = options(ClientAuth::kNo);
  const auto own = authority_.server();
  auto tls = *made.tls;
  tls.cert = own.cert;
  tls.key = own.key;
  made.place = [tls](std::size_t i) {
    return i == 2 ? LocalEtcd::Place{.tls = tls} : LocalEtcd::Place{};
  };
  EtcdCluster cluster(std::move(made));
  RecordedMonitor monitor(watch({cluster.endpoint(0)}, trusting()));
  monitor.until(all_healthy(3), 10s, "healthy before");
  const auto name = cluster.member(2).name;
  const BadCertificate cases[] = {
      {"Expired", {.begins = -2 * kDay, .ends = -kDay}, false, {"has expired", "valid from 2"}},
      {"WrongName",
       {.names = {"elsewhere.example", "10.9.8.7"}},
       false,
       {"not valid for 127.0.0.1", "elsewhere.example", "10.9.8.7"}},
      {"UnknownAuthority", {}, true, {"unknown authority", "another CA", authority_.ca()}},
  };
  for (const auto& [title, request, foreign, says] : cases) {
    SCOPED_TRACE(title);
    // A leader would cause further verdicts, and the new certificate would make it unreachable.
    if (cluster.leader() == 2) cluster.move_leader(0);
    (foreign ? other : authority_).renew(own, request);
    cluster.kill(2);
    cluster.launch(2);
    monitor.clear();
    const auto failed_by_tls = [&](const model::ClusterView& view) {
      return std::ranges::any_of(view.assessment.members, [&](const auto& member) {
        return member.name == name && member.reach == model::Reach::kUnreachable &&
               member.cause == Cause::kTls;
      });
    };
    const bool has_expired = request.ends < 0s;
    const auto check = has_expired ? Check::kCertificateExpiry : Check::kMemberUnreachable;
    const auto subject = has_expired ? name + " client url" : name;
    monitor.until(both(failed_by_tls, has(check, subject)), 10s, "unreachable (tls)");
    monitor.stays(both(failed_by_tls, not_met(has(Check::kQuorumLost))), 2s, "quorum holds");
    const auto view = monitor.view();
    const auto* verdict = find(*view, check, subject);
    ASSERT_NE(verdict, nullptr);
    for (const auto& part : says)
      EXPECT_THAT(verdict->summary + "; " + verdict->detail, HasSubstr(part));
    // The third outage is also reported as a repeated failure.
    EXPECT_THAT(monitor.verdicts_except({"MemberUnreachable", std::string(name_of(check)),
                                         "CrashLoop", "MemberFlapping"}),
                testing::IsEmpty())
        << monitor.report();

    authority_.renew(own, {});
    // A repeated failure is reported until the member has answered for 10 s.
    monitor.until(all_healthy(3), 25s, "healthy with a valid certificate");
  }
}

TEST_P(Tls, PlainTextAtATlsPortIsExplained) {
  const EtcdCluster cluster(options(ClientAuth::kNo));
  const auto wrong = "http" + cluster.endpoint(0).substr(5);
  RecordedMonitor monitor(watch({wrong}, trusting()));
  monitor.until(has(Check::kEndpointUnusable, wrong), 10s, "unusable");
  const auto view = monitor.view();
  const auto* verdict = find(*view, Check::kEndpointUnusable, wrong);
  EXPECT_THAT(verdict->summary + verdict->detail, HasSubstr("is it a TLS port?"));
  EXPECT_NE(view->assessment.healthy, true);

  // With a second, valid endpoint, the cluster is found and the first endpoint is still reported.
  RecordedMonitor mixed(watch({cluster.endpoint(1), wrong}, trusting()));
  mixed.until(
      [](const auto& seen) {
        return seen.assessment.quorum.voters == 3 && seen.assessment.quorum.available == 3;
      },
      10s, "all three members");
  EXPECT_THAT(mixed.verdicts_except({"EndpointUnusable"}), IsEmpty()) << mixed.report();
}

TEST_P(Tls, TlsAtAPlainTextPortIsExplained) {
  const EtcdCluster cluster({.version = GetParam(), .members = 1});
  const auto wrong = "https" + cluster.endpoint(0).substr(4);
  RecordedMonitor monitor(watch({wrong}, trusting()));
  monitor.until(has(Check::kEndpointUnusable, wrong), 10s, "unusable");
  const auto view = monitor.view();
  const auto* verdict = find(*view, Check::kEndpointUnusable, wrong);
  EXPECT_THAT(verdict->summary + verdict->detail, HasSubstr("does it speak TLS?"));
}

TEST_P(Tls, AnExpiringCertificateIsReported) {
  auto made = options(ClientAuth::kNo);
  const auto soon = authority_.issue({.begins = -kYear, .ends = 20 * kDay});
  const auto very_soon = authority_.issue({.begins = -kYear, .ends = 3 * kDay});
  auto tls = *made.tls;
  made.place = [tls, soon, very_soon](std::size_t i) mutable {
    if (i == 0) return LocalEtcd::Place{};
    tls.cert = (i == 1 ? soon : very_soon).cert;
    tls.key = (i == 1 ? soon : very_soon).key;
    return LocalEtcd::Place{.tls = tls};
  };
  const EtcdCluster cluster(std::move(made));
  RecordedMonitor monitor(watch({cluster.endpoint(0)}, trusting()));
  const auto subject = [&](std::size_t i) { return cluster.member(i).name + " client url"; };
  monitor.until(
      both(has(Check::kCertificateExpiry, subject(1)), has(Check::kCertificateExpiry, subject(2))),
      15s, "both are reported");
  const auto view = monitor.view();
  EXPECT_EQ(find(*view, Check::kCertificateExpiry, subject(0)), nullptr);
  EXPECT_EQ(find(*view, Check::kCertificateExpiry, subject(1))->severity,
            model::Severity::kWarning);
  EXPECT_EQ(find(*view, Check::kCertificateExpiry, subject(2))->severity,
            model::Severity::kCritical);
  EXPECT_THAT(monitor.verdicts_except({"CertificateExpiry"}), IsEmpty()) << monitor.report();
}

// etcd reads its files for each new connection, but the monitor's connection is older.
TEST_P(Tls, ARenewedServerCertificateIsNoticedWithoutReconnecting) {
  auto made = options(ClientAuth::kNo);
  made.members = 1;
  const auto files = authority_.issue({.begins = -kYear, .ends = 20 * kDay});
  made.tls->cert = files.cert;
  made.tls->key = files.key;
  const EtcdCluster cluster(std::move(made));
  auto chosen = watch({cluster.endpoint(0)}, trusting());
  chosen.adjust = [adjust = chosen.adjust](app::ClusterOptions& out) {
    adjust(out);
    out.collect.monitoring.health_check_interval = 1s;
  };
  RecordedMonitor monitor(chosen);
  monitor.until(has(Check::kCertificateExpiry, cluster.member(0).name + " client url"), 10s,
                "reported");
  authority_.renew(files, {});
  monitor.until(not_met(has(Check::kCertificateExpiry)), 25s, "the new certificate is noticed");
  monitor.stays(not_met(has(Check::kCertificateExpiry)), 6s, "no further report");
  EXPECT_EQ(monitor.view()->observation.members[0].connection.connects, 1U);
}

TEST_P(Tls, AnExpiredCertificateIsNoticedWithoutReconnecting) {
  auto made = options(ClientAuth::kNo);
  made.members = 1;
  const auto files = authority_.issue({.begins = -kDay, .ends = kYear});
  made.tls->cert = files.cert;
  made.tls->key = files.key;
  const EtcdCluster cluster(std::move(made));
  RecordedMonitor monitor(watch({cluster.endpoint(0)}, trusting()));
  monitor.until(all_healthy(1), 10s, "healthy before");
  authority_.renew(files, {.begins = -2 * kDay, .ends = -kDay});
  monitor.until(has(Check::kCertificateExpiry, cluster.member(0).name + " client url"), 15s,
                "reported");
  authority_.renew(files, {});
  monitor.until(not_met(has(Check::kCertificateExpiry)), 15s, "the new certificate is noticed");
  EXPECT_THAT(monitor.verdicts_except({"CertificateExpiry"}), IsEmpty()) << monitor.report();
  EXPECT_EQ(monitor.view()->observation.members[0].connection.connects, 1U);
}

// As after a restart of the monitor: it knows the member, but has no connection that still works.
TEST_P(Tls, AMemberWhoseCertificateExpiredWhileDisconnectedIsNotReportedAsDown) {
  auto made = options(ClientAuth::kNo);
  made.members = 1;
  const auto files = authority_.issue({.begins = -kDay, .ends = kYear});
  made.tls->cert = files.cert;
  made.tls->key = files.key;
  EtcdCluster cluster(std::move(made));
  RecordedMonitor monitor(watch({cluster.endpoint(0)}, trusting()));
  monitor.until(all_healthy(1), 10s, "healthy before");
  cluster.kill(0);
  authority_.renew(files, {.begins = -2 * kDay, .ends = -kDay});
  cluster.launch(0);
  monitor.until(both(has(Check::kCertificateExpiry, cluster.member(0).name + " client url"),
                     not_met(has(Check::kMemberUnreachable))),
                20s, "only the certificate is reported");
  authority_.renew(files, {});
  monitor.until(all_healthy(1), 30s, "healthy with the new certificate");
}

// The monitor's other connection, to /metrics, still knows the old certificate.
TEST_P(Tls, ACertificateThatIsRenewedByARestartIsNotReportedAgain) {
  auto made = options(ClientAuth::kNo);
  made.members = 1;
  const auto files = authority_.issue({.begins = -kYear, .ends = 3 * kDay});
  made.tls->cert = files.cert;
  made.tls->key = files.key;
  EtcdCluster cluster(std::move(made));
  auto chosen = watch({cluster.endpoint(0)}, trusting());
  chosen.adjust = [adjust = chosen.adjust](app::ClusterOptions& out) {
    adjust(out);
    out.collect.monitoring.health_check_interval = 30s;
  };
  RecordedMonitor monitor(chosen);
  monitor.until(has(Check::kCertificateExpiry, cluster.member(0).name + " client url"), 10s,
                "reported");
  std::this_thread::sleep_for(2s);
  authority_.renew(files, {});
  cluster.restart(0);
  monitor.until(not_met(has(Check::kCertificateExpiry)), 10s, "the new certificate is noticed");
  monitor.stays(not_met(has(Check::kCertificateExpiry)), 15s, "no further report");
  EXPECT_EQ(
      monitor.verdicts().count("CertificateExpiry " + cluster.member(0).name + " metrics url"), 0U)
      << monitor.report();
}

ETCDMON_NEWEST_AND_NIGHTLY(Tls);

}  // namespace
}  // namespace etcdmon
