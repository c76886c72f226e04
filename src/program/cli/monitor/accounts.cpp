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
#include "api/access/audit_action.hpp"
#include "app/state_directory.hpp"
#include "async/run_on.hpp"
#include "auth/api_token.hpp"
#include "auth/password.hpp"
#include "base/units.hpp"
#include "cli/command/login_name.hpp"
#include "cli/commands.hpp"
#include "cli/monitor/fleet.hpp"
#include "cli/output/print_json.hpp"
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

struct AccountOptions : PrintOptions {
  SettingsFlags storage{*this, {"storage-directory"}};

  const std::string& name() const { return arguments[0]; }
  const auth::AuthSettings& accounts() const { return settings().api.auth; }
};

struct NewAccountOptions : AccountOptions {
  TextFlag role{
      *this,
      {"role", "name", "viewer (read-only), operator, admin, or a custom role. Can be repeated."}};
};

struct NewTokenOptions : NewAccountOptions {
  Flag<Duration> expires{
      *this,
      {"expires", "duration", "How long the token is valid; by default, until it is revoked."},
      positive_duration};
};

constexpr const char* kAccountNotes =
    "Users and tokens are stored in the monitor's state.db and can be changed while it is "
    "running.\nThe command needs write access to that file, but does not need a login.\n\nExit "
    "code 0: done; 1: failed; 2: invalid flags or arguments.";

std::string_view noun_of(Kind kind) {
  return kind == Kind::kUser ? "user" : "token";
}

// Opens the state.db of this configuration, also while a monitor uses it.
Result<std::unique_ptr<store::StateStore>> open_store(const AccountOptions& options) {
  ETCDMON_TRY(const auto path, state_path(options.settings()));
  if (path == ":memory:")
    return usage_error(
        "a monitor with these settings keeps its state in memory, so it cannot store users or "
        "tokens. Specify its configuration with --config, or pass the same --storage-directory to "
        "the monitor and to this command");
  // The first monitor of a fleet waits for the lease before it creates the file.
  constexpr std::chrono::seconds kMonitorStartsWithin{45};
  const auto deadline = std::chrono::steady_clock::now() + kMonitorStartsWithin;
  for (bool is_first = true;; is_first = false) {
    auto store = store::StateStore::open({.path = path, .monitor_may_run = true});
    if (store || store.error().code != ErrorCode::kAborted) return store;
    if (std::chrono::steady_clock::now() >= deadline)
      return command_error("{}; see its log", store.error().message);
    if (is_first) fmt::print(stderr, "Waiting for the monitor to start...\n");
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
  }
}

// Saves the record with its entry in the audit log, and prints `done` when it has taken effect.
// `result`: further members of the JSON output.
Result<Exit> save(const AccountOptions& options, Kind kind,
                  std::unique_ptr<store::StateStore> store, store::Change change,
                  std::string_view done, json result = json::object()) {
  const auto now = SystemClock{}.now().wall;
  change.audit.push_back({.at = now,
                          .who = login_name(),
                          .how = "shell",
                          .remote = "this machine",
                          .what = fmt::format("{} {}", noun_of(kind), options.command),
                          .target = options.name()});
  if (const auto* const created = dynamic_cast<const NewAccountOptions*>(&options))
    api::add_details(change.audit.back(),
                     {{"roles", fmt::format("{}", fmt::join(created->role.all(), ", "))}});
  if (auto saved = store->save(change); !saved) return saved.error();
  const bool is_monitor_running = store->is_monitor_running();
  store.reset();  // a monitor that is starting needs the lock
  if (is_monitor_running) {
    // The next command of a script may already use the account.
    std::this_thread::sleep_for(api::kAccountInterval * 3 / 2);
    fmt::print(stderr, "{}\n", done);
  } else {
    ETCDMON_TRY(const auto path, state_path(options.settings()));
    fmt::print(stderr, "{} No monitor is running with {}; the change applies when one starts.\n",
               done, path);
  }
  const bool ends_access = !change.remove.empty() || options.command == "passwd";
  if (warn_if_provisional(options.settings(), now) && ends_access)
    print_warning(
        "until then, the standby still accepts the old {}: run this command on the standby too. "
        "That works once it monitors on its own, 30 seconds after it has lost PostgreSQL",
        kind == Kind::kUser ? "password" : "token");
  if (kind == Kind::kUser && !options.accounts().enabled)
    fmt::print(stderr, "api.auth.enabled is false in this configuration: users cannot log in\n");
  result["name"] = options.name();
  if (options.output.is_json()) print_as_json(result);
  return Exit::kOk;
}

Result<std::optional<store::Record>> find(store::StateStore& store, Kind kind,
                                          const std::string& name) {
  ETCDMON_TRY(auto records, store.load(kind));
  const auto found = std::ranges::find(records, name, &store::Record::key);
  if (found == records.end()) return std::optional<store::Record>();
  return std::optional(std::move(*found));
}

