// Authentication, authorization and TLS of the API, tested with curl and the program's own
// commands.
#include <array>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "auth/api_token.hpp"
#include "auth/password.hpp"
#include "kit/certificates.hpp"
#include "kit/monitor.hpp"
#include "kit/temp_dir.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::Fetched;
using kit::Monitor;
using testing::AllOf;
using testing::AnyOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

// Two clusters that do not exist.
constexpr const char* kClusters = R"(clusters:
  - {name: secret-one, endpoints: ["127.0.0.1:1"]}
  - {name: secret-two, endpoints: ["127.0.0.1:1"]}
)";

class Access : public testing::Test {
 protected:
  // The lines of `api` are indented by two spaces, those of `auth` by four.
  std::string config(const std::string& auth, const std::string& api = {}) {
    return dir_.write("config.yaml",
                      std::string(kClusters) + "storage: {directory: " + dir_.path().string() +
                          ", history: {enabled: false}}\n" + "api:\n  host: 127.0.0.1\n" + api +
                          "  auth:\n    enabled: true\n" + auth);
  }
  std::string token_line(const std::string& role) {
    const auto token = auth::make_api_token();
    tokens_[role] = token.reveal();
    return "      - {name: " + role + ", hash: \"" + auth::hash_api_token(token.reveal()) +
           "\", roles: [" + role + "]}\n";
  }
  Monitor start(const std::string& path, std::vector<std::string> curl = {}) {
    return Monitor({.flags = {"--config=" + path}, .curl = std::move(curl)});
  }
  // Runs a command on the monitor's own machine.
  async::ProcessResult run(std::vector<std::string> words, std::string input = {}) {
    words.insert(words.begin(), kit::monitor_binary());
    words.push_back("--config=" + dir_.file("config.yaml"));
    return kit::run_command(std::move(words), std::move(input));
  }
  static std::vector<std::string> bearer(const std::string& token) {
    return {"-H", "Authorization: Bearer " + token};
  }

  kit::TempDir dir_;
  std::map<std::string, std::string> tokens_;
};

struct Route {
  std::string method;
  std::string path;
};

// All routes that `/` lists, so that new ones are tested too.
std::vector<Route> routes_of(const std::string& index) {
  std::vector<Route> routes;
  std::istringstream lines(index);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    Route route;
    words >> route.method >> route.path;
    if (!route.path.starts_with('/') || line.starts_with("Pages")) continue;
    for (auto at = route.path.find('{'); at != std::string::npos; at = route.path.find('{'))
      route.path.replace(at, route.path.find('}') - at + 1, "none");
    routes.push_back(std::move(route));
  }
  return routes;
}

// The status of each route with this token, from one call of curl. It sends HEAD instead of GET,
// since the event stream does not end. With `bodies`, also the body of the first second.
std::vector<std::string> request_all(const Monitor& monitor, const std::vector<Route>& routes,
                                     const std::string& token, bool bodies = false) {
  std::vector<std::string> curl{"curl"};
  for (const auto& route : routes) {
    if (curl.size() > 1) curl.push_back("--next");
    curl.insert(curl.end(), {"-s", "--max-time", bodies ? "1" : "10", "-w", "\n%{http_code}\n",
                             monitor.url(route.path + "?cluster=secret-two")});
    if (!token.empty()) curl.insert(curl.end(), {"-H", "Authorization: Bearer " + token});
    if (!bodies) curl.insert(curl.end(), {"-o", "/dev/null"});
    if (route.method != "GET") {
      curl.insert(curl.end(), {"-X", route.method});
    } else if (!bodies) {
      curl.push_back("--head");
    }
  }
  std::istringstream output(kit::run_command(std::move(curl)).out);
  std::vector<std::string> lines;
  for (std::string line; std::getline(output, line);) {
    if (!line.empty()) lines.push_back(std::move(line));
  }
  return lines;
}

