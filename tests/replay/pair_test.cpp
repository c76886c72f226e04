// Plays two stories on one monitor, with a short pause between them. The second must get the same
// diagnosis and the same news as when it runs alone.
//
// The stories were recorded on different clusters, so each has its own judge and its own windows of
// values. Alerts, recorded causes, incidents and what the channel knows carry over.
#include <algorithm>
#include <map>
#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "app/evaluator.hpp"
#include "insight/explain/explain.hpp"
#include "insight/recorded_problems.hpp"
#include "notify/sending/alert_notifier.hpp"
#include "replay/moved_story.hpp"
#include "replay/stories.hpp"

namespace etcdmon::replay {
namespace {

using namespace std::chrono_literals;

// After the first fault. Each story then begins with about 20 s in which everything works.
constexpr auto kPause = 40s;
// For the messages about the second fault.
constexpr auto kAfterSecond = 30s;

/// What an operator learns about a story.
struct Account {
  std::set<std::string> news;     ///< the bad news
  std::set<std::string> answers;  ///< the causes and remedies in it
  // The causes at the end of its fault.
  std::string status;
  std::string incident;
  std::string explained;
};

class PairedMonitor final : private Clock {
 public:
  PairedMonitor()
      : notifier_([this](const store::Change& change) { receive(change); }, *this, routes()) {}

  Account play(const MovedStory& story) {
    account_ = {};
    // A story begins when its own judge has found the cluster healthy.
    app::Evaluator first{.state = evaluation::State("prod", {})};
    auto input = story.inputs.begin();
    while (first.step(*input++).view->assessment.healthy != true) {
    }
    evaluator_.state.judged = std::move(first.state.judged);
    for (; input != story.inputs.end(); ++input) {
      step(*input);
      if (now_.wall == story.fault_ends) ask();
    }
    return account_;
  }

 private:
  static alert::RoutingOptions routes() {
    alert::RoutingOptions options;
    options.root.channels = {"slack"};
    return options;
  }
  Now now() const override { return now_; }

  void step(const evaluation::Input& input) {
    now_ = input.seen.at;
    const auto output = evaluator_.step(input);
    notifier_.route();
    view_ = *output.view;
    for (const auto& event : output.events.alerts) log(event);
    for (const auto& record : output.events.problems)
      log_.push_back(insight::to_log_entry(record, view_.cluster));
    for (const auto& event : output.events.cluster) {
      if (event.cause && event.cause->until) ended_.push_back(*event.cause);
    }
  }

  void log(const model::AlertEvent& event) {
    log_.push_back({.at = event.at,
                    .type = "alert_" + std::string(name_of(event.what)),
                    .severity = event.alert.severity,
                    .subject = event.alert.rule,
                    .text = event.alert.summary,
                    .detail = R"({"alert_id": ")" + event.alert.id + R"(", "subject": ")" +
                              event.alert.subject + R"("})"});
  }

  // A message about slow requests may begin with any of the members.
  void receive(const store::Change& change) {
    for (const auto& message : change.notifications) {
      const auto& first = message.alerts.front();
      if (first.resolved || first.severity == model::Severity::kInfo) continue;
      const auto& step_key = evaluator_.state.engine.state().at(first.id).step_key;
      const bool names_cause = !step_key.text.empty() && !step_key.is_tentative;
      if (names_cause) account_.answers.insert(step_key.text);
      account_.news.insert(names_cause ? step_key.text : first.rule + ' ' + first.subject);
    }
  }

  void ask() {
    auto records = ended_;
    if (view_.causes) records.insert(records.end(), view_.causes->begin(), view_.causes->end());
    std::ranges::stable_sort(records, {}, &model::RecordedCause::since);
    if (const auto& lead = view_.conclusion.lead) account_.status = lead->cause.statement();
    const auto problems = insight::explain({.at = now_.wall,
                                            .from = now_.wall - 1h,
                                            .events = log_,
                                            .causes = records,
                                            .problems = insight::recorded_problems(log_, &view_)})
                              .problems;
    if (!problems.empty()) account_.explained = problems.front().cause.statement();
    const auto is_found = [](const model::AlertPtr& alert) {
      return !alert->incident.empty() && alert->evidence == model::Evidence::kFound;
    };
    // A symptom of the first story may still fire in the incident of that story.
    auto worst = std::ranges::find_if(*view_.alerts, [&](const model::AlertPtr& alert) {
      return is_found(alert) && !problems.empty() && problems.front().rule == alert->rule;
    });
    if (worst == view_.alerts->end()) worst = std::ranges::find_if(*view_.alerts, is_found);
    if (worst == view_.alerts->end()) return;
    const auto& incident = *notifier_.router().incidents().find((*worst)->incident);
    const auto analysis = incident.analysis.value_or(model::IncidentAnalysis{});
    account_.incident = analysis.cause_since ? analysis.cause.statement() : "unknown";
  }

  Now now_;
  std::vector<model::RecordedCause> ended_;
  std::vector<store::EventLogEntry> log_;
  model::ClusterView view_;
  Account account_;
  notify::AlertNotifier notifier_;
  app::Evaluator evaluator_{.state = evaluation::State("prod"), .notifier = &notifier_};
};

// One story for each kind of cause.
const std::vector<std::string> kPairedStories{"slow-disk",    "large-reads",   "little-cpu",
                                              "stalled-disk", "follower-dies", "link-cut",
                                              "quorum-lost",  "database-full"};

const MovedStory& as_first(const std::string& story) {
  static std::map<std::string, MovedStory> known;
  if (!known.contains(story)) known.emplace(story, story_before_seam(story, kPause));
  return known.at(story);
}

using SecondStory = ::testing::TestWithParam<std::string>;

TEST_P(SecondStory, GetsTheSameDiagnosisAndNewsAsAlone) {
  const auto second = story_after_seam(GetParam(), kAfterSecond);
  const auto alone = PairedMonitor().play(second);
  ASSERT_FALSE(alone.news.empty());
  for (const auto& first : kPairedStories) {
    if (first == GetParam()) continue;
    SCOPED_TRACE("after " + first);
    PairedMonitor monitor;
    monitor.play(as_first(first));
    const auto paired = monitor.play(second);
    EXPECT_EQ(paired.status, alone.status);
    EXPECT_EQ(paired.explained, alone.explained);
    EXPECT_EQ(paired.answers, alone.answers);
    EXPECT_EQ(paired.incident, alone.incident);
    // An alert that still fires does not wait again, so it may be sent before its cause is known.
    EXPECT_THAT(paired.news, testing::IsSupersetOf(alone.news));
  }
}

INSTANTIATE_TEST_SUITE_P(Pairs, SecondStory, ::testing::ValuesIn(kPairedStories), case_name);

}  // namespace
}  // namespace etcdmon::replay
