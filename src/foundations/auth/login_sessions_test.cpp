#include "auth/login_sessions.hpp"

#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::auth {
namespace {

using namespace std::chrono_literals;

Now session_time(Duration since) {
  return {SteadyTime(500s + since), WallTime(1'000'000s + since)};
}

Identity logged_in() {
  return {.subject = "ann", .roles = {"viewer"}, .how = Proof::kPassword, .expires = {}};
}

bool are_open(const LoginSessions& sessions, const std::vector<std::string>& digests) {
  return std::ranges::all_of(digests, [&](const std::string& digest) {
    return sessions.find({digest}, session_time(0s)) != nullptr;
  });
}

TEST(LoginSessions, AreFoundByTheirDigestUntilTheyExpire) {
  LoginSessions sessions({.keep = 1h});
  sessions.open("one", logged_in(), "", session_time(0s));
  EXPECT_EQ(sessions.find({"of another monitor", "one"}, session_time(59min))->who.subject, "ann");
  EXPECT_FALSE(sessions.find({"one"}, session_time(1h)));
  EXPECT_FALSE(sessions.find({"guess"}, session_time(0s)));
  EXPECT_FALSE(sessions.find({}, session_time(0s)));
  sessions.open("two", logged_in(), "", session_time(1h));
  EXPECT_EQ(sessions.size(), 1U);
}

constexpr std::string_view kStoredSession =
    R"({"expires_at":1003600000,"how":"password","opened_at":1000000000,"proof":"p","roles":["viewer"],"user":"ann"})";

TEST(LoginSessions, AreStoredInAFixedFormat) {
  LoginSessions sessions({.keep = 1h});
  sessions.open("one", logged_in(), "p", session_time(0s));
  const store::Record record{store::Kind::kMonitor, "sessions/one", std::string(kStoredSession)};
  EXPECT_THAT(sessions.take_changes().records.put, testing::ElementsAre(record));
  EXPECT_TRUE(sessions.take_changes().records.empty());
}

TEST(LoginSessions, ContinueAfterARestartForTheRestOfTheirLifetime) {
  const struct {
    const char* name;
    std::chrono::seconds keep;
    Duration restart;
    Duration left;
    std::string_view body = kStoredSession;
  } table[] = {
      {"unchanged", 1h, 20min, 40min},         {"expired meanwhile", 1h, 1h, 0s},
      {"a longer lifetime", 9h, 20min, 40min}, {"a shorter lifetime", 30min, 20min, 10min},
      {"the clock was set back", 1h, -5h, 1h}, {"damaged", 1h, 0s, 0s, R"({"user":"ann"})"}};
  for (const auto& [name, keep, restart, left, body] : table) {
    LoginSessions sessions({.keep = keep});
    sessions.restore({{store::Kind::kMonitor, "sessions/one", std::string(body)},
                      {store::Kind::kMonitor, "other", ""}},
                     session_time(restart));
    EXPECT_EQ(sessions.find({"one"}, session_time(restart + left - 1s)) != nullptr, left > 0s)
        << name;
    EXPECT_FALSE(sessions.find({"one"}, session_time(restart + left))) << name;
    EXPECT_EQ(sessions.take_changes().records.remove.size(), left > 0s ? 0U : 1U) << name;
  }
}

TEST(LoginSessions, AUserEndsAllTheirsAndNoOthers) {
  auto bob = logged_in();
  bob.subject = "bob";
  auto of_issuer = logged_in();
  of_issuer.how = Proof::kJwt;
  const auto now = session_time(0s);
  LoginSessions sessions({});
  sessions.open("mine", logged_in(), "hash", now);
  sessions.open("elsewhere", logged_in(), "hash", now);
  sessions.open("other user", bob, "hash", now);
  sessions.open("one", of_issuer, "https://one", now);
  sessions.open("also one", of_issuer, "https://one", now);
  sessions.open("two", of_issuer, "https://two", now);
  EXPECT_FALSE(sessions.close_all({}, of_issuer, now)) << "of which issuer?";
  EXPECT_TRUE(sessions.close_all({"one"}, of_issuer, now));
  EXPECT_FALSE(sessions.find({"one", "also one"}, now));
  EXPECT_TRUE(are_open(sessions, {"mine", "elsewhere", "other user", "two"}));
  EXPECT_TRUE(sessions.close_all({}, logged_in(), now)) << "with the password";
  EXPECT_FALSE(sessions.find({"mine", "elsewhere"}, now));
  EXPECT_TRUE(are_open(sessions, {"other user", "two"}));
}

TEST(LoginSessions, EndWithTheLogout) {
  LoginSessions sessions({});
  sessions.open("one", logged_in(), "", session_time(0s));
  sessions.open("other", logged_in(), "", session_time(0s));
  sessions.close({"one"});
  EXPECT_FALSE(are_open(sessions, {"one"}));
  EXPECT_TRUE(are_open(sessions, {"other"}));
  const auto changes = sessions.take_changes();
  EXPECT_THAT(changes.records.remove,
              testing::ElementsAre(testing::Field(&store::RecordKey::key, "sessions/one")));
  EXPECT_THAT(changes.logged_out, testing::ElementsAre("ann"));
}

TEST(LoginSessions, TheOldestGoesFirst) {
  LoginSessions sessions({.most = 2});
  for (const auto* digest : {"first", "second", "third"})
    sessions.open(digest, logged_in(), "", session_time(0s));
  EXPECT_FALSE(are_open(sessions, {"first"}));
  EXPECT_TRUE(are_open(sessions, {"second", "third"}));
}

TEST(LoginSessions, FrequentLoginsEndNoOtherUsersSession) {
  LoginSessions sessions({.most = 65});
  auto zoe = logged_in();
  zoe.subject = "zoe";
  sessions.open("hers", zoe, "", session_time(0s));
  for (int i = 0; i < 65; ++i) sessions.open(std::to_string(i), logged_in(), "", session_time(0s));
  EXPECT_EQ(sessions.size(), 65U);
  EXPECT_FALSE(are_open(sessions, {"0"}));
  EXPECT_TRUE(are_open(sessions, {"hers", "1"}));
}

TEST(LoginSessions, AreRevisedWhenPeopleChange) {
  LoginSessions sessions({});
  sessions.open("gone", logged_in(), "old password", session_time(0s));
  sessions.open("stays", logged_in(), "password", session_time(0s));
  sessions.revise([](Identity& who, const std::string& proof) {
    who.roles = {"admin"};
    return proof == "password";
  });
  EXPECT_FALSE(are_open(sessions, {"gone"}));
  EXPECT_EQ(sessions.find({"stays"}, session_time(0s))->who.roles,
            std::vector<std::string>{"admin"});
  EXPECT_EQ(sessions.size(), 1U);
}

}  // namespace
}  // namespace etcdmon::auth