TEST_F(Access, NothingIsReadableWithoutPermission) {
  std::string auth =
      "    roles:\n      - {name: one, clusters: [secret-one]}\n"
      "      - {name: none, clusters: [elsewhere]}\n    tokens:\n";
  for (const char* role : {"viewer", "operator", "admin", "one", "none"}) auth += token_line(role);
  const auto monitor = start(config(auth, "  keys: true\n"));
  const auto index = kit::fetch(monitor.url("/"));
  EXPECT_THAT(index.body, Not(HasSubstr("secret")));
  EXPECT_THAT(kit::fetch(monitor.url("/health")).body, Not(HasSubstr("secret")));

  auto routes = routes_of(index.body);
  std::erase_if(routes, [](const Route& route) {
    return route.path == "/" || route.path == "/health" || route.path == "/openapi.json" ||
           route.path.starts_with("/auth/") || route.path.starts_with("/docs/");
  });
  ASSERT_GT(routes.size(), 20U);
  std::map<std::string, std::vector<std::string>> statuses;
  statuses["no token"] = request_all(monitor, routes, "");
  statuses["unknown token"] = request_all(monitor, routes, auth::make_api_token().reveal());
  for (const auto& [role, token] : tokens_) statuses[role] = request_all(monitor, routes, token);
  for (const auto& [who, all] : statuses) ASSERT_EQ(all.size(), routes.size()) << who;
  for (std::size_t i = 0; i < routes.size(); ++i) {
    const auto& [method, path] = routes[i];
    SCOPED_TRACE(testing::Message() << method << ' ' << path);
    // Starting a count does not return any key.
    const bool shows_keys = path == "/api/v1/writes" ||
                            (path.starts_with("/api/v1/kv") && path != "/api/v1/kv/prefixes/count");
    const bool for_admins = path == "/api/v1/audit" || path == "/api/v1/config" || shows_keys;
    EXPECT_EQ(statuses["no token"][i], "401");
    EXPECT_EQ(statuses["unknown token"][i], "401");
    EXPECT_EQ(statuses["none"][i], "403");
    EXPECT_THAT(statuses["admin"][i], Not(AnyOf("401", "403")));
    const bool changes = method != "GET" && path != "/api/v1/explain-log";
    EXPECT_EQ(statuses["viewer"][i] == "403", changes || for_admins);
    EXPECT_EQ(statuses["operator"][i] == "403", for_admins);
  }
  // Pages about all clusters show only the permitted ones.
  std::erase_if(routes, [](const Route& route) { return route.method != "GET"; });
  for (const auto& line : request_all(monitor, routes, tokens_["one"], true))
    EXPECT_THAT(line, Not(HasSubstr("secret-two")));
}

TEST_F(Access, UsersAndTokensChangeWithoutARestart) {
  const auto monitor = start(config(""));
  const auto page = monitor.url("/api/v1/clusters");
  const auto answers = [&](std::vector<std::string> more, int status) {
    return kit::eventually([&] { return kit::fetch(page, more).status == status; }, 5s);
  };
  EXPECT_EQ(kit::fetch(page).status, 401);

  const auto token = run({"token", "create", "ci", "--role=operator"});
  ASSERT_EQ(token.status.code, 0) << token.err;
  const auto secret = token.out.substr(0, token.out.find('\n'));
  EXPECT_THAT(token.err, HasSubstr("Token ci created (operator)."));
  EXPECT_EQ(kit::fetch(page, bearer(secret)).status, 200) << "without a delay";
  EXPECT_THAT(run({"token", "list"}).out, AllOf(HasSubstr("ci"), HasSubstr("operator")));

  const auto user = run({"user", "add", "ann", "--role=admin"}, "correct horse battery\n");
  ASSERT_EQ(user.status.code, 0) << user.err;
  EXPECT_THAT(user.err, HasSubstr("User ann added (admin)."));
  const std::vector<std::string> ann = {"-u", "ann:correct horse battery"};
  EXPECT_TRUE(answers(ann, 200));
  EXPECT_EQ(kit::fetch(page, {"-u", "ann:wrong horse battery"}).status, 401);

  // The program's own commands accept the token.
  const kit::TempDir elsewhere;
  const auto alerts = [&](const std::string& flag) {
    return kit::run_command({"env", "HOME=" + elsewhere.path().string(), kit::monitor_binary(),
                             "alerts", "silence", "add", "cluster=secret-one", "--for=1h",
                             "--server=" + monitor.url(), flag});
  };
  EXPECT_EQ(alerts("--token=" + secret).status.code, 0);
  EXPECT_THAT(alerts("--by=me").err,
              AllOf(HasSubstr("ETCD_MONITOR_TOKEN"), HasSubstr("token create")));

  const auto audit = kit::fetch(monitor.url("/api/v1/audit"), ann).body;
  for (const char* text : {"token create", "user add", "\"target\":\"/api/v1/silences\"",
                           "\"who\":\"ci\"", "bad_password"})
    EXPECT_THAT(audit, HasSubstr(text));
  EXPECT_THAT(audit, Not(HasSubstr(secret)));
  EXPECT_THAT(kit::fetch(monitor.url("/api/v1/audit?q=C"), ann).body,
              AllOf(HasSubstr("\"who\":\"ci\""), Not(HasSubstr("\"who\":\"ann\""))));

  EXPECT_EQ(run({"token", "revoke", "ci"}).status.code, 0);
  EXPECT_TRUE(answers(bearer(secret), 401));
  EXPECT_EQ(run({"user", "passwd", "ann"}, "another horse battery\n").status.code, 0);
  EXPECT_TRUE(answers(ann, 401));
  EXPECT_EQ(run({"user", "remove", "ann"}).status.code, 0);
}

