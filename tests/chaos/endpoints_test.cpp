// Endpoints that are not etcd, and faulty /metrics pages.
#include <algorithm>
#include <fstream>
#include <map>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kit/etcd_cluster.hpp"
#include "kit/fake_http_server.hpp"
#include "kit/fault_proxy.hpp"
#include "kit/program.hpp"
#include "kit/recorded_monitor.hpp"
#include "kit/split_port.hpp"
#include "kit/versions.hpp"
#include "launcher/reserved_port.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::all_healthy;
using kit::both;
using kit::EtcdCluster;
using kit::FakeHttpServer;
using kit::FaultProxy;
using kit::has;
using kit::not_met;
using kit::reach_is;
using kit::RecordedMonitor;
using kit::SplitPort;
using model::Check;
using model::Reach;
using testing::HasSubstr;
using testing::IsEmpty;
using Reply = FakeHttpServer::Reply;

const model::Verdict* unusable(const model::ClusterView& view, const std::string& url) {
  const auto& verdicts = view.assessment.verdicts;
  const auto found = std::ranges::find_if(verdicts, [&](const model::Verdict& verdict) {
    return verdict.check == Check::kEndpointUnusable && verdict.subject == url;
  });
  return found == verdicts.end() ? nullptr : &*found;
}

class Endpoints : public testing::TestWithParam<kit::EtcdVersion> {};

TEST_P(Endpoints, UnusableEndpointsAreNamedBesideAHealthyCluster) {
  const EtcdCluster cluster({.version = GetParam()});
  const FakeHttpServer web_server;
  const auto reserved = launcher::ReservedPort::take("127.0.0.1");
  FaultProxy black_hole(cluster.endpoint(0));
  black_hole.ignore();
  const std::map<std::string, std::string> bad = {
      {web_server.url(), "not etcd"},
      {fmt::format("http://127.0.0.1:{}", reserved->number()), "nothing is listening at"},
      {"http://" + black_hole.address(), "is not responding"},
  };
  std::vector<std::string> endpoints = {cluster.endpoint(0)};
  for (const auto& [url, says] : bad) endpoints.push_back(url);
  RecordedMonitor monitor({.endpoints = endpoints, .adjust = [](app::ClusterOptions& made) {
                             made.collect.dial_timeout = 1s;
                           }});
  const auto members_healthy = [](const model::ClusterView& seen) {
    return std::ranges::count_if(seen.assessment.members, [](const auto& member) {
             return !member.id.none() && member.reach == Reach::kReachable;
           }) == 3;
  };
  EXPECT_LT(monitor.until(members_healthy, 5s, "its members"), 1s)
      << "although other endpoints do not answer";
  for (const auto& [url, says] : bad) monitor.until(has(Check::kEndpointUnusable, url), 10s, url);
  const auto view = monitor.view();
  for (const auto& [url, says] : bad)
    EXPECT_THAT(unusable(*view, url)->summary, HasSubstr(says)) << monitor.report();
  monitor.stays(members_healthy, 3s, "the members remain healthy");
  EXPECT_THAT(monitor.verdicts_except({"EndpointUnusable"}), IsEmpty()) << monitor.report();
  EXPECT_THAT(monitor.alerts_fired(), IsEmpty());
}

TEST_P(Endpoints, AWebServerAloneIsNoHealthyCluster) {
  const FakeHttpServer web_server;
  RecordedMonitor monitor({.endpoints = {web_server.url()}});
  monitor.until(has(Check::kEndpointUnusable, web_server.url()), 10s, "unusable");
  monitor.stays(not_met(kit::healthy()), 3s, "never healthy");
  EXPECT_EQ(unusable(*monitor.view(), web_server.url())->severity, model::Severity::kCritical);
  EXPECT_THAT(monitor.verdicts_except({"EndpointUnusable"}), IsEmpty()) << monitor.report();
  EXPECT_LT(web_server.connections(), 40) << "too many connections";
}

