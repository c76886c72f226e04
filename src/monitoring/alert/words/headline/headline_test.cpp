#include "alert/words/headline/headline.hpp"

#include <functional>
#include <ostream>
#include <tuple>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/engine/engine.hpp"
#include "alert/problem/present_problems.hpp"
#include "alert/testing/cluster_state.hpp"
#include "alert/testing/concluded.hpp"
#include "base/short_text.hpp"
#include "base/testing/transcript.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Check;
using model::Impact;
using model::Severity;
using model::Tone;

constexpr auto kWarning = Severity::kWarning;
constexpr auto kCritical = Severity::kCritical;

struct ClusterCase {
  const char* name;
  std::function<void(ClusterState&)> change;
  Tone tone;
  Impact level = Impact::kNone;
  std::optional<Duration> ago = 10min;  ///< from `since` until now
  int voters = 5;

  friend std::ostream& operator<<(std::ostream& os, const ClusterCase& c) { return os << c.name; }
};

class ClusterHeadline : public testing::TestWithParam<ClusterCase> {};

TEST_P(ClusterHeadline, IsTheFirstMatchOfTheTable) {
  const auto& expected = GetParam();
  ClusterState cluster(expected.voters);
  expected.change(cluster);
  const auto found = headline_of(cluster.derives_service().view);
  expect_transcript("headlines", {found.text, found.impact});
  EXPECT_EQ(name_of(found.tone), name_of(expected.tone));
  EXPECT_EQ(name_of(found.level), name_of(expected.level));
  std::optional<WallTime> since;
  if (expected.ago) since = cluster.scene.now.wall - *expected.ago;
  EXPECT_EQ(found.since, since);
}

void silence(ClusterState& cluster) {
  cluster.view.assessment.healthy.reset();
  cluster.view.assessment.quorum.has_quorum.reset();
  for (auto& member : cluster.view.assessment.members)
    model::set_reach(member, model::Reach::kHung);
  for (auto& member : cluster.view.observation.members)
    member.status->received = cluster.scene.now.steady - 2min;
}

void split(ClusterState& cluster) {
  cluster.view.assessment.partition.kind = model::PartitionKind::kSplit;
  cluster.view.assessment.partition.cut_off = {"infra4", "infra5"};
  cluster.finds(Check::kPartition, kWarning);
}

constexpr auto kOutOfReach = "Applications work.";

