#include "openapi/fields.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "openapi/answers.hpp"

namespace etcdmon::openapi {
namespace {

using nlohmann::json;
using testing::ElementsAre;

template <class Answer>
Answer parsed(const char* text) {
  return read<Answer>(json::parse(text));
}

TEST(ReadAnswer, ReadsEachType) {
  const auto status = parsed<ClusterStatus>(R"({
    "cluster": "prod", "healthy": false, "voters": 3, "leader_id": 18446744073709551615,
    "member_list_age_seconds": 2, "timestamp": "1970-01-01T00:00:05Z", "alarms": [],
    "partition": {"groups": [["a", "b"], ["c"]]}, "verdicts": [{"check": "NoLeader"}]})");
  EXPECT_EQ(status.cluster, "prod");
  EXPECT_EQ(status.healthy, false);
  EXPECT_EQ(status.voters, 3);
  EXPECT_EQ(status.leader_id, UINT64_MAX);
  EXPECT_EQ(status.member_list_age_seconds, 2.0);
  EXPECT_EQ(status.timestamp, WallTime(std::chrono::seconds(5)));
  EXPECT_TRUE(status.alarms && status.alarms->empty());
  EXPECT_THAT(status.partition.groups, ElementsAre(ElementsAre("a", "b"), ElementsAre("c")));
  EXPECT_EQ(status.verdicts.at(0).check, "NoLeader");
}

TEST(ReadAnswer, LeavesMissingNullAndMistypedFieldsUnknown) {
  for (const auto* text : {"{}", "null", "[1]", "\"prod\"",
                           R"({"cluster": null, "healthy": null, "voters": null, "alarms": null,
          "member_list_age_seconds": null, "timestamp": null, "next": null, "verdicts": null})",
                           R"({"cluster": 1, "healthy": "true", "voters": "3", "alarms": {},
          "member_list_age_seconds": true, "timestamp": "noon", "next": [], "verdicts": {"a": {}}})"}) {
    SCOPED_TRACE(text);
    const auto status = parsed<ClusterStatus>(text);
    EXPECT_EQ(status.cluster, "");
    EXPECT_FALSE(status.healthy || status.voters || status.member_list_age_seconds);
    EXPECT_FALSE(status.timestamp || status.alarms || status.next);
    EXPECT_TRUE(status.verdicts.empty());
  }
}

TEST(ReadAnswer, DoesNotRoundOrWrapIntegers) {
  const std::pair<const char*, Integer> table[] = {{"-3", -3},         {"3.0", 3},
                                                   {"1e6", 1'000'000}, {"2.5", {}},
                                                   {"1e300", {}},      {"9223372036854775808", {}}};
  for (const auto& [text, number] : table)
    EXPECT_EQ(read<ClusterStatus>({{"voters", json::parse(text)}}).voters, number) << text;
  EXPECT_FALSE(parsed<ClusterStatus>(R"({"leader_id": -1})").leader_id);
}

TEST(ReadAnswer, OmitsMistypedEntriesButKeepsUnknownNumbers) {
  EXPECT_THAT(parsed<Health>(R"({"problems": ["a", 1, null, "b"]})").problems,
              ElementsAre("a", "b"));
  EXPECT_THAT(parsed<WriteRates>(R"({"writes_over_time": [1, null, 2]})").writes_over_time,
              ElementsAre(1, std::nullopt, 2));
  const auto totals = parsed<CurrentMetrics>(R"({"totals": {"up": 3, "keys": "many"}})").totals;
  EXPECT_EQ(totals["up"], 3);
  EXPECT_FALSE(totals["keys"] || totals["leases"]);
}

TEST(ReadAnswer, RemovesControlCharactersUnlessTheTextIsVerbatim) {
  const auto alert = parsed<ListedAlert>(R"({"summary": "a\u001b[2J\nb", "notified": ["a\nb"],
    "labels": {"team": "a\nb"}, "next": {"command": "a\nb"}})");
  EXPECT_EQ(alert.summary, "a [2J b");
  EXPECT_THAT(alert.notified, ElementsAre("a b"));
  EXPECT_EQ(alert.labels["team"], "a\nb");
  EXPECT_EQ(alert.next.command, "a\nb");
}

TEST(ReadAnswer, KeepsTheDocumentOfAPartThatOutlivesTheAnswer) {
  const auto repair = parsed<Repairs>(R"({"repairs": [{"id": "a\nb", "newer": 1}]})").repairs.at(0);
  EXPECT_EQ(repair.document(), json::parse(R"({"id": "a\nb", "newer": 1})"));
  EXPECT_TRUE(Repair().document().is_null());
}

}  // namespace
}  // namespace etcdmon::openapi
