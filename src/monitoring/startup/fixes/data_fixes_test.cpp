// Fixes when more than one copy of the data may exist.
#include <array>

#include <gmock/gmock.h>

#include "startup/testing/sites.hpp"

namespace etcdmon::startup {

namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

WallTime at_hour(int hour) {
  return *parse_rfc3339("2026-03-01T00:00:00Z") + std::chrono::hours(hour);
}

// It runs for an hour, and serves from its first minute.
Start served_at(int hour, bool had_data, const char* state = "new", std::uint64_t cluster = 0xc) {
  return {.first = at_hour(hour),
          .last = at_hour(hour + 1),
          .has_beginning = true,
          .settings = {{"initial-cluster-state", state}},
          .had_data = had_data,
          .cluster = ClusterId{cluster},
          .was_ready = true,
          .ready_at = at_hour(hour) + std::chrono::minutes(1),
          .ending = Ending::kRequested};
}

// m2 and m3 serve, and m1 is stopped.
StartFacts with_starts(std::vector<Start> first, std::vector<Start> second,
                       std::vector<Start> third) {
  std::vector sites{
      site_with(1, "kind systemd\nstate stopped\nrestarts 0\nfiles wal\ndata /data", {}),
      serving_site(2, 0xc, {2, 3, 1}, 5), serving_site(3, 0xc, {2, 3, 1}, 5)};
  sites[0].peer_url = peer_url_of(1);
  sites[0].name = "m1";
  sites[0].listed_by = {ClusterId{0xc}};
  sites[0].report.starts = std::move(first);
  sites[1].report.starts = std::move(second);
  sites[2].report.starts = std::move(third);
  return facts_of(std::move(sites));
}

TEST(OnlyCopy, IsNotStartedIntoAClusterThatWasCreatedAgain) {
  struct Row {
    const char* what;
    std::vector<Start> first, second, third;
    testing::Matcher<std::string> advice;
  };
  const auto saves_both =
      AllOf(has_in_order({"two-clusters", "snapshot save present-keys-$(date +%s).db", ">./m1.db",
                          "restore-plan FILE"}),
            Not(HasSubstr("systemctl start")), Not(HasSubstr("restart")));
  const auto copies_first = has_in_order({">./m1.db", "systemctl start"});
  const auto starts = AllOf(HasSubstr("systemctl start"), Not(HasSubstr("m1.db")));
  const std::vector old{served_at(1, false)};
  const std::vector rebuilt{served_at(1, false), served_at(5, false), served_at(7, true)};
  const std::vector replaced{served_at(5, false, "existing")};
  const std::vector restored{served_at(5, false, "new", 0xd), served_at(7, true)};
  auto failed = old;
  failed.push_back({.first = at_hour(8), .failure = "flag provided but not defined: -x"});
  const auto rows = std::to_array<Row>({
      {"all were created together", old, old, old, starts},
      {"the others were created again",
       old,
       {served_at(5, false)},
       {served_at(5, false)},
       saves_both},
      {"within the second in which it stopped", old, {served_at(2, false)}, replaced, saves_both},
      {"and were restarted since", old, rebuilt, rebuilt, saves_both},
      {"only one log shows it", old, rebuilt, {served_at(7, true)}, saves_both},
      {"the other has joined that one", old, rebuilt, replaced, saves_both},
      {"it has a fault of its own too", failed, rebuilt, rebuilt, saves_both},
      {"it was created again with them", rebuilt, rebuilt, rebuilt, starts},
      {"the others were replaced", old, replaced, replaced, starts},
      {"the cluster was restored since", old, restored, restored, starts},
      {"one of them has kept its data", old, rebuilt, old, copies_first},
      {"its own log is gone", {}, rebuilt, rebuilt, copies_first},
      {"it has served with them",
       {served_at(1, false), served_at(7, true)},
       rebuilt,
       rebuilt,
       copies_first},
  });
  for (const auto& [what, first, second, third, advice] : rows)
    EXPECT_THAT(text_of_findings(diagnose_start(with_starts(first, second, third))), advice)
        << what;
}

void forget_first_member(StartFacts& facts) {
  for (const std::size_t i : {1U, 2U}) facts.sites[i].client.members.back().client_urls = {};
}

TEST(OnlyCopy, IsFoundWhateverTheLogsSay) {
  struct Row {
    const char* what;
    void (*change)(StartFacts& facts);
    testing::Matcher<std::string> advice;
  };
  const auto saves_both =
      AllOf(has_in_order({"two-clusters", ">./m1.db"}), Not(HasSubstr("systemctl start")));
  const auto copies_first = has_in_order({">./m1.db", "systemctl start"});
  // The others serve revision 6.
  const auto rows = std::to_array<Row>({
      {"its database is older", [](StartFacts& facts) { facts.sites[0].report.db_revision = 6; },
       AllOf(HasSubstr("systemctl start"), Not(HasSubstr("m1.db")))},
      {"its database is newer", [](StartFacts& facts) { facts.sites[0].report.db_revision = 7; },
       saves_both},
      {"it has no log, and the others have no keys",
       [](StartFacts& facts) {
         facts.sites[0].report.starts.clear();
         facts.sites[0].report.db_revision = 7;
         for (const std::size_t i : {1U, 2U}) facts.sites[i].client.keys = 0;
       },
       saves_both},
      {"the others have never seen it", &forget_first_member, copies_first},
      {"and the monitor reports a loss",
       [](StartFacts& facts) {
         forget_first_member(facts);
         facts.loss.emplace();
       },
       saves_both},
      {"and a restore had given it another cluster id",
       [](StartFacts& facts) {
         forget_first_member(facts);
         facts.loss.emplace();
         facts.sites[0].report.starts = {served_at(1, true, "new", 0xd)};
       },
       saves_both},
      {"their disks were rolled back", [](StartFacts& facts) { facts.is_rolled_back = true; },
       copies_first},
      {"they lack what the monitor has seen", [](StartFacts& facts) { facts.known.revision = 7; },
       copies_first},
  });
  for (const auto& [what, change, advice] : rows) {
    auto facts = with_starts({served_at(1, true)}, {served_at(5, true)}, {served_at(5, true)});
    change(facts);
    EXPECT_THAT(text_of_findings(diagnose_start(facts)), advice) << what;
  }
}

TEST(OnlyCopy, IsSavedUnderANewName) {
  auto facts = with_starts({served_at(1, false)}, {served_at(5, false)}, {served_at(5, false)});
  facts.now = at_hour(0);
  EXPECT_THAT(text_of_findings(diagnose_start(facts)),
              has_in_order({"set -C", "cat /data/member/snap/db", ">./m1-1772323200.db"}));
}

TEST(SeveralDatabases, AreAllCopiedBeforeARestore) {
  auto lagging = serving_site(1, 0xc, {1, 2, 3}, 5);
  lagging.client.has_quorum = false;
  lagging.client.leader = {};
  auto facts = facts_of(
      {lagging, failed_site(2, "walpb: crc mismatch"), failed_site(3, "walpb: crc mismatch")});
  const auto diagnosis = diagnose_start(facts);
  EXPECT_THAT(text_of_findings(diagnosis),
              AllOf(has_in_order({">./m1.db", ">./m2.db", ">./m3.db", "highest revision",
                                  "restore-plan FILE"}),
                    Not(HasSubstr("Finish the steps"))));
  ASSERT_EQ(diagnosis.findings.size(), 1U);
  EXPECT_THAT(diagnosis.findings[0].members, ElementsAre("m2", "m3"));
  EXPECT_EQ(diagnosis.findings[0].fix.undo, "restore/rollback.sh brings the old data back.");

  for (const int number : {2, 3}) {
    facts.sites[static_cast<std::size_t>(number - 1)] =
        site_with(number, "kind systemd\nstate stopped\nfiles none\ndata /data",
                  {start_line(number), fatal_line("member 3 has already been bootstrapped")});
  }
  EXPECT_THAT(text_of_findings(diagnose_start(facts)),
              AllOf(HasSubstr("from the data of m1"), Not(HasSubstr("FILE"))));
}

// As with --log-level=warn.
TEST(RemovedMember, JoinsAgainAlthoughItsLogHasNoIds) {
  const auto facts =
      "kind systemd\nstate stopped\nfiles wal\ndata /data\nsetting name m3\n"
      "setting initial-advertise-peer-urls http://10.0.0.3:2380\n"
      "setting initial-cluster " +
      std::string(kList);
  const auto stopped = site_with(3, facts + database_with(kList), {});
  const auto failed =
      site_with(3, facts, {"the member has been permanently removed from the cluster"});
  for (const auto& third : {stopped, failed}) {
    const auto diagnosis = diagnose_start(facts_of({serving_site(1, 0xc, {1}, 5), third}));
    EXPECT_THAT(text_of_findings(diagnosis),
                has_in_order({">./m3.db", "revision 6 or lower", "mv ", "member add m3"}));
    EXPECT_THAT(diagnosis.findings.at(0).fix.undo, has_in_order({"only renamed", "member remove"}));
  }
}

}  // namespace

}  // namespace etcdmon::startup
