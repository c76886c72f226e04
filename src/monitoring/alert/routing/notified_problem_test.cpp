#include "alert/routing/notified_problem.hpp"

#include <gtest/gtest.h>

#include "alert/rule.hpp"
#include "alert/testing/router_scene.hpp"

namespace etcdmon::alert {
namespace {

using model::Severity;

constexpr WallTime kSentAt(1'760'000'000s);

struct Said {
  std::string rule;
  std::string subject{};
  Severity severity = Severity::kWarning;
  double times_limit = 2;
  Duration after_message = -1min;  ///< when its problem began
};

model::NotifiedAlert alert_that(const Said& said) {
  auto alert = to_notified(RouterScene::alert(said.rule, said.subject, said.severity));
  alert.value = said.times_limit;
  alert.threshold = 1;
  alert.starts_at = kSentAt + said.after_message;
  return alert;
}

TEST(NotifiedProblem, DecidesWhatIsNews) {
  using enum Reason;
  constexpr auto kCritical = Severity::kCritical;
  constexpr auto kWarning = Severity::kWarning;
  const Said outage{"QuorumLost", "", kCritical};
  const Said full{"AlarmNospace", "a", kCritical};
  const struct {
    const char* name;
    Said known;
    Said added;
    std::optional<Reason> reason;
  } table[] = {
      {"another member", {"MemberUnreachable", "a"}, {"MemberUnreachable", "b"}, kMemberLost},
      {"the same member", {"MemberHung", "a"}, {"CrashLoop", "a"}, {}},
      {"its requests fail now", {"MemberUnreachable", "a"}, {"MemberHung", "a"}, kImpactRises},
      {"it stays down after it flapped",
       {"MemberFlapping", "a"},
       {"MemberUnreachable", "a", kWarning, 2, 1s},
       kMemberLost},
      {"it hangs after it restarted",
       {"CrashLoop", "a"},
       {"MemberHung", "a", kWarning, 2, 1s},
       kMemberLost},
      {"it dies after it rejected connections",
       {"NewConnectionsFailing", "a"},
       {"MemberUnreachable", "a", kWarning, 2, 1s},
       kMemberLost},
      {"no start of a crash loop succeeds", {"CrashLoop", "a"}, {"MemberUnreachable", "a"}, {}},
      {"it dies after it hung",
       {"MemberHung", "a"},
       {"MemberUnreachable", "a", kWarning, 2, 1s},
       {}},
      {"a member that an outage named", outage, {"MemberUnreachable", "a"}, {}},
      {"a member that kept failing before it", outage, {"MemberFlapping", "a"}, kMemberLost},
      {"a member that a warning named", {"QuorumAtRisk"}, {"MemberUnreachable", "a"}, {}},
      {"a member lost during an outage",
       outage,
       {"MemberUnreachable", "c", kWarning, 2, 1s},
       kMemberLost},
      {"a member beside a slow monitor", {"MonitorStalled"}, {"MemberHung", "a"}, kMemberLost},
      {"one outage", {"NoLeader", "", kCritical}, outage, {}},
      {"a second outage", full, outage, kNewProblem},
      {"writes fail beside wrong data",
       {"DataDivergence", "a", kCritical},
       {"AlarmCorrupt", "a", kCritical},
       kNewProblem},
      {"nearly full after full", full, {"QuotaSteps", "b", kCritical}, {}},
      {"the same database", {"QuotaSteps", "a"}, {"DatabaseSize", "b"}, {}},
      {"it becomes critical", {"QuotaSteps", "a"}, {"QuotaSteps", "b", kCritical}, kSeverityRises},
      {"nearly full after growth", {"PrefixGrowth", "/a/"}, {"QuotaSteps", "a"}, kNewProblem},
      {"the disk behind slow reads",
       {"HighLatency", "a"},
       {"etcdHighFsyncDurations", "a"},
       kNewProblem},
      {"slow reads behind a disk", {"etcdHighFsyncDurations", "a"}, {"HighLatency", "b"}, {}},
      {"a disk after a note about it",
       {"FsyncSlow", "a", Severity::kInfo},
       {"etcdHighFsyncDurations", "a"},
       kImpactRises},
      {"three times as slow", {"HighLatency", "a"}, {"HighLatency", "a", kWarning, 6}, kMuchSlower},
      {"less than that", {"HighLatency", "a"}, {"HighLatency", "a", kWarning, 5.9}, {}},
      {"tripled again",
       {"HighLatency", "a", kWarning, 12},
       {"HighLatency", "b", kWarning, 36},
       kMuchSlower},
      {"another rule measures more",
       {"HighLatency", "a"},
       {"etcdGRPCRequestsSlow", "a", kWarning, 9},
       {}},
      {"very slow while its requests fail",
       {"MemberHung", "a"},
       {"HighLatency", "a", kWarning, 20},
       {}},
      {"most reads of another member are slow",
       {"CrashLoop", "a"},
       {"HighLatency", "b"},
       kImpactRises},
      {"some requests wait for elections", {"CrashLoop", "a"}, {"etcdGRPCRequestsSlow", "b"}, {}},
      {"slow after a mere sign of it",
       {"HeartbeatFailures", "a"},
       {"HighLatency", "a"},
       kImpactRises},
      {"two such signs", {"HeartbeatFailures", "a"}, {"etcdMemberCommunicationSlow", "b"}, {}},
      {"slow beside a dead member", {"MemberUnreachable", "a"}, {"HighLatency", "b"}, kImpactRises},
      {"slow beside an expired certificate",
       {"CertificateExpired", "a client url", kCritical},
       {"HighLatency", "b"},
       kNewProblem},
      {"the metrics of a dead member", {"MemberUnreachable", "a"}, {"MetricsUnavailable", "a"}, {}},
      {"the metrics of another member",
       {"MemberUnreachable", "a"},
       {"MetricsUnavailable", "b"},
       kNewProblem},
      {"a rule of a user", outage, {"TooManyKeys", "a"}, kNewProblem}};
  for (const auto& row : table) {
    const auto known = alert_that(row.known);
    const auto added = alert_that(row.added);
    auto sent = notified_problem_of(known);
    sent.sent_at = kSentAt;
    EXPECT_EQ(reason_to_send(notified_problem_of(added), {sent}), row.reason) << row.name;
  }
}

TEST(NotifiedProblem, AMemberThatNeverReturnsFromItsLastFailureIsNews) {
  const auto flapping = alert_that({"MemberFlapping", "a"});
  const auto down = alert_that({"MemberUnreachable", "a"});
  auto sent = notified_problem_of(flapping);
  sent.sent_at = kSentAt;
  EXPECT_EQ(reason_to_send(notified_problem_of(down),
                           {what_still_holds(sent, model::Evidence::kHidden).value()}),
            Reason::kMemberLost);
}

TEST(NotifiedProblem, TheNextSlowMemberIsNewsWhileTheAlertOfTheLastOneStillFires) {
  auto last = alert_that({"HighLatency", "a"});
  auto next = alert_that({"HighLatency", "b"});
  last.incident = "first";
  next.incident = "second";
  const auto told = what_still_holds(notified_problem_of(last), model::Evidence::kEnding).value();
  EXPECT_EQ(reason_to_send(notified_problem_of(next), {told}), Reason::kNewProblem);
}

TEST(NotifiedProblem, DecidesWhichEndIsNews) {
  const struct {
    Said ended;
    Said present;
    bool is_news;
  } table[] = {{{"QuorumLost"}, {"MemberUnreachable", "a"}, true},
               {{"QuorumLost"}, {"NoLeader"}, false},
               {{"MemberUnreachable", "a"}, {"QuorumLost"}, true},
               {{"MemberHung", "a"}, {"MemberUnreachable", "a"}, false},
               {{"QuotaSteps", "a"}, {"QuotaSteps", "b"}, false},
               {{"QuotaSteps", "a"}, {"AlarmNospace", "a"}, false},
               {{"HighLatency", "a"}, {"etcdHighFsyncDurations", "b"}, false},
               {{"HighLatency", "a"}, {"MemberUnreachable", "b"}, true}};
  for (const auto& row : table) {
    const auto ended = alert_that(row.ended);
    const auto present = alert_that(row.present);
    EXPECT_EQ(is_over(notified_problem_of(ended), {notified_problem_of(present)}), row.is_news)
        << row.ended.rule << " beside " << row.present.rule;
  }
}

// The engine applies this relation before the router sees an alert.
TEST(NotifiedProblem, NoRuleYieldsToOneWithAnotherProblem) {
  for (const auto& rule : catalogue()) {
    // It stands for any alarm, and yields to the rules that name theirs.
    if (rule.name == "AlarmActive") continue;
    for (const auto other : rule.relations.yields_to) {
      const NotifiedProblem told{ref_of(other, "a")};
      EXPECT_EQ(reason_to_send({ref_of(rule.name, "a")}, {told}), std::nullopt)
          << rule.name << " yields to " << other;
    }
  }
}

}  // namespace
}  // namespace etcdmon::alert
