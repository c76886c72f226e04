// `user` and `token`: the API's users and tokens in state.db, which a running monitor may be using.
#include "auth/accounts.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <optional>
#include <thread>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "api/access/account_interval.hpp"
#include "app/state_directory.hpp"
#include "async/run_on.hpp"
#include "auth/api_token.hpp"
#include "auth/password.hpp"
#include "base/units.hpp"
#include "cli/command/command.hpp"
#include "cli/command/login_name.hpp"
#include "cli/command/start_up.hpp"
#include "cli/monitor/fleet.hpp"
#include "cli/output/json.hpp"
#include "cli/output/style.hpp"
#include "config/suggest.hpp"
#include "ctl/terminal/terminal.hpp"

namespace etcdmon::cli {

namespace {

using auth::ApiToken;
using auth::PasswordHash;
using auth::User;
using nlohmann::json;
using store::Kind;

// One call of `user` or `token`.
struct Job {
  std::string_view noun;
  std::string verb;
  std::string name;  // empty if the subcommand takes none
  const StartUp& start;

  bool wants_json() const { return cli::wants_json(start.loaded.flags); }
  const auth::AuthSettings& settings() const { return start.loaded.settings.api.auth; }
};

struct Verb {
  std::string_view noun;
  std::string_view name;
  bool takes_name;
  std::string_view about;
  Result<void> (*run)(const Job& job);
};

Error wrong(std::string message) {
  return {ErrorCode::kInvalidArgument, std::move(message), Cause::kLocal};
}

// Opens the state.db of this configuration, also while a monitor uses it.
Result<std::unique_ptr<store::StateStore>> open_store(const Job& job) {
  ETCDMON_TRY(const auto path, state_path(job.start.loaded.settings));
  if (path == ":memory:")
    return wrong(
        "authentication is off. Set `api.auth.enabled: true` in the configuration (--config) and "
        "restart the monitor, or specify its data directory with --storage-directory");
  return store::StateStore::open({.path = path, .monitor_may_run = true});
}

// Saves the record with its entry in the audit log, and prints `done` when it has taken effect.
// `result`: further members of the JSON output.
Result<void> save(const Job& job, store::StateStore& store, store::Change change,
                  std::string_view done, json result = json::object()) {
  const auto now = SystemClock{}.now().wall;
  change.audit.push_back({.at = now,
                          .who = login_name(),
                          .how = "shell",
                          .remote = "this machine",
                          .what = fmt::format("{} {}", job.noun, job.verb),
                          .target = job.name});
  if (auto saved = store.save(change); !saved) return saved;
  if (store.is_monitor_running()) {
    // The next command of a script may already use the account.
    std::this_thread::sleep_for(2 * api::kAccountInterval);
    fmt::print(stderr, "{}\n", done);
  } else {
    ETCDMON_TRY(const auto path, state_path(job.start.loaded.settings));
    fmt::print(stderr, "{} No monitor is running with {}; the change applies when one starts.\n",
               done, path);
  }
  warn_if_provisional(job.start.loaded.settings, now);
  if (!job.settings().enabled)
    fmt::print(
        stderr,
        "api.auth.enabled is false in this configuration: the API does not authenticate clients\n");
  result["name"] = job.name;
  if (job.wants_json()) print_as_json(result);
  return {};
}

Result<std::optional<store::Record>> find(store::StateStore& store, Kind kind,
                                          const std::string& name) {
  ETCDMON_TRY(auto records, store.load(kind));
  const auto found = std::ranges::find(records, name, &store::Record::key);
  if (found == records.end()) return std::optional<store::Record>();
  return std::optional(std::move(*found));
}

template <class Named>
Result<void> not_in_settings(const Job& job, const std::vector<Named>& all) {
  if (std::ranges::find(all, job.name, &Named::name) == all.end()) return {};
  return wrong(fmt::format("{} \"{}\" is defined in the configuration: change it there", job.noun,
                           job.name));
}

std::string describe_roles(const Job& job) {
  std::string text =
      "use --role=viewer (read-only), --role=operator (also handles alerts) or --role=admin";
  for (const auto& role : job.settings().roles) text += ", or --role=" + role.name;
  return text;
}

Result<std::vector<std::string>> wanted_roles(const Job& job) {
  ETCDMON_TRY(const auto known, roles_of(job.settings()));
  std::vector<std::string> names{"viewer", "operator", "admin"};
  for (const auto& role : job.settings().roles) names.push_back(role.name);
  std::vector<std::string> roles;
  for (const auto& [flag, value] : job.start.loaded.flags.values) {
    if (flag != "role") continue;
    if (!known.knows(value)) {
      const auto meant = config::closest(value, names);
      return wrong(fmt::format(
          "--role: unknown role \"{}\"; {}", value,
          meant.empty() ? describe_roles(job) : fmt::format("did you mean {}?", meant)));
    }
    roles.push_back(value);
  }
  if (roles.empty()) return wrong("a role is required: " + describe_roles(job));
  return roles;
}

Task<Result<Secret>> ask_password(ctl::Terminal& terminal) {
  if (!terminal.is_interactive()) {
    auto line = co_await terminal.read_secret();
    if (!line) co_return std::move(line).error();
    co_return line->value_or(Secret());
  }
  auto first = co_await terminal.read_password("Password: ");
  if (!first) co_return first;
  const auto again = co_await terminal.read_password("Repeat the password: ");
  if (!again) co_return again.error();
  if (!(*first == *again)) co_return wrong("the passwords do not match");
  co_return first;
}

// Asked twice at a terminal; otherwise the first line of standard input.
Result<PasswordHash> new_password() {
  Loop loop(1);
  ctl::Terminal terminal;
  const auto password = run_on(loop, ask_password(terminal));
  if (!password) return password.error();
  return auth::hash_password(*password);
}

Result<void> add_user(const Job& job) {
  if (!auth::is_user_name(job.name))
    return wrong("the user name must be 1 to 255 bytes long, without colons or control characters");
  if (auto free = not_in_settings(job, job.settings().users); !free) return free;
  ETCDMON_TRY(auto roles, wanted_roles(job));
  ETCDMON_TRY(auto hash, new_password());
  ETCDMON_TRY(const auto store, open_store(job));
  ETCDMON_TRY(const auto known, find(*store, Kind::kUser, job.name));
  if (known) return wrong(fmt::format("user {} already exists", job.name));
  const User user{.name = job.name, .password = std::move(hash), .roles = std::move(roles)};
  return save(job, *store, {.put = {record_of(user)}},
              fmt::format("User {} added ({}).", user.name, fmt::join(user.roles, ", ")));
}

Result<void> change_password(const Job& job) {
  if (auto free = not_in_settings(job, job.settings().users); !free) return free;
  ETCDMON_TRY(auto hash, new_password());
  ETCDMON_TRY(const auto store, open_store(job));
  ETCDMON_TRY(const auto known, find(*store, Kind::kUser, job.name));
  if (!known) return wrong(fmt::format("unknown user {}", job.name));
  ETCDMON_TRY(auto user, auth::parse_user(*known));
  user.password = std::move(hash);
  return save(job, *store, {.put = {record_of(user)}},
              fmt::format("Password changed for {}.", user.name));
}

Result<void> create_token(const Job& job) {
  if (auto free = not_in_settings(job, job.settings().tokens); !free) return free;
  ETCDMON_TRY(auto roles, wanted_roles(job));
  const auto secret = auth::make_api_token();
  ApiToken token{
      .name = job.name, .hash = auth::hash_api_token(secret.reveal()), .roles = std::move(roles)};
  if (const auto* given = job.start.loaded.flags.last("expires")) {
    const auto lasts = parse_duration(*given);
    if (!lasts || *lasts <= Duration::zero())
      return wrong(
          fmt::format("--expires: \"{}\" is not a duration; use a value such as 2160h", *given));
    token.expires = SystemClock{}.now().wall + *lasts;
  }
  ETCDMON_TRY(const auto store, open_store(job));
  ETCDMON_TRY(const auto known, find(*store, Kind::kApiToken, job.name));
  if (known) return wrong(fmt::format("token {} already exists: revoke it first", job.name));
  const auto done = fmt::format(
      "Token {} created ({}). It is shown only once; pass it to `etcd-monitor login URL`.",
      token.name, fmt::join(token.roles, ", "));
  auto saved = save(job, *store, {.put = {record_of(token)}}, done, {{"token", secret.reveal()}});
  if (!saved || job.wants_json()) return saved;
  // Printed alone on standard output, for TOKEN=$(...). It is never shown again.
  fmt::print("{}\n", secret.reveal());
  return {};
}

Result<void> remove_account(const Job& job) {
  const bool is_user = job.noun == "user";
  if (auto free = is_user ? not_in_settings(job, job.settings().users)
                          : not_in_settings(job, job.settings().tokens);
      !free)
    return free;
  const auto kind = is_user ? Kind::kUser : Kind::kApiToken;
  ETCDMON_TRY(const auto store, open_store(job));
  ETCDMON_TRY(const auto known, find(*store, kind, job.name));
  if (!known) return wrong(fmt::format("unknown {} {}", job.noun, job.name));
  return save(job, *store, {.remove = {{kind, job.name}}},
              is_user ? fmt::format("User {} removed.", job.name)
                      : fmt::format("Token {} revoked.", job.name));
}

struct Row {
  std::string name;
  std::vector<std::string> roles;
  std::string expires;
  std::string where;
};

Result<std::vector<Row>> rows_of(const Job& job) {
  std::vector<Row> rows;
  const bool is_user = job.noun == "user";
  const auto& settings = job.settings();
  for (const auto& user : settings.users) {
    if (is_user) rows.push_back({user.name, user.roles, "", "configuration"});
  }
  for (const auto& token : settings.tokens) {
    if (!is_user) rows.push_back({token.name, token.roles, "", "configuration"});
  }
  ETCDMON_TRY(const auto store, open_store(job));
  ETCDMON_TRY(const auto records, store->load(is_user ? Kind::kUser : Kind::kApiToken));
  for (const auto& record : records) {
    if (is_user) {
      ETCDMON_TRY(const auto user, auth::parse_user(record));
      rows.push_back({user.name, user.roles, "", "state.db"});
    } else {
      ETCDMON_TRY(const auto token, auth::parse_api_token(record));
      rows.push_back(
          {token.name, token.roles, token.expires ? to_rfc3339(*token.expires) : "", "state.db"});
    }
  }
  return rows;
}

Result<void> list_accounts(const Job& job) {
  ETCDMON_TRY(const auto rows, rows_of(job));
  if (job.wants_json()) {
    auto all = json::array();
    for (const auto& row : rows) {
      all.push_back({{"name", row.name},
                     {"roles", row.roles},
                     {"expires", row.expires.empty() ? json() : json(row.expires)},
                     {"kept_in", row.where}});
    }
    fmt::print("{}\n", json{{fmt::format("{}s", job.noun), all}}.dump(2));
    return {};
  }
  std::vector<std::vector<std::string>> table = {{"NAME", "ROLES", "EXPIRES", "SOURCE"}};
  for (const auto& row : rows)
    table.push_back({row.name, fmt::format("{}", fmt::join(row.roles, ", ")),
                     row.expires.empty() ? "-" : relative_time(row.expires), row.where});
  fmt::print("{}", columns(table));
  return {};
}

Result<void> hash_only(const Job& job) {
  if (job.noun == "user") {
    ETCDMON_TRY(const auto hash, new_password());
    if (job.wants_json())
      print_as_json({{"hash", hash.text()}});
    else
      fmt::print("{}\n", hash.text());
    return {};
  }
  const auto token = auth::make_api_token();
  const auto hash = auth::hash_api_token(token.reveal());
  if (job.wants_json())
    print_as_json({{"token", token.reveal()}, {"hash", hash}});
  else
    fmt::print("token  {}\nhash   {}\n", token.reveal(), hash);
  return {};
}

constexpr std::array kVerbs = {
    Verb{"user", "add", true, "add a user; prompts for the password", add_user},
    Verb{"user", "passwd", true, "change a user's password", change_password},
    Verb{"user", "list", false, "list users", list_accounts},
    Verb{"user", "remove", true, "delete a user", remove_account},
    Verb{"user", "hash", false, "print a password hash for api.auth.users[].password_hash",
         hash_only},
    Verb{"token", "create", true,
         "create a token for a program; it is printed once and stored as a hash", create_token},
    Verb{"token", "list", false, "list tokens", list_accounts},
    Verb{"token", "revoke", true, "revoke a token", remove_account},
    Verb{"token", "hash", false, "print a token and its hash for api.auth.tokens[].hash",
         hash_only},
};

Usage usage_of(std::string_view noun) {
  std::string about = noun == "user" ? "Manages API users and their passwords:\n\n"
                                     : "Manages API tokens for programs:\n\n";
  std::vector<std::string> words;
  for (const auto& verb : kVerbs) {
    if (verb.noun != noun) continue;
    words.emplace_back(verb.name);
    about += fmt::format(
        "  {:<15}{}\n", fmt::format("{}{}", verb.name, verb.takes_name ? " NAME" : ""), verb.about);
  }
  about +=
      "\nThey are stored in the monitor's state.db and can be changed while it is running. The "
      "command needs write access\nto that file, but does not need a login.\n\nExit code 0: done; "
      "1: failed; 2: invalid flags or "
      "arguments.";
  return {
      .line = fmt::format("etcd-monitor {} COMMAND [NAME] [flags]", noun),
      .about = std::move(about),
      .examples = noun == "user"
                      ? "  etcd-monitor user add ann --role=operator "
                        "--config=/etc/etcd-monitor/config.yaml\n"
                        "  etcd-monitor user remove ann --storage-directory=/var/lib/etcd-monitor\n"
                      : "  TOKEN=$(etcd-monitor token create prometheus --role=viewer)\n"
                        "  etcd-monitor token create ci --role=operator --expires=2160h\n"
                        "  etcd-monitor token revoke ci\n",
      .words = std::move(words),
      .settings = {"storage-directory"}};
}

constexpr std::array kAccountFlags = {SubcommandFlag{"expires", "create"},
                                      SubcommandFlag{"role", "add, create"}};

std::vector<config::Issue> check_account_flags(const config::ParsedFlags& flags) {
  std::vector<config::Issue> issues;
  if (!flags.arguments.empty()) issues = ignored_flags(flags, flags.arguments[0], kAccountFlags);
  for (auto& issue : check_output_flag(flags)) issues.push_back(std::move(issue));
  return issues;
}

int run_accounts(std::string_view noun, const std::vector<std::string>& arguments) {
  std::vector<config::FlagSpec> flags = {
      output_flag("Accounts"),
      {"role", "name",
       fmt::format("{}: viewer (read-only), operator, admin, or a custom role. Can be repeated.",
                   noun == "user" ? "add" : "create"),
       "", "", "Accounts"}};
  if (noun == "token")
    flags.push_back({"expires", "duration",
                     "create: how long the token is valid; by default, until it is revoked.", "",
                     "", "Accounts"});
  const auto [start, exit] =
      start_up(arguments, usage_of(noun), std::move(flags), true, check_account_flags);
  if (!start) return exit;
  const auto& words = start->loaded.flags.arguments;
  const auto* const verb = std::ranges::find_if(kVerbs, [&](const Verb& known) {
    return known.noun == noun && !words.empty() && known.name == words[0];
  });
  if (verb == kVerbs.end()) {
    std::vector<std::string_view> forms;
    for (const auto& known : kVerbs) {
      if (known.noun == noun) forms.push_back(known.name);
    }
    return report_subcommand(noun, words, forms);
  }
  if (words.size() != (verb->takes_name ? 2U : 1U))
    return report_failure(wrong(
        fmt::format("{} requires {}", verb->name, verb->takes_name ? "one name" : "no arguments")));
  const auto done = verb->run({noun, words[0], verb->takes_name ? words[1] : "", *start});
  return done ? kOk : report_failure(done.error());
}

}  // namespace

int run_user(const std::vector<std::string>& arguments) {
  return run_accounts("user", arguments);
}

int run_token(const std::vector<std::string>& arguments) {
  return run_accounts("token", arguments);
}

}  // namespace etcdmon::cli
