// Runs `check` again and again during each story, and compares its results with the monitor's.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "app/single_run.hpp"
#include "replay/known_differences.hpp"
#include "replay/replay.hpp"
#include "replay/stories.hpp"

namespace etcdmon::replay {
namespace {

using namespace std::chrono_literals;

constexpr auto kTimeoutOfCheck = 15s;
constexpr auto kBetweenChecks = 4s;

// A process that knows nothing of the steps before it.
class ReplayedCheck {
 public:
  ReplayedCheck(const alert::Thresholds& thresholds, SteadyTime started)
      : monitor_(thresholds), run_(alert::default_rules(thresholds), started), started_(started) {}

  // True after the last one.
  bool step(app::RecordedStep step) {
    step.started = started_;
    step.known = {};
    step.input = {
        .monitoring = step.input.monitoring, .seen = step.input.seen, .views = step.input.views};
    monitor_.step(step);
    const auto now = step.input.seen.at.steady;
    if (!run_.is_complete(view(), now) && now < run_.default_deadline(kTimeoutOfCheck))
      return false;
    monitor_.state().set_rules(run_.final_rules(view()));
    monitor_.step(step);
    return true;
  }
  const model::ClusterView& view() const { return monitor_.view(); }
  SteadyTime started() const { return started_; }
  std::set<std::string> unchecked() {
    std::set<std::string> names;
    for (const auto& rule : app::unchecked_rules(monitor_.state().engine.status(), view()))
      names.insert(rule.name);
    return names;
  }

 private:
  ReplayedMonitor monitor_;
  app::SingleRun run_;
  SteadyTime started_;
};

std::string states_in(const model::ClusterView& view) {
  const auto healthy = view.assessment.healthy;
  std::string text = !healthy ? "unknown" : *healthy ? "healthy" : "unhealthy";
  for (const auto& member : view.assessment.members)
    text += fmt::format(", {} {}", member.name, name_of(member.state.kind));
  return text;
}

std::string advice_in(const model::ClusterView& view) {
  auto headline = view.conclusion.headline.text;
  if (!view.conclusion.lead || view.conclusion.lead->severity == model::Severity::kInfo)
    return headline;
  return fmt::format("{} {} {}: {}", headline, view.conclusion.lead->rule,
                     view.conclusion.lead->subject, view.conclusion.lead->advice.text);
}

std::string name_and_subject(const model::Alert& alert) {
  return alert.subject.empty() ? alert.rule : alert.rule + " " + alert.subject;
}

bool has_alert_like(const model::Alert& alert, const model::ClusterView& view) {
  return std::ranges::any_of(
      *view.alerts, [&alert](const model::AlertPtr& other) { return other->id == alert.id; });
}

class Comparison {
 public:
  explicit Comparison(const alert::Thresholds& thresholds)
      : thresholds_(thresholds), monitor_(thresholds) {}

  void step(const app::RecordedStep& step) {
    const auto now = step.input.seen.at.steady;
    if (!began_) began_ = now;
    if (!monitor_.step(step).empty()) check_.reset();
    note_changes(now);
    if (!check_ && now >= next_check_) check_.emplace(thresholds_, now);
    if (!check_ || !check_->step(step)) return;
    for (const auto& alert : app::current_alerts(check_->view())) rules_found_.insert(alert->rule);
    // Two observers of a changing cluster may differ.
    if (changed_at_ < check_->started())
      compare(std::chrono::duration<double>(now - *began_).count());
    check_.reset();
    next_check_ = now + kBetweenChecks;
  }

  const std::vector<Difference>& differences() const { return differences_; }
  int full_comparisons() const { return full_comparisons_; }
  const std::set<std::string>& rules_found() const { return rules_found_; }

 private:
  void note_changes(SteadyTime now) {
    auto state = states_in(monitor_.view());
    for (const auto& verdict : monitor_.view().assessment.verdicts)
      state += fmt::format(", {} {}", name_of(verdict.check), verdict.subject);
    for (const auto& alert : app::current_alerts(monitor_.view())) state += ", " + alert->id;
    if (std::exchange(state_, state) != state) changed_at_ = now;
  }

  void compare_texts(double at, const std::string& of_check, const std::string& of_monitor) {
    if (of_check == of_monitor) return;
    differences_.push_back(
        {at, fmt::format(R"(check says "{}", the monitor "{}")", of_check, of_monitor)});
  }