TEST_F(Access, BrowsersLogInWithAPassword) {
  const std::string right = "correct horse battery";
  const auto hash = *auth::hash_password(Secret(right));
  const auto monitor = start(config("    users:\n      - {name: ann, password_hash: \"" +
                                    hash.text() + "\", roles: [viewer]}\n"));
  const auto jar = dir_.file("jar");
  const auto log_in = [&](const std::string& password, std::vector<std::string> more = {}) {
    more.insert(more.end(), {"-c", jar, "-b", jar, "--data-urlencode", "user=ann",
                             "--data-urlencode", "password=" + password});
    return kit::fetch(monitor.url("/auth/login?next=//elsewhere"), more);
  };
  const auto has_access = [&] {
    return kit::fetch(monitor.url("/api/v1/clusters"), {"-b", jar}).status == 200;
  };
  EXPECT_THAT(kit::fetch(monitor.url("/auth/login")).body, HasSubstr("type=\"password\""));
  EXPECT_EQ(log_in("wrong horse battery").status, 401);
  EXPECT_EQ(log_in(right, {"-H", "Origin: https://elsewhere"}).status, 403);
  EXPECT_FALSE(has_access());
  const auto logged_in = log_in(right);
  EXPECT_EQ(logged_in.status, 303);
  EXPECT_THAT(logged_in.headers, HasSubstr("Location: ../\r\n"));
  EXPECT_TRUE(has_access());
  for (const auto* page : {"/auth/login", "/auth/logout"})
    EXPECT_THAT(kit::fetch(monitor.url(page), {"-b", jar, "-H", "Accept: text/html"}).body,
                AllOf(HasSubstr("Logged in as ann"), HasSubstr("action=\"logout\"")));
  EXPECT_TRUE(has_access()) << "a GET must not log out";
  EXPECT_EQ(kit::fetch(monitor.url("/auth/logout"), {"-b", jar, "-X", "POST"}).status, 303);
  EXPECT_FALSE(has_access()) << "although curl still sends the cookie";
  const auto everywhere = monitor.url("/auth/logout?everywhere=true");
  EXPECT_EQ(kit::fetch(everywhere, {"-b", jar, "-X", "POST"}).status, 401);
  log_in(right);
  EXPECT_TRUE(has_access());
  EXPECT_EQ(kit::fetch(everywhere, {"-u", "ann:" + right, "-X", "POST"}).status, 303);
  EXPECT_FALSE(has_access()) << "another browser, or a lost device, logged out the user";
}

TEST_F(Access, CommandsExplainErrors) {
  config("");
  const struct {
    std::vector<std::string> words;
    const char* message;
  } table[] = {
      {{"user", "add", "ann"}, "--role=viewer"},
      {{"user", "add", "ann", "--role=viewr"}, "did you mean viewer?"},
      {{"user", "add", "--role=viewer"}, "requires NAME"},
      {{"user", "add", "a:b", "--role=viewer"}, "without colons"},
      {{"user", "remove", "ann"}, "unknown user ann"},
      {{"token", "mint"}, "--help"},
      {{"token", "create", "ci", "--role=viewer", "--expires=soon"}, "is not a duration"},
  };
  for (const auto& [words, message] : table) {
    const auto answer = run(words, "correct horse battery\n");
    EXPECT_EQ(answer.status.code, 2) << words[1];
    EXPECT_THAT(answer.err, HasSubstr(message));
  }
  EXPECT_THAT(run({"user", "add", "ann", "--role=viewer"}, "short\n").err, HasSubstr("12 to"));
}

