#include "alert/words/conclusion/members.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/cluster_state.hpp"
#include "alert/testing/concluded.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Metric;
using model::Reach;
using model::Severity;
using model::State;

// infra1 has run for a day, has answered for a minute, and has had its state for 20 s.
ClusterState cluster_with_ages() {
  ClusterState cluster(3);
  const auto now = cluster.scene.now;
  auto& member = cluster.view.assessment.members[0];
  member.since = now.steady - 1min;
  member.state.since = now.steady - 20s;
  const std::chrono::duration<double> started = (now.wall - 24h).time_since_epoch();
  cluster.view.members[0].values.set(Metric::kProcessStartTime, started.count());
  return cluster;
}

void give_state(ClusterState& cluster, State state, Reach reach = Reach::kReachable) {
  cluster.view.assessment.members[0].state.kind = state;
  cluster.view.assessment.members[0].reach = reach;
}

void add_pending(ClusterState& cluster, const char* rule, const char* subject) {
  auto alert = cluster.alert_of(rule, Severity::kWarning, subject);
  alert.state = model::AlertState::kPending;
  cluster.alerts.push_back(std::make_shared<const model::Alert>(std::move(alert)));
  cluster.view.alerts = cluster.alerts;
}

void slow_down_disk(ClusterState& cluster, Severity severity = Severity::kWarning) {
  cluster.fires("FsyncSlow", severity, "infra1");
}

TEST(MemberDisplay, IsTheMostTellingState) {
  const struct {
    const char* name;
    void (*arrange)(ClusterState&);
    const char* shown;
  } table[] = {
      {"healthy", [](ClusterState&) {}, "ok: up 86400"},
      {"without metrics", [](ClusterState& c) { c.view.members[0] = {}; }, "ok: reachable 60"},
      {"an absurd start time",
       [](ClusterState& c) { c.view.members[0].values.set(Metric::kProcessStartTime, 1e300); },
       "ok: reachable 60"},
      {"not asked yet", [](ClusterState& c) { give_state(c, State::kUnknown, Reach::kUnknown); },
       "unknown: unknown 60"},
      {"not tested yet", [](ClusterState& c) { give_state(c, State::kUnknown); },
       "unknown: unknown"},
      {"an alert", [](ClusterState& c) { slow_down_disk(c); },
       "warning: alerting 600 A disk is slow."},
      {"the worse of two alerts",
       [](ClusterState& c) {
         slow_down_disk(c.fires("PaymentQueue", Severity::kCritical, "infra1"));
       },
       "critical: alerting 600 "},
      {"an info alert", [](ClusterState& c) { slow_down_disk(c, Severity::kInfo); },
       "ok: up 86400"},
      {"the alert of another member",
       [](ClusterState& c) { c.fires("FsyncSlow", Severity::kWarning, "infra2"); }, "ok: up 86400"},
      {"a pending alert", [](ClusterState& c) { add_pending(c, "FsyncSlow", "infra1"); },
       "ok: up 86400"},
      {"an alert that waits to resolve",
       [](ClusterState& c) { c.fires("MemberUnreachable", Severity::kCritical, "infra1"); },
       "ok: recovered 0 "},
      {"out of reach", [](ClusterState& c) { give_state(c, State::kOutOfReach, Reach::kHung); },
       "warning: out_of_reach 60"},
      {"starting", [](ClusterState& c) { give_state(c, State::kStarting, Reach::kUnreachable); },
       "warning: starting 60"},
      {"another member at its address",
       [](ClusterState& c) { give_state(c, State::kOutOfReach, Reach::kMisAddressed); },
       "warning: mis_addressed 60"},
      {"silent without a witness",
       [](ClusterState& c) { give_state(c, State::kUnknown, Reach::kUnreachable); },
       "unknown: unreachable 60"},
      {"frozen", [](ClusterState& c) { give_state(c, State::kDown, Reach::kHung); },
       "critical: hung 60"},
      {"defragmenting", [](ClusterState& c) { give_state(c, State::kSlow, Reach::kDefragmenting); },
       "notice: defragmenting 60"},
      {"slow before an alert fires", [](ClusterState& c) { give_state(c, State::kSlow); },
       "warning: slow 20"},
      {"slow with an alert",
       [](ClusterState& c) {
         give_state(c, State::kSlow);
         slow_down_disk(c, Severity::kCritical);
       },
       "critical: slow 600 A disk is slow."},
      {"down, with an older alert",
       [](ClusterState& c) {
         give_state(c, State::kDown, Reach::kUnreachable);
         slow_down_disk(c);
       },
       "critical: unreachable 60"},
      {"unhealthy", [](ClusterState& c) { c.view.assessment.members[0].healthy = false; },
       "warning: unhealthy"},
      {"full without an alarm", [](ClusterState& c) { c.has_size(101); }, "warning: over_quota"},
      {"no leader", [](ClusterState& c) { c.loses_quorum().view.assessment.leader.leader.reset(); },
       "warning: no_leader"},
      {"a read has proven that there is a new leader",
       [](ClusterState& c) { c.view.assessment.leader.leader.reset(); }, "ok: up 86400"},
      {"cut off",
       [](ClusterState& c) {
         c.view.assessment.partition.cut_off = {"infra1"};
         c.finds(model::Check::kPartition, Severity::kWarning, {}, 3min);
       },
       "warning: cut_off 180"},
      {"cut off and failing, before the verdict",
       [](ClusterState& c) {
         c.view.assessment.partition.cut_off = {"infra1"};
         give_state(c, State::kFailing);
       },
       "warning: cut_off 20"},
      {"the age of a connection is not that of a partition",
       [](ClusterState& c) { c.view.assessment.partition.cut_off = {"infra1"}; },
       "warning: cut_off"}};
  for (const auto& [name, arrange, shown] : table) {
    auto cluster = cluster_with_ages();
    arrange(cluster);
    const auto display = concluded(cluster.view).conclusion.members.at(0);
    auto text = fmt::format("{}: {}", name_of(display.tone), name_of(display.state));
    if (display.since) text += fmt::format(" {}", (cluster.scene.now.wall - *display.since) / 1s);
    if (display.problem) text += " " + display.problem->text;
    if (std::string_view(shown).ends_with(' '))
      EXPECT_THAT(text, testing::StartsWith(shown)) << name;
    else
      EXPECT_EQ(text, shown) << name;
  }
}

