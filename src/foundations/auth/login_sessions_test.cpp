#include "auth/login_sessions.hpp"

#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::auth {
namespace {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

Now session_time(Duration since) {
  return {SteadyTime(500s + since), WallTime(1'000'000s + since)};
}

Identity logged_in() {
  return {.subject = "ann", .roles = {"viewer"}, .how = Proof::kPassword, .expires = {}};
}

// The header that a browser sends, with other cookies.
net::Request bringing(const std::string& set_cookie) {
  net::Request request;
  request.headers = {{"Cookie", "a=b; " + set_cookie.substr(0, set_cookie.find(';')) + "; c"}};
  return request;
}

TEST(LoginSessions, KnowABrowserByItsCookie) {
  LoginSessions sessions({.keep = 1h});
  const auto cookie = sessions.open(logged_in(), "", session_time(0s));
  EXPECT_THAT(cookie, AllOf(StartsWith("__Host-etcd-monitor="), HasSubstr("; HttpOnly"),
                            HasSubstr("; SameSite=Lax"), HasSubstr("; Secure"),
                            HasSubstr("; Max-Age=3600"), HasSubstr("; Path=/")));
  EXPECT_EQ(sessions.find(bringing(cookie), session_time(59min))->subject, "ann");
  EXPECT_FALSE(sessions.find(bringing(cookie), session_time(1h)));
  EXPECT_FALSE(sessions.find(bringing("__Host-etcd-monitor=guess"), session_time(0s)));
  EXPECT_FALSE(sessions.find(bringing("etcd-monitor=" + cookie.substr(20)), session_time(0s)));
  EXPECT_FALSE(sessions.find(net::Request(), session_time(0s)));
  EXPECT_NE(sessions.open(logged_in(), "", session_time(0s)), cookie);
}

TEST(LoginSessions, ATestWithoutTlsHasPlainCookies) {
  LoginSessions sessions({.secure = false});
  const auto cookie = sessions.open(logged_in(), "", session_time(0s));
  EXPECT_THAT(cookie, AllOf(StartsWith("etcd-monitor="), Not(HasSubstr("Secure"))));
  EXPECT_TRUE(sessions.find(bringing(cookie), session_time(0s)));
}

TEST(LoginSessions, AUserEndsAllTheirsAndNoOthers) {
  auto bob = logged_in();
  bob.subject = "bob";
  auto of_issuer = logged_in();
  of_issuer.how = Proof::kJwt;
  const auto now = session_time(0s);
  LoginSessions sessions({});
  const auto mine = sessions.open(logged_in(), "hash", now);
  const auto elsewhere = sessions.open(logged_in(), "hash", now);
  const auto other_user = sessions.open(bob, "hash", now);
  const auto one = sessions.open(of_issuer, "https://one", now);
  const auto also_one = sessions.open(of_issuer, "https://one", now);
  const auto two = sessions.open(of_issuer, "https://two", now);
  const auto are_open = [&](std::vector<std::string> cookies) {
    return std::ranges::all_of(cookies, [&](const auto& cookie) {
      return sessions.find(bringing(cookie), now).has_value();
    });
  };
  EXPECT_FALSE(sessions.close_all(net::Request(), of_issuer, now)) << "of which issuer?";
  EXPECT_TRUE(sessions.close_all(bringing(one), of_issuer, now));
  EXPECT_FALSE(sessions.find(bringing(also_one), now));
  EXPECT_TRUE(are_open({mine, elsewhere, other_user, two}));
  EXPECT_TRUE(sessions.close_all(net::Request(), logged_in(), now)) << "with the password";
  EXPECT_FALSE(sessions.find(bringing(mine), now));
  EXPECT_FALSE(sessions.find(bringing(elsewhere), now));
  EXPECT_TRUE(are_open({other_user, two}));
}

TEST(LoginSessions, EndWithTheLogout) {
  LoginSessions sessions({});
  const auto cookie = sessions.open(logged_in(), "", session_time(0s));
  const auto other = sessions.open(logged_in(), "", session_time(0s));
  EXPECT_THAT(sessions.close(bringing(cookie)), HasSubstr("Max-Age=0"));
  EXPECT_FALSE(sessions.find(bringing(cookie), session_time(0s)));
  EXPECT_TRUE(sessions.find(bringing(other), session_time(0s)));
  EXPECT_THAT(sessions.close(net::Request()), HasSubstr("Max-Age=0"));
}

TEST(LoginSessions, TheOldestGoesFirst) {
  LoginSessions sessions({.most = 2});
  const auto first = sessions.open(logged_in(), "", session_time(0s));
  const auto second = sessions.open(logged_in(), "", session_time(0s));
  const auto third = sessions.open(logged_in(), "", session_time(0s));
  EXPECT_FALSE(sessions.find(bringing(first), session_time(0s)));
  EXPECT_TRUE(sessions.find(bringing(second), session_time(0s)));
  EXPECT_TRUE(sessions.find(bringing(third), session_time(0s)));
}

TEST(LoginSessions, FrequentLoginsEndNoOtherUsersSession) {
  LoginSessions sessions({.most = 65});
  auto zoe = logged_in();
  zoe.subject = "zoe";
  const auto hers = sessions.open(zoe, "", session_time(0s));
  const auto first = sessions.open(logged_in(), "", session_time(0s));
  const auto second = sessions.open(logged_in(), "", session_time(0s));
  for (int i = 2; i < 65; ++i) sessions.open(logged_in(), "", session_time(0s));
  EXPECT_EQ(sessions.size(), 65U);
  EXPECT_TRUE(sessions.find(bringing(hers), session_time(0s)));
  EXPECT_FALSE(sessions.find(bringing(first), session_time(0s)));
  EXPECT_TRUE(sessions.find(bringing(second), session_time(0s)));
}

TEST(LoginSessions, AreRevisedWhenPeopleChange) {
  LoginSessions sessions({});
  const auto gone = sessions.open(logged_in(), "old password", session_time(0s));
  const auto stays = sessions.open(logged_in(), "password", session_time(0s));
  sessions.revise([](Identity& who, const std::string& proof) {
    who.roles = {"admin"};
    return proof == "password";
  });
  EXPECT_FALSE(sessions.find(bringing(gone), session_time(0s)));
  EXPECT_EQ(sessions.find(bringing(stays), session_time(0s))->roles,
            std::vector<std::string>{"admin"});
  EXPECT_EQ(sessions.size(), 1U);
}

}  // namespace
}  // namespace etcdmon::auth