Result<void> not_in_settings(const AccountOptions& options, Kind kind) {
  const auto is_named = [&options](const auto& account) { return account.name == options.name(); };
  const auto& all = options.accounts();
  if (kind == Kind::kUser ? std::ranges::none_of(all.users, is_named)
                          : std::ranges::none_of(all.tokens, is_named))
    return {};
  return usage_error("{} \"{}\" is defined in the configuration: change it there", noun_of(kind),
                     options.name());
}

std::string describe_roles(const AccountOptions& options) {
  std::string text =
      "use --role=viewer (read-only), --role=operator (also handles alerts) or --role=admin";
  for (const auto& role : options.accounts().roles) text += ", or --role=" + role.name;
  return text;
}

Result<std::vector<std::string>> wanted_roles(const NewAccountOptions& options) {
  ETCDMON_TRY(const auto known, roles_of(options.accounts()));
  std::vector<std::string> names{"viewer", "operator", "admin"};
  for (const auto& role : options.accounts().roles) names.push_back(role.name);
  std::vector<std::string> roles;
  for (const auto& value : options.role.all()) {
    if (!known.knows(value)) {
      const auto meant = config::closest(value, names);
      return usage_error(
          "--role: unknown role \"{}\"; {}", value,
          meant.empty() ? describe_roles(options) : fmt::format("did you mean {}?", meant));
    }
    roles.push_back(value);
  }
  if (roles.empty()) return usage_error("a role is required: {}", describe_roles(options));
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
  if (!(*first == *again)) co_return usage_error("the passwords do not match");
  co_return first;
}

// Asked twice at a terminal; otherwise the first line of standard input.
Result<PasswordHash> new_password() {
  Loop loop(1);
  ctl::Terminal terminal;
  ETCDMON_TRY(const auto password, run_on(loop, ask_password(terminal)));
  return auth::hash_password(password);
}

Result<Exit> add_user(const NewAccountOptions& options) {
  if (!auth::is_user_name(options.name()))
    return usage_error(
        "the user name must be 1 to 255 bytes long, without colons or control characters");
  if (auto free = not_in_settings(options, Kind::kUser); !free) return free.error();
  ETCDMON_TRY(auto roles, wanted_roles(options));
  ETCDMON_TRY(auto hash, new_password());
  ETCDMON_TRY(auto store, open_store(options));
  ETCDMON_TRY(const auto known, find(*store, Kind::kUser, options.name()));
  if (known) return usage_error("user {} already exists", options.name());
  const User user{.name = options.name(), .password = std::move(hash), .roles = std::move(roles)};
  return save(options, Kind::kUser, std::move(store), {.put = {record_of(user)}},
              fmt::format("User {} added ({}).", user.name, fmt::join(user.roles, ", ")));
}

Result<Exit> change_password(const AccountOptions& options) {
  if (auto free = not_in_settings(options, Kind::kUser); !free) return free.error();
  ETCDMON_TRY(auto hash, new_password());
  ETCDMON_TRY(auto store, open_store(options));
  ETCDMON_TRY(const auto known, find(*store, Kind::kUser, options.name()));
  if (!known) return usage_error("unknown user {}", options.name());
  ETCDMON_TRY(auto user, auth::parse_user(*known));
  user.password = std::move(hash);
  return save(options, Kind::kUser, std::move(store), {.put = {record_of(user)}},
              fmt::format("Password changed for {}.", user.name));
}

Result<Exit> create_token(const NewTokenOptions& options) {
  if (auto free = not_in_settings(options, Kind::kApiToken); !free) return free.error();
  ETCDMON_TRY(auto roles, wanted_roles(options));
  const auto secret = auth::make_api_token();
  ApiToken token{.name = options.name(),
                 .hash = auth::hash_api_token(secret.reveal()),
                 .roles = std::move(roles)};
  if (options.expires) token.expires = SystemClock{}.now().wall + *options.expires;
  ETCDMON_TRY(auto store, open_store(options));
  ETCDMON_TRY(const auto known, find(*store, Kind::kApiToken, options.name()));
  if (known) return usage_error("token {} already exists: revoke it first", options.name());
  const auto done = fmt::format(
      "Token {} created ({}). It is shown only once; pass it to `etcd-monitor login URL`.",
      token.name, fmt::join(token.roles, ", "));
  auto saved = save(options, Kind::kApiToken, std::move(store), {.put = {record_of(token)}}, done,
                    {{"token", secret.reveal()}});
  if (!saved || options.output.is_json()) return saved;
  // Printed alone on standard output, for TOKEN=$(...). It is never shown again.
  fmt::print("{}\n", secret.reveal());
  return Exit::kOk;
}

