#include "auth/accounts.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "auth/api_token.hpp"

namespace etcdmon::auth {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

// The hash of an unknown password.
const std::string kHash =
    "$scrypt$ln=14,r=8,p=1$" + std::string(22, 'A') + "$" + std::string(43, 'A');

TEST(Accounts, PassThroughTheirRecords) {
  const auto hash = PasswordHash::parse(kHash);
  ASSERT_TRUE(hash);
  const auto user =
      parse_user(record_of(User{.name = "ann", .password = *hash, .roles = {"viewer"}}));
  ASSERT_TRUE(user);
  EXPECT_EQ(user->name, "ann");
  EXPECT_EQ(user->password.text(), kHash);
  EXPECT_THAT(user->roles, ElementsAre("viewer"));

  const WallTime ends{std::chrono::seconds(1'000'000)};
  const auto token = parse_api_token(
      record_of(ApiToken{.name = "ci", .hash = "sha256:x", .roles = {"a", "b"}, .expires = ends}));
  ASSERT_TRUE(token);
  EXPECT_EQ(token->hash, "sha256:x");
  EXPECT_THAT(token->roles, ElementsAre("a", "b"));
  EXPECT_EQ(token->expires, ends);
  EXPECT_FALSE(parse_api_token(record_of(ApiToken{.name = "ci", .hash = "sha256:x"}))->expires);
}

TEST(Accounts, ABrokenRecordIsNamed) {
  for (const char* body : {"", "[]", "{}", R"({"password":"plain"})", R"({"password":7})"}) {
    const auto user = parse_user({store::Kind::kUser, "ann", body});
    ASSERT_FALSE(user) << body;
    EXPECT_THAT(user.error().message, HasSubstr("cannot read the user \"ann\""));
  }
  EXPECT_FALSE(parse_api_token({store::Kind::kApiToken, "job", R"({"expires":"soon"})"}));
}

TEST(Accounts, TheSettingsComeFirst) {
  AuthSettings settings;
  settings.users = {{.name = "ann", .password_hash = Secret(kHash), .roles = {"admin"}}};
  settings.roles = {{.name = "prod", .clusters = {"prod-*"}, .actions = {Action::kRead}}};
  const auto hash = *PasswordHash::parse(kHash);
  const auto accounts = accounts_of(
      settings,
      {record_of(User{.name = "ann", .password = hash, .roles = {"viewer"}}),
       record_of(User{.name = "bob", .password = hash, .roles = {"prod"}}),
       record_of(ApiToken{.name = "ci", .hash = hash_api_token("x"), .roles = {"viewer"}})});
  ASSERT_TRUE(accounts) << accounts.error().message;
  EXPECT_THAT(accounts->shadowed, ElementsAre("user ann"));
  const auto& users = accounts->credentials.users;
  EXPECT_THAT(users.find("ann")->roles, ElementsAre("admin"));
  EXPECT_NE(users.find("bob"), nullptr);
  EXPECT_FALSE(accounts->credentials.tokens.empty());
  EXPECT_TRUE(
      accounts->roles->allow({.subject = "bob", .roles = {"prod"}}, Action::kRead, "prod-1"));
}

TEST(AuthSettings, SayWhatIsWrong) {
  AuthSettings settings;
  settings.users = {{.name = "ann", .password_hash = {}, .roles = {"boss"}}};
  settings.roles = {{.name = "viewer"}};
  ASSERT_EQ(settings.check().size(), 1U);
  EXPECT_THAT(settings.check()[0].message, HasSubstr("role viewer already exists"));
  settings.roles.clear();
  EXPECT_EQ(settings.check()[0].key, "users[0].roles");
  settings.users.push_back(settings.users[0]);
  EXPECT_EQ(settings.check()[0].key, "users[1].name");
}

}  // namespace
}  // namespace etcdmon::auth