TEST(MemberDisplay, MarksLagAndCertificatesByTheirAlerts) {
  ClusterState cluster(3);
  cluster.has_certificate(48h)
      .finds(model::Check::kCertificateExpiry, Severity::kCritical, "infra2 client url")
      .fires("CertificateExpiry", Severity::kCritical, "infra2 client url");
  add_pending(cluster, "RevisionStall", "infra1");
  add_pending(cluster, "RevisionStall", "infra30");
  const auto members = concluded(cluster.view).conclusion.members;
  EXPECT_EQ(members.at(0).lag, Severity::kWarning);
  EXPECT_EQ(members.at(0).certificate, std::nullopt);
  EXPECT_EQ(members.at(1).certificate, Severity::kCritical);
  EXPECT_EQ(members.at(2).lag, std::nullopt);
}

TEST(MemberDisplay, HasTheWorstLimitThatEachMetricExceeds) {
  using enum Metric;
  const std::vector<MetricLimit> limits{{kWalFsyncP99, Severity::kWarning, 0.5},
                                        {kWalFsyncP99, Severity::kInfo, 0.01},
                                        {kDbSize, Severity::kCritical, 0.75, kDbQuota}};
  const struct {
    std::vector<std::pair<Metric, double>> values;
    model::ExceededLimits exceeded;
  } table[] = {{{}, {}},
               {{{kWalFsyncP99, 0.01}, {kDbSize, 75}, {kDbQuota, 100}}, {}},
               {{{kDbSize, 80}, {kOpenFds, 1e6}}, {}},
               {{{kWalFsyncP99, 0.02}}, {{kWalFsyncP99, Severity::kInfo, 0.01}}},
               {{{kWalFsyncP99, 0.64}, {kDbSize, 80}, {kDbQuota, 100}},
                {{kWalFsyncP99, Severity::kWarning, 0.5}, {kDbSize, Severity::kCritical, 75}}},
               {{{kWalFsyncP99, 0.64}, {kUp, 0}}, {}}};
  for (const auto& [values, exceeded] : table) {
    ClusterState cluster(3);
    for (const auto& [metric, value] : values) cluster.view.members[1].values.set(metric, value);
    const auto members = member_displays(cluster.view, {}, limits);
    EXPECT_THAT(members.at(0).exceeded, testing::IsEmpty());
    EXPECT_EQ(members.at(1).exceeded, exceeded);
    EXPECT_EQ(exceeded_by_cluster(cluster.view, members, limits), exceeded);
  }
}

TEST(ExceededByCluster, NeedsBothAMemberAndTheTotal) {
  using enum Metric;
  const std::vector<MetricLimit> limits{{kErrorRatio, Severity::kWarning, 0.05},
                                        {kSlowWatchers, Severity::kWarning, 10}};
  ClusterState cluster(3);
  for (auto& member : cluster.view.members) {
    member.values.set(kErrorRatio, 0);
    member.values.set(kRequestRate, 100);
    member.values.set(kSlowWatchers, 8);
  }
  cluster.view.members[0].values.set(kErrorRatio, 0.09);
  const auto members = member_displays(cluster.view, {}, limits);
  EXPECT_EQ(members.at(0).exceeded.size(), 1U);
  EXPECT_THAT(exceeded_by_cluster(cluster.view, members, limits), testing::IsEmpty());
}

}  // namespace
}  // namespace etcdmon::alert