TEST_F(Access, PrintsAtItsStartWhoHasAccess) {
  Monitor usual({.flags = {"--config=" + dir_.write("usual.yaml", kClusters)},
                 .environment = {{"ETCD_MONITOR_API_ANONYMOUS_ROLE", ""}}});
  EXPECT_TRUE(usual.program().await_text("to log in, run: etcd-monitor open --api-port="));
  EXPECT_EQ(kit::fetch(usual.url("/api/v1/silences")).status, 401);
  Monitor open({.flags = {"--config=" + dir_.file("usual.yaml"), "--api-anonymous-role=operator"}});
  EXPECT_TRUE(open.program().await_text("can reach this port has the role operator"));
  const auto silences = open.url("/api/v1/silences");
  EXPECT_EQ(kit::fetch(silences).status, 200);
  EXPECT_EQ(kit::fetch(silences, {"-X", "POST", "-H", "Host: other.example"}).status, 403);
  EXPECT_EQ(kit::fetch(silences, {"-X", "POST"}).status, 400);
  auto locked = start(config(""));
  EXPECT_TRUE(locked.program().await_text("clients must log in or use a token"));
}

TEST_F(Access, PasswordsNeedTlsOnANetwork) {
  const auto refused = kit::run_command(
      {kit::monitor_binary(), "--config=" + config(""), "--api-host=0.0.0.0", "--api-port=0"});
  EXPECT_EQ(refused.status.code, 2);
  EXPECT_THAT(refused.err, AllOf(HasSubstr("clear text"), HasSubstr("api.tls.cert_file")));
}

TEST_F(Access, ServesTlsAndIdentifiesClientsByCertificate) {
  kit::CertificateAuthority authority(dir_.path());
  const auto server = authority.server();
  const auto client = authority.client("scraper-7");
  const auto ca = authority.ca();
  const auto path = config("    certificates:\n      - {name: scraper-*, roles: [viewer]}\n",
                           "  tls: {cert_file: " + server.cert + ", key_file: " + server.key +
                               ", client_ca_file: " + ca + "}\n");
  const auto monitor = start(path, {"--cacert", ca});
  EXPECT_THAT(monitor.url(), StartsWith("https://"));
  const auto page = monitor.url("/api/v1/clusters");
  const auto anonymous = kit::fetch(page, {"--cacert", ca});
  EXPECT_EQ(anonymous.status, 401) << anonymous.error;
  EXPECT_THAT(anonymous.headers,
              AllOf(HasSubstr("Strict-Transport-Security: max-age="),
                    HasSubstr("Content-Security-Policy: "), HasSubstr("X-Frame-Options: DENY")));
  const std::vector<std::string> known = {"--cacert",  ca,      "--cert",
                                          client.cert, "--key", client.key};
  EXPECT_EQ(kit::fetch(page, known).status, 200);
  EXPECT_NE(kit::fetch(page, {"--cacert", ca, "--tls-max", "1.1"}).status, 200);
  const auto with_cipher = [&](const char* cipher) {
    return kit::fetch(page, {"--cacert", ca, "--tls-max", "1.2", "--ciphers", cipher}).status;
  };
  EXPECT_EQ(with_cipher("ECDHE"), 401);
  EXPECT_EQ(with_cipher("AES256-GCM-SHA384:AES128-SHA"), 0) << "no forward secrecy";
  EXPECT_THAT(kit::fetch(monitor.url("/auth/me"), known).body,
              HasSubstr("\"how\":\"certificate\""));

  // A renewed certificate is used without a restart.
  authority.renew(server, {.name = "renewed"});
  const auto presents = [&](const std::string& name) {
    const auto answer = kit::fetch(page, {"--cacert", ca, "-v"});
    return answer.error.find("CN=" + name) != std::string::npos;
  };
  EXPECT_TRUE(kit::eventually([&] { return presents("renewed"); }, 5s));

  // On the same machine, a command reads address and certificate from the configuration.
  const auto port = monitor.url().substr(monitor.url().rfind(':') + 1);
  const auto token = run({"token", "create", "ops", "--role=viewer"}).out;
  const auto listed = [&] {
    return run({"alerts", "list", "--api-port=" + port, "--api-host=127.0.0.1",
                "--token=" + token.substr(0, token.find('\n'))});
  };
  EXPECT_TRUE(kit::eventually([&] { return listed().status.code == 0; }, 5s)) << listed().err;
}

class OidcAccess : public Access {
 protected:
  void SetUp() override {
    const auto modules = testing_folders::source() + "/.deps/oidc/node_modules";
    if (!kit::has_program("node") || !std::filesystem::exists(modules))
      GTEST_SKIP() << "skipped: no OIDC issuer; scripts/fetch/get-test-issuer.sh fetches it";
    authority_.emplace(dir_.path());
    const auto files = authority_->server();
    issuer_.emplace(
        std::vector<std::string>{"node", testing_folders::source() + "/tests/kit/oidc/issuer.mjs",
                                 modules, files.cert, files.key});
    if (!issuer_->await_text("issuer https://", 60s))
      GTEST_SKIP() << "skipped: the issuer does not run on this Node.js: " << issuer_->err();
    const auto out = issuer_->out();
    url_ = out.substr(7, out.find('\n') - 7);
  }

