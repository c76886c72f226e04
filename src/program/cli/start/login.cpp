// `login` and `logout`: remember and forget the monitor that commands ask.
#include <algorithm>
#include <cstdio>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "async/run_on.hpp"
#include "base/printable_text.hpp"
#include "cli/commands.hpp"
#include "cli/output/print_json.hpp"
#include "cli/target/monitor_options.hpp"
#include "cli/target/target.hpp"
#include "ctl/terminal/terminal.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

constexpr std::size_t kLongestLoginToken = 16'384;

struct LoginOptions : CredentialOptions {
  OutputFlag output{*this};

  Words main_flags() const override { return {"token", "cacert", "cert", "key", "w"}; }
};

Task<Result<Secret>> read_login_token(ctl::Terminal& terminal) {
  if (terminal.is_interactive()) co_return co_await terminal.read_password("Token: ");
  auto line = co_await terminal.read_secret();
  if (!line) co_return std::move(line).error();
  co_return line->value_or(Secret());
}

Result<openapi::Me> identity_at(const MonitorAddress& address, const LoginOptions& options) {
  const auto& token = address.token.reveal();
  const auto is_visible = [](char c) { return c > ' ' && c < '\x7F'; };
  if (token.size() > kLongestLoginToken || !std::ranges::all_of(token, is_visible))
    return usage_error("a token must be a single word of at most 16 KiB");
  const MonitorClient monitor(address, options.credentials());
  ETCDMON_TRY(auto identity, monitor.get<openapi::Me>("/auth/me"));
  if (identity.authentication.has_value()) return identity;
  return Error{ErrorCode::kUnavailable, fmt::format("{} is not etcd-monitor", monitor.shown_url())};
}

bool is_anonymous(const openapi::Me& identity) {
  return identity.name.empty() && (identity.authentication == true || identity.may.empty());
}

// Adds a token to `address` if the monitor requires one.
Result<openapi::Me> authenticate_at(MonitorAddress& address, const LoginOptions& options) {
  ETCDMON_TRY(auto identity, identity_at(address, options));
  if (is_anonymous(identity) && address.token.empty()) {
    Loop loop(1);
    ctl::Terminal terminal;
    ETCDMON_TRY(address.token, run_on(loop, read_login_token(terminal)));
    if (address.token.empty())
      return usage_error(
          "the monitor requires a token: pass it on standard input or in ETCD_MONITOR_TOKEN. To "
          "create one, run `etcd-monitor token create NAME --role=operator` on its machine");
    ETCDMON_TRY(identity, identity_at(address, options));
  }
  if (!is_anonymous(identity)) return identity;
  return Error{ErrorCode::kPermissionDenied,
               "the monitor rejected the token; it may have expired or been revoked"};
}

void warn_if_login_is_overridden(const MonitorAddress& saved,
                                 const config::Environment& environment) {
  const auto loaded = app::load_settings({.arguments = {}, .environment = environment});
  const auto target = resolve_target({}, loaded, environment);
  if (!target || target->address.url == saved.url) return;
  fmt::print(stderr,
             "warning: commands run here will still use {}, because ETCD_MONITOR_* variables and "
             "./config.yaml take precedence over the login\n",
             net::redacted_url(Secret(target->address.url)));
}

void print_login(const openapi::Me& identity, const std::string& url, const std::string& path,
                 bool as_json) {
  std::vector<std::string> clusters;
  for (const auto& cluster : identity.clusters) clusters.push_back(cluster.name);
  const auto& roles = identity.roles;
  if (as_json) {
    print_as_json({{"server", url},
                   {"name", identity.name.empty() ? json() : json(identity.name)},
                   {"roles", roles},
                   {"clusters", clusters},
                   {"file", path}});
    return;
  }
  const auto& name = identity.name;
  const auto user = name.empty() ? std::string(" without a token")
                                 : fmt::format(" as {} ({})", name, fmt::join(roles, ", "));
  fmt::print("Logged in to {}{}.\nClusters: {}\nSaved in {}\n", url, printable_line(user),
             clusters.empty() ? "none" : fmt::format("{}", fmt::join(clusters, ", ")), path);
}

Result<Exit> log_in(const LoginOptions& options) {
  const auto& environment = options.start.request.environment;
  const auto path = login_path(environment);
  if (path.empty())
    return usage_error("HOME is not set; specify a file with ETCD_MONITOR_LOGIN_FILE");
  auto address = with_given_credentials({.url = normalised_url(options.arguments[0])},
                                        options.credentials(), environment);
  if (!address.url.starts_with("http://") && !address.url.starts_with("https://"))
    return usage_error("the URL must begin with https:// or http://");
  // Later commands may run in another directory.
  for (auto* const file : {&address.tls.ca_file, &address.tls.cert_file, &address.tls.key_file})
    if (!file->empty()) *file = std::filesystem::absolute(*file).lexically_normal().string();
  ETCDMON_TRY(const auto identity, authenticate_at(address, options));
  if (auto saved = save_login(path, address); !saved) return saved.error();
  print_login(identity, net::redacted_url(Secret(address.url)), path, options.output.is_json());
  warn_if_login_is_overridden(address, environment);
  return Exit::kOk;
}

Result<Exit> log_out(const PrintOptions& options) {
  const auto path = login_path(options.start.request.environment);
  std::error_code error;
  const bool removed = !path.empty() && std::filesystem::remove(path, error);
  if (error) return command_error("cannot delete {}: {}", path, error.message());
  return print_answer(options.output, {{"deleted", removed ? json(path) : json()}},
                      removed ? fmt::format("Logged out: deleted {}\n", path) : "Not logged in.\n");
}

}  // namespace

Command login_command() {
  return {.name = "login",
          .arguments = "URL",
          .summary = "save a monitor's URL, certificate authority and token",
          .action = log_in,
          .about =
              "Tests the connection to a monitor, and saves its URL, its certificate authority and "
              "a token for\nthe other commands. If the monitor requires a token and none is given, "
              "it prompts for one or reads it\nfrom standard input. To create a token, run "
              "`etcd-monitor token create` on the monitor's machine.\n\nThe login is saved in "
              "~/.config/etcd-monitor/login.json (on Windows, below %APPDATA%), or in the file "
              "given by ETCD_MONITOR_LOGIN_FILE.\n\nExit code 0: done; 1: failed; 2: invalid flags "
              "or arguments.",
          .examples =
              "  etcd-monitor login https://monitor.example.com:8080 --cacert=ca.pem\n"
              "  etcd-monitor login https://monitor.example.com:8080 < token.txt\n"};
}

Command logout_command() {
  return {.name = "logout",
          .summary = "delete the saved login",
          .action = log_out,
          .about =
              "Deletes the saved login. The token stays valid until you run `etcd-monitor token "
              "revoke`.\n\nExit code 0: done; 1: failed; 2: invalid flags or arguments.",
          .examples = "  etcd-monitor logout\n"};
}

}  // namespace etcdmon::cli
