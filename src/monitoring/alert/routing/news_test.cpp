#include "alert/routing/news.hpp"

#include <gtest/gtest.h>

#include "alert/routing/after_message.hpp"
#include "alert/rules/rule.hpp"
#include "alert/testing/router_scene.hpp"

namespace etcdmon::alert {
namespace {

using model::Severity;

constexpr Now kSentAt{SteadyTime(1000s), WallTime(1'760'000'000s)};

struct Said {
  std::string rule;
  std::string subject{};
  Severity severity = Severity::kWarning;
  double times_limit = 2;
  Duration after_message = -1min;  ///< when its problem began
  model::Evidence evidence = model::Evidence::kFound;
};

model::Alert alert_that(const Said& said) {
  auto alert = RouterScene::alert(said.rule, said.subject, said.severity);
  alert.value = said.times_limit;
  alert.threshold = 1;
  alert.pending_since = kSentAt.wall + said.after_message;
  alert.evidence = said.evidence;
  return alert;
}

// The records of two alerts. Without an IncidentBook, they have the same incident.
class TwoAlerts {
 public:
  TwoAlerts(const Said& first, const Said& second) {
    EngineState alerts;
    for (const auto* said : {&first, &second}) {
      auto alert = alert_that(*said);
      alert.id = said == &first ? "first" : "second";
      alerts[alert.id].alert = alert;
    }
    for (const auto& record : ProblemBook().step({{}, alerts, {}}, kSentAt))
      records_.push_back(*record);
    for (auto& record : records_) {
      auto& problem = problems.emplace_back(RoutedProblem{.record = &record});
      for (const auto& report : record.reports)
        problem.alerts.push_back({&report, &*report.alert->labels, Placement::kHere});
    }
  }

  Item item(const std::string& id) const {
    const auto problem = std::ranges::find_if(
        problems, [&id](const RoutedProblem& one) { return one.record->find(id) != nullptr; });
    return {&*problem, &problem->alert(id)};
  }

  std::vector<RoutedProblem> problems;

 private:
  std::vector<ProblemRecord> records_;
};

std::optional<News> news_after(const Said& known, const Said& added) {
  const TwoAlerts both(known, added);
  const Policy policy{.group = std::make_shared<const Group>()};
  Reader reader(both.problems);
  note_listed(both.item("first"), {}, policy, kSentAt, reader);
  Timer timer(kSentAt);
  return news_about(both.item("second"), reader, policy, timer);
}

TEST(News, DecidesWhatIsNews) {
  using enum News;
  constexpr auto kCritical = Severity::kCritical;
  constexpr auto kWarning = Severity::kWarning;
  const Said outage{"QuorumLost", "", kCritical};
  const Said full{"AlarmNospace", "a", kCritical};
  const struct {
    const char* name;
    Said known;
    Said added;
    std::optional<News> news;
  } table[] = {
      {"another member", {"MemberUnreachable", "a"}, {"MemberUnreachable", "b"}, kNew},
      {"the same member", {"MemberHung", "a"}, {"CrashLoop", "a"}, {}},
      {"its requests fail now", {"MemberUnreachable", "a"}, {"MemberHung", "a"}, kWorse},
      {"it stays down after it flapped",
       {"MemberFlapping", "a"},
       {"MemberUnreachable", "a", kWarning, 2, 1s},
       kNew},
      {"it hangs after it restarted",
       {"CrashLoop", "a"},
       {"MemberHung", "a", kWarning, 2, 1s},
       kNew},
      {"it dies after it rejected connections",
       {"NewConnectionsFailing", "a"},
       {"MemberUnreachable", "a", kWarning, 2, 1s},
       kNew},
      {"no start of a crash loop succeeds", {"CrashLoop", "a"}, {"MemberUnreachable", "a"}, {}},
      {"it dies after it hung",
       {"MemberHung", "a"},
       {"MemberUnreachable", "a", kWarning, 2, 1s},
       {}},
      {"a member that an outage named", outage, {"MemberUnreachable", "a"}, {}},
      {"a member that kept failing before it", outage, {"MemberFlapping", "a"}, kNew},
      {"a member that a warning named", {"QuorumAtRisk"}, {"MemberUnreachable", "a"}, {}},
      {"a member lost during an outage", outage, {"MemberUnreachable", "c", kWarning, 2, 1s}, kNew},
      {"a member beside a slow monitor", {"MonitorStalled"}, {"MemberHung", "a"}, kNew},
      {"one outage", {"NoLeader", "", kCritical}, outage, {}},
      {"a second outage", full, outage, kNew},
      {"writes fail beside wrong data",
       {"DataDivergence", "a", kCritical},
       {"AlarmCorrupt", "a", kCritical},
       kNew},
      {"nearly full after full", full, {"QuotaSteps", "b", kCritical}, {}},
      {"the same database", {"QuotaSteps", "a"}, {"DatabaseSize", "b"}, {}},
      {"it becomes critical", {"QuotaSteps", "a"}, {"QuotaSteps", "b", kCritical}, kWorse},
      {"nearly full after growth", {"PrefixGrowth", "/a/"}, {"QuotaSteps", "a"}, kNew},
      {"the disk behind slow reads", {"HighLatency", "a"}, {"etcdHighFsyncDurations", "a"}, kNew},
      {"slow reads behind a disk", {"etcdHighFsyncDurations", "a"}, {"HighLatency", "b"}, {}},
      {"a disk after a note about it",
       {"FsyncSlow", "a", Severity::kInfo},
       {"etcdHighFsyncDurations", "a"},
       kWorse},
      {"three times as slow", {"HighLatency", "a"}, {"HighLatency", "a", kWarning, 6}, kSlower},
      {"less than that", {"HighLatency", "a"}, {"HighLatency", "a", kWarning, 5.9}, {}},
      {"tripled again",
       {"HighLatency", "a", kWarning, 12},
       {"HighLatency", "b", kWarning, 36},
       kSlower},
      {"another rule measures more",
       {"HighLatency", "a"},
       {"etcdGRPCRequestsSlow", "a", kWarning, 9},
       {}},
      {"very slow while its requests fail",
       {"MemberHung", "a"},
       {"HighLatency", "a", kWarning, 20},
       {}},
      {"most reads of another member are slow", {"CrashLoop", "a"}, {"HighLatency", "b"}, kWorse},
      {"some requests wait for elections", {"CrashLoop", "a"}, {"etcdGRPCRequestsSlow", "b"}, {}},
      {"slow after a mere sign of it", {"HeartbeatFailures", "a"}, {"HighLatency", "a"}, kWorse},
      {"two such signs", {"HeartbeatFailures", "a"}, {"etcdMemberCommunicationSlow", "b"}, {}},
      {"slow beside a dead member", {"MemberUnreachable", "a"}, {"HighLatency", "b"}, kWorse},
      {"slow beside an expired certificate",
       {"CertificateExpired", "a client url", kCritical},
       {"HighLatency", "b"},
       kNew},
      {"the metrics of a dead member", {"MemberUnreachable", "a"}, {"MetricsUnavailable", "a"}, {}},
      {"the metrics of another member",
       {"MemberUnreachable", "a"},
       {"MetricsUnavailable", "b"},
       kNew},
      {"a rule of a user", outage, {"TooManyKeys", "a"}, kNew}};
  for (const auto& row : table) EXPECT_EQ(news_after(row.known, row.added), row.news) << row.name;
}

TEST(News, AMemberThatNeverReturnsFromItsLastFailureIsNews) {
  const Said flapped{
      .rule = "MemberFlapping", .subject = "a", .evidence = model::Evidence::kHidden};
  EXPECT_EQ(news_after(flapped, {"MemberUnreachable", "a"}), News::kNew);
}

TEST(News, TheNextSlowMemberIsNewsWhileTheAlertOfTheLastOneStillFires) {
  RouterScene scene;
  auto last = *scene.router.find_firing(scene.fire("HighLatency", "a"));
  (void)scene.run(10min);
  last.evidence = model::Evidence::kEnding;
  last.cleared_at = scene.now.wall;
  scene.update(last);
  (void)scene.run(3min);
  const auto next = scene.fire("HighLatency", "b");
  ASSERT_NE(scene.router.incident_of(next), last.incident);
  EXPECT_EQ(scene.run(1min), std::vector<std::string>{"slack firing new: HighLatency/b"});
}

TEST(News, DecidesWhichEndIsNews) {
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
    const TwoAlerts both(row.ended, row.present);
    EXPECT_NE(both.item("first").report().is(&Relation::includes, both.item("second").report()),
              row.is_news)
        << row.ended.rule << " beside " << row.present.rule;
  }
}

// The engine applies this relation before the router sees an alert.
TEST(News, NoRuleYieldsToOneWithAnotherProblem) {
  for (const auto& rule : catalogue()) {
    // It stands for any alarm, and yields to the rules that name theirs.
    if (rule.name == "AlarmActive") continue;
    for (const auto other : rule.relations.yields_to) {
      const auto news = news_after({std::string(other), "a", Severity::kCritical, 0},
                                   {std::string(rule.name), "a", Severity::kInfo, 0});
      EXPECT_EQ(news, std::nullopt) << rule.name << " yields to " << other;
    }
  }
}

}  // namespace
}  // namespace etcdmon::alert
