#include <gtest/gtest.h>

#include "alert/cause/testing/timed_scene.hpp"
#include "alert/problem/incident/incident_book.hpp"
#include "alert/rules/impact.hpp"
#include "alert/testing/followed_incidents.hpp"
#include "alert/words/advice/advice.hpp"
#include "alert/words/advice/testing/advised_cluster.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;

// Every rule, about every member, with kinds of cause that concern one member.
TEST(AlertTitle, NeverNamesAnotherMemberThanItsCause) {
  const model::Diagnosis causes[] = {
      {.kind = CauseKind::kDisk,
       .text = "The disk of s1 is slow.",
       .certainty = model::Certainty::kLikely,
       .member = "s1"},
      {.kind = CauseKind::kDisk,
       .text = "The disk of s1 has stalled.",
       .certainty = model::Certainty::kLikely,
       .member = "s1",
       .blocks = true},
      {.kind = CauseKind::kCpu, .text = "s1 is not getting enough CPU.", .member = "s1"}};
  int replaced = 0;
  for (const auto& cause : causes) {
    AdvisedCluster cluster;
    cluster.facts.cause = cause;
    for (const auto& rule : catalogue()) {
      for (const std::string member : {"s1", "s3"}) {
        SCOPED_TRACE(fmt::format("{} of {}: {}", rule.name, member, cause.text));
        model::Alert alert;
        alert.rule = rule.name;
        alert.subject = member;
        EXPECT_EQ(title_for(alert, cluster.facts), "") << "the cause is not that of the alert";
        alert.cause = std::make_shared<const model::Diagnosis>(cause);
        const auto title = title_for(alert, cluster.facts);
        const bool is_too_mild =
            &cause == causes && impact_of(rule.name, member) > model::Impact::kSlow;
        EXPECT_EQ(!title.empty(), member != "s1" && !is_too_mild && rule.scope == Scope::kSubject)
            << title;
        if (title.empty()) continue;
        ++replaced;
        EXPECT_EQ(model::find_word(title, "s3"), std::string::npos) << title;
        EXPECT_NE(model::find_word(title, "shop"), std::string::npos) << title;
        EXPECT_TRUE(title.ends_with(cause.text)) << title;
      }
    }
  }
  EXPECT_GT(replaced, 10);
}

TEST(AlertTitle, TellsSimilarNamesApart) {
  AdvisedCluster cluster;
  cluster["s3"].name = "s1-b";
  cluster["s2"].name = "s10";
  cluster.facts.cause = {.kind = CauseKind::kDisk, .text = "Its disk is slow.", .member = "s1"};
  for (const std::string member : {"s1", "s10", "s1-b"}) {
    model::Alert alert;
    alert.subject = member;
    alert.cause = std::make_shared<const model::Diagnosis>(cluster.facts.cause);
    EXPECT_EQ(title_for(alert, cluster.facts).empty(), member == "s1") << member;
  }
}

TEST(AlertTitle, MayNameAnyOfTheMembersThatAreBlamed) {
  const struct {
    CauseKind kind;
    const char* cause;
    std::vector<std::string> members;
    bool is_replaced;
  } table[] = {{CauseKind::kDisk, "The disks of s1 and s3 are slow.", {"s1", "s3"}, false},
               {CauseKind::kDisk, "The disks of s1 and s2 are slow.", {"s1", "s2"}, true},
               {CauseKind::kLoad, "Clients are keeping s1 busy. Most use s3 too.", {"s1"}, true},
               {CauseKind::kQuota, "s1 has a smaller quota than s3.", {"s1"}, true}};
  for (const auto& row : table) {
    AdvisedCluster cluster;
    cluster.facts.cause = {
        .kind = row.kind, .text = row.cause, .member = "s1", .members = row.members};
    model::Alert alert;
    alert.subject = "s3";
    alert.cause = std::make_shared<const model::Diagnosis>(cluster.facts.cause);
    EXPECT_EQ(!title_for(alert, cluster.facts).empty(), row.is_replaced) << row.cause;
  }
}

TEST(AlertTitle, OfAnIncidentFollowsACauseThatIsFoundLater) {
  FollowedIncidents book;
  const auto title_with = [&book](double sync_of_first) {
    auto scene = scene_of({{.read = 50, .sync = sync_of_first}, {}, {.read = 300}});
    book.update(scene.fires("HighLatency", 2min).value_or(model::Alert{}), scene.now);
    return book.open_incidents().at(0).incident.title;
  };
  EXPECT_TRUE(title_with(3).starts_with("infra3 of prod is slow"));
  EXPECT_EQ(title_with(300),
            "Requests to prod are slow. Most likely cause: The disk of infra1 is slow.");
}

}  // namespace
}  // namespace etcdmon::alert