  void compare(double at) {
    const auto& monitor = monitor_.view();
    const auto& check = check_->view();
    const auto unchecked = check_->unchecked();
    const auto found = app::current_alerts(check);
    const auto is_found = [&found](const model::AlertPtr& alert) {
      return std::ranges::count(found, alert->id, &model::Alert::id) > 0;
    };
    const bool has_unchecked_problem =
        std::ranges::any_of(monitor.assessment.verdicts, [&](const model::Verdict& verdict) {
          return unchecked.contains(std::string(name_of(verdict.check)));
        });
    if (has_unchecked_problem) return;
    compare_texts(at, states_in(check), states_in(monitor));
    for (const auto& alert : found) {
      if (!has_alert_like(*alert, monitor))
        differences_.push_back({at, "only check has " + name_and_subject(*alert)});
    }
    for (const auto& alert : app::current_alerts(monitor)) {
      // Its verdict is shown also if its alert yields to another one.
      const bool is_verdict = model::parse_check(alert->rule) && has_alert_like(*alert, check);
      if (!is_found(alert) && !is_verdict && !unchecked.contains(alert->rule))
        differences_.push_back({at, "check misses " + name_and_subject(*alert)});
    }
    if (monitor.maintenance || !is_comparable(found, is_found)) return;
    ++full_comparisons_;
    compare_texts(at, advice_in(check), advice_in(monitor));
  }

  // The monitor's headline also has alerts that check does not know, such as those about a problem
  // that has just ended. While the cluster is healthy, it lacks those that are still pending.
  bool is_comparable(const std::vector<model::AlertPtr>& found, const auto& is_found) const {
    const auto& monitor = monitor_.view();
    std::size_t firing = 0;
    for (const auto& alert : *monitor.alerts) {
      if (alert->state != model::AlertState::kFiring || alert->severity == model::Severity::kInfo)
        continue;
      if (!is_found(alert)) return false;
      ++firing;
    }
    const bool has_full_database =
        std::ranges::count(found, "DatabaseSize", &model::Alert::rule) > 0;
    return firing == found.size() || (monitor.assessment.healthy == false && !has_full_database);
  }

  alert::Thresholds thresholds_;
  ReplayedMonitor monitor_;
  std::optional<ReplayedCheck> check_;
  std::optional<SteadyTime> began_;
  SteadyTime next_check_;
  std::string state_;
  SteadyTime changed_at_;
  std::vector<Difference> differences_;
  int full_comparisons_ = 0;
  std::set<std::string> rules_found_;
};

using CheckAndMonitor = ::testing::TestWithParam<std::string>;

TEST_P(CheckAndMonitor, Agree) {
  // What check must find in these stories, so that it cannot pass by checking nothing.
  const std::map<std::string, std::string> expected{{"certificates-expire", "CertificateExpired"},
                                                    {"database-full", "AlarmNospace"},
                                                    {"follower-dies", "MemberUnreachable"},
                                                    {"password-rotated", "NotAuthorised"},
                                                    {"quorum-lost", "QuorumLost"},
                                                    {"slow-disk", "HighLatency"},
                                                    {"frozen-watcher", "SlowWatchers"}};
  Comparison usual(alert::Thresholds{});
  play(recording_of(GetParam()), [&usual](const app::RecordedStep& step, std::string_view note) {
    if (note.empty()) usual.step(step);
  });
  EXPECT_EQ(surprises(usual.differences(), known_differences(GetParam())), "");
  EXPECT_GT(usual.full_comparisons(), 0);
  if (const auto rule = expected.find(GetParam()); rule != expected.end()) {
    EXPECT_TRUE(usual.rules_found().contains(rule->second)) << rule->second;
  }
}

TEST(CheckAndMonitorWithLimits, AgreeAboutADatabaseAboveItsLimit) {
  Comparison small(alert::Thresholds{.max_db_size = Bytes{4'096}});
  play(recording_of("quiet"), [&small](const app::RecordedStep& step, std::string_view note) {
    if (note.empty()) small.step(step);
  });
  EXPECT_EQ(surprises(small.differences(), {}), "");
  EXPECT_GT(small.full_comparisons(), 0);
  EXPECT_TRUE(small.rules_found().contains("DatabaseSize"));
}

TEST(KnownDifferences, ExcuseOnlyTheirTextsInTheirPeriodAndMustOccur) {
  struct Row {
    std::vector<Difference> found;
    std::string surprises;
  };
  const KnownDifference known{.from = 10, .until = 20, .texts = {"a", "b"}};
  for (const auto& row : {Row{{{10, "a"}, {15, "a"}, {20, "b"}}, ""},
                          Row{{{10, "a"}, {15, "b"}, {15, "c"}}, "at 15.0 s: c\n"},
                          Row{{{10, "a"}, {15, "b"}, {21, "b"}}, "at 21.0 s: b\n"},
                          Row{{{10, "a"}}, "listed from 10 s, but no longer occurs: b\n"}}) {
    EXPECT_EQ(surprises(row.found, {known}), row.surprises);
  }
}

INSTANTIATE_TEST_SUITE_P(Stories, CheckAndMonitor, ::testing::ValuesIn(recorded_stories()),
                         case_name);

}  // namespace
}  // namespace etcdmon::replay
