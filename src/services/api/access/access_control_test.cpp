#include "api/access/access_control.hpp"

#include <array>
#include <map>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "api/access/audit_action.hpp"
#include "api/http/request_origin.hpp"
#include "api/testing/answer.hpp"
#include "api/testing/views.hpp"
#include "base/base64.hpp"

namespace etcdmon::api {
namespace {

using auth::Action;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr std::string_view kSecret = "correct horse battery";

struct StoppedClock final : Clock {
  Now now() const override { return at; }
  Now at = test::now();
};

const auth::PasswordHash& password() {
  static const auto kHash = *auth::hash_password(Secret(std::string(kSecret)),
                                                 {.log2_n = 14, .block_size = 8, .passes = 1});
  return kHash;
}

// One route for each scope of Access. The response is the name of the caller.
class AccessControlTest : public testing::Test {
 protected:
  AccessControlTest() {
    source_.set("prod", nullptr);
    source_.set("test", nullptr);
    const auto add = [this](const char* method, const char* path, Access access) {
      router_.add({method, path, access, ""}, [](const net::Request&, const PathParameters&,
                                                 const Caller& caller) {
        net::Response response;
        response.body = caller.identity() ? caller.identity()->subject : "unauthenticated";
        return answered(std::move(response));
      });
    };
    add("GET", "/open", Access::open());
    add("GET", "/one", Access::cluster(Action::kRead));
    add("GET", "/part", Access::cluster(Action::kRead).with_public_part());
    add("GET", "/some", Access::any_cluster(Action::kRead));
    add("GET", "/all", Access::monitor(Action::kRead));
    add("POST", "/read", Access::any_cluster(Action::kRead));
    add("POST", "/one", Access::cluster(Action::kOperate));
    add("POST", "/some", Access::any_cluster(Action::kAlert));
    add("POST", "/all", Access::monitor(Action::kAdmin));
    add("GET", "/keys", Access::cluster(Action::kKeys));
  }

  void lock(AccessControl::Options options = {}) {
    auth::Credentials credentials;
    std::vector<auth::ApiToken> tokens;
    for (const char* role : {"viewer", "operator", "admin", "prod", "none"}) {
      auto token = auth::make_api_token();
      tokens.push_back(
          {.name = role, .hash = auth::hash_api_token(token.reveal()), .roles = {role}});
      tokens_[role] = token.reveal();
    }
    credentials.tokens = *auth::ApiTokens::make(std::move(tokens));
    credentials.users =
        *auth::Users::make({{.name = "ann", .password = password(), .roles = {"admin"}}});
    auto roles = auth::Roles::with(
        {{.name = "prod",
          .grants = {{.clusters = {"prod"}, .actions = {Action::kRead, Action::kOperate}}}}});
    access_.enable(std::move(options), std::move(credentials),
                   std::make_shared<const auth::Roles>(*std::move(roles)));
  }

  // As without `api.auth.enabled`.
  void open(std::string anonymous_role = {}, bool trusts_plain_http = false) {
    lock({.policy = {.requires_credential = false,
                     .anonymous_role = std::move(anonymous_role),
                     .trusts_plain_http = trusts_plain_http,
                     .external_url = "https://monitor.example/etcd"}});
  }

  net::Response ask(std::string method, const std::string& target,
                    std::vector<net::HttpField> headers = {}) {
    auto request = test::request_to(std::move(method), target);
    request.headers = std::move(headers);
    request.remote = "10.0.0.1:1";
    request.loopback = loopback_;
    return test::answer_of(access_.handle(request));
  }
  std::vector<net::HttpField> as(const std::string& role) {
    return {{"Authorization", "Bearer " + tokens_.at(role)}};
  }
  static net::HttpField basic(std::string_view user, std::string_view secret) {
    const auto pair = std::string(user) + ":" + std::string(secret);
    return {"Authorization", "Basic " + encode_base64(pair, Base64::kPadded)};
  }

  test::FakeViews source_;
  metrics::Registry registry_;
  StoppedClock clock_;
  HttpRouter router_{source_};
  std::vector<store::AuditEntry> audit_;
  std::map<std::string, std::string> tokens_;
  bool loopback_ = false;
  bool disk_is_full_ = false;
  StoredSessions sessions_{{.clock = clock_,
                            .save = [](const store::Change&) {},
                            .saved = [this] { return save(); },
                            .on_logout = [](const std::string&) {}},
                           {}};
  AccessControl access_{
      {.router = router_,
       .clock = clock_,
       .registry = registry_,
       .sessions = sessions_,
       .logger = {},
       .record = [this](store::AuditEntry entry) { audit_.push_back(std::move(entry)); },
       .saved = [this]() -> Task<Result<void>> { return save(); }}};

