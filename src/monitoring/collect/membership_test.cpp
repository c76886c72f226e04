#include "collect/membership.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/url_pattern.hpp"

namespace etcdmon::collect {
namespace {

using testing::ElementsAre;

model::MemberEntry member(std::uint64_t id, std::vector<std::string> urls) {
  return {.id = MemberId{id},
          .name = "m" + std::to_string(id),
          .peer_urls = {},
          .client_urls = std::move(urls)};
}

std::vector<WatchTarget> plan(std::vector<model::MemberEntry> members,
                              const std::vector<KnownEndpoint>& endpoints,
                              bool plain_by_default = true) {
  return plan_targets(etcd::AddressBook(std::move(members)), endpoints, plain_by_default);
}

// An upgraded member lists those that still run etcd 3.5 without client URLs.
TEST(MemberList, MissingNamesAndUrlsComeFromOtherLists) {
  const std::vector known{member(1, {"http://a:2379"}), member(2, {"http://b:2379"})};
  std::vector list{member(1, {}), member(2, {"http://new:2379"}), member(3, {})};
  list[0].name.clear();
  add_missing_attributes(list, known);
  EXPECT_EQ(list[0], known[0]);
  EXPECT_THAT(list[1].client_urls, ElementsAre("http://new:2379"));
  EXPECT_THAT(list[2].client_urls, testing::IsEmpty());
}

TEST(MemberList, OnlyMembersRolesAndPeerUrlsAreCompared) {
  const std::vector list{member(1, {"http://a:2379"}), member(2, {"http://b:2379"})};
  const auto changed = [&](auto change) {
    auto other = list;
    change(other);
    return !same_members(list, other);
  };
  EXPECT_FALSE(changed([](auto& other) { other[0].client_urls = {}, other[0].name.clear(); }));
  EXPECT_TRUE(changed([](auto& other) { other[0].learner = true; }));
  EXPECT_TRUE(changed([](auto& other) { other[0].peer_urls = {"http://a:2380"}; }));
  EXPECT_TRUE(changed([](auto& other) { other.pop_back(); }));
}

// Answers that make the next health check come sooner.
TEST(MemberList, AnswersShowThatItHasChanged) {
  using Facts = model::MemberFacts;
  const SteadyTime confirmed(std::chrono::seconds(100));
  const auto later = confirmed + std::chrono::seconds(1);
  const model::MembershipFacts list{
      .members = {member(1, {}), member(2, {})}, .confirmed_at = confirmed, .cluster_id = {}};
  const auto shows = [&](auto answer, SteadyTime at) {
    Facts facts{.entry = list.members[0]};
    answer(facts);
    if (facts.status) facts.status->sent = at;
    if (facts.metrics) facts.metrics->at = at;
    return contradicts(list, facts);
  };
  const auto promoted = [](Facts& facts) { facts.status.emplace().learner = true; };
  const auto peer = [](std::uint64_t id, std::optional<double> active,
                       std::optional<double> known) {
    return [=](Facts& facts) {
      facts.metrics.emplace().peers = {{.id = MemberId{id}, .active = active, .known = known}};
    };
  };
  EXPECT_FALSE(shows([](Facts& facts) { facts.status.emplace(); }, later));
  EXPECT_TRUE(shows(promoted, later));
  EXPECT_FALSE(shows(promoted, confirmed)) << "the list is newer";
  EXPECT_FALSE(shows(peer(2, 1, {}), later));
  EXPECT_TRUE(shows(peer(3, 1, {}), later)) << "joined";
  EXPECT_TRUE(shows(peer(3, {}, 1), later)) << "added";
  EXPECT_TRUE(shows(peer(2, 0, 0), later)) << "removed";
  EXPECT_FALSE(shows(peer(3, 0, 0), later)) << "removed before";
}

TEST(MemberList, AnAnswerOfAnUnlistedMemberIsNoticed) {
  const model::MembershipFacts list{
      .members = {member(1, {})}, .confirmed_at = {}, .cluster_id = ClusterId{7}};
  model::MemberFacts facts{.entry = list.members[0]};
  facts.answered_cluster = ClusterId{7};
  EXPECT_FALSE(finds_new_member(list, facts));
  facts.answered_by = MemberId{2};
  EXPECT_TRUE(finds_new_member(list, facts)) << "at the address of another member";
  facts.answered_cluster = ClusterId{8};
  EXPECT_FALSE(finds_new_member(list, facts)) << "of another cluster";
  model::MemberFacts endpoint;
  endpoint.status.emplace().cluster_id = ClusterId{7};
  endpoint.status->member_id = MemberId{2};
  EXPECT_TRUE(finds_new_member(list, endpoint));
}

TEST(PlanTargets, BeforeTheFirstListEveryEndpointIsATarget) {
  const auto targets = plan({}, {{"a:2379", {}}, {"b:2379", {}}});
  ASSERT_EQ(targets.size(), 2U);
  EXPECT_TRUE(targets[0].entry.id.none());
  EXPECT_THAT(targets[1].urls, ElementsAre("b:2379"));
}

TEST(PlanTargets, OneEndpointLeadsToAllMembers) {
  const auto targets =
      plan({member(1, {"http://10.0.0.1:2379"}), member(2, {"http://10.0.0.2:2379"})},
           {{"localhost:12379", MemberId{1}}});
  ASSERT_EQ(targets.size(), 2U);
  EXPECT_THAT(targets[0].urls, ElementsAre("localhost:12379", "http://10.0.0.1:2379"));
  EXPECT_THAT(targets[1].urls, ElementsAre("http://10.0.0.2:2379"));
}

TEST(PlanTargets, ADeadEndpointThatAMemberAdvertisesIsThatMember) {
  const auto targets = plan({member(1, {"http://10.0.0.1:2379"})}, {{"10.0.0.1:2379", {}}});
  ASSERT_EQ(targets.size(), 1U);
  EXPECT_THAT(targets[0].urls, ElementsAre("10.0.0.1:2379"));
}

TEST(PlanTargets, AnEndpointWithAnotherSchemeBelongsToNoMember) {
  const auto targets = plan({member(1, {"https://10.0.0.1:2379"})}, {{"http://10.0.0.1:2379", {}}});
  ASSERT_EQ(targets.size(), 2U);
  EXPECT_THAT(targets[0].urls, ElementsAre("https://10.0.0.1:2379"));
  EXPECT_TRUE(targets[1].entry.id.none());
}

// With certificates, endpoints without a scheme use TLS. Members that have none yet say so.
TEST(PlanTargets, AnEndpointWithoutASchemeTakesThatOfItsMember) {
  const std::vector list{member(1, {"http://a:2379"}), member(2, {"https://b:2379"})};
  const auto urls_of = [&](std::optional<MemberId> answered, bool plain_by_default) {
    const auto targets = plan(list, {{"a:2379", answered}, {"b:2379", {}}}, plain_by_default);
    EXPECT_EQ(targets.size(), 2U);
    return std::pair(targets[0].urls, targets[1].urls);
  };
  using Urls = std::vector<std::string>;
  EXPECT_EQ(urls_of({}, false), std::pair(Urls({"http://a:2379", "a:2379"}), Urls({"b:2379"})));
  EXPECT_EQ(urls_of({}, true), std::pair(Urls({"a:2379"}), Urls({"https://b:2379", "b:2379"})));
  EXPECT_EQ(urls_of(MemberId{1}, false).first, Urls({"a:2379", "http://a:2379"}))
      << "a proxy with TLS answers there";
}

TEST(PlanTargets, AMemberThatAdvertisesLocalhostIsTriedAtItsPeerHost) {
  struct Case {
    const char* client_url;
    const char* peer_url;
    std::vector<std::string> urls;
  };
  for (const auto& [client_url, peer_url, urls] : std::vector<Case>{
           {"http://localhost:2379",
            "http://10.0.0.2:2380",
            {"http://10.0.0.2:2379", "http://localhost:2379"}},
           {"https://0.0.0.0:4001",
            "https://[fd00::2]:2380",
            {"https://[fd00::2]:4001", "https://0.0.0.0:4001"}},
           {"http://localhost:2379", "http://127.0.0.1:2380", {"http://localhost:2379"}},
           {"http://10.0.0.2:2379", "http://10.9.0.2:2380", {"http://10.0.0.2:2379"}}}) {
    auto listed = member(2, {client_url});
    listed.peer_urls = {peer_url};
    EXPECT_EQ(plan({listed}, {}).front().urls, urls);
  }
}

TEST(PlanTargets, TwoEndpointsOfOneMemberAreOneTarget) {
  const auto targets =
      plan({member(1, {"http://a:2379"})}, {{"a:2379", MemberId{1}}, {"b:2379", MemberId{1}}});
  ASSERT_EQ(targets.size(), 1U);
  EXPECT_THAT(targets[0].urls, ElementsAre("a:2379", "b:2379"));
}

TEST(PlanTargets, TheEndpointOfARemovedMemberStaysATarget) {
  const auto targets =
      plan({member(1, {"http://a:2379"})}, {{"a:2379", MemberId{1}}, {"c:2379", MemberId{3}}});
  ASSERT_EQ(targets.size(), 2U);
  EXPECT_TRUE(targets[1].entry.id.none());
  EXPECT_THAT(targets[1].urls, ElementsAre("c:2379"));
}

TEST(PlanTargets, AServiceOnlyDiscoversOnceAMemberHasAnsweredAtItsOwnAddress) {
  for (const bool is_advertised : {true, false}) {
    std::vector list{member(1, {"http://a:2379"}), member(2, {"http://b:2379"})};
    for (auto& each : list)
      if (is_advertised) each.client_urls.push_back("http://service:2379");
    etcd::AddressBook book(list);
    const std::vector<KnownEndpoint> endpoints{{"service:2379", MemberId{1}}};
    auto targets = plan_targets(book, endpoints);
    ASSERT_EQ(targets.size(), 2U);
    EXPECT_THAT(targets[0].urls, ElementsAre("service:2379", "http://a:2379"));
    EXPECT_THAT(targets[1].urls, ElementsAre("http://b:2379"));

    book.add_answer("http://a:2379", MemberId{1});
    targets = plan_targets(book, endpoints);
    ASSERT_EQ(targets.size(), 3U);
    EXPECT_THAT(targets[0].urls, ElementsAre("http://a:2379"));
    EXPECT_TRUE(targets[2].only_discovers);
  }
}

TEST(PlanTargets, AnotherClusterAtLocalhostIsNotAsked) {
  auto listed = member(2, {"http://localhost:2379"});
  listed.peer_urls = {"http://b:2380"};
  etcd::AddressBook book({listed});
  book.add_foreign_answer("localhost:2379");
  EXPECT_THAT(plan_targets(book, {}).front().urls, ElementsAre("http://b:2379"));
}

TEST(ForeignAddress, IsNoFallbackForAPublishedPort) {
  auto listed = member(2, {"http://localhost:2379"});
  listed.peer_urls = {"http://localhost:2380"};
  etcd::AddressBook book({listed});
  book.add_foreign_answer("localhost:2379");
  EXPECT_THAT(plan_targets(book, {{"localhost:12379", MemberId{2}}}).front().urls,
              ElementsAre("localhost:12379"));
}

TEST(BalancerOfRequests, IsNeverTheAddressOfAMember) {
  etcd::AddressBook book({member(1, {"http://a:2379"}), member(2, {"http://b:2379"})});
  book.add_answer("ingress:443", MemberId{1});
  book.add_answer("ingress:443", MemberId{2});
  EXPECT_THAT(plan_targets(book, {{"ingress:443", MemberId{1}, false}}).front().urls,
              ElementsAre("ingress:443", "http://a:2379"));
  const std::vector<KnownEndpoint> ingress{{"ingress:443", MemberId{1}, true}};
  const auto targets = plan_targets(book, ingress);
  ASSERT_EQ(targets.size(), 3U);
  EXPECT_THAT(targets.front().urls, ElementsAre("http://a:2379"));
  EXPECT_FALSE(targets.back().only_discovers) << "nothing else responds";
  book.add_answer("http://b:2379", MemberId{2});
  EXPECT_TRUE(plan_targets(book, ingress).back().only_discovers);
}

TEST(MajorityList, NeedsMoreThanHalfOfItsVoters) {
  using List = std::vector<model::MemberEntry>;
  const auto three =
      std::make_shared<const List>(List{member(1, {}), member(2, {}), member(3, {})});
  auto more = *three;
  more.push_back(member(4, {}));
  more.back().learner = true;
  const auto four = std::make_shared<const List>(std::move(more));
  EXPECT_EQ(majority_list({}), nullptr);
  EXPECT_EQ(majority_list({three}), nullptr);
  EXPECT_EQ(majority_list({three, four}), nullptr);
  EXPECT_EQ(majority_list({three, four, four}), four) << "learners have no vote";
}

TEST(ChangedList, NeedsMostOfTheVotersBeforeTheChange) {
  using List = std::vector<model::MemberEntry>;
  const List known{member(1, {}), member(2, {}), member(3, {})};
  auto more = known;
  more.push_back(member(4, {}));
  const auto before = std::make_shared<const List>(known);
  const auto after = std::make_shared<const List>(more);
  const auto read = [](std::uint64_t id, const model::MemberListPtr& list, int second) {
    model::MemberFacts facts;
    facts.entry.id = MemberId{id};
    facts.local_members = list;
    facts.local_members_at = SteadyTime(std::chrono::seconds(second));
    return facts;
  };
  const auto since = SteadyTime(std::chrono::seconds(10));
  const std::vector all{read(1, after, 11), read(2, after, 12), read(3, before, 13),
                        read(4, after, 14), read(2, after, 9)};
  const auto found = [&](const std::vector<std::size_t>& answers) {
    std::vector<const model::MemberFacts*> watched;
    for (const auto i : answers) watched.push_back(&all[i]);
    return changed_list(known, watched, since);
  };
  EXPECT_EQ(found({0, 1}), after);
  EXPECT_EQ(found({0, 2}), nullptr) << "one of three voters";
  EXPECT_EQ(found({0, 3}), nullptr) << "a new member had no vote before";
  EXPECT_EQ(found({0, 4}), nullptr) << "an old answer";
  EXPECT_EQ(changed_list(more, {all.data(), &all[1], &all[3]}, since), nullptr) << "known already";
}

TEST(FillUrlPattern, Table) {
  struct Case {
    const char* pattern;
    const char* want;
  };
  const net::Endpoint v4{true, "10.0.0.1", 2379, true};
  for (const auto& [pattern, want] :
       {Case{"http://{host}:2381/metrics", "http://10.0.0.1:2381/metrics"},
        Case{"{host}:2381", "http://10.0.0.1:2381/metrics"},
        Case{"https://proxy/{name}/{id}/{port}", "https://proxy/infra1/ab/2379"}}) {
    EXPECT_EQ(fill_url_pattern(pattern, v4, "infra1", MemberId{0xab}, "/metrics"), want);
  }
  const net::Endpoint v6{false, "fd00::1", 2379, true};
  EXPECT_EQ(fill_url_pattern("{host}:9100", v6, "x", MemberId{1}, "/metrics"),
            "http://[fd00::1]:9100/metrics");
}

TEST(MemberList, SaysWhereASecondClusterMayAnswer) {
  const auto unstarted = [](const std::string& peer) {
    return model::MemberEntry{.id = MemberId{9}, .peer_urls = {peer}};
  };
  const auto answering = [](std::uint64_t id, std::uint64_t cluster) {
    model::MemberFacts facts{.endpoint = "https://x:2379", .pulse = model::ProbeOutcome{}};
    facts.status = model::StatusSample{.cluster_id = ClusterId{cluster}, .member_id = MemberId{id}};
    return facts;
  };
  const auto first = member(1, {"https://a:2379"});
  const struct {
    const char* name;
    std::vector<model::MemberEntry> members;
    model::MemberFacts watched;
    std::vector<std::string> urls;
  } table[] = {
      {"a listed member", {first}, answering(1, 7), {}},
      {"another cluster id", {first}, answering(5, 8), {}},
      {"an unlisted member", {first}, answering(5, 7), {"https://x:2379"}},
      {"one that has not joined", {first, unstarted("https://c:2380")}, {}, {"https://c:2379"}},
      {"its host is known twice",
       {first, unstarted("https://x:2380")},
       answering(5, 7),
       {"https://x:2379"}},
      {"on the host of another", {first, unstarted("https://a:2480")}, {}, {}},
      {"no common port",
       {first, member(2, {"https://b:4001"}), unstarted("https://c:2380")},
       {},
       {}}};
  for (const auto& [name, members, watched, urls] : table)
    EXPECT_EQ(unlisted_addresses({.members = members, .cluster_id = ClusterId{7}}, {&watched}),
              urls)
        << name;
}

}  // namespace
}  // namespace etcdmon::collect
