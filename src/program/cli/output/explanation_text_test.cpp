#include "cli/output/explanation_text.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "openapi/testing/from_json.hpp"

namespace etcdmon::cli {
namespace {

nlohmann::json explained_full_database() {
  return nlohmann::json::parse(R"({"at": "2026-03-02T14:31:00Z", "summary": "Nothing.",
    "problems": [
      {"text": "It is full.", "since": "2026-03-02T14:30:19Z", "effects": ["Writes fail."],
       "cause": {"certainty": "certain", "text": "Old revisions."}},
      {"text": "Writes fail.", "since": "2026-03-02T14:30:20Z", "is_folded": true},
      {"text": "m1 is slow.", "since": "2026-03-01T09:12:00Z", "observations": [{"text": "Reads rose."}]}],
    "findings": [{"at": "2026-03-02T14:20:00Z", "text": "a backup was made", "is_minor": true},
                 {"at": "2026-03-02T14:30:10Z", "text": "m4 was added"}],
    "earlier": [{"text": "m3 is down.", "past_text": "m3 was down for 71 s.",
                 "since": "2026-03-02T14:28:54Z", "until": "2026-03-02T14:30:05Z"}]})");
}

TEST(ExplanationText, HasOneEntryForEachProblemAndStatesTheDateOnce) {
  EXPECT_EQ(explanation_text(explained_full_database(), Detail::kBrief),
            R"(Since 2026-03-02 14:30:19 UTC: It is full.
  Cause: Old revisions.
  Effect: Writes fail.

Since 2026-03-01 09:12:00: m1 is slow.
  The cause is not known.
  Meanwhile: Reads rose.

What changed
  14:30:10  m4 was added

Earlier
  14:28:54  m3 was down for 71 s.
)");
}

TEST(ExplanationText, HasEverythingOnRequest) {
  auto page = explained_full_database();
  for (int i = 0; i < 5; ++i)
    page["findings"].push_back({{"at", "2026-03-02T14:30:30Z"}, {"text", "more"}});
  EXPECT_THAT(explanation_text(page, Detail::kBrief),
              testing::EndsWith("Add --all for the other entries.\n"));
  const auto text = explanation_text(page, Detail::kAll);
  for (const auto* const part : {"Since 14:30:20: Writes fail.", "a backup was made",
                                 "m4 was added", "14:28:54 to 14:30:05  m3 is down."})
    EXPECT_THAT(text, testing::HasSubstr(part));
}

TEST(ExplanationText, KeepsTheWorstEarlierProblems) {
  auto page = explained_full_database();
  page["earlier"] = nlohmann::json::parse(R"([
    {"past_text": "Quorum was lost.", "since": "2026-03-02T14:10:00Z", "rank": 1},
    {"past_text": "m1 was down.", "since": "2026-03-02T14:21:00Z", "rank": 4},
    {"past_text": "m2 was down.", "since": "2026-03-02T14:22:00Z", "rank": 3},
    {"past_text": "m3 was down.", "since": "2026-03-02T14:23:00Z", "rank": 2}])");
  EXPECT_THAT(explanation_text(page, Detail::kBrief), testing::EndsWith(R"(Earlier
  14:10:00  Quorum was lost.
  14:22:00  m2 was down.
  14:23:00  m3 was down.

Add --all for the other entries.
)"));
}

TEST(ExplanationText, WithoutAProblemHasTheTimeThatWasAskedFor) {
  auto page = explained_full_database();
  page.erase("problems");
  EXPECT_THAT(explanation_text(page, Detail::kBrief),
              testing::StartsWith("2026-03-02 14:31:00 UTC: Nothing.\n"));
}

}  // namespace
}  // namespace etcdmon::cli
