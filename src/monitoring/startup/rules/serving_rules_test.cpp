#include <array>

#include <gmock/gmock.h>

#include "startup/testing/sites.hpp"

namespace etcdmon::startup {

namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;

TEST(StartDiagnosis, ComparesMembersThatServe) {
  auto fewer = serving_site(2, 0xc, {1, 2}, 5);
  EXPECT_EQ(advice_for({serving_site(1, 0xc, {1, 2}, 5), fewer}), "");
  fewer.client.keys = 4;
  EXPECT_THAT(advice_for({serving_site(1, 0xc, {1, 2}, 5), fewer}),
              testing::StartsWith("data-differs"));

  auto emptied = serving_site(1, 0xc, {1}, 0);
  emptied.report.starts = {{.member = MemberId{1}, .was_ready = true},
                           {.had_data = false, .was_ready = true}};
  EXPECT_THAT(advice_for({emptied}), testing::StartsWith("started-empty"));
}

TEST(StartDiagnosis, DoesNotStartAnEmptyMemberWhileTheLossIsNotAccepted) {
  auto empty = failed_site(3, "incompatible with current running cluster");
  empty.report.files = HostReport::Files::kNone;
  auto facts =
      facts_of({serving_site(1, 0xc, {1, 2, 3}, 0), serving_site(2, 0xc, {1, 2, 3}, 0), empty});
  facts.known.id = ClusterId{0xc};
  facts.loss = {"Its revision dropped from 778 to 1.", *parse_rfc3339("2026-03-01T11:00:00Z")};
  EXPECT_THAT(text_of_findings(diagnose_start(facts)),
              AllOf(HasSubstr("m3 has lost its data too"), HasSubstr("restore-plan"),
                    testing::Not(HasSubstr("Start m3")), testing::Not(HasSubstr("pgrade"))));
}

TEST(StartDiagnosis, ComparesTheClusterWithItsBackupAndWithTheMonitor) {
  struct Row {
    const char* what;
    void (*change)(StartFacts& facts, Start& start);
    std::string_view cause;  // empty: there is no finding
  };
  // The member serves revision 6, and has started one hour after `kBefore`.
  static const auto kBefore = *parse_rfc3339("2026-03-01T09:00:00Z");
  static constexpr std::chrono::hours kLater{2};
  const auto rows = std::to_array<Row>({
      {"nothing is lost", [](StartFacts&, Start&) {}, ""},
      {"the backup is newer", [](StartFacts& facts, Start&) { facts.backup->revision = 7; },
       "data-rolled-back"},
      {"the monitor has seen more", [](StartFacts& facts, Start&) { facts.known.revision = 7; },
       "data-rolled-back"},
      {"the backup is that of another cluster",
       [](StartFacts& facts, Start&) {
         facts.backup = {.id = ClusterId{0xd}, .members = {listed_member(9)}, .revision = 7};
       },
       ""},
      {"it was restored",
       [](StartFacts& facts, Start&) { facts.known.id = facts.backup->id = ClusterId{0xd}; }, ""},
      {"it has no revisions", [](StartFacts& facts, Start&) { facts.sites[0].client.revision = 1; },
       "started-empty"},
      {"it was created after the backup", [](StartFacts&, Start& start) { start.had_data = false; },
       "started-empty"},
      {"it was created before the backup",
       [](StartFacts& facts, Start& start) {
         start.had_data = false;
         facts.backup->at = kBefore + kLater;
       },
       ""},
      {"it was created, and the monitor knows another ID",
       [](StartFacts& facts, Start& start) {
         start.had_data = false;
         facts.backup.reset();
         facts.known.id = ClusterId{0xd};
       },
       "started-empty"},
      {"the monitor reports a loss",
       [](StartFacts& facts, Start&) { facts.loss = {"lost", kBefore + kLater}; }, "started-empty"},
      {"it has started with data since that report",
       [](StartFacts& facts, Start&) { facts.loss = {"lost", kBefore}; }, ""},
  });
  for (const auto& [what, change, cause] : rows) {
    auto facts = facts_of({serving_site(1, 0xc, {1}, 5)});
    facts.known = {.id = ClusterId{0xc}, .revision = 5};
    facts.backup = {"b.db", ClusterId{0xc}, {listed_member(1)}, 4, 3, kBefore};
    auto& start = facts.sites[0].report.starts.back();
    start.had_data = true;
    change(facts, start);
    const auto findings = diagnose_start(facts).findings;
    EXPECT_EQ(findings.empty() ? "" : findings.front().cause, cause) << what;
  }
}

TEST(StartDiagnosis, SaysHowTheClusterDiffersFromItsBackup) {
  auto facts = facts_of({serving_site(1, 0xc, {1}, 5)});
  facts.backup = {"b.db", ClusterId{0xd}, {listed_member(1), listed_member(2)}, 4, 300};
  EXPECT_THAT(diagnose_start(facts).earlier,
              ElementsAre(AllOf(HasSubstr("b.db, has 300 keys at revision 4"),
                                HasSubstr("another cluster ID"), HasSubstr("(m1 and m2)"))));
}

TEST(StartDiagnosis, TakesOtherDataForAnOldCopyIfAMemberThatServesHasKeptItsOwn) {
  std::vector sites{serving_site(1, 0xc, {1, 2}, 5), serving_site(2, 0xc, {1, 2}, 5)};
  sites[0].report.starts.back().had_data = true;
  sites[1].report.starts.back().had_data = false;
  sites[1].report.has_other_data = Fact::yes(Source::kFile);
  sites[1].report.other_data = {"/old"};
  EXPECT_EQ(advice_for(sites), "");
  sites[0].report.starts.back().had_data = false;
  EXPECT_THAT(advice_for(sites), testing::StartsWith("wrong-data-dir"));
}

TEST(StartDiagnosis, LooksAtOlderVolumesOnlyIfTheContainerHasStartedEmpty) {
  const auto container = [](const std::string& facts, bool was_empty) {
    auto site = serving_site(1, 0xc, {1}, 5);
    site.report = read_host_report("kind docker\nstate running\nvolume kept\n" + facts, {});
    site.report.starts = {{.had_data = !was_empty}, {.had_data = true, .was_ready = true}};
    return facts_of({site}, "docker");
  };
  EXPECT_THAT(text_of_findings(diagnose_start(container("other-data old_etcd", true))),
              has_in_order({"wrong-data-dir", "snapshot save", "with old_etcd", "recreate"}));
  EXPECT_EQ(text_of_findings(diagnose_start(container("other-data old_etcd", false))), "");
  EXPECT_EQ(text_of_findings(diagnose_start(container("other-volume old_etcd", true))), "");
  EXPECT_THAT(questions_for(container("other-volume old_etcd", true)),
              HasSubstr("-v old_etcd:/old:ro"));
  EXPECT_EQ(questions_for(container("other-volume old_etcd", false)), "");
}

}  // namespace

}  // namespace etcdmon::startup
