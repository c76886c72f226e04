// `login` and `logout`: remember and forget the monitor that commands ask.
#include <algorithm>
#include <cstdio>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "async/run_on.hpp"
#include "base/printable_text.hpp"
#include "cli/command/command.hpp"
#include "cli/command/start_up.hpp"
#include "cli/output/json.hpp"
#include "cli/target/monitor_client.hpp"
#include "cli/target/target.hpp"
#include "ctl/terminal/terminal.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

constexpr std::size_t kLongestLoginToken = 16'384;

Usage login_usage() {
  return {.line = "etcd-monitor login URL [flags]",
          .about =
              "Tests the connection to a monitor, and saves its URL, its certificate authority "
              "and a token for\nthe other commands. If the monitor requires a token and none is "
              "given, it prompts for one or reads it\nfrom standard input. To create a token, run "
              "`etcd-monitor token create` on the monitor's machine.\n\nThe login is saved in "
              "~/.config/etcd-monitor/login.json (on Windows, below %APPDATA%), or in the file "
              "given by "
              "ETCD_MONITOR_LOGIN_FILE.\n\nExit code 0: done; 1: failed; 2: invalid flags or "
              "arguments.",
          .examples =
              "  etcd-monitor login https://monitor.example.com:8080 --cacert=ca.pem\n"
              "  etcd-monitor login https://monitor.example.com:8080 < token.txt\n"};
}

Usage logout_usage() {
  return {.line = "etcd-monitor logout [flags]",
          .about =
              "Deletes the saved login. The token stays valid until you run `etcd-monitor token "
              "revoke`.\n\nExit code 0: done; 1: failed; 2: invalid flags or arguments.",
          .examples = "  etcd-monitor logout\n"};
}

Error login_usage_error(std::string message) {
  return {ErrorCode::kInvalidArgument, std::move(message), Cause::kLocal};
}

Task<Result<Secret>> read_login_token(ctl::Terminal& terminal) {
  if (terminal.is_interactive()) co_return co_await terminal.read_password("Token: ");
  auto line = co_await terminal.read_secret();
  if (!line) co_return std::move(line).error();
  co_return line->value_or(Secret());
}

// The answer of /auth/me.
Result<json> identity_at(const MonitorAddress& address, const config::ParsedFlags& flags) {
  const auto& token = address.token.reveal();
  const auto is_visible = [](char c) { return c > ' ' && c < '\x7F'; };
  if (token.size() > kLongestLoginToken || !std::ranges::all_of(token, is_visible))
    return login_usage_error("a token must be a single word of at most 16 KiB");
  ETCDMON_TRY(const auto monitor, MonitorClient::at(address, flags));
  ETCDMON_TRY(auto identity, monitor.get("/auth/me"));
  if (identity.contains("authentication")) return identity;
  return Error{ErrorCode::kUnavailable, fmt::format("{} is not etcd-monitor", monitor.shown_url())};
}

bool is_anonymous(const json& identity) {
  return identity["authentication"] == true && json_text_of(identity, "name").empty();
}

// Adds a token to `address` if the monitor requires one.
Result<json> authenticate_at(MonitorAddress& address, const config::ParsedFlags& flags) {
  ETCDMON_TRY(auto identity, identity_at(address, flags));
  if (is_anonymous(identity) && address.token.empty()) {
    Loop loop(1);
    ctl::Terminal terminal;
    ETCDMON_TRY(address.token, run_on(loop, read_login_token(terminal)));
    if (address.token.empty())
      return login_usage_error(
          "the monitor requires a token: pass it on standard input or in ETCD_MONITOR_TOKEN. To "
          "create one, run `etcd-monitor token create NAME --role=operator` on its machine");
    ETCDMON_TRY(identity, identity_at(address, flags));
  }
  if (!is_anonymous(identity)) return identity;
  return Error{ErrorCode::kPermissionDenied,
               "the monitor rejected the token; it may have expired or been revoked"};
}