INSTANTIATE_TEST_SUITE_P(
    Table, ClusterHeadline,
    testing::Values(
        ClusterCase{"NoMemberResponds", &silence, Tone::kUnknown, Impact::kNone, 2min},
        ClusterCase{"JustRestored",
                    [](ClusterState& c) {
                      silence(c);
                      c.view.observation.membership.restored_as = ClusterId{88};
                    },
                    Tone::kUnknown, Impact::kNone, std::nullopt},
        ClusterCase{"BeforeTheFirstHealthCheck",
                    [](ClusterState& c) {
                      c.view.assessment.healthy.reset();
                      c.view.observation.last_health_check.reset();
                    },
                    Tone::kUnknown, Impact::kNone, std::nullopt},
        ClusterCase{"BehindAProxy",
                    [](ClusterState& c) {
                      c.view.assessment.healthy.reset();
                      c.view.assessment.quorum = {};
                    },
                    Tone::kUnknown, Impact::kNone, std::nullopt},
        ClusterCase{"AMemberIsDownAndQuorumIsNotKnown",
                    [](ClusterState& c) {
                      c.finds(Check::kMemberUnreachable, kWarning, "infra3");
                      c.view.assessment.quorum.has_quorum.reset();
                    },
                    Tone::kUnknown, Impact::kNone, std::nullopt},
        ClusterCase{"QuorumIsLost", [](ClusterState& c) { c.loses_quorum(); }, Tone::kCritical,
                    Impact::kWritesFail},
        ClusterCase{"AfterARestartOfTheMonitor",
                    [](ClusterState& c) {
                      c.loses_quorum().view.assessment.verdicts[0].since = c.scene.now.steady;
                      c.fires("QuorumLost", kCritical, "", 1h);
                    },
                    Tone::kCritical, Impact::kWritesFail, 1h},
        ClusterCase{"DataDiffers",
                    [](ClusterState& c) { c.finds(Check::kDataDivergence, kCritical, "infra3"); },
                    Tone::kCritical, Impact::kWrongData},
        ClusterCase{"DataDiffersAndEtcdKnows",
                    [](ClusterState& c) {
                      c.finds(Check::kDataDivergence, kCritical, "infra3", 1h)
                          .finds(Check::kAlarmCorrupt, kCritical, "infra3");
                    },
                    Tone::kCritical, Impact::kWrongData, 1h},
        ClusterCase{"TwoLeaders", [](ClusterState& c) { c.finds(Check::kSplitBrain, kCritical); },
                    Tone::kCritical, Impact::kWrongData},
        ClusterCase{"AFullDatabase",
                    [](ClusterState& c) { c.finds(Check::kAlarmNospace, kCritical, "infra3"); },
                    Tone::kCritical, Impact::kWritesFail},
        ClusterCase{"AnExpiredCertificate",
                    [](ClusterState& c) {
                      c.has_certificate(-3h).fires("CertificateExpired", kCritical,
                                                   "infra2 client url");
                    },
                    Tone::kCritical, Impact::kSomeFail, 3h},
        ClusterCase{"QuorumIsAboutToBeLost",
                    [](ClusterState& c) {
                      c.tolerates(0)
                          .finds(Check::kMemberUnreachable, kWarning, "infra2")
                          .finds(Check::kMemberUnreachable, kWarning, "infra3");
                      c.view.assessment.quorum.available = 1;
                    },
                    Tone::kUnknown, Impact::kNone, std::nullopt, 3},
        ClusterCase{"NoLeader", [](ClusterState& c) { c.finds(Check::kNoLeader, kCritical); },
                    Tone::kCritical, Impact::kWritesFail},
        ClusterCase{"AnElection",
                    [](ClusterState& c) { c.finds(Check::kNoLeader, kCritical, "", 3s); },
                    Tone::kWarning, Impact::kSlow, 3s},
        ClusterCase{"ASplitNetwork", &split, Tone::kWarning, Impact::kSomeFail},
        ClusterCase{"AMemberHangs",
                    [](ClusterState& c) { c.finds(Check::kMemberHung, kWarning, "infra2"); },
                    Tone::kWarning, Impact::kSomeFail},
        ClusterCase{"TwoMembersHang",
                    [](ClusterState& c) {
                      c.finds(Check::kMemberHung, kWarning, "infra2")
                          .finds(Check::kReadFailing, kWarning, "infra3", 1h);
                    },
                    Tone::kWarning, Impact::kSomeFail, 1h},
        ClusterCase{"NoMemberToSpare",
                    [](ClusterState& c) {
                      c.tolerates(0).finds(Check::kMemberUnreachable, kCritical, "infra3");
                    },
                    Tone::kCritical, Impact::kNone, 10min, 3},
        ClusterCase{"NoMemberToSpareAndItsAlerts",
                    [](ClusterState& c) {
                      c.tolerates(0)
                          .finds(Check::kMemberUnreachable, kWarning, "infra3")
                          .fires("MemberUnreachable", kWarning, "infra3", 20min)
                          .fires("QuorumAtRisk", kWarning);
                    },
                    Tone::kWarning, Impact::kNone, 20min, 3},
        ClusterCase{"AMemberIsDown",
                    [](ClusterState& c) {
                      c.tolerates(1).finds(Check::kMemberUnreachable, kWarning, "infra3");
                    },
                    Tone::kWarning},
        ClusterCase{"ThreeMembersAreDown",
                    [](ClusterState& c) {
                      for (const auto* name : {"infra3", "infra4", "infra5"})
                        c.finds(Check::kMemberUnreachable, kWarning, name);
                      c.tolerates(1).view.assessment.verdicts.back().since += 5min;
                    },
                    Tone::kWarning, Impact::kNone, 5min, 9},
        ClusterCase{"OnlyTheMonitorCannotReachAMember",
                    [](ClusterState& c) {
                      c.view.assessment.members[2].state.kind = model::State::kOutOfReach;
                      c.finds(Check::kMemberUnreachable, kWarning, "infra3");
                    },
                    Tone::kWarning},
        ClusterCase{"FailingRequestsBesideAMemberThatOnlyTheMonitorMisses",
                    [](ClusterState& c) {
                      c.finds(Check::kMemberUnreachable, kWarning, "infra3");
                      c.view.assessment.verdicts.back().monitor_only = true;
                      c.fires("MemberUnreachable", kWarning, "infra3");
                      c.finds(Check::kMemberFlapping, kWarning, "infra1");
                    },
                    Tone::kWarning, Impact::kSomeFail},
        ClusterCase{"SlowRequests",
                    [](ClusterState& c) { c.fires("etcdGRPCRequestsSlow", kWarning, "infra1"); },
                    Tone::kWarning, Impact::kSlow},
        ClusterCase{"AnyOtherAlert", [](ClusterState& c) { c.fires("PaymentQueue", kWarning); },
                    Tone::kNotice},
        ClusterCase{"AnyOtherCriticalAlert",
                    [](ClusterState& c) {
                      c.fires("PaymentQueue", kCritical).fires("OtherQueue", kWarning);
                    },
                    Tone::kCritical},
        ClusterCase{"Healthy", [](ClusterState&) {}, Tone::kOk, Impact::kNone, std::nullopt},
        ClusterCase{"InfoAlertsDoNotCount",
                    [](ClusterState& c) { c.tolerates(0).fires("QuorumAtRisk", Severity::kInfo); },
                    Tone::kOk, Impact::kNone, std::nullopt, 1}),
    testing::PrintToStringParamName());

