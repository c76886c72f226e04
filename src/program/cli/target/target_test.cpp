#include "cli/target/target.hpp"

#include <map>

#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/cluster/ctl_cluster.hpp"
#include "cli/target/default_endpoint.hpp"
#include "cli/target/monitor_options.hpp"
#include "os/paths.hpp"

namespace etcdmon::cli {
namespace {

using Files = std::map<std::string, std::string>;
using Words = std::vector<std::string>;

config::ReadFile reader_of(Files files) {
  return [files = std::move(files)](const std::string& path) -> Result<std::string> {
    const auto found = files.find(path);
    if (found == files.end()) return Error{ErrorCode::kNotFound, path + " does not exist"};
    return found->second;
  };
}

constexpr const char* kLoginFile = "/h/.config/etcd-monitor/login.json";
constexpr const char* kLogin = R"({"server": "https://m:1", "token": "saved", "ca_file": "/ca"})";

TEST(Target, IsTheFirstThatIsNamed) {
  const Files login{{kLoginFile, kLogin}};
  const struct {
    Words arguments;
    config::Environment environment;
    Files files;
    std::string expected;  // URL, token, authority, and whether it is named
  } table[] = {
      {{}, {}, {}, "http://127.0.0.1:8080   false"},
      {{}, {}, login, "https://m:1 saved /ca true"},
      {{"--server=a:1/"}, {{"ETCD_MONITOR_SERVER", "b:1"}}, login, "http://a:1   true"},
      {{"--api-port=9"}, {{"ETCD_MONITOR_SERVER", "b:1"}}, login, "http://b:1   true"},
      {{"--server=https://m:1/"}, {}, login, "https://m:1 saved /ca true"},
      {{"--server=http://m:1"}, {}, login, "http://m:1   true"},
      {{"--cacert=own"}, {{"ETCD_MONITOR_TOKEN", "t"}}, login, "https://m:1 t own true"},
      {{"--api-port=9"}, {}, login, "http://127.0.0.1:9   false"},
      {{}, {{"ETCD_MONITOR_ENDPOINTS", "e:1"}}, login, "http://127.0.0.1:8080   false"},
      {{}, {}, {{kLoginFile, kLogin}, {"config.yaml", "{}"}}, "http://127.0.0.1:8080   false"},
      {{"--config=c"},
       {},
       {{kLoginFile, kLogin}, {"c", "api: {port: 7}"}},
       "http://127.0.0.1:7   false"},
      {{"--config=c"},
       {},
       {{kLoginFile, R"({"server": "http://127.0.0.1:7", "token": "saved"})"},
        {"c", "api: {port: 7}"}},
       "http://127.0.0.1:7 saved  false"},
      {{},
       {{"XDG_CONFIG_HOME", "/x"}},
       {{"/x/etcd-monitor/login.json", kLogin}},
       "https://m:1 saved /ca true"},
      {{}, {{"ETCD_MONITOR_LOGIN_FILE", "/none"}}, login, "http://127.0.0.1:8080   false"},
      {{}, {}, {{kLoginFile, "[1"}}, "is corrupt"},
      {{"--server=a:1"}, {}, {{kLoginFile, "[1"}}, "http://a:1   true"}};
  for (auto [arguments, environment, files, expected] : table) {
    environment[os::kHomeVariable] = "/h";
    const auto read = reader_of(files);
    MonitorOptions options;
    options.given = config::parse_flags(options.flags(), arguments);
    options.start.request.read_file = read;
    EXPECT_THAT(options.read(environment), testing::IsEmpty());
    const auto target = resolve_target(options.choice(), options.start.loaded, environment, read);
    EXPECT_THAT(
        target ? fmt::format("{} {} {} {}", target->address.url, target->address.token.reveal(),
                             target->address.tls.ca_file, target->is_named)
               : target.error().message,
        testing::HasSubstr(expected));
  }
}

TEST(Target, OfACommandForEtcdIsNotTheLogin) {
  EXPECT_THAT(warning_about_login({{os::kHomeVariable, "/h"}}, reader_of({{kLoginFile, kLogin}})),
              testing::HasSubstr("not to the monitor https://m:1"));
  EXPECT_EQ(warning_about_login({{os::kHomeVariable, "/h"}}, reader_of({})), "");
}

TEST(CtlCluster, ReplacesTheVariablesButNotTheFlags) {
  const auto read =
      reader_of({{"two",
                  "clusters:\n- {name: a, endpoints: ['a:1', 'a:2'], user: u, password_file: p}\n"
                  "- {name: b, endpoints: ['b:1'], tls: {ca_file: ca}}\n"
                  "- {name: c, endpoints: ['c:1'], tls: {server_name: x}}\n"},
                 {"p", "secret"},
                 {"/etc/etcd-monitor/config.yaml",
                  "clusters: [{name: prod, endpoints: ['p:1']}, {name: only, endpoints: ['p:2']}]"},
                 {"no-key", "clusters: [{name: a, endpoints: ['a:1'], tls: {cert_file: c}}]"},
                 {"config.yaml", "clusters: [{name: only, endpoints: ['o:1']}]"}});
  const struct {
    Words arguments;
    std::string expected;
  } table[] = {
      {{"get", "k"}, "get k|ENDPOINTS=old USER=old "},
      {{"--config", "two", "get", "k", "--cluster-name=a"},
       "get k|ENDPOINTS=a:1,a:2 PASSWORD=secret USER=u "},
      {{"--config=two", "--cluster-name", "b", "get", "k"}, "get k|CACERT=ca ENDPOINTS=b:1 "},
      {{"--config=two", "--cluster-name=a", "defrag", "--endpoints=a:2"},
       "defrag --endpoints=a:2|PASSWORD=secret USER=u "},
      {{"--config=two", "--cluster-name=a", "get", "k", "--user=me"},
       "get k --user=me|ENDPOINTS=a:1,a:2 USER=old "},
      {{"--cluster-name=only", "endpoint", "status", "--cluster"},
       "endpoint status --cluster|ENDPOINTS=o:1 "},
      {{"lock", "l", "--", "x", "--config=y"}, "lock l -- x --config=y|ENDPOINTS=old USER=old "},
      {{"--config=two", "get", "k"}, "choose a cluster with --cluster; known clusters: a, b, c"},
      {{"--config=two", "get", "k", "--cluster=b"}, "get k|CACERT=ca ENDPOINTS=b:1 "},
      {{"--config=two", "--cluster", "b", "get", "k"}, "get k|CACERT=ca ENDPOINTS=b:1 "},
      {{"get", "--cluster", "only", "k"}, "get k|ENDPOINTS=o:1 "},
      {{"--cluster=only", "defrag", "--cluster"}, "defrag --cluster|ENDPOINTS=o:1 "},
      {{"--cluster", "only", "defrag", "--cluster"}, "defrag --cluster|ENDPOINTS=o:1 "},
      {{"defrag", "--cluster=only"}, "defrag|ENDPOINTS=o:1 "},
      {{"defrag", "--cluster=false"}, "defrag --cluster=false|ENDPOINTS=old USER=old "},
      {{"endpoint", "--cluster", "health"}, "endpoint --cluster health|ENDPOINTS=old USER=old "},
      {{"defrag", "--cluster", "only"},
       "for defrag, --cluster alone means all members. To select a cluster, write --cluster=only"},
      {{"get", "k", "--cluster=1"}, "unknown cluster \"1\"; known clusters: only"},
      {{"lock", "l", "--", "x", "--cluster=y"}, "lock l -- x --cluster=y|ENDPOINTS=old USER=old "},
      {{"--cluster-name=x", "get", "k"}, "unknown cluster \"x\"; known clusters: only"},
      {{"--cluster-name=prod", "get", "k"}, "get k|ENDPOINTS=p:1 "},
      {{"--config=two", "--cluster-name=prod", "get", "k"},
       "unknown cluster \"prod\"; known clusters: a, b, c"},
      {{"--config=no-key", "--key=k", "get", "k"}, "--key=k get k|CERT=c ENDPOINTS=a:1 "},
      {{"--cluster-name=only", "--user=u", "--password-file=p", "get", "k"},
       "get k|ENDPOINTS=o:1 PASSWORD=secret USER=u "},
      {{"--cluster-name=x", "--endpoints=x:1", "get", "k"}, "--endpoints=x:1 get k|"},
      {{"--config=none", "get", "k"}, "--config: none does not exist"},
      {{"get", "k", "--config"}, "--config needs a value"},
      {{"--config=two", "--cluster-name=c", "get", "k"}, "get k|ENDPOINTS=c:1 TLS_SERVER_NAME=x "}};
  for (const auto& [arguments, expected] : table) {
    const auto call = with_configured_cluster(
        {arguments, {{"ETCDCTL_ENDPOINTS", "old"}, {"ETCDCTL_USER", "old"}}}, read);
    auto text = call ? fmt::format("{}|", fmt::join(call->arguments, " ")) : call.error().message;
    auto variables = call ? call->environment : config::Environment();
    variables.erase("ETCDCTL_DIAL_TIMEOUT");
    for (const auto& [name, value] : variables)
      text += fmt::format("{}={} ", name.substr(name.find('_') + 1), value);
    EXPECT_EQ(text, expected);
  }
}

TEST(CtlCluster, HasItsDialTimeoutUnlessTheUserSetsOne) {
  const auto read =
      reader_of({{"c", "clusters: [{name: a, endpoints: ['a:1'], dial_timeout: 9s}]"}});
  const auto variable_after = [&read](const Words& words, const config::Environment& variables) {
    return with_configured_cluster({words, variables}, read)
        .value()
        .environment["ETCDCTL_DIAL_TIMEOUT"];
  };
  EXPECT_EQ(variable_after({"--config=c", "get", "k"}, {}), "9000ms");
  EXPECT_EQ(variable_after({"--config=c", "get", "k", "--dial-timeout=1s"}, {}), "");
  EXPECT_EQ(variable_after({"--config=c", "get", "k"}, {{"ETCDCTL_DIAL_TIMEOUT", "1s"}}), "1s");
}

TEST(CtlCluster, IsTheDemoOnlyIfNothingNamesAnother) {
  const auto read = reader_of(
      {{"/d/config.yaml", "clusters: [{name: demo, distribution: demo, endpoints: ['d:1']}]"},
       {"/etc/prod", "clusters: [{name: prod, endpoints: ['p:1']}]"}});
  const config::Environment demo{{kDemoConfigVariable, "/d/config.yaml"}};
  const struct {
    Words arguments;
    config::Environment environment;
    std::string expected;  // the endpoints of the variable, and the demo's directory
  } table[] = {
      {{"get", "k"}, demo, "d:1 /d"},
      {{"get", "k", "--config=/d/config.yaml"}, {}, "d:1 /d"},
      {{"get", "k", "--config=/etc/prod"}, demo, "p:1 "},
      {{"get", "k", "--endpoints=e:1"}, demo, " "},
      {{"get", "k"}, {*demo.begin(), {"ETCDCTL_ENDPOINTS", "v:1"}}, "v:1 "},
      {{"get", "k"}, {{"ETCD_MONITOR_CONFIG", "/etc/prod"}}, " "},
      {{"del", "k"}, {{kDemoConfigVariable, "/ended"}}, "--config: /ended does not exist"}};
  for (const auto& [arguments, environment, expected] : table) {
    auto call = with_configured_cluster({arguments, environment}, read);
    EXPECT_EQ(call ? call->environment["ETCDCTL_ENDPOINTS"] + " " + call->demo_directory
                   : call.error().message,
              expected);
  }
}

TEST(CtlCommandLine, HasNoPasswords) {
  const std::pair<Words, std::string> table[] = {
      {{"get", "/a b", "--prefix", "-w", "json"}, "get --write-out=json --prefix '/a b'"},
      {{"--user", "root:secret", "mem", "li"}, "member list --user=root"},
      {{"get", "k:1", "--user=root", "--password", "secret"}, "get --user=root k:1"},
      {{"get", "k", "--auth-jwt-token=secret"}, "get k"},
      {{"user", "add", "ann:secret"}, "user add ann"},
      {{"user", "add", "ann", "--new-user-password=secret"}, "user add ann"},
      {{"user", "add", "ann", "--no-password", "--interactive=false"},
       "user add --interactive=false --no-password ann"},
      {{"make-mirror", "b:1", "--dest-user=u:secret", "--dest-password=secret"},
       "make-mirror --dest-user=u b:1"},
      {{"lock", "l", "--", "ls", "-l"}, "lock l -- ls -l"}};
  for (const auto& [arguments, expected] : table)
    EXPECT_EQ(ctl_command_line("--config=c", arguments), "etcd-monitor ctl --config=c " + expected);
  EXPECT_EQ(ctl_command_line("--config=c", {"put", "k", "two\nlines"}), "");
}

TEST(AbbreviatedId, MustBeUnique) {
  const Words ids{"9f3b7a12", "9f3b7a12", "9f3bff00", "01234567"};
  const std::pair<const char*, const char*> table[] = {
      {"9f3b7", "9f3b7a12"},
      {"0123", "01234567"},
      {"012", ""},
      {"ffff", ""},
      {"9f3b", "the id \"9f3b\" is ambiguous: 9f3b7a12, 9f3bff00"}};
  for (const auto& [prefix, expected] : table) {
    const auto id = find_abbreviated_id(ids, prefix);
    EXPECT_EQ(id ? *id : id.error().message, expected);
  }
}

TEST(ApiMessages, NameFlagsAndCommands) {
  const config::ParsedFlags flags{
      .values = {{"limit", "0"}, {"for", "x"}, {"reason", "r"}}, .arguments = {}, .issues = {}};
  const std::pair<const char*, const char*> table[] = {
      {"limit: write a number", "--limit: write a number"},
      {"duration: no unit", "--for: no unit"},
      {"reason: too long", "--comment: too long"},
      {"from: must be before \"to\"", "--from: must be before --to"},
      {"no repair 1; /api/v1/repairs lists all",
       "no repair 1; `etcd-monitor repair list` lists all"},
      {"prod: no leader", "prod: no leader"}};
  for (const auto& [api, expected] : table) EXPECT_EQ(in_command_line_terms(api, flags), expected);
}

}  // namespace
}  // namespace etcdmon::cli
