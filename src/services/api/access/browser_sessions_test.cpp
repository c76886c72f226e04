#include "api/access/browser_sessions.hpp"

#include <map>
#include <memory>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "api/access/access_control.hpp"
#include "api/testing/answer.hpp"
#include "api/testing/views.hpp"

namespace etcdmon::api {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

// The sessions of a monitor, whose records outlast a restart.
class SessionKeeper {
 public:
  SessionKeeper() { restart(); }

  void restart(AccessControl::Options options = {}) {
    access_.reset();
    store_.emplace(
        StoredSessions::Parts{.clock = clock_,
                              .save = [this](const store::Change& change) { save(change); },
                              .saved = [this] { return saved(); },
                              .on_logout = [](const std::string&) {}},
        auth::LoginSessions::Options{});
    std::vector<store::Record> stored;
    for (const auto& [key, body] : records) stored.push_back({store::Kind::kMonitor, key, body});
    store_->restore(stored);
    access_.emplace(AccessControl::Parts{.router = router_,
                                         .clock = clock_,
                                         .registry = registry_,
                                         .sessions = *store_,
                                         .logger = {},
                                         .record = {},
                                         .saved = {}});
    options.policy.requires_credential = false;
    access_->enable(std::move(options), {}, std::make_shared<const auth::Roles>());
  }

  /// Returns the value of `Set-Cookie`.
  std::string log_in(const net::Request& request = {}) {
    const auto who = auth::local_identity(auth::Proof::kLink);
    const auto proof = access_->authenticator()->proof_of(who, "");
    return run(access_->sessions().open(request, who, proof));
  }
  bool knows(const std::string& set_cookie, const std::string& host = "monitor.example") {
    auto request = bringing(set_cookie);
    request.headers.push_back({"Host", host});
    return run(access_->sessions().find(request)).has_value();
  }
  BrowserSessions::Logout log_out(const std::string& set_cookie) {
    return run(access_->sessions().close(bringing(set_cookie), std::nullopt));
  }

  std::map<std::string, std::string> records;
  bool disk_is_full = false;

 private:
  static net::Request bringing(const std::string& set_cookie) {
    net::Request request;
    request.headers = {{"Cookie", "a=b; " + set_cookie.substr(0, set_cookie.find(';')) + "; c"}};
    return request;
  }
  void save(const store::Change& change) {
    if (disk_is_full) return;
    for (const auto& record : change.put) records[record.key] = record.body;
    for (const auto& record : change.remove) records.erase(record.key);
  }
  Task<Result<void>> saved() const {
    if (disk_is_full) co_return Error{ErrorCode::kUnavailable, "the disk is full"};
    co_return Result<void>();
  }
  template <class T>
  static T run(Task<Result<T>> task) {
    return async::test::run(test::test_loop(), std::move(task)).value();
  }