TEST_P(Endpoints, AnIpv6ClusterIsHealthy) {
  EtcdCluster::Options options{.version = GetParam(), .members = 1};
  options.place = [](std::size_t) { return kit::LocalEtcd::Place{.host = "::1"}; };
  const EtcdCluster cluster(std::move(options));
  ASSERT_THAT(cluster.endpoint(0), HasSubstr("http://[::1]:"));
  RecordedMonitor monitor(cluster);
  monitor.until(all_healthy(1), 10s, "healthy");
  monitor.stays(all_healthy(1), 2s, "remains healthy");
  EXPECT_TRUE(monitor.view()->observation.members[0].metrics) << "/metrics too";
  EXPECT_THAT(monitor.verdicts(), IsEmpty()) << monitor.report();
}

TEST_P(Endpoints, AHostThatDoesNotAnswerDelaysNothing) {
  const EtcdCluster cluster({.version = GetParam()});
  FakeHttpServer hosts;
  hosts.set_default_reply(Reply{.delay = 1h});
  RecordedMonitor monitor(
      {.endpoints = {cluster.endpoint(0)}, .adjust = [&](app::ClusterOptions& made) {
         made.collect.node_exporter_url = hosts.url() + "/{name}";
       }});
  monitor.until(all_healthy(3), 10s, "healthy");
  monitor.stays(all_healthy(3), 8s, "remains healthy");
  EXPECT_GE(hosts.requests().size(), 3U) << "each host was asked";

  hosts.set_default_reply(Reply{.body = "node_filesystem_avail_bytes{mountpoint=\"/\"} 4711\n"});
  const auto has_disk = [](const model::ClusterView& view) {
    return std::ranges::all_of(view.members, [](const model::MemberView& member) {
      return member.values.get(model::Metric::kDiskFree) == 4711;
    });
  };
  monitor.until(has_disk, 15s, "the hosts' disks");
  EXPECT_THAT(monitor.verdicts(), IsEmpty()) << monitor.report();
}

GTEST_ALLOW_UNINSTANTIATED_PARAMETERIZED_TEST(Endpoints);
INSTANTIATE_TEST_SUITE_P(Newest, Endpoints, testing::ValuesIn(kit::newest_only()),
                         kit::version_name);

// --- /metrics

std::uint64_t resident_bytes() {
  std::ifstream statm("/proc/self/statm");
  std::uint64_t total = 0;
  std::uint64_t resident = 0;
  statm >> total >> resident;
  return resident * 4096;
}

// A real member whose /metrics page comes from a fake server.
class MetricsPage : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  MetricsPage()
      : cluster_({.version = GetParam(),
                  .members = 1,
                  .metrics_listener = true,
                  .advertise_client = [this](const kit::LocalEtcd::Member& member) {
                    const auto port = member.client_url.substr(member.client_url.rfind(':') + 1);
                    split_ = std::make_unique<SplitPort>(
                        pages_.port(), static_cast<std::uint16_t>(std::stoi(port)));
                    return split_->url();
                  }}) {}

  void watch(std::string metrics_url = {}) {
    monitor_ = std::make_unique<RecordedMonitor>(RecordedMonitor::Options{
        .endpoints = {split_->url()}, .adjust = [&](app::ClusterOptions& made) {
          made.collect.monitoring.metrics_interval = 2s;
          made.collect.metrics_url = metrics_url;
        }});
  }
  // The fake server now sends the member's own page.
  void show_the_real_page() {
    pages_.when("/metrics", Reply{.body = kit::fetch(cluster_.endpoint(0) + "/metrics").body});
  }
  void expect_only_metrics_missing(const std::string& why) {
    const auto& name = cluster_.member(0).name;
    monitor_->until(has(Check::kMetricsUnavailable, name), 15s, "metrics missing");
    monitor_->stays(both(reach_is(name, Reach::kReachable), has(Check::kMetricsUnavailable)), 3s,
                    "only metrics are missing");
    const auto view = monitor_->view();
    EXPECT_THAT(view->assessment.verdicts.at(0).detail, HasSubstr(why));
    EXPECT_GE(view->members.at(0).scrape_failures, 2U);
    EXPECT_THAT(monitor_->verdicts_except({"MetricsUnavailable"}), IsEmpty()) << monitor_->report();
  }
  void expect_recovery() {
    show_the_real_page();
    monitor_->until(all_healthy(1), 10s, "healthy again");
  }

  FakeHttpServer pages_;
  std::unique_ptr<SplitPort> split_;
  EtcdCluster cluster_;
  std::unique_ptr<RecordedMonitor> monitor_;
};