void warn_if_login_is_overridden(const MonitorAddress& saved,
                                 const config::Environment& environment) {
  const auto loaded = app::load_settings({.arguments = {}, .environment = environment});
  const auto target = resolve_target(loaded, environment);
  if (!target || target->address.url == saved.url) return;
  fmt::print(stderr,
             "warning: commands run here will still use {}, because ETCD_MONITOR_* variables and "
             "./config.yaml take precedence over the login\n",
             net::redacted_url(Secret(target->address.url)));
}

void print_login(const json& identity, const std::string& url, const std::string& path,
                 bool as_json) {
  std::vector<std::string> clusters;
  for (const auto& cluster : identity.value("clusters", json::array()))
    clusters.push_back(json_text_of(cluster, "name"));
  const auto roles = identity.value("roles", std::vector<std::string>());
  if (as_json) {
    print_as_json({{"server", url},
                   {"name", identity.value("name", json())},
                   {"roles", roles},
                   {"clusters", clusters},
                   {"file", path}});
    return;
  }
  const auto name = json_text_of(identity, "name");
  const auto user = name.empty() ? std::string(" (authentication is off)")
                                 : fmt::format(" as {} ({})", name, fmt::join(roles, ", "));
  fmt::print("Logged in to {}{}.\nClusters: {}\nSaved in {}\n", url, printable_line(user),
             clusters.empty() ? "none" : fmt::format("{}", fmt::join(clusters, ", ")), path);
}

Result<void> log_in(const config::ParsedFlags& flags) {
  if (flags.arguments.size() != 1)
    return login_usage_error("specify exactly one monitor: etcd-monitor login URL");
  const auto environment = config::process_environment();
  const auto path = login_path(environment);
  if (path.empty())
    return login_usage_error("HOME is not set; specify a file with ETCD_MONITOR_LOGIN_FILE");
  auto address =
      with_given_credentials({.url = normalised_url(flags.arguments[0])}, flags, environment);
  if (!address.url.starts_with("http://") && !address.url.starts_with("https://"))
    return login_usage_error("the URL must begin with https:// or http://");
  // Later commands may run in another directory.
  for (auto* const file : {&address.tls.ca_file, &address.tls.cert_file, &address.tls.key_file})
    if (!file->empty()) *file = std::filesystem::absolute(*file).lexically_normal().string();
  ETCDMON_TRY(const auto identity, authenticate_at(address, flags));
  if (auto saved = save_login(path, address); !saved) return saved;
  print_login(identity, net::redacted_url(Secret(address.url)), path, wants_json(flags));
  warn_if_login_is_overridden(address, environment);
  return {};
}

}  // namespace

int run_login(const std::vector<std::string>& arguments) {
  auto known = monitor_client_flags();
  std::erase_if(known, [](const config::FlagSpec& flag) { return flag.name == "server"; });
  known.push_back(output_flag("Output"));
  const auto [flags, exit] =
      start_without_settings(arguments, login_usage(), std::move(known), true, &check_output_flag);
  if (!flags) return exit;
  const auto done = log_in(*flags);
  return done ? kOk : report_failure(done.error());
}

int run_logout(const std::vector<std::string>& arguments) {
  const auto [flags, exit] = start_without_settings(
      arguments, logout_usage(), {output_flag("Output")}, false, &check_output_flag);
  if (!flags) return exit;
  const auto path = login_path(config::process_environment());
  std::error_code error;
  const bool removed = !path.empty() && std::filesystem::remove(path, error);
  if (error)
    return report_failure(
        {ErrorCode::kUnavailable, fmt::format("cannot delete {}: {}", path, error.message())});
  if (wants_json(*flags))
    print_as_json({{"deleted", removed ? json(path) : json()}});
  else
    fmt::print("{}\n", removed ? fmt::format("Logged out: deleted {}", path) : "Not logged in.");
  return kOk;
}

}  // namespace etcdmon::cli
