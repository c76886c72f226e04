// A resolved notification that was delayed is sent only while its text is true.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/router_scene.hpp"

namespace etcdmon::alert {
namespace {

using model::Assessment;
using model::Severity;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

Assessment three_serving_members() {
  Assessment judged;
  for (const auto* name : {"a", "b", "c"}) {
    auto& member = judged.members.emplace_back();
    member.id = MemberId{judged.members.size()};
    member.name = name;
    member.state = {
        .kind = model::State::kServing, .contact = model::Contact::kFull, .settled = true};
  }
  judged.quorum.voters = judged.quorum.available = 3;
  judged.quorum.quorum_size = 2;
  judged.quorum.has_quorum = true;
  judged.service.reads = judged.service.writes = true;
  return judged;
}

void lose_first_member(Assessment& judged) {
  judged.members[0].state = {.kind = model::State::kDown, .contact = model::Contact::kLost};
  judged.quorum.available = 2;
}

// A monitor that is short of CPU does not decide about the quorum, so QuorumLost is not pending.
void lose_majority_unproven(Assessment& judged) {
  judged.quorum.available = 1;
  judged.service.reads = judged.service.writes = std::nullopt;
}

void lose_leader(Assessment& judged) {
  judged.service.reads = judged.service.writes = false;
}

void refuse_writes(Assessment& judged) {
  judged.service.writes = false;
}

struct DelayedEnd : RouterScene {
  // The problem returns soon after its end, so that its second end is delayed.
  DelayedEnd(const std::string& rule, const std::string& subject) {
    for (int round = 0; round < 2; ++round) {
      auto found = alert(rule, subject, Severity::kCritical);
      auto labels = *found.labels;
      if (!subject.empty()) labels["member_id"] = "1";
      found.labels = std::move(labels);
      found.pending_since = now.wall;
      handle(model::AlertEvent::What::kFiring, found);
      run(40s);
      resolve(rule, subject);
      EXPECT_EQ(run(round == 0 ? 40s : 10s).size(), round == 0 ? 1U : 0U) << rule;
    }
  }

  std::vector<std::string> judge(Assessment judged, std::chrono::seconds duration) {
    std::vector<std::string> lines;
    for (auto left = duration; left > 0s; left -= 1s) {
      judged.at = now;
      books.view.emplace().assessment = judged;
      evaluate();
      for (auto& line : run(1s)) lines.push_back(std::move(line));
    }
    return lines;
  }
};

TEST(DelayedEnds, WaitWhileTheirTextIsUntrue) {
  const struct {
    std::string rule;
    std::string subject;
    void (*happens)(Assessment&);
    bool waits;
  } table[] = {{"QuorumLost", "", &lose_majority_unproven, true},
               {"QuorumLost", "", &lose_leader, true},
               {"QuorumLost", "", &refuse_writes, true},
               {"QuorumLost", "", &lose_first_member, false},
               {"NoLeader", "", &lose_majority_unproven, true},
               {"AlarmNospace", "a", &lose_leader, true},
               {"MemberHung", "a", &lose_first_member, true},
               {"MemberFlapping", "a", &lose_first_member, true},
               {"MemberHung", "a", &lose_leader, false}};
  for (const auto& [rule, subject, happens, waits] : table) {
    DelayedEnd scene(rule, subject);
    auto judged = three_serving_members();
    happens(judged);
    const auto meanwhile = scene.judge(judged, 20min);
    const auto afterwards = scene.judge(three_serving_members(), 15s);
    EXPECT_THAT(waits ? meanwhile : afterwards, IsEmpty()) << rule;
    EXPECT_THAT(waits ? afterwards : meanwhile,
                ElementsAre(fmt::format("slack resolved resolved: {}/{}-", rule, subject)));
  }
}

TEST(DelayedEnds, DoNotHideTheProblemThatRefutesThem) {
  DelayedEnd scene("MemberHung", "a");
  auto judged = three_serving_members();
  lose_first_member(judged);
  EXPECT_THAT(scene.judge(judged, 60s), IsEmpty());
  scene.fire("MemberUnreachable", "a");
  EXPECT_THAT(scene.judge(judged, 10min), IsEmpty()) << "the reader knows that the member is lost";
  EXPECT_THAT(scene.run(4h), ElementsAre("slack firing repeat: MemberUnreachable/a"));
}

TEST(DelayedEnds, WaitWhileTheirAlertFiresInAnotherIncident) {
  DelayedEnd scene("QuorumLost", "");
  auto judged = three_serving_members();
  lose_leader(judged);
  EXPECT_THAT(scene.judge(judged, 20min), IsEmpty());
  scene.fire("CrashLoop", "b");
  scene.fire("QuorumLost", "", Severity::kCritical);
  EXPECT_THAT(scene.judge(judged, 10min),
              testing::Not(testing::Contains(HasSubstr("QuorumLost/-"))));
}

TEST(DelayedEnds, AreSentIfTheClusterIsNoLongerJudged) {
  DelayedEnd scene("QuorumLost", "");
  auto judged = three_serving_members();
  lose_leader(judged);
  EXPECT_THAT(scene.judge(judged, 2min), IsEmpty());
  scene.books.view.reset();
  scene.evaluate();
  EXPECT_THAT(scene.run(1h), ElementsAre("slack resolved resolved: QuorumLost/-"));
}

}  // namespace
}  // namespace etcdmon::alert