template <Kind Account>
Result<Exit> remove_account(const AccountOptions& options) {
  if (auto free = not_in_settings(options, Account); !free) return free.error();
  ETCDMON_TRY(auto store, open_store(options));
  ETCDMON_TRY(const auto known, find(*store, Account, options.name()));
  if (!known) return usage_error("unknown {} {}", noun_of(Account), options.name());
  return save(options, Account, std::move(store), {.remove = {{Account, options.name()}}},
              Account == Kind::kUser ? fmt::format("User {} removed.", options.name())
                                     : fmt::format("Token {} revoked.", options.name()));
}

struct Row {
  std::string name;
  std::vector<std::string> roles;
  std::optional<WallTime> expires;
  std::string where;
};

Result<std::vector<Row>> rows_of(const AccountOptions& options, Kind kind) {
  std::vector<Row> rows;
  const bool is_user = kind == Kind::kUser;
  const auto& settings = options.accounts();
  for (const auto& user : settings.users) {
    if (is_user) rows.push_back({user.name, user.roles, {}, "configuration"});
  }
  for (const auto& token : settings.tokens) {
    if (!is_user) rows.push_back({token.name, token.roles, {}, "configuration"});
  }
  ETCDMON_TRY(const auto store, open_store(options));
  ETCDMON_TRY(const auto records, store->load(kind));
  for (const auto& record : records) {
    if (is_user) {
      ETCDMON_TRY(const auto user, auth::parse_user(record));
      rows.push_back({user.name, user.roles, {}, "state.db"});
    } else {
      ETCDMON_TRY(const auto token, auth::parse_api_token(record));
      rows.push_back({token.name, token.roles, token.expires, "state.db"});
    }
  }
  return rows;
}

template <Kind Account>
Result<Exit> list_accounts(const AccountOptions& options) {
  ETCDMON_TRY(const auto rows, rows_of(options, Account));
  if (options.output.is_json()) {
    auto all = json::array();
    for (const auto& row : rows) {
      all.push_back({{"name", row.name},
                     {"roles", row.roles},
                     {"expires", row.expires ? json(to_rfc3339(*row.expires)) : json()},
                     {"kept_in", row.where}});
    }
    fmt::print("{}\n", json{{fmt::format("{}s", noun_of(Account)), all}}.dump(2));
    return Exit::kOk;
  }
  std::vector<std::vector<std::string>> table = {{"NAME", "ROLES", "EXPIRES", "SOURCE"}};
  for (const auto& row : rows)
    table.push_back({row.name, fmt::format("{}", fmt::join(row.roles, ", ")),
                     text_or_dash(relative_time(row.expires)), row.where});
  fmt::print("{}", columns(table));
  return Exit::kOk;
}

Result<Exit> print_password_hash(const AccountOptions& options) {
  ETCDMON_TRY(const auto hash, new_password());
  return print_answer(options.output, {{"hash", hash.text()}}, fmt::format("{}\n", hash.text()));
}

Result<Exit> print_token_hash(const AccountOptions& options) {
  const auto token = auth::make_api_token();
  const auto hash = auth::hash_api_token(token.reveal());
  return print_answer(options.output, {{"token", token.reveal()}, {"hash", hash}},
                      fmt::format("token  {}\nhash   {}\n", token.reveal(), hash));
}

}  // namespace

Command user_command() {
  return {
      .name = "user",
      .summary = "manage API users and passwords",
      .notes = kAccountNotes,
      .examples =
          "  etcd-monitor user add ann --role=operator --config=/etc/etcd-monitor/config.yaml\n"
          "  etcd-monitor user remove ann --storage-directory=/var/lib/etcd-monitor\n",
      .subcommands = {{"add", "NAME", "add a user; prompts for the password", add_user, {"create"}},
                      {"passwd", "NAME", "change a user's password", change_password},
                      {"list", "", "list users", list_accounts<Kind::kUser>},
                      {"remove", "NAME", "delete a user", remove_account<Kind::kUser>, {"delete"}},
                      {"hash", "", "print a password hash for api.auth.users[].password_hash",
                       print_password_hash}}};
}

Command token_command() {
  return {.name = "token",
          .summary = "manage API tokens for programs",
          .notes = kAccountNotes,
          .examples =
              "  TOKEN=$(etcd-monitor token create prometheus --role=viewer)\n"
              "  etcd-monitor token create ci --role=operator --expires=2160h\n"
              "  etcd-monitor token revoke ci\n",
          .subcommands = {{"create",
                           "NAME",
                           "create a token for a program; it is printed once and stored as a hash",
                           create_token,
                           {"add"}},
                          {"list", "", "list tokens", list_accounts<Kind::kApiToken>},
                          {"revoke",
                           "NAME",
                           "revoke a token",
                           remove_account<Kind::kApiToken>,
                           {"delete", "remove"}},
                          {"hash", "", "print a token and its hash for api.auth.tokens[].hash",
                           print_token_hash}}};
}

}  // namespace etcdmon::cli
