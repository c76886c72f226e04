#include <algorithm>
#include <cstdio>
#include <limits>
#include <memory>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "app/cluster_options.hpp"
#include "base/connection_fix.hpp"
#include "base/shell_word.hpp"
#include "cli/command/command.hpp"
#include "cli/status/check.hpp"
#include "etcd/client.hpp"
#include "etcd/endpoint_connection.hpp"
#include "etcd/endpoint_race.hpp"
#include "etcd/errors.hpp"
#include "etcd/kv.hpp"
#include "etcd/permissions.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::cli {

namespace {

using etcd::Permission;
using nlohmann::json;

constexpr int kRpcWidth = 26;

/// The answers for one login; all logins call the same RPCs.
struct LoginPermissions {
  std::string user;
  bool privileged = false;
  std::vector<Permission> permissions;
  std::string rejection;          ///< etcd's reason, if it has rejected the user or the password
  bool may_not_read_all = false;  ///< etcd has refused to read all keys

  std::string title() const { return user.empty() ? "no login" : user; }
  /// The width of its column.
  std::size_t width() const { return std::max<std::size_t>(9, title().size() + 2); }
};

/// The answers of one member.
struct MemberPermissions {
  std::string endpoint;
  std::vector<LoginPermissions>
      logins;  ///< the ordinary login, then the privileged one if there is one
};

bool any_member_answered(const std::vector<Permission>& permissions) {
  return std::ranges::any_of(
      permissions, [](const auto& p) { return p.answer != Permission::Answer::kUnknown; });
}

// Empty also if the login has failed for another reason, such as a missing quorum.
std::string rejection_of(const etcd::TokenSource& tokens) {
  const auto error = etcd::last_login_error(tokens);
  if (!error || error->reason != ErrorReason::kWrongPassword) return {};
  const auto text = etcd::login_failure(*error).value_or(error->message);
  constexpr std::string_view kPrefix = "etcdserver: ";
  return std::string(text.starts_with(kPrefix) ? text.substr(kPrefix.size()) : text);
}

Task<LoginPermissions> ask(etcd::EndpointConnection& link, etcd::LoginToCheck login,
                           Deadline deadline) {
  auto client = link.client_as(login.tokens);
  LoginPermissions answers;
  answers.user = login.user;
  answers.permissions = co_await etcd::check_permissions(client, login, deadline);
  if (!any_member_answered(answers.permissions)) co_return answers;
  // etcd rejects this revision after it has checked the permission, and before it reads a key.
  etcd::GetOptions all{.range = etcd::KeyRange::all(),
                       .consistency = etcd::Consistency::kSerializable};
  all.revision = std::numeric_limits<std::int64_t>::max();
  const auto read = co_await etcd::Kv(client).get(std::move(all), deadline);
  answers.may_not_read_all = !read && etcd::is_not_authorised(read.error());
  if (!login.tokens) co_return answers;
  // The client logs in only after a refusal, so the password may be untested so far.
  const std::string no_token;
  const auto token = co_await client.token(no_token, deadline);
  if (!token) answers.rejection = rejection_of(*login.tokens);
  co_return answers;
}

Task<std::vector<LoginPermissions>> ask_with_each_login(etcd::EndpointConnection& link,
                                                        const collect::CollectOptions& options,
                                                        Duration timeout) {
  const auto login_of = [](const etcd::Credentials& credentials) {
    return etcd::LoginToCheck{credentials.user, credentials.user.empty()
                                                    ? nullptr
                                                    : etcd::make_token_source(credentials)};
  };
  std::vector<LoginPermissions> logins;
  auto ordinary = login_of(options.credentials);
  // The hash check is optional, and not worth the root role for the ordinary login.
  ordinary.needs_hash = false;
  auto first = co_await ask(link, std::move(ordinary), std::chrono::steady_clock::now() + timeout);
  logins.push_back(std::move(first));
  if (!any_member_answered(logins.front().permissions) || options.privileged.user.empty())
    co_return logins;
  auto privileged = login_of(options.privileged);
  privileged.needs_state = false;
  privileged.needs_hash = options.monitoring.hash_check_interval.count() > 0;
  auto second =
      co_await ask(link, std::move(privileged), std::chrono::steady_clock::now() + timeout);
  second.privileged = true;
  // The first row is Status.
  if (second.permissions.front().answer == Permission::Answer::kAllowed)
    etcd::leave_status_to_privileged(logins.front().permissions);
  logins.push_back(std::move(second));
  co_return logins;
}

Task<> ask_first_that_answers(net::Resolver& resolver, const collect::CollectOptions& options,
                              std::chrono::nanoseconds timeout, MemberPermissions& out,
                              Loop& loop) {
  const auto executor = co_await async::this_executor();
  std::vector<std::string> urls;
  std::vector<std::unique_ptr<etcd::EndpointConnection>> links;
  std::vector<etcd::Dial> dials;
  for (const auto& url : options.endpoints) {
    auto endpoint = net::parse_endpoint(url);
    if (!endpoint) continue;
    if (!endpoint->scheme_given) endpoint->tls = !options.plain_by_default;
    urls.push_back(endpoint->url());
    etcd::EndpointConnectionOptions to{std::move(*endpoint), options.tls, options.dial_timeout,
                                       nullptr};
    links.push_back(
        std::make_unique<etcd::EndpointConnection>(executor, resolver, std::move(to), Logger{}));
    dials.emplace_back(
        [link = links.back().get()](rpc::DialCallback on_end) { link->dial(std::move(on_end)); });
  }
  etcd::EndpointRace race;
  if (links.size() > 1) {
    race = co_await etcd::race_endpoints(std::move(dials), etcd::kUsualHeadStart,
                                         std::chrono::steady_clock::now() + timeout);
  }
  // If none can be reached, the last one shows the reason.
  const auto first = race.winner.value_or(links.size() - 1);
  const auto count = race.winner ? links.size() : std::min<std::size_t>(1, links.size());
  for (std::size_t i = 0; i < count; ++i) {
    const auto at = (first + i) % links.size();
    out.endpoint = urls[at];
    out.logins = co_await ask_with_each_login(*links[at], options, timeout);
    if (any_member_answered(out.logins.front().permissions)) break;
  }
  for (const auto& link : links) co_await link->close();
  loop.stop();
}

std::string_view name_of(Permission::Answer answer) {
  switch (answer) {
    case Permission::Answer::kAllowed:
      return "allowed";
    case Permission::Answer::kDenied:
      return "denied";
    case Permission::Answer::kUnknown:
      return "unknown";
  }
  return "unknown";
}

// Capitals, to mark a refusal of something that the monitor needs.
std::string_view word_of(const Permission& permission) {
  return permission.answer == Permission::Answer::kDenied && permission.needed
             ? "DENIED"
             : name_of(permission.answer);
}

Exit exit_code_of(const MemberPermissions& result) {
  auto code = result.logins.empty() ? Exit::kUnknown : Exit::kOk;
  for (const auto& login : result.logins) {
    for (const auto& permission : login.permissions) {
      if (!permission.needed || permission.answer == Permission::Answer::kAllowed) continue;
      code = std::max(
          code, permission.answer == Permission::Answer::kDenied ? Exit::kFailed : Exit::kUnknown);
    }
  }
  return code;
}

void print_row(const MemberPermissions& result, std::size_t row) {
  const auto& about = result.logins.front().permissions[row];
  std::string words;
  for (const auto& login : result.logins)
    words += fmt::format("{:<{}}", word_of(login.permissions[row]), login.width());
  fmt::print("  {:<{}} {}{}\n", about.rpc, kRpcWidth, words, about.used_for);
  for (const auto& login : result.logins) {
    const auto& permission = login.permissions[row];
    if (!permission.needed && permission.answer != Permission::Answer::kUnknown) continue;
    const auto whose = result.logins.size() > 1 ? login.title() + ": " : std::string{};
    if (!permission.message.empty())
      fmt::print("  {:<{}} {}{}\n", "", kRpcWidth, whose, permission.message);
    if (!permission.remedy.empty())
      fmt::print("  {:<{}} to allow: {}\n", "", kRpcWidth, permission.remedy);
  }
}

// Empty: no flag helps.
std::string_view fix_for(const MemberPermissions& result) {
  const auto& login = result.logins.front();
  for (const auto& permission : login.permissions) {
    if (!permission.needed) continue;
    if (permission.answer == Permission::Answer::kDenied && login.user.empty())
      return kLoginRequired;
    if (const auto fix = connection_fix(permission.reason); !fix.empty()) return fix;
  }
  return {};
}

void print_unanswered(const MemberPermissions& result) {
  const auto fix = fix_for(result);
  fmt::print("  unknown: {}\n\n  Next: {}\n", result.logins.front().permissions.front().message,
             fix.empty() ? "Check `--endpoints`, and that etcd is running at that address." : fix);
}

// HashKV needs the root role in every version, and the last login is the one for backups.
bool is_root_denied(const MemberPermissions& result) {
  return !result.logins.empty() &&
         result.logins.back().permissions.back().answer == Permission::Answer::kDenied;
}

void print_features_that_stay_off(const MemberPermissions& result, bool takes_backups) {
  const auto& ordinary = result.logins.front();
  const bool lacks_root = result.logins.size() == 1 && is_root_denied(result);
  if (exit_code_of(result) != Exit::kOk || (!lacks_root && !ordinary.may_not_read_all)) return;
  fmt::print("\n  This user is sufficient for monitoring, but some features stay off.\n");
  if (ordinary.may_not_read_all) {
    fmt::print(
        "  For key usage and the history of writes, let it read all keys, including Secrets:\n"
        "    etcdctl --user=root role add etcd-monitor-read\n"
        "    etcdctl --user=root role grant-permission --prefix etcd-monitor-read read ''\n"
        "    etcdctl --user=root user grant-role {} etcd-monitor-read\n",
        ordinary.user.empty() ? "NAME_IN_THE_CERTIFICATE" : shell_word(ordinary.user));
  }
  if (!lacks_root) return;
  fmt::print(
      "  For backups, repairs and hash checks, create a second user with the root role:\n"
      "    etcdctl --user=root user add etcd-monitor-root\n"
      "    etcdctl --user=root user grant-role etcd-monitor-root root\n"
      "  Then add that user to the cluster in the configuration{}:\n"
      "    privileged: {{user: etcd-monitor-root, password_file: FILE}}\n",
      takes_backups ? ". Until then, EVERY BACKUP FAILS" : "");
}

void print_rejection(const LoginPermissions& login) {
  if (login.rejection.find("invalid user ID or password") == std::string::npos) {
    fmt::print("  etcd rejected the login of {}: {}.\n", login.user, login.rejection);
  } else {
    fmt::print("  The password of {} is wrong, or etcd has no such user.\n", login.user);
  }
  fmt::print(
      "\n  Next: Correct {}\n  To set a new password, run as etcd's root user: etcdctl user passwd "
      "{}\n",
      login.privileged
          ? "`privileged.user` or `privileged.password_file` in the configuration."
          : "`--user` or `--password-file` (`user` or `password_file` in the configuration).",
      shell_word(login.user));
}

void print_text(const std::string& cluster, const MemberPermissions& result, bool takes_backups) {
  if (result.logins.empty()) {
    fmt::print("{}: no endpoint; set --endpoints\n", cluster);
    return;
  }
  fmt::print("{} ({})\n", cluster, result.endpoint);
  if (!any_member_answered(result.logins.front().permissions)) return print_unanswered(result);
  // After a rejected login, the table shows what is allowed without it. That matters only if it is
  // enough, as with a client certificate that names a user.
  const auto rejected = std::ranges::find_if(
      result.logins, [](const LoginPermissions& login) { return !login.rejection.empty(); });
  if (rejected != result.logins.end()) {
    print_rejection(*rejected);
    if (exit_code_of(result) != Exit::kOk) return;
    fmt::print("\n  Without that login, etcd allows what the monitor needs:\n");
  }
  if (result.logins.size() > 1) {
    fmt::print("  {:<{}} ", "", kRpcWidth);
    for (const auto& login : result.logins) fmt::print("{:<{}}", login.title(), login.width());
    fmt::print("\n");
  }
  for (std::size_t row = 0; row < result.logins.front().permissions.size(); ++row)
    print_row(result, row);
  print_features_that_stay_off(result, takes_backups);
  if (const auto fix = fix_for(result); !fix.empty()) fmt::print("\n  Next: {}\n", fix);
}

json to_json(const std::string& cluster, const MemberPermissions& result) {
  json rows = json::array();
  for (const auto& login : result.logins) {
    for (const auto& permission : login.permissions) {
      rows.push_back({{"rpc", permission.rpc},
                      {"user", login.user},
                      {"privileged", login.privileged},
                      {"needed", permission.needed},
                      {"used_for", permission.used_for},
                      {"verdict", name_of(permission.answer)},
                      {"message", permission.message},
                      {"remedy", permission.remedy}});
    }
  }
  return {{"cluster", cluster}, {"endpoint", result.endpoint}, {"permissions", rows}};
}

}  // namespace

Result<TestedPermissions> check_permissions(const app::Settings& settings, Duration timeout,
                                            bool as_json) {
  TestedPermissions tested;
  json all = json::array();
  for (const auto& cluster : settings.clusters) {
    std::vector<std::string> warnings;
    ETCDMON_TRY(const auto made, cluster_options(settings, cluster, warnings));
    Loop loop(1);
    net::Resolver resolver(loop.get_executor());
    MemberPermissions result;
    async::TaskScope scope(loop.get_executor(), Logger{});
    scope.spawn("permissions",
                ask_first_that_answers(resolver, made.collect, timeout, result, loop));
    loop.run();
    loop.restart();
    loop.poll();
    tested.exit = std::max(tested.exit, exit_code_of(result));
    tested.lacks_root = tested.lacks_root || is_root_denied(result);
    if (as_json) {
      all.push_back(to_json(cluster.name, result));
    } else {
      print_text(cluster.name, result, settings.backup.is_configured());
    }
  }
  if (as_json) fmt::print("{}\n", (all.size() == 1 ? all[0] : all).dump(2));
  return tested;
}

}  // namespace etcdmon::cli
