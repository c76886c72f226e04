#include "membership/upgrade.hpp"

#include <ostream>
#include <regex>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "membership/member_settings.hpp"
#include "membership/testing/cluster.hpp"

namespace etcdmon::membership {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

using namespace std::chrono_literals;

constexpr WallTime kToday{std::chrono::sys_days(std::chrono::year(2026) / 12 / 20)};

model::ClusterView running(const std::string& version, std::size_t members = 3) {
  auto view = test::cluster_of(members);
  view.observation.at.wall = kToday;
  view.assessment.healthy = true;
  for (const auto& entry : view.observation.membership.members) {
    model::MemberFacts facts;
    facts.entry = entry;
    facts.status.emplace().version = version;
    view.observation.members.push_back(facts);
  }
  auto& quorum = view.assessment.quorum;
  quorum.voters = quorum.available = static_cast<int>(members);
  quorum.failures_tolerated = (quorum.voters - 1) / 2;
  return view;
}

struct Cluster {
  model::ClusterView view = running("3.5.37");
  const char* target = "3.6.18";
  std::vector<MemberSettings> settings{};
  std::optional<bool> uses_authentication = false;
  std::optional<WallTime> last_backup = kToday - 1h;
  std::optional<std::vector<model::MemberEntry>> stored{std::vector<model::MemberEntry>{}};

