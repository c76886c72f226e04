#include "collect/calm.hpp"

#include <gtest/gtest.h>

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;

TEST(Calm, NeedsAHealthyClusterAndRarePages) {
  using model::Severity;
  const struct {
    const char* name;
    std::optional<bool> healthy;
    Severity finding;
    std::chrono::milliseconds pulse;
    bool expected;
  } table[] = {{"default", true, Severity::kInfo, 1s, true},
               {"warning", true, Severity::kWarning, 1s, false},
               {"unhealthy", false, Severity::kInfo, 1s, false},
               {"unknown", std::nullopt, Severity::kInfo, 1s, false},
               {"no pulse", true, Severity::kInfo, 0s, false},
               {"slow pulse", true, Severity::kInfo, 3s, false}};
  for (const auto& row : table) {
    model::Assessment assessment;
    assessment.healthy = row.healthy;
    assessment.verdicts.emplace_back().severity = row.finding;
    EXPECT_EQ(is_calm(assessment, {.pulse_interval = row.pulse}), row.expected) << row.name;
  }
}

TEST(Calm, SkipsASecondRoundOnlyWithoutNewEvidence) {
  const struct {
    std::chrono::milliseconds pulse;
    std::chrono::milliseconds pages;
    std::string_view steps;  ///< 'p': a page, 'n': news, 's': a skipped round, 'J': a judged one
  } table[] = {{1s, 10s, "ssJssJ"},  {1s, 10s, "psJssJ"}, {1s, 10s, "spJssJ"}, {1s, 10s, "sspJ"},
               {1s, 10s, "nJsnJss"}, {2s, 10s, "sJsJ"},   {1s, 5s, "sJsJ"}};
  for (const auto& [pulse, pages, steps] : table) {
    const int skippable = skippable_rounds({.pulse_interval = pulse, .metrics_interval = pages});
    SkippedRounds rounds;
    EXPECT_FALSE(rounds.skip()) << "nothing was judged yet";
    rounds.on_judged(skippable);
    for (const char step : steps) {
      if (step == 'p') rounds.on_page();
      if (step == 'n') rounds.on_news();
      if (step == 's' || step == 'J') {
        EXPECT_EQ(rounds.skip(), step == 's') << steps;
      }
      if (step == 'J') rounds.on_judged(skippable);
    }
  }
}

TEST(Calm, EndsWithAnyAnswerThatIsNews) {
  using Facts = model::MemberFacts;
  using Status = model::StatusSample;
  const struct {
    const char* name;
    void (*change)(Status&, Facts&);
    bool expected;
  } table[] = {
      {"same", [](Status&, Facts&) {}, true},
      {"writes", [](Status& s, Facts&) { s.revision += 100; }, true},
      {"older data", [](Status& s, Facts&) { --s.revision; }, false},
      {"slow", [](Status& s, Facts&) { s.received += 101ms; }, false},
      {"other leader", [](Status& s, Facts&) { s.leader = MemberId{2}; }, false},
      {"election", [](Status& s, Facts&) { ++s.raft_term; }, false},
      {"alarm", [](Status& s, Facts&) { s.errors = {"alarm:NOSPACE"}; }, false},
      {"other member", [](Status& s, Facts&) { s.member_id = MemberId{2}; }, false},
      {"first answer", [](Status&, Facts& m) { m.status.reset(); }, false},
      {"after a miss", [](Status&, Facts& m) { m.pulse.emplace().error = Error(); }, false}};
  for (const auto& [name, change, expected] : table) {
    Status answer;
    Facts member;
    member.status = answer;
    member.pulse.emplace();
    change(answer, member);
    EXPECT_EQ(is_routine(answer, member), expected) << name;
  }
}

}  // namespace
}  // namespace etcdmon::collect