TEST_P(MetricsPage, A64MegabytePageIsRefused) {
  const Reply huge{.body = std::string(1U << 16U, 'x') + "\n", .repeat = 1024};
  auto chunked = huge;
  chunked.framing = FakeHttpServer::Framing::kChunked;
  auto to_end = huge;
  to_end.framing = FakeHttpServer::Framing::kToEnd;
  pages_.when("/metrics", {huge, chunked, to_end});
  const auto before = resident_bytes();
  watch();
  expect_only_metrics_missing("16");
  EXPECT_LT(resident_bytes(), before + (48U << 20U));
  expect_recovery();
}

TEST_P(MetricsPage, ASlowPageTimesOut) {
  pages_.when("/metrics", Reply{.body = std::string(1000, '#'), .piece = 1, .pause = 1s});
  watch();
  expect_only_metrics_missing("");
  expect_recovery();
}

TEST_P(MetricsPage, AnAnswerWithoutHttpIsNoPage) {
  pages_.when("/metrics", Reply{.raw = "\x16\x03\x01 this is not HTTP\r\n\r\n"});
  watch();
  expect_only_metrics_missing("");
  expect_recovery();
}

TEST_P(MetricsPage, AnIncompletePageIsNotUsed) {
  show_the_real_page();
  const auto body = kit::fetch(cluster_.endpoint(0) + "/metrics").body;
  pages_.when(
      "/metrics",
      Reply{.body = body, .after = FakeHttpServer::After::kReset, .cut_after = body.size() / 2});
  watch();
  expect_only_metrics_missing("");
  expect_recovery();
}

TEST_P(MetricsPage, AnHtmlPageIsNotUsed) {
  pages_.when("/metrics", Reply{.body = "<html>\n<h1>It works!</h1>\n\x01\x02{{{\n</html>\n"});
  watch();
  expect_only_metrics_missing("");
  expect_recovery();
}

// Happens with one address for all members, or with a load balancer.
TEST_P(MetricsPage, ThePageOfAnotherMemberIsNotUsed) {
  auto body = kit::fetch(cluster_.endpoint(0) + "/metrics").body;
  constexpr std::string_view kBefore = "etcd_server_id{server_id=\"";
  const auto id = body.find(kBefore) + kBefore.size();
  body.replace(id, body.find('"', id) - id, "abc");
  pages_.when("/metrics", Reply{.body = std::move(body)});
  watch();
  expect_only_metrics_missing("serves the metrics of member abc");
  expect_recovery();
}

TEST_P(MetricsPage, InvalidLinesAreSkipped) {
  pages_.when("/metrics",
              Reply{.body = "}garbage{\n" + kit::fetch(cluster_.endpoint(0) + "/metrics").body});
  watch();
  monitor_->until(all_healthy(1), 10s, "healthy");
  monitor_->until(
      [](const auto& view) {
        return view.members[0].malformed_lines >= 1 && view.observation.members[0].metrics;
      },
      5s, "invalid lines are counted");
  EXPECT_THAT(monitor_->verdicts(), IsEmpty()) << monitor_->report();
}

TEST_P(MetricsPage, ThePageIsReadFromTheConfiguredUrl) {
  watch(cluster_.member(0).metrics_url);
  monitor_->until(
      [this](const auto& view) {
        const auto& members = view.observation.members;
        return all_healthy(1)(view) && members[0].metrics &&
               members[0].metrics_url == cluster_.member(0).metrics_url + "/metrics";
      },
      10s, "metrics from the other listener");
  monitor_->stays(all_healthy(1), 3s, "healthy");
  EXPECT_THAT(monitor_->verdicts(), IsEmpty()) << monitor_->report();
  EXPECT_LE(pages_.requests("/metrics").size(), 3U) << "the client URL is not requested each time";
}

GTEST_ALLOW_UNINSTANTIATED_PARAMETERIZED_TEST(MetricsPage);
INSTANTIATE_TEST_SUITE_P(Newest, MetricsPage, testing::ValuesIn(kit::newest_only()),
                         kit::version_name);

}  // namespace
}  // namespace etcdmon
