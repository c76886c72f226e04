#include "cli/target/census.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace etcdmon::cli {
namespace {

// Every member lists m1 to m3, and the learner m4.
startup::Site answer_at(std::string url, std::uint64_t member, std::uint64_t cluster = 7) {
  startup::Site site;
  site.client.url = std::move(url);
  site.client.port = startup::PortState::kAnswers;
  site.client.cluster = ClusterId{cluster};
  site.client.member = MemberId{member};
  for (const std::uint64_t id : {3U, 1U, 2U, 4U})
    site.client.members.push_back({MemberId{id}, fmt::format("m{}", id), {}, {}, id == 4});
  return site;
}

startup::Site refusal_at(std::string url) {
  startup::Site site;
  site.client.url = std::move(url);
  site.client.port = startup::PortState::kRefuses;
  return site;
}

TEST(CountMembers, CountsOnlyListedVotersThatAnswerWithTheirOwnId) {
  const struct {
    const char* name;
    std::vector<startup::Site> sites;
    Words given;
    const char* expected;  ///< a star marks those that answer at a given endpoint
  } table[] = {
      {"all answer",
       {answer_at("a", 1), answer_at("b", 2), answer_at("c", 3), answer_at("d", 4)},
       {"a"},
       "m1=a* m2=b m3=c "},
      {"one is down",
       {answer_at("a", 1), answer_at("b", 2), refusal_at("c")},
       {"a"},
       "m1=a* m2=b m3= "},
      {"an address of no member",
       {refusal_at("x"), answer_at("a", 1)},
       {"x", "a"},
       "m1=a* m2= m3= "},
      {"a second address",
       {answer_at("a", 1), answer_at("localhost", 1)},
       {"localhost"},
       "m1=a* m2= m3= "},
      {"another cluster at a member's address",
       {answer_at("b", 2, 8), answer_at("a", 1)},
       {"a"},
       "m1=a* m2= m3= "},
      {"two clusters are given", {answer_at("a", 1), answer_at("b", 2, 8)}, {"a", "b"}, ""},
      {"none answers", {refusal_at("a")}, {"a"}, ""}};
  for (const auto& [name, sites, given, expected] : table) {
    std::string text;
    for (const auto& member : count_members(sites, given))
      text += fmt::format("{}={}{} ", member.name, member.url, member.is_given ? "*" : "");
    EXPECT_EQ(text, expected) << name;
  }
}

}  // namespace
}  // namespace etcdmon::cli
