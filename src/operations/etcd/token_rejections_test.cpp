#include "etcd/token_rejections.hpp"

#include <gtest/gtest.h>

#include "etcd/detail/paths.hpp"

namespace etcdmon::etcd {
namespace {

struct TokenStory {
  const char* name;
  /// Pairs of a member and what happens there. L: login; R, A: a read is rejected, accepted; S: a
  /// Status call, which does not check the token, succeeds.
  std::string_view steps;
  const char* rejections;
};

TEST(TokenRejections, NeedTwoTokensThatWorkAtTheirIssuer) {
  const TokenStory stories[] = {
      {"other key", "aL cR cL aR aL cR", "c<a"},
      {"one token, several calls", "aL cR cR cR", ""},
      {"Status is no evidence", "aL cR cS aL cS cR", "c<a"},
      {"expiry", "aL cR cL aA bA bR bL cA cR", ""},
      {"expiry between two uses", "aL cR aR aL cR", ""},
      {"the issuer's token expires later", "aL cR aL cR aR aL", "c<a"},
      {"same key again", "aL cR aL cR cA", ""},
  };
  for (const auto& story : stories) {
    TokenRejections rejections;
    for (std::size_t i = 0; i < story.steps.size(); i += 3) {
      const std::string member(1, story.steps[i]);
      const char what = story.steps[i + 1];
      if (what == 'L')
        rejections.on_login(member);
      else
        rejections.on_answer(member, what == 'S' ? path::kStatus : path::kRange, what == 'R');
    }
    std::string found;
    for (const auto& [member, issuer] : rejections.confirmed())
      found.append(member).append("<").append(issuer);
    EXPECT_EQ(found, story.rejections) << story.name;
    EXPECT_EQ(rejections.needs_own_token("c"), !found.empty()) << story.name;
  }
}

}  // namespace
}  // namespace etcdmon::etcd