INSTANTIATE_TEST_SUITE_P(
    Overlaps, ClusterHeadline,
    testing::Values(
        ClusterCase{"LostQuorumAndAFullDatabase",
                    [](ClusterState& c) {
                      c.finds(Check::kAlarmNospace, kCritical, "infra3", 2h).loses_quorum();
                    },
                    Tone::kCritical, Impact::kWritesFail},
        ClusterCase{"LostQuorumAndDifferentData",
                    [](ClusterState& c) {
                      c.finds(Check::kDataDivergence, kCritical, "infra3", 2h).loses_quorum();
                    },
                    Tone::kCritical, Impact::kWrongData},
        ClusterCase{"AFullDatabaseAndAMemberThatIsDown",
                    [](ClusterState& c) {
                      c.tolerates(0)
                          .finds(Check::kMemberUnreachable, kWarning, "infra3")
                          .finds(Check::kAlarmNospace, kCritical, "infra1", 1h);
                    },
                    Tone::kCritical, Impact::kWritesFail, 1h, 3},
        ClusterCase{"AMemberIsDownAndAnotherAlertIsCritical",
                    [](ClusterState& c) {
                      c.finds(Check::kMemberUnreachable, kWarning, "infra3")
                          .fires("PaymentQueue", kCritical);
                    },
                    Tone::kCritical},
        ClusterCase{"NoMemberToSpareBehindACutLink", [](ClusterState& c) { split(c.tolerates(0)); },
                    Tone::kWarning, Impact::kSomeFail},
        ClusterCase{"OneMemberIsDownAndAnotherAcceptsNoConnections",
                    [](ClusterState& c) {
                      c.finds(Check::kMemberUnreachable, kWarning, "infra3")
                          .finds(Check::kNewConnectionsFailing, kWarning, "infra2");
                    },
                    Tone::kWarning, Impact::kSomeFail},
        ClusterCase{"OneMemberIsDownAndThePublishedPortOfAnotherIsSilent",
                    [](ClusterState& c) {
                      c.finds(Check::kMemberUnreachable, kWarning, "infra3")
                          .finds(Check::kNewConnectionsFailing, kWarning, "infra2");
                      c.view.observation.members[1].fallback = true;
                    },
                    Tone::kWarning, Impact::kSomeFail},
        ClusterCase{
            "TheDatabaseIsNearlyFull",
            [](ClusterState& c) { c.has_size(86).fires("QuotaSteps", kCritical, "infra1"); },
            Tone::kCritical},
        ClusterCase{
            "TheDatabaseHasSpaceAgainAndItsAlertStillFires",
            [](ClusterState& c) { c.has_size(84).fires("QuotaSteps", kCritical, "infra1"); },
            Tone::kOk, Impact::kNone, std::nullopt},
        ClusterCase{
            "OneProblemIsOverAndAnotherContinues",
            [](ClusterState& c) {
              c.fires("QuorumLost", kCritical).finds(Check::kMemberUnreachable, kWarning, "infra3");
            },
            Tone::kWarning}),
    testing::PrintToStringParamName());