 private:
  Task<Result<void>> save() {
    if (disk_is_full_) co_return Error{ErrorCode::kUnavailable, "the disk is full"};
    co_return Result<void>();
  }
};

TEST_F(AccessControlTest, GivesEveryoneTheAnonymousRole) {
  open("admin");
  EXPECT_EQ(ask("GET", "/all").body, "unauthenticated");
  EXPECT_THAT(audit_, IsEmpty());
  EXPECT_EQ(ask("POST", "/all").status, 200);
  ASSERT_EQ(audit_.size(), 1U);
  EXPECT_EQ(audit_[0], (store::AuditEntry{.at = clock_.at.wall,
                                          .remote = "10.0.0.1:1",
                                          .what = "POST",
                                          .target = "/all",
                                          .status = 200}));
  EXPECT_EQ(ask("POST", "/nothing").status, 404);
  EXPECT_EQ(ask("PUT", "/one").status, 405);
  EXPECT_EQ(audit_.size(), 1U) << "no handler ran";
}

TEST_F(AccessControlTest, GivesOnlyThePublicPartToAnyAddress) {
  open();
  for (const bool loopback : {false, true}) {
    loopback_ = loopback;
    const std::vector<net::HttpField> local{{"Host", "localhost:8080"}};
    EXPECT_EQ(ask("GET", "/open", local).status, 200);
    EXPECT_EQ(ask("GET", "/part", local).status, 200);
    for (const auto* const path : {"/one", "/some", "/all", "/keys"})
      EXPECT_EQ(ask("GET", path, local).status, 401) << path;
    for (const auto* const path : {"/read", "/one", "/some", "/all"})
      EXPECT_EQ(ask("POST", path, local).status, 401) << path;
  }
  EXPECT_THAT(ask("GET", "/all").body, testing::HasSubstr("`etcd-monitor api PATH`"));
  EXPECT_EQ(ask("GET", "/part", {basic("ann", kSecret)}).body, "unauthenticated")
      << "the password is that of a proxy";
  EXPECT_EQ(ask("GET", "/part", {{"Authorization", "Bearer etcdmon_revoked"}}).status, 401);
}

TEST_F(AccessControlTest, IsClosedUntilItIsEnabled) {
  EXPECT_EQ(ask("GET", "/open").status, 200);
  EXPECT_EQ(ask("GET", "/part").status, 503);
  EXPECT_EQ(ask("POST", "/all").status, 503);
}

TEST_F(AccessControlTest, IgnoresTheAnonymousRoleIfCredentialsAreRequired) {
  lock({.policy = {.anonymous_role = "admin"}});
  EXPECT_EQ(ask("GET", "/part").status, 401);
  EXPECT_EQ(
      ask("POST", "/all", {{"Authorization", "Bearer " + access_.local().token().reveal()}}).body,
      "local");
}

TEST_F(AccessControlTest, LetsTokensOnlyReadOverPlainHttpFromOtherAddresses) {
  open();
  EXPECT_EQ(ask("GET", "/all", as("admin")).status, 200);
  EXPECT_EQ(ask("GET", "/keys", as("admin")).status, 403);
  EXPECT_THAT(ask("POST", "/all", as("admin")).body, testing::HasSubstr("plain HTTP"));
  EXPECT_EQ(
      ask("POST", "/all", {{"Authorization", "Bearer " + access_.local().token().reveal()}}).status,
      200);
  auto encrypted = test::request_to("POST", "/all");
  encrypted.headers = as("admin");
  encrypted.tls = true;
  EXPECT_EQ(test::answer_of(access_.handle(encrypted)).status, 200);
  loopback_ = true;
  EXPECT_EQ(ask("POST", "/all", as("admin")).status, 200);
  EXPECT_EQ(ask("POST", "/all", as("viewer")).status, 403);
}

TEST_F(AccessControlTest, TrustsPlainHttpBehindAProxyThatTerminatesTls) {
  open({}, true);
  EXPECT_EQ(ask("POST", "/all", as("admin")).status, 200);
}

TEST_F(AccessControlTest, KeepsTheAnonymousRoleFromPagesOfOtherSites) {
  open("admin");
  const struct {
    std::vector<net::HttpField> headers;
    int status;  // of what takes more than the right to read
  } table[] = {
      {{{"Host", "localhost:8080"}}, 200},
      {{{"Host", "localhost:8080"}, {"Origin", "http://localhost:8080"}}, 200},
      {{{"Host", "localhost:8080"}, {"Origin", "http://evil.example"}}, 403},
      {{{"Host", "monitor.example"}}, 200},
      {{{"Host", "evil.example"}, {"Origin", "http://evil.example"}}, 403},
      {{{"X-Forwarded-For", "10.0.0.7"}}, 200},
  };
  for (const auto& [headers, status] : table) {
    SCOPED_TRACE(headers.back().value);
    EXPECT_EQ(ask("GET", "/one", headers).status, 200);
    EXPECT_EQ(ask("POST", "/read", headers).status, 200);
    EXPECT_EQ(ask("GET", "/keys", headers).status, status);
    EXPECT_EQ(ask("POST", "/some", headers).status, status);
    EXPECT_EQ(audit_.back().status, status);
  }
  EXPECT_EQ(audit_.size(), std::size(table) + 1) << "the refused read is recorded once";
}

TEST(Caller, TakesTheAuthorFromACredentialThatNamesOne) {
  const auto roles = std::make_shared<const auth::Roles>();
  EXPECT_EQ(Caller::anonymous("admin", roles).author("ann"), "ann");
  EXPECT_EQ(Caller(auth::local_identity(auth::Proof::kLocalToken), roles).author("ann"), "ann");
  EXPECT_EQ(Caller(auth::local_identity(auth::Proof::kLink), roles).author("ann"), "ann");
  const auth::Identity zoe{.subject = "zoe", .roles = {}, .expires = {}};
  EXPECT_EQ(Caller(zoe, roles).author("ann"), "zoe");
}

TEST_F(AccessControlTest, ConfirmsAChangeOnlyIfItIsSaved) {
  router_.add({"POST", "/login", Access::open(), "", HttpRouter::Changes::kNothingSaved},
              [](const net::Request&, const PathParameters&) { return answered({}); });
  open("admin");
  for (const bool is_full : {false, true}) {
    disk_is_full_ = is_full;
    EXPECT_EQ(ask("GET", "/all").status, 200);
    EXPECT_EQ(ask("POST", "/login").status, 200);
    for (const auto* const path : {"/one?cluster=prod", "/some", "/all"})
      EXPECT_EQ(ask("POST", path).status, is_full ? 503 : 200) << path;
  }
  EXPECT_THAT(ask("POST", "/all").body, testing::HasSubstr("has not been saved"));
  EXPECT_THAT(ask("POST", "/all").body, testing::HasSubstr("the disk is full"));
  EXPECT_EQ(audit_.back().status, 503);
}

TEST(KnownHost, IsAnAddressOrLocalhost) {
  const std::pair<const char*, bool> table[] = {
      {"localhost", true},
      {"localhost:8080", true},
      {"127.0.0.1", true},
      {"127.1.2.3:8080", true},
      {"[::1]", true},
      {"[::1]:8080", true},
      {"evil.example:8080", false},
      {"127.0.0.1.evil.example", false},
      {"localhost.evil.io", false},
      {"[::1].evil.example", false},
      {"10.0.0.1:8080", true},
      {"", false},
  };
  net::Request request;
  EXPECT_TRUE(has_known_host(request, "")) << "no Host";
  for (const auto& [host, may] : table) {
    request.headers = {{"Host", host}};
    EXPECT_EQ(has_known_host(request, ""), may) << host;
  }
}

TEST_F(AccessControlTest, ChecksThePermissionsOfTheRoles) {
  lock();
  struct Row {
    const char* method;
    const char* target;
    std::array<int, 6> statuses;  // unauthenticated, viewer, operator, admin, prod, none
  };
  const Row table[] = {
      {"GET", "/open", {200, 200, 200, 200, 200, 200}},
      {"GET", "/part?cluster=test", {401, 200, 200, 200, 403, 403}},
      {"GET", "/one?cluster=prod", {401, 200, 200, 200, 200, 403}},
      {"GET", "/one?cluster=test", {401, 200, 200, 200, 403, 403}},
      {"GET", "/one?cluster=x", {401, 200, 200, 200, 403, 403}},
      {"GET", "/one?cluster=", {401, 200, 200, 200, 403, 403}},
      {"GET", "/one", {401, 200, 200, 200, 200, 403}},
      {"HEAD", "/one?cluster=test", {401, 200, 200, 200, 403, 403}},
      {"GET", "/some", {401, 200, 200, 200, 200, 403}},
      {"GET", "/all", {401, 200, 200, 200, 403, 403}},
      {"POST", "/one?cluster=prod", {401, 403, 200, 200, 200, 403}},
      {"POST", "/one?cluster=test", {401, 403, 200, 200, 403, 403}},
      {"POST", "/some", {401, 403, 200, 200, 403, 403}},
      {"POST", "/all", {401, 403, 403, 200, 403, 403}},
      {"GET", "/nothing", {404, 404, 404, 404, 404, 404}},
      {"PUT", "/one", {405, 405, 405, 405, 405, 405}},
  };
  for (const auto& [method, target, statuses] : table) {
    SCOPED_TRACE(std::string(method) + " " + target);
    EXPECT_EQ(ask(method, target).status, statuses[0]);
    const char* const roles[] = {"viewer", "operator", "admin", "prod", "none"};
    for (std::size_t i = 0; i < std::size(roles); ++i)
      EXPECT_EQ(ask(method, target, as(roles[i])).status, statuses.at(i + 1)) << roles[i];
  }
}

TEST_F(AccessControlTest, RecordsChangesAndRefusals) {
  lock();
  ask("GET", "/all", as("admin"));
  ask("POST", "/all", as("admin"));
  ask("POST", "/all", as("viewer"));
  ASSERT_EQ(audit_.size(), 2U);
  EXPECT_EQ(audit_[0].who, "admin");
  EXPECT_EQ(audit_[0].how, "api_token");
  EXPECT_EQ(audit_[0].status, 200);
  EXPECT_EQ(audit_[1].who, "viewer");
  EXPECT_EQ(audit_[1].status, 403);
}

TEST_F(AccessControlTest, DoesNotRecordDryRuns) {
  router_.add({.method = "POST",
               .pattern = "/plan",
               .access = Access::monitor(Action::kAdmin),
               .about = "",
               .has_dry_run = true},
              [](const net::Request&, const PathParameters&) { return answered(net::Response()); });
  lock();
  const struct {
    const char* target;
    const char* role;
    std::size_t entries;
  } table[] = {{"/plan?dry_run=true", "admin", 0},
               {"/plan?dry_run=true", "viewer", 1},
               {"/plan?dry_run=false", "admin", 1},
               {"/plan", "admin", 1},
               {"/all?dry_run=true", "admin", 1}};
  for (const auto& [target, role, entries] : table) {
    audit_.clear();
    ask("POST", target, as(role));
    EXPECT_EQ(audit_.size(), entries) << target << " as " << role;
  }
}

TEST_F(AccessControlTest, RecordsWhyAnActionFailedThatWasAnsweredWithSuccess) {
  router_.add({"POST", "/test", Access::monitor(Action::kAdmin), ""}, [](const net::Request&) {
    net::Response response;
    response.failure = "not delivered";
    return response;
  });
  lock();
  for (const auto& [target, why] : {std::pair("/test", "not delivered"), std::pair("/all", "")}) {
    EXPECT_EQ(ask("POST", target, as("admin")).status, 200);
    EXPECT_EQ(audit_.back().why, why);
  }
}

TEST_F(AccessControlTest, RecordsEveryKindOfRefusal) {
  lock();
  const net::HttpField revoked{"Authorization", "Bearer etcdmon_revoked"};
  const struct {
    const char* method;
    const char* target;
    std::vector<net::HttpField> headers;
    int status;
    const char* who;
    const char* why;
  } table[] = {
      {"GET", "/keys?cluster=test", as("prod"), 403, "prod", "cluster test"},
      {"GET", "/one?cluster=test", as("prod"), 403, "prod", "cluster test"},
      {"HEAD", "/all", as("prod"), 403, "prod", ""},
      {"POST", "/one?cluster=test", as("prod"), 403, "prod", ""},
      {"GET", "/all", {revoked}, 401, "", "unknown_api_token"},
      {"POST", "/all", {revoked}, 401, "", "unknown_api_token"},
      {"GET", "/all", {{"Authorization", "Bearer a.b.c"}}, 401, "", "bad_jwt malformed"},
      {"GET", "/all", {}, 401, "", "no_credentials"},
      {"POST", "/all", {}, 401, "", "no_credentials"},
  };
  for (const auto& [method, target, headers, status, who, why] : table) {
    SCOPED_TRACE(std::string(method) + " " + target);
    const auto before = audit_.size();
    EXPECT_EQ(ask(method, target, headers).status, status);
    ASSERT_EQ(audit_.size(), before + 1);
    EXPECT_EQ(audit_.back().status, status);
    EXPECT_EQ(audit_.back().who, who);
    EXPECT_EQ(audit_.back().why, why);
    EXPECT_EQ(what_of(audit_.back()), method);
  }
  // A scraper without a valid token must not fill the log.
  const auto before = audit_.size();
  ask("GET", "/all", {revoked});
  EXPECT_EQ(audit_.size(), before);
  clock_.at.steady += std::chrono::hours(1);
  ask("GET", "/all", {revoked});
  EXPECT_EQ(audit_.size(), before + 1);
}

TEST_F(AccessControlTest, ChecksPasswordsAndRecordsLogins) {
  lock();
  EXPECT_EQ(ask("GET", "/all", {basic("ann", kSecret)}).body, "ann");
  EXPECT_EQ(ask("GET", "/all", {basic("ann", kSecret)}).body, "ann") << "from the cache";
  const auto wrong = ask("GET", "/all", {basic("ann", "wrong horse battery")});
  const auto unknown = ask("GET", "/all", {basic("zoe", "wrong horse battery")});
  EXPECT_EQ(wrong.status, 401);
  EXPECT_EQ(wrong.body, unknown.body);
  ASSERT_EQ(audit_.size(), 3U);
  EXPECT_EQ(audit_[0].what, "login");
  EXPECT_EQ(audit_[0].status, 200);
  EXPECT_EQ(audit_[1].why, "bad_password");
  EXPECT_EQ(audit_[1].who, "ann");
  EXPECT_EQ(audit_[2].who, "") << "an unknown name may be a password";
  EXPECT_EQ(ask("GET", "/all", {basic("ann ", kSecret)}).body, "ann");
}

// A browser sends the requests of a page at once.
TEST_F(AccessControlTest, ParallelRequestsShareTheCheckOfAPassword) {
  lock();
  for (const auto& [secret, status] :
       {std::pair(kSecret, 200), std::pair(std::string_view("wrong horse battery"), 401)}) {
    std::vector<net::Request> requests(8);
    std::vector<Task<net::Response>> answers;
    for (auto& request : requests) {
      request.method = "GET";
      request.target = request.path = "/all";
      request.headers = {basic("ann", secret)};
      request.remote = "10.0.0.1:1";
      answers.push_back(access_.handle(request));
    }
    for (const auto& answer : test::answers_of(std::move(answers)))
      EXPECT_EQ(answer.status, status);
  }
  ASSERT_EQ(audit_.size(), 2U) << "each password was checked once";
}

TEST_F(AccessControlTest, LimitsRecordedRefusals) {
  lock();
  for (int i = 0; i < 30; ++i) ask("POST", "/all", as("viewer"));
  EXPECT_EQ(audit_.size(), 20U);
  ask("POST", "/all", as("admin"));
  EXPECT_EQ(audit_.size(), 21U) << "successful changes are always recorded";
  clock_.at.steady += std::chrono::seconds(3);
  ask("POST", "/all", as("viewer"));
  ask("POST", "/all", as("viewer"));
  EXPECT_EQ(audit_.size(), 22U);
}

TEST_F(AccessControlTest, RecordsThrottledLogins) {
  lock({.authenticator = {.throttle = {.per_user = {.burst = 1}}}});
  ask("GET", "/all", {basic("ann", "wrong horse battery")});
  EXPECT_EQ(ask("GET", "/all", {basic("ann", "wrong horse battery")}).status, 429);
  ASSERT_EQ(audit_.size(), 2U);
  EXPECT_EQ(audit_[1].who, "ann");
  EXPECT_EQ(audit_[1].why, "throttled");
  EXPECT_EQ(audit_[1].status, 429);
}

TEST_F(AccessControlTest, RefusesChangesFromOtherSites) {
  lock();
  const std::pair<std::vector<net::HttpField>, int> table[] = {
      {{}, 200},
      {{{"Host", "monitor"}, {"Origin", "https://monitor"}}, 200},
      {{{"Host", "monitor"}, {"Origin", "https://elsewhere"}}, 403},
      {{{"Host", "monitor"}, {"Origin", "null"}}, 403},
      {{{"Host", "monitor"}, {"Origin", "http://monitor"}}, 200},
      {{{"Host", "monitor"}, {"X-Forwarded-Proto", "https"}, {"Origin", "http://monitor"}}, 403},
      {{{"Host", "monitor"}, {"X-Forwarded-Proto", "https"}, {"Origin", "https://monitor"}}, 200},
      {{{"Sec-Fetch-Site", "same-origin"}, {"Host", "inner"}, {"Origin", "https://monitor"}}, 200},
      {{{"Sec-Fetch-Site", "same-site"}}, 403},
      {{{"Sec-Fetch-Site", "cross-site"}}, 403},
  };
  for (auto [headers, status] : table) {
    headers.push_back(basic("ann", kSecret));
    EXPECT_EQ(ask("POST", "/all", headers).status, status) << headers.front().value;
  }
  net::Request request{.headers = {{"Host", "monitor"}, {"Origin", "http://monitor"}}};
  EXPECT_FALSE(is_cross_site(request));
  request.tls = true;
  EXPECT_TRUE(is_cross_site(request)) << "any client in the network can change that page";
  request.headers.back().value = "https://monitor";
  EXPECT_FALSE(is_cross_site(request));
}

// What a standby has received.
TEST_F(AccessControlTest, ChecksThePermissionsOfForwardedIdentities) {
  lock();
  const auto forwarded = [this](const char* method, std::optional<auth::Identity> who) {
    auto request = test::request_to(method, "/one?cluster=test");
    request.remote = "10.0.0.1:1";
    return test::answer_of(access_.handle_forwarded(request, std::move(who))).status;
  };
  const auth::Identity operating{.subject = "zoe", .roles = {"operator"}, .expires = {}};
  const auth::Identity reading{.subject = "tom", .roles = {"prod"}, .expires = {}};
  EXPECT_EQ(forwarded("POST", operating), 200);
  EXPECT_EQ(forwarded("POST", reading), 403);
  EXPECT_EQ(forwarded("GET", std::nullopt), 401);
  ASSERT_EQ(audit_.size(), 3U);
  EXPECT_EQ(audit_[0].who, "zoe");
  EXPECT_EQ(audit_[1].who, "tom");
  EXPECT_EQ(audit_[2].why, "no_credentials");
}

Task<net::Response> name_of_client(AccessControl& access, const net::Request& request) {
  auto client = co_await access.identify(request);
  if (auto* const refusal = std::get_if<net::Response>(&client)) co_return std::move(*refusal);
  net::Response response;
  if (const auto* const who = std::get<Caller>(client).identity()) response.body = who->subject;
  co_return response;
}

TEST_F(AccessControlTest, IdentifiesClientsOfRequestsThatHaveNoRoute) {
  auto request = test::request_to("POST", "/elsewhere");
  const auto identified = [&] { return test::answer_of(name_of_client(access_, request)); };
  EXPECT_EQ(identified().status, 200);
  EXPECT_EQ(identified().body, "");
  auth::Credentials credentials;
  credentials.users =
      *auth::Users::make({{.name = "ann", .password = password(), .roles = {"none"}}});
  access_.enable({}, std::move(credentials), std::make_shared<const auth::Roles>());
  EXPECT_EQ(identified().body, "") << "the active monitor decides what it gets";
  request.headers = {basic("ann", "wrong horse battery")};
  EXPECT_EQ(identified().status, 401);
  request.headers = {basic("ann", kSecret)};
  EXPECT_EQ(identified().body, "ann");
}

TEST_F(AccessControlTest, LimitsTheRateOfIdentitiesAndAddresses) {
  lock({.per_identity = {.burst = 2, .every = std::chrono::seconds(1)},
        .per_address = {.burst = 4, .every = std::chrono::seconds(1)}});
  EXPECT_EQ(ask("GET", "/some", as("viewer")).status, 200);
  EXPECT_EQ(ask("GET", "/some", as("viewer")).status, 200);
  const auto refused = ask("GET", "/some", as("viewer"));
  EXPECT_EQ(refused.status, 429);
  EXPECT_THAT(refused.headers, ElementsAre(net::HttpField{"Retry-After", "2"}));
  EXPECT_EQ(ask("GET", "/some", as("operator")).status, 200) << "another identity";
  EXPECT_EQ(ask("GET", "/some", as("admin")).status, 429) << "the limit of the address";
  clock_.at.steady += std::chrono::seconds(2);
  EXPECT_EQ(ask("GET", "/some", as("viewer")).status, 200);
}

}  // namespace
}  // namespace etcdmon::api