  std::string issuer(const std::string& more) const {
    return "    issuers:\n      - url: " + url_ + "\n        audiences: [etcd-monitor]\n" +
           "        ca_file: " + authority_->ca() + "\n        name_claim: email\n" +
           "        scope: openid groups\n        roles: {sre: operator, scrapers: viewer}\n" +
           more;
  }
  // Follows all redirects, like a browser.
  Fetched browse(const Monitor& monitor, const std::string& path) const {
    return kit::fetch(monitor.url(path), {"-L", "-c", dir_.file("jar"), "-b", dir_.file("jar"),
                                          "--cacert", authority_->ca()});
  }

  std::optional<kit::CertificateAuthority> authority_;
  std::optional<kit::Program> issuer_;
  std::string url_;
};

std::string tls_of(const kit::CertificateAuthority::Files& files) {
  return "  tls: {cert_file: " + files.cert + ", key_file: " + files.key + "}\n";
}

TEST_F(OidcAccess, BrowsersLogInAtTheIssuer) {
  const auto monitor = start(config(issuer("        client_id: monitor\n"
                                           "        client_secret: \"a secret: with %41 colon\"\n"),
                                    tls_of(authority_->server())),
                             {"--cacert", authority_->ca()});
  EXPECT_EQ(browse(monitor, "/api/v1/clusters").status, 401);
  const auto logged_in = browse(monitor, "/auth/login?next=/api/v1/clusters");
  EXPECT_EQ(logged_in.status, 200) << logged_in.headers << logged_in.body;
  EXPECT_THAT(logged_in.body, HasSubstr("secret-one"));
  EXPECT_THAT(browse(monitor, "/auth/me").body,
              AllOf(HasSubstr("\"name\":\"ann@example.com\""), HasSubstr("\"operator\"")));

  // Requests from pages of other sites are refused, although browsers add the cookie.
  const std::vector<std::string> post = {
      "-b", dir_.file("jar"), "--cacert", authority_->ca(), "-X", "POST"};
  auto from_elsewhere = post;
  from_elsewhere.insert(from_elsewhere.end(), {"-H", "Origin: https://elsewhere"});
  EXPECT_EQ(kit::fetch(monitor.url("/api/v1/silences"), from_elsewhere).status, 403);
  EXPECT_EQ(kit::fetch(monitor.url("/api/v1/silences"), post).status, 400) << "no matchers";
  const auto out = kit::fetch(monitor.url("/auth/logout"), post);
  EXPECT_EQ(out.status, 303);
  // The issuer would log the user in again without a password.
  EXPECT_THAT(out.headers, HasSubstr("Location: ../auth/login?out\r\n"));
  EXPECT_THAT(browse(monitor, "/auth/login?out").body, HasSubstr("You are logged out."));
  EXPECT_EQ(browse(monitor, "/api/v1/clusters").status, 401);

  // The answer does not belong to a login that started here.
  EXPECT_EQ(browse(monitor, "/auth/callback?code=x&state=y").status, 400);
}

TEST_F(OidcAccess, AUserWithoutARoleIsRefused) {
  const auto monitor =
      start(config(issuer("        client_id: guest\n"), tls_of(authority_->server())));
  const auto refused = browse(monitor, "/auth/login");
  EXPECT_EQ(refused.status, 403);
  EXPECT_THAT(refused.body, HasSubstr("bob@example.com has no role here"));
  EXPECT_EQ(browse(monitor, "/api/v1/clusters").status, 401);
}

TEST_F(OidcAccess, ProgramsUseTokensOfTheIssuer) {
  const auto monitor = start(config(issuer("")));
  const auto answer =
      kit::fetch(url_ + "/token", {"--cacert", authority_->ca(), "-u", "machine:secret", "-d",
                                   "grant_type=client_credentials"});
  const auto token = nlohmann::json::parse(answer.body).at("access_token").get<std::string>();
  const auto status_with = [&](const std::string& shown) {
    return kit::fetch(monitor.url("/api/v1/clusters"), bearer(shown)).status;
  };
  EXPECT_TRUE(kit::eventually([&] { return status_with(token) == 200; }, 10s))
      << monitor.with_output("");
  auto forged = token;
  auto& letter = forged[forged.rfind('.') + 5];
  letter = letter == 'A' ? 'B' : 'A';
  EXPECT_EQ(status_with(forged), 401);
}

}  // namespace
}  // namespace etcdmon