TEST(ClusterHeadlineOfACutLink, DoesNotSayThatRequestsFailIfAllReachTheLeader) {
  ClusterState cluster;
  cluster.view.assessment.partition.cut_links = {{MemberId{2}, MemberId{3}}};
  const auto headline = headline_of(cluster.finds(Check::kPartition, kWarning).view);
  EXPECT_EQ(headline.text, "A link between followers is cut.");
  EXPECT_EQ(headline.impact, "Applications work.");
}

TEST(ClusterHeadlineOfTwoClusters, DoesNotSayThatApplicationsWork) {
  ClusterState cluster(3);
  cluster.tolerates(0).finds(Check::kClusterIdMismatch, kCritical, "infra1");
  EXPECT_EQ(headline_of(cluster.derives_service().view).text,
            "The addresses lead to different clusters.");
}

TEST(AlertHeadline, DoesNotRepeatSlownessThatAnOutageHasHidden) {
  const ClusterState cluster;
  auto alert = cluster.alert_of("HighLatency", kWarning, "infra2");
  alert.evidence = model::Evidence::kHidden;
  EXPECT_EQ(headline_of(alert, &cluster.view).text, "Reads were slow.");
}

TEST(AlertHeadline, DoesNotSayThatSlownessIsOverWhileAnotherMemberIsSlow) {
  ClusterState cluster;
  auto other = cluster.alert_of("HighLatency", kWarning, "infra3");
  other.state = model::AlertState::kPending;
  cluster.view.alerts = std::vector{std::make_shared<const model::Alert>(other)};
  auto alert = cluster.alert_of("HighLatency", kWarning, "infra2");
  const auto while_slow = headline_of(alert, &cluster.view).text;
  alert.evidence = model::Evidence::kEnding;
  EXPECT_EQ(headline_of(alert, &cluster.view).text, while_slow);
}

TEST(AlertHeadline, DoesNotRepeatAProblemThatEndedBeforeTheQuorumWasLost) {
  ClusterState cluster;
  cluster.view.assessment.quorum.has_quorum = false;
  cluster.finds(Check::kQuorumLost, kCritical, {}, 60s);
  auto alert = cluster.alert_of("Partition", kWarning);
  alert.evidence = model::Evidence::kHidden;
  for (const auto& [ago, text] : {std::pair(75s, "The network was partitioned."),
                                  std::pair(62s, "The network is partitioned.")}) {
    alert.cleared_at = cluster.scene.now.wall - ago;
    EXPECT_EQ(headline_of(alert, &cluster.view).text, text);
  }
}

TEST(AlertHeadline, SaysThatTheIsolationIsOverAsSoonAsMembersRespond) {
  const ClusterState cluster;
  const auto alert = cluster.alert_of("MonitorIsolated", kCritical, "");
  EXPECT_EQ(headline_of(alert, &cluster.view).text, "The monitor could not reach any member.");
}

TEST(AlertHeadline, DependsOnTheCluster) {
  ClusterState cluster(3);
  cluster.tolerates(0).finds(Check::kMemberUnreachable, kWarning, "infra3");
  const auto alert = cluster.alert_of("MemberUnreachable", kWarning, "infra3");
  EXPECT_EQ(headline_of(alert, &cluster.view).text, "One more failure stops the cluster.");
  EXPECT_EQ(headline_of(alert, nullptr).text, "One member is down.");
}

TEST(AlertHeadline, DoesNotSayThatApplicationsWorkIfAnotherProblemAffectsThem) {
  ClusterState cluster;
  cluster.finds(Check::kMemberUnreachable, kWarning, "infra3")
      .finds(Check::kAlarmNospace, kCritical, "infra1");
  const auto alert = cluster.alert_of("MemberUnreachable", kWarning, "infra3");
  EXPECT_EQ(headline_of(alert, &cluster.view).impact,
            "Another problem is affecting applications. infra3 has been down since {since}.");
}

TEST(AlertHeadline, DoesNotSayThatApplicationsWorkWhileRequestsToAMemberFail) {
  ClusterState cluster;
  cluster.finds(Check::kMemberHung, kWarning, "infra3");
  const auto over = headline_of(cluster.alert_of("QuorumLost", kCritical), &cluster.view);
  EXPECT_EQ(over.text, "Quorum was lost.");
  EXPECT_EQ(over.impact, "Another problem is affecting applications.");
}