  SystemClock clock_;
  test::FakeViews views_;
  HttpRouter router_{views_};
  metrics::Registry registry_;
  std::optional<StoredSessions> store_;
  std::optional<AccessControl> access_;
};

std::string cookie_name_in(const std::string& set_cookie) {
  return set_cookie.substr(0, set_cookie.find('='));
}

TEST(BrowserSessions, KnowABrowserByItsCookie) {
  SessionKeeper monitor;
  const auto cookie = monitor.log_in();
  EXPECT_THAT(cookie, AllOf(StartsWith("__Host-etcd-monitor-session-"), HasSubstr("; HttpOnly"),
                            HasSubstr("; SameSite=Lax"), HasSubstr("; Secure"),
                            HasSubstr("; Max-Age=43200"), HasSubstr("; Path=/")));
  EXPECT_TRUE(monitor.knows(cookie));
  EXPECT_FALSE(monitor.knows(cookie_name_in(cookie) + "=guess"));
  EXPECT_FALSE(monitor.knows(cookie.substr(std::string_view("__Host-").size())));
  EXPECT_FALSE(monitor.knows(""));
  EXPECT_NE(monitor.log_in(), cookie);
  const auto value = cookie.substr(cookie.find('=') + 1, 20);
  for (const auto& [key, body] : monitor.records) EXPECT_THAT(key + body, Not(HasSubstr(value)));
}

TEST(BrowserSessions, HavePlainCookiesWithoutTls) {
  SessionKeeper monitor;
  monitor.restart({.sessions = {.secure = false}});
  const auto cookie = monitor.log_in();
  EXPECT_THAT(cookie, AllOf(StartsWith("etcd-monitor-session-"), Not(HasSubstr("Secure"))));
  EXPECT_TRUE(monitor.knows(cookie));
}

TEST(BrowserSessions, HavePlainCookiesOnlyAtAForwardedPort) {
  const struct {
    std::vector<net::HttpField> headers;
    bool is_secure;
  } table[] = {
      {{{"Host", "localhost:8080"}, {"Origin", "http://localhost:8080"}}, false},
      {{{"Host", "127.0.0.1:9"}, {"Origin", "http://127.0.0.1:9"}}, false},
      {{{"Host", "[::1]:9"}, {"Origin", "http://[::1]:9"}}, false},
      {{{"Host", "127.0.0.1:8080"}, {"Origin", "https://monitor.example"}}, true},
      {{{"Host", "127.0.0.1:8080"}, {"Origin", "https://localhost"}}, true},
      {{{"Host", "127.0.0.1:8080"}}, true},
      {{{"Host", "monitor.example"}, {"Origin", "http://localhost"}}, true},
      {{{"Host", "localhost"}, {"Origin", "http://localhost"}, {"X-Forwarded-For", "a"}}, true}};
  SessionKeeper monitor;
  for (const auto& [headers, is_secure] : table) {
    net::Request request;
    request.headers = headers;
    const auto cookie = monitor.log_in(request);
    EXPECT_EQ(cookie.ends_with("; Secure"), is_secure) << headers.back().value;
    EXPECT_EQ(monitor.knows(cookie), is_secure) << headers.back().value;
    EXPECT_TRUE(monitor.knows(cookie, "localhost:8080"));
  }
}

TEST(BrowserSessions, KeepTheirNameAndTheirLogoutsAcrossARestart) {
  SessionKeeper monitor;
  const auto kept = monitor.log_in();
  const auto ended = monitor.log_in();
  EXPECT_THAT(monitor.log_out(ended).set_cookie,
              StartsWith(cookie_name_in(ended) + "=; Path=/; Max-Age=0"));
  monitor.restart();
  EXPECT_TRUE(monitor.knows(kept));
  EXPECT_FALSE(monitor.knows(ended));
  EXPECT_EQ(cookie_name_in(monitor.log_in()), cookie_name_in(kept));
  EXPECT_NE(cookie_name_in(SessionKeeper().log_in()), cookie_name_in(kept));
}

TEST(BrowserSessions, ACookieFromPlainHttpDoesNotGainPermissions) {
  const AccessControl::Options plain{.sessions = {.secure = false}};
  const std::pair<const char*, AccessControl::Options> table[] = {
      {"__Host-", {.sessions = {.secure = true}}},
      {"", {.policy = {.trusts_plain_http = true}, .sessions = {.secure = false}}}};
  for (const auto& [prefix, options] : table) {
    SessionKeeper monitor;
    monitor.restart(plain);
    const auto cookie = monitor.log_in();
    monitor.restart(options);
    EXPECT_FALSE(monitor.knows(prefix + cookie));
    monitor.restart(plain);
    EXPECT_FALSE(monitor.knows(cookie));
  }
}

TEST(BrowserSessions, WorkWhileTheDiskIsFull) {
  SessionKeeper monitor;
  monitor.disk_is_full = true;
  const auto cookie = monitor.log_in();
  EXPECT_TRUE(monitor.knows(cookie));
  EXPECT_EQ(monitor.log_out(cookie).unsaved, "the disk is full");
  EXPECT_FALSE(monitor.knows(cookie));
}

}  // namespace
}  // namespace etcdmon::api
