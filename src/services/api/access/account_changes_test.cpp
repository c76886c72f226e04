#include "api/access/account_changes.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "api/access/audit_action.hpp"

namespace etcdmon::api {
namespace {

TEST(AccountChanges, HaveOneEntryForEachDifference) {
  auth::AuthSettings before;
  before.users = {{"ann", Secret("a"), {"viewer"}},
                  {"ben", Secret("b"), {"viewer", "shop"}},
                  {"eve", Secret("e"), {"admin"}}};
  before.tokens = {{"ci", "1", {"viewer"}}};
  before.roles = {{.name = "shop"}, {.name = "old"}};
  EXPECT_THAT(account_changes(before, before), testing::IsEmpty());
  auth::AuthSettings after;
  after.users = {{"ann", Secret("a"), {"admin"}},
                 {"ben", Secret("new"), {"shop", "viewer"}},
                 {"zoe", Secret("z"), {"operator"}}};
  after.tokens = {{"ci", "2", {}}};
  after.roles = {{.name = "shop", .clusters = {"shop"}}, {.name = "new"}};
  std::vector<std::string> texts;
  for (const auto& entry : account_changes(before, after)) texts.push_back(action_of(entry).text);
  EXPECT_THAT(texts, testing::ElementsAre("changed the roles of ann from viewer to admin",
                                          "changed the password of ben",
                                          "added the user zoe as operator", "removed the user eve",
                                          "changed the roles of the token ci from viewer to none",
                                          "replaced the token ci",
                                          "changed the permissions of the role shop",
                                          "added the role new", "removed the role old"));
}

}  // namespace
}  // namespace etcdmon::api