TEST(AlertHeadline, DoesNotSayThatApplicationsWorkBeforeItKnowsEachMember) {
  for (const bool has_answered : {true, false}) {
    ClusterState cluster;
    cluster.finds(Check::kMemberUnreachable, kWarning, "infra3");
    auto& silent = cluster.view.assessment.members[1];
    model::set_reach(silent, model::Reach::kUnreachable);
    silent.state.kind = model::State::kUnknown;
    cluster.view.observation.members[1].answers = has_answered;
    const auto alert = cluster.alert_of("MemberUnreachable", kWarning, "infra3");
    EXPECT_THAT(
        headline_of(alert, &cluster.view).impact,
        testing::StartsWith(has_answered ? kOutOfReach : "Applications may not be working."));
  }
}

TEST(AlertHeadline, SaysThatAMemberIsDownOnlyIfThatIsProven) {
  using enum model::State;
  for (const auto& [state, spare, text, impact] :
       {std::tuple(kDown, 1, "One member is down.", "has been down"),
        std::tuple(kUnknown, 1, "One member may be down.", "has not responded"),
        std::tuple(kUnknown, 0, "One more failure may stop the cluster.", "has not responded")}) {
    ClusterState cluster;
    auto& member = cluster.tolerates(spare).view.assessment.members[2];
    model::set_reach(member, model::Reach::kUnreachable);
    member.state.kind = state;
    cluster.finds(Check::kMemberUnreachable, kWarning, "infra3");
    const auto found = headline_of(cluster.view);
    EXPECT_EQ(found.text, text);
    EXPECT_THAT(found.impact, testing::EndsWith(fmt::format("infra3 {} since {{since}}.", impact)));
  }
}

TEST(AlertHeadline, DoesNotSayAfterItsEndThatApplicationsWorked) {
  const ClusterState cluster;
  for (const auto& [rule, subject, impact] :
       std::vector<std::tuple<std::string, std::string, std::string>>{
           {"MemberUnreachable", "infra3", "infra3 was down for 5 min."},
           {"QuorumAtRisk", "", "It lasted 5 min."},
           {"QuotaSteps", "infra3", "It lasted 5 min."}}) {
    auto alert = cluster.alert_of(rule, kWarning, subject, 5min);
    alert.resolved_at = cluster.scene.now.wall + find_rule(rule)->tuning.keep;
    EXPECT_EQ(headline_of(alert, nullptr).impact, impact) << "other problems are not known";
  }
}

TEST(AlertHeadline, NamesTheEndOfACertificateOnlyIfItIsValid) {
  ClusterState cluster;
  cluster.has_certificate(24h);
  const auto alert = cluster.alert_of("CertificateExpiry", kCritical, "infra2 client url");
  EXPECT_EQ(headline_of(alert, &cluster.view).text, "A certificate is valid only until {until}.");
  cluster.view.observation.members[1].certificates.front().not_before = cluster.scene.now.wall + 1h;
  const auto too_early = headline_of(alert, &cluster.view);
  EXPECT_EQ(too_early.text, "CertificateExpiry is firing.");
  EXPECT_FALSE(too_early.until);
}

TEST(AlertHeadline, SaysWhetherItFires) {
  const ClusterState cluster;
  auto alert = cluster.alert_of("PaymentQueue", kWarning);
  alert.state = model::AlertState::kPending;
  EXPECT_EQ(headline_of(alert, nullptr).text, "PaymentQueue is pending.");
  alert.state = model::AlertState::kResolved;
  alert.resolved_at = alert.pending_since + 90s;
  const auto ended = headline_of(alert, nullptr);
  EXPECT_EQ(ended.text, "PaymentQueue was triggered.");
  EXPECT_EQ(ended.impact, "It lasted 1 min 30 s.");
}

TEST(HeadlineOfAlert, IsNotNearlyFullAboveTheQuota) {
  auto alert = ClusterState(3).alert_of("QuotaSteps", kCritical, "infra1");
  alert.value = 107;
  EXPECT_EQ(headline_of(alert, nullptr).text, "The database is over its quota.");
}

}  // namespace
}  // namespace etcdmon::alert
