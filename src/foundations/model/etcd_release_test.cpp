#include "model/etcd_release.hpp"

#include <algorithm>
#include <fstream>
#include <regex>
#include <sstream>

#include <gtest/gtest.h>

#include "base/testing/folders.hpp"

namespace etcdmon::model {
namespace {

TEST(ParseRelease, AcceptsReleasesOnly) {
  EXPECT_EQ(minor_release("v3.6.11"), "3.6");
  EXPECT_EQ(minor_release("unknown"), "");
  EXPECT_EQ(parse_release("3.6"), (Release{3, 6, -1}));
  EXPECT_EQ(parse_release("v3.6.11"), (Release{3, 6, 11}));
  EXPECT_EQ(parse_release("3.7.0-rc.0"), (Release{3, 7, 0}));
  for (const auto* text : {"", "3", "3.", "3.6.", "3.6x", "3.6.1.2", "latest", "3.-6"})
    EXPECT_EQ(parse_release(text), std::nullopt) << text;
}

struct FaultCase {
  const char* fault;  ///< the beginning of its text
  /// Releases of which the first has the fault and the second does not.
  std::vector<std::pair<const char*, const char*>> fixed;
  ClusterTraits concerned{};
  ClusterTraits others{.uses_authentication = true, .uses_tls = true, .voters = 0};
};

bool has_fault(const char* release, const ClusterTraits& traits, std::string_view text) {
  return std::ranges::any_of(
      faults_of(*parse_release(release), traits),
      [text](const KnownFault* fault) { return fault->text.starts_with(text); });
}

constexpr ClusterTraits kPlain{.uses_authentication = false, .uses_tls = false, .voters = 3};
constexpr ClusterTraits kWithUsers{.uses_authentication = true, .uses_tls = false, .voters = 3};
constexpr ClusterTraits kWithTls{.uses_authentication = false, .uses_tls = true, .voters = 3};
constexpr ClusterTraits kAlone{.uses_authentication = false, .uses_tls = false, .voters = 1};

TEST(KnownFaults, EndWithTheReleaseThatFixesThem) {
  const std::vector<FaultCase> table{
      {"members may have different data after a crash", {{"3.5.2", "3.5.3"}}, kPlain},
      {"a cluster with one member may lose",
       {{"3.4.20", "3.4.21"}, {"3.5.4", "3.5.5"}},
       kAlone,
       kPlain},
      {"a permission on one key", {{"3.5.32", "3.5.33"}, {"3.7.0", "3.7.1"}}, kWithUsers, kWithTls},
      {"an empty range end",
       {{"3.5.36", "3.5.37"}, {"3.6.17", "3.6.18"}, {"3.7.4", "3.7.5"}},
       kWithUsers,
       kWithTls},
      {"unbounded TLS handshakes", {{"3.6.13", "3.6.14"}}, kWithTls, kWithUsers},
      {"revoked certificates",
       {{"3.4.25", "3.4.24"}, {"3.5.8", "3.5.7"}, {"3.6.12", "3.6.13"}},
       kWithTls,
       kWithUsers},
      {"permissions are not enforced inside", {{"3.6.10", "3.6.11"}}, kWithUsers, kPlain},
      {"permissions are not enforced in several", {{"3.4.41", "3.4.42"}}, kWithUsers, kPlain},
      {"users without permission can list",
       {{"3.4.25", "3.4.26"}, {"3.5.8", "3.5.9"}},
       kWithUsers,
       kPlain},
      {"passwords stay", {{"3.5.7", "3.5.8"}}, kWithUsers, kPlain},
      {"a transaction may be partially applied",
       {{"3.5.5", "3.5.4"}, {"3.5.16", "3.5.17"}},
       kPlain},
      {"members may have different data after a transaction",
       {{"3.4.23", "3.7.0"}, {"3.5.16", "3.7.0"}, {"3.6.13", "3.7.0"}},
       kWithTls},
      {"linearizable reads may return stale data", {{"3.6.8", "3.6.9"}}, kPlain},
      {"a power failure after a defragmentation",
       {{"3.4.23", "3.5.37"}, {"3.5.36", "3.5.37"}, {"3.6.17", "3.6.18"}, {"3.7.4", "3.7.5"}},
       kPlain},
      {"a member may not start after a power failure",
       {{"3.5.34", "3.5.35"}, {"3.6.14", "3.6.15"}, {"3.7.1", "3.7.2"}},
       kPlain},
      {"--force-new-cluster after a crash",
       {{"3.5.22", "3.5.21"},
        {"3.5.35", "3.5.36"},
        {"3.6.1", "3.6.0"},
        {"3.6.16", "3.6.17"},
        {"3.7.3", "3.7.4"}},
       kPlain},
      {"write and admin permissions",
       {{"3.4.45", "3.6.0"}, {"3.5.35", "3.5.36"}},
       kWithUsers,
       kWithTls},
      {"a leader that removed itself", {{"3.5.35", "3.5.36"}, {"3.7.4", "3.5.36"}}, kPlain},
      {"no member can be added", {{"3.4.23", "3.6.11"}, {"3.5.29", "3.5.30"}}, kPlain},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(row.fault);
    for (const auto& [with, without] : row.fixed) {
      EXPECT_TRUE(has_fault(with, row.concerned, row.fault)) << with;
      EXPECT_FALSE(has_fault(without, row.concerned, row.fault)) << without;
      if (row.others.voters > 0) {
        EXPECT_FALSE(has_fault(with, row.others, row.fault)) << with << " of another cluster";
      }
    }
  }
}

TEST(KnownFaults, AreNotReportedIfNoReleaseHelps) {
  EXPECT_TRUE(faults_of({3, 5}, {}).empty()) << "the patch level is unknown";
  for (const int minor : {5, 6, 7}) {
    const auto patch = safe_patch({3, minor}, {});
    ASSERT_TRUE(patch);
    EXPECT_TRUE(faults_of({3, minor, *patch}, {}).empty());
    EXPECT_FALSE(faults_of({3, minor, *patch - 1}, {}).empty());
  }
  EXPECT_EQ(safe_patch({3, 4}, {}), std::nullopt) << "3.4 gets no fixes any more";
  EXPECT_EQ(safe_patch({3, 4}, kPlain), 44);
}

TEST(KnownFaults, HaveOneCountAndOneTargetForEachRelease) {
  const struct {
    Release release;
    ClusterTraits traits;
    const char* text;
  } table[] = {
      {{3, 5, 16}, kPlain, "22 known bugs. Upgrade to 3.5.37."},
      {{3, 5, 16}, {}, "22 known bugs, including 7 security issues. Upgrade to 3.5.37."},
      {{3, 7, 0}, kWithTls, "7 known bugs, including 1 security issue. Upgrade to 3.7.5."}};
  for (const auto& [release, traits, text] : table)
    EXPECT_EQ(describe_faults(release, traits), text);
}

TEST(KnownFaults, AreNotInTheReleasesThatTheProjectDownloads) {
  const struct {
    const char* file;
    const char* pattern;
    int pins;
  } table[] = {{"scripts/fetch/get-etcd.sh", R"(\[3\.\d+\]=([\d.]+))", 3},
               {".github/workflows/release.yml", R"(download (\S+) --repo etcd-io/etcd)", 1}};
  for (const auto& [file, pattern, pins] : table) {
    std::ostringstream contents;
    contents << std::ifstream(testing_folders::source() + "/" + file).rdbuf();
    const auto text = contents.str();
    const std::regex pin(pattern);
    int found = 0;
    for (std::sregex_iterator at(text.begin(), text.end(), pin), end; at != end; ++at, ++found) {
      const auto release = parse_release(at->str(1));
      ASSERT_TRUE(release && release->patch >= 0) << file << ": " << at->str();
      EXPECT_TRUE(faults_of(*release, {}).empty())
          << file << ": " << at->str(1) << " has " << describe_faults(*release, {});
    }
    EXPECT_EQ(found, pins) << file;
  }
}

TEST(ClusterTraits, AreReadFromPagesAndTheMemberList) {
  Observation seen;
  EXPECT_TRUE(traits_of(seen).uses_tls);
  seen.membership.members = {{.client_urls = {"http://a:2379"}},
                             {.peer_urls = {"http://b:2380"}, .learner = true}};
  EXPECT_FALSE(traits_of(seen).uses_tls);
  EXPECT_EQ(traits_of(seen).voters, 1);
  seen.membership.members.back().peer_urls = {"https://b:2380"};
  EXPECT_TRUE(traits_of(seen).uses_tls);
  auto& page = seen.members.emplace_back().metrics.emplace();
  EXPECT_TRUE(traits_of(seen).uses_authentication) << "the page does not show it";
  page.auth_revision = 1;
  EXPECT_FALSE(traits_of(seen).uses_authentication);
  page.auth_revision = 5;
  EXPECT_TRUE(traits_of(seen).uses_authentication);
}

TEST(AddingAMember, NeedsFewerVotersInNewReleases) {
  const struct {
    Release release;
    std::size_t voters, needed;
  } table[] = {{{3, 4, 45}, 5, 5}, {{3, 5, 29}, 5, 5}, {{3, 5, 30}, 5, 4}, {{3, 5, 30}, 3, 3},
               {{3, 5, 30}, 4, 3}, {{3, 6, 10}, 5, 5}, {{3, 6, 11}, 5, 4}, {{3, 7, 0}, 7, 5},
               {{3, 7, 0}, 1, 1},  {{3, 6, 11}, 2, 2}};
  for (const auto& [release, voters, needed] : table)
    EXPECT_EQ(voters_needed_to_add(release, voters), needed) << to_string(release);
}

}  // namespace
}  // namespace etcdmon::model