  // "blocks: …" for each finding, without the notes.
  std::string issues() const {
    std::string text;
    for (const auto& issue : check_upgrade({.view = view,
                                            .target = *model::parse_release(target),
                                            .settings = settings,
                                            .uses_authentication = uses_authentication,
                                            .last_backup = last_backup,
                                            .stored_members = stored})) {
      if (issue.effect == UpgradeIssue::Consequence::kNote) continue;
      EXPECT_FALSE(issue.fix.empty()) << issue.text;
      text += std::string(name_of(issue.effect)) + ": " + issue.text + "\n";
    }
    return text;
  }
};

TEST(RemovedFlags, IncludeThoseOfTheV2Store) {
  for (const auto* flag : {"max-snapshots=5", "v2-deprecation=write-only"}) {
    EXPECT_EQ(removed_flag(flag, 7), nullptr) << flag;
    EXPECT_NE(removed_flag(flag, 8), nullptr) << flag;
  }
}

struct UpgradeCase {
  const char* name;
  void (*change)(Cluster&);
  const char* issue;  ///< all of them; empty: the upgrade may begin
  friend std::ostream& operator<<(std::ostream& os, const UpgradeCase& c) { return os << c.name; }
};

class Upgrade : public testing::TestWithParam<UpgradeCase> {};

TEST_P(Upgrade, IsChecked) {
  Cluster cluster;
  GetParam().change(cluster);
  const std::string expected = GetParam().issue;
  if (expected.empty()) {
    EXPECT_EQ(cluster.issues(), "");
  } else {
    EXPECT_THAT(cluster.issues(), HasSubstr(expected));
  }
}

INSTANTIATE_TEST_SUITE_P(
    Table, Upgrade,
    testing::Values(
        UpgradeCase{"UnknownHealth", [](Cluster& c) { c.view.assessment.healthy.reset(); },
                    "blocks: It is not known whether all members are healthy."},
        UpgradeCase{"Ready", [](Cluster&) {}, ""},
        UpgradeCase{"OldPatchRelease", [](Cluster& c) { c.view = running("3.5.16"); },
                    "blocks: m1, m2 and m3 run 3.5.16, but 3.6 requires 3.5.32 or newer on all"},
        UpgradeCase{"OneOldPatchRelease",
                    [](Cluster& c) { c.view.observation.members[1].status->version = "3.5.31"; },
                    "blocks: m2 runs 3.5.31, but 3.6 requires 3.5.32"},
        UpgradeCase{
            "TwoMinorVersions",
            [](Cluster& c) {
              c.view = running("3.4.45");
              c.target = "3.6";
            },
            "blocks: etcd can only be upgraded one minor version at a time, and the cluster runs "
            "3.4.45."},
        UpgradeCase{"OldPatchReleaseOf3_6",
                    [](Cluster& c) {
                      c.view = running("3.6.10");
                      c.target = "3.7.1";
                    },
                    "3.7 requires 3.6.11 or newer"},
        UpgradeCase{"UnknownTarget", [](Cluster& c) { c.target = "3.8"; },
                    "does not know all requirements and bugs of etcd 3.8."},
        UpgradeCase{"UnfinishedUpgrade",
                    [](Cluster& c) { c.view.observation.members[0].status->version = "3.6.18"; },
                    "blocks: An earlier upgrade is incomplete: m2 and m3 still run 3.5.37."},
        UpgradeCase{"UnhealthyMember",
                    [](Cluster& c) {
                      model::Verdict verdict;
                      verdict.check = model::Check::kMemberUnreachable;
                      verdict.summary = "m3 of shop is down.";
                      c.view.assessment.verdicts = {verdict};
                    },
                    "blocks: m3 of shop is down."},
        UpgradeCase{"SingleMember", [](Cluster& c) { c.view = running("3.5.37", 1); }, ""},
        UpgradeCase{"NoRoomForAFailure",
                    [](Cluster& c) {
                      c.view.assessment.quorum.available = 2;
                      c.view.assessment.quorum.failures_tolerated = 0;
                    },
                    "endangers: The cluster has no redundancy (2 of 3 voters are up)"},
        UpgradeCase{"Learner",
                    [](Cluster& c) { c.view.observation.membership.members[2].learner = true; },
                    "blocks: m3 is a learner."},
        UpgradeCase{"RemovedMemberInTheDatabase",
                    [](Cluster& c) { c.stored->push_back({.id = MemberId{0xdead}, .name = "m9"}); },
                    "blocks: m9 (dead) is not a member, but is still in the database"},
        UpgradeCase{"VoterThatIsALearnerInTheDatabase",
                    [](Cluster& c) {
                      c.stored->push_back({.id = MemberId{0xa2}, .name = "m2", .learner = true});
                    },
                    "blocks: m2 (a2) is a voter, but a learner in the database"},
        UpgradeCase{
            "V2Data",
            [](Cluster& c) { c.settings = {{.member = "m1", .serves_v2 = true, .v2_keys = 2}}; },
            "blocks: The cluster has v2 data (2 keys at the top level)"},
        UpgradeCase{"RemovedFlags",
                    [](Cluster& c) {
                      c.settings = {{.member = "m1", .flags = {{"name", "enable-v2"}}},
                                    {.member = "m3", .flags = {{"enable-v2"}}}};
                    },
                    "blocks: m1 and m3 start with --enable-v2, which 3.6 does not support"},
        UpgradeCase{"V2DeprecationNotYet",
                    [](Cluster& c) {
                      c.settings = {{.member = "m1", .flags = {{"v2-deprecation=not-yet"}}},
                                    {.member = "m3", .flags = {{"v2-deprecation=write-only"}}}};
                    },
                    "blocks: m1 starts with --v2-deprecation=not-yet, which 3.6 does not support"},
        UpgradeCase{"ExperimentalFlagsOf3_7",
                    [](Cluster& c) {
                      c.view = running("3.6.18");
                      c.target = "3.7.1";
                      c.settings = {{.member = "m1", .flags = {{"experimental-memory-mlock"}}}};
                    },
                    "m1 starts with --experimental-memory-mlock, which 3.7 does not support"},
        UpgradeCase{"DiscoveryOf3_7",
                    [](Cluster& c) {
                      c.view = running("3.6.18");
                      c.target = "3.7.1";
                      c.settings = {{.member = "m1", .flags = {{"discovery=https://a/b"}}}};
                    },
                    "blocks: m1 starts with --discovery, which 3.7 does not support"},
        UpgradeCase{"OldLogger",
                    [](Cluster& c) {
                      c.view = running("3.4.45");
                      c.target = "3.5.37";
                      c.settings = {{.member = "m1", .flags = {{"logger=capnslog"}}}};
                    },
                    "blocks: m1 starts with --logger=capnslog, which 3.5 does not support"},
        UpgradeCase{"NewLogger",
                    [](Cluster& c) {
                      c.view = running("3.4.45");
                      c.target = "3.5.37";
                      c.settings = {{.member = "m1", .flags = {{"logger=zap"}}}};
                    },
                    ""},
        UpgradeCase{"FlagsThatWereRenamedIn3_5",
                    [](Cluster& c) {
                      c.view = running("3.4.45");
                      c.target = "3.5.37";
                      c.settings = {{.member = "m1",
                                     .flags = {{"experimental-backend-bbolt-freelist-type=array",
                                                "next-cluster-version-compatible"}}}};
                    },
                    "blocks: m1 starts with --experimental-backend-bbolt-freelist-type, which 3.5 "
                    "does not support: etcd would fail to start.\nblocks: m1 starts with "
                    "--next-cluster-version-compatible, which 3.5"},
        UpgradeCase{"LearnerOf3_6",
                    [](Cluster& c) {
                      c.view = running("3.6.18");
                      c.target = "3.7.5";
                      c.view.observation.membership.members[2].learner = true;
                    },
                    ""},
        UpgradeCase{"AuthenticationOf3_4",
                    [](Cluster& c) {
                      c.view = running("3.4.45");
                      c.target = "3.5.37";
                      c.uses_authentication = true;
                    },
                    "blocks: With authentication enabled, 3.4 and 3.5 members cannot run"},
        UpgradeCase{"AuthenticationWithin3_4",
                    [](Cluster& c) {
                      c.view = running("3.4.44");
                      c.target = "3.4.45";
                      c.uses_authentication = true;
                    },
                    ""},
        UpgradeCase{"UnknownAuthenticationOf3_4",
                    [](Cluster& c) {
                      c.view = running("3.4.45");
                      c.target = "3.5.37";
                      c.uses_authentication.reset();
                    },
                    "endangers: It is unknown whether authentication is enabled."},
        UpgradeCase{"NoBackup", [](Cluster& c) { c.last_backup.reset(); },
                    "endangers: There is no known backup."},
        UpgradeCase{"OldBackup", [](Cluster& c) { c.last_backup = kToday - 72h; },
                    "endangers: The last backup is 3 days old."},
        UpgradeCase{"PeerUrlAsEndpoint",
                    [](Cluster& c) {
                      c.view.observation.membership.members[0].peer_urls = {"http://a:2380"};
                      c.view.observation.endpoints.push_back({.url = "http://a:2380"});
                    },
                    "endangers: http://a:2380 is the peer URL of m1"},
        UpgradeCase{
            "FaultsOfTheTarget", [](Cluster& c) { c.target = "3.6.3"; },
            "endangers: etcd 3.6.3 has known bugs: a power failure after a defragmentation"},
        UpgradeCase{"SecurityHolesOfTheTargetWithAuthentication",
                    [](Cluster& c) {
                      c.target = "3.6.13";
                      c.uses_authentication = true;
                    },
                    "endangers: etcd 3.6.13 has known bugs: an empty range end extends a "
                    "permission on one key to all keys after it; a permission on one key"},
        UpgradeCase{"SecurityHolesThatNeedAuthentication", [](Cluster& c) { c.target = "3.6.13"; },
                    "endangers: etcd 3.6.13 has known bugs: a power failure after"},
        UpgradeCase{"WithinAMinorVersion",
                    [](Cluster& c) {
                      c.view = running("3.5.16");
                      c.target = "3.5.37";
                    },
                    ""},
        UpgradeCase{"WithinAMinorVersionThatHasNoSafeRelease",
                    [](Cluster& c) {
                      c.view = running("3.4.3");
                      c.target = "3.4.4";
                    },
                    "endangers: etcd 3.4.4 has known bugs"},
        UpgradeCase{"Downgrade",
                    [](Cluster& c) {
                      c.view = running("3.5.16");
                      c.target = "3.5.10";
                    },
                    "blocks: m1, m2 and m3 already run 3.5.16: 3.5.10 would be a downgrade."},
        UpgradeCase{"FaultsOfTheRunningRelease",
                    [](Cluster& c) {
                      c.view = running("3.6.4");
                      c.target = "3.7.1";
                    },
                    "endangers: etcd 3.6.4 has known bugs: a power failure after"}),
    testing::PrintToStringParamName());

TEST(UpgradeAdvice, AvoidsReleasesThatPanicOnOldLogEntries) {
  const struct {
    const char* from;
    const char* target;
    bool is_at_risk;
  } table[] = {{"3.6.18", "3.7", true},    {"3.6.18", "3.7.1", true}, {"3.6.18", "3.7.3", true},
               {"3.6.18", "3.7.4", false}, {"3.7.0", "3.7.1", false}, {"3.5.37", "3.6", false}};
  for (const auto& [from, target, is_at_risk] : table) {
    const Cluster cluster{.view = running(from), .target = target};
    EXPECT_EQ(cluster.issues().starts_with("endangers: Before 3.7.4, etcd 3.7 panics"), is_at_risk)
        << from << " to " << target;
  }
  const auto view = running("3.6.18");
  for (const auto& issue : check_upgrade({.view = view, .target = {3, 7}}))
    EXPECT_THAT(issue.fix, testing::Not(HasSubstr("3.7.1")));
}

TEST(UpgradeAdvice, SaysIfNewBackupsCannotBeVerified) {
  const struct {
    Release target;
    std::optional<bool> can_verify;
    int notes;
  } table[] = {{{3, 6}, false, 1}, {{3, 6}, true, 0}, {{3, 6}, {}, 0}, {{3, 5, 34}, false, 0}};
  const auto view = running("3.5.37");
  for (const auto& [target, can_verify, notes] : table) {
    const auto issues =
        check_upgrade({.view = view, .target = target, .can_verify_backups = can_verify});
    const auto is_about_it = [](const UpgradeIssue& issue) {
      return issue.text.find("cannot be verified without etcd 3.") != std::string::npos;
    };
    EXPECT_EQ(std::ranges::count_if(issues, is_about_it), notes) << to_string(target);
  }
}

TEST(UpgradeAdvice, SaysHowToGoBack) {
  const struct {
    int minor;
    const char* steps;
  } table[] = {{5, "3.4.32 or newer, started with --next-cluster-version-compatible"},
               {6, "etcd-monitor ctl downgrade enable 3.5, then"},
               {7, "etcd-monitor ctl downgrade enable 3.6, then"}};
  for (const auto& [minor, steps] : table) EXPECT_THAT(downgrade_steps(minor), HasSubstr(steps));
}

// Every advice to install another release must lead to a cluster that is ready.
TEST(UpgradeAdvice, IsEnough) {
  const std::regex release("Upgrade(?: all members)? to ([0-9.]+)");
  const struct {
    const char* from;
    const char* target;
  } table[] = {{"3.4.23", "3.5.37"},
               {"3.4.3", "3.5.37"},
               {"3.5.4", "3.6.18"},
               {"3.5.26", "3.6.18"},
               {"3.6.4", "3.7.5"}};
  for (const auto& [from, target] : table) {
    SCOPED_TRACE(from);
    Cluster cluster;
    cluster.view = running(from);
    cluster.target = target;
    const auto issues = check_upgrade({.view = cluster.view,
                                       .target = *model::parse_release(target),
                                       .last_backup = cluster.last_backup,
                                       .stored_members = cluster.stored});
    std::smatch advised;
    const auto advice = std::ranges::find_if(issues, [&](const UpgradeIssue& issue) {
      return std::regex_search(issue.fix, advised, release);
    });
    ASSERT_NE(advice, issues.end());
    std::regex_search(advice->fix, advised, release);
    cluster.view = running(advised[1].str());
    EXPECT_EQ(cluster.issues(), "") << "after the upgrade to " << advised[1].str();
  }
}

TEST(MemberSettings, AreReadFromTheDebugPages) {
  EXPECT_THAT(*parse_flags(R"({"cmdline": ["/usr/bin/etcd", "--name", "m1", "-data-dir=/a-b",
                              "--enable-v2"], "memstats": {}})"),
              ElementsAre("name=m1", "data-dir=/a-b", "enable-v2"));
  EXPECT_EQ(parse_flags("404 page not found"), std::nullopt);
  EXPECT_EQ(parse_flags(R"({"memstats": {}})"), std::nullopt);
  EXPECT_EQ(count_v2_keys(R"({"action": "get", "node": {"dir": true}})"), 0U);
  EXPECT_EQ(count_v2_keys(R"({"node": {"dir": true, "nodes": [{"key": "/old"}]}})"), 1U);
  EXPECT_EQ(count_v2_keys("404 page not found"), std::nullopt);
}

TEST(V2Store, IsKnownOnlyFromAnAnswerOfEtcd) {
  const struct {
    int status;
    std::string_view body;
    V2Store store;
  } table[] = {
      {200, R"({"node": {"dir": true, "nodes": [{"key": "/old"}]}})", V2Store::kHasData},
      {200, R"({"node": {"dir": true}})", V2Store::kEmpty},
      {401, R"({"errorCode": 110})", V2Store::kHasData},
      {404, "404 page not found", V2Store::kNotServed},
      {401, "Unauthorized", V2Store::kUnknown},
      {503, "", V2Store::kUnknown},
  };
  for (const auto& [status, body, store] : table)
    EXPECT_EQ(v2_store_of(status, body), store) << body;
}

}  // namespace
}  // namespace etcdmon::membership
