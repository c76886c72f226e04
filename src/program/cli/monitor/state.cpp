// `state`: checks, copies, repairs and restores state.db.
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <system_error>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/state_directory.hpp"
#include "base/shell_word.hpp"
#include "cli/commands.hpp"
#include "cli/output/print_json.hpp"
#include "cli/output/style.hpp"
#include "store/fleet/state_copy.hpp"
#include "store/state_file.hpp"

namespace etcdmon::cli {

namespace {

struct StateOptions : PrintOptions {
  SettingsFlags storage{*this, {"storage-directory"}};
};

struct StateCopyOptions : StateOptions {
  Switch force{*this, "force", "Replace FILE if it exists."};
};

// What a subcommand has done.
struct StateOutcome {
  std::string text;
  std::vector<store::StateTable> tables{};
  std::string warning{};
};

Result<Exit> print_outcome(const Result<StateOutcome>& outcome, bool as_json) {
  if (!outcome) return as_failure(outcome.error());
  std::vector<std::vector<std::string>> rows = {{"TABLE", "ROWS", ""}};
  auto tables = nlohmann::json::array();
  bool complete = true;
  for (const auto& table : outcome->tables) {
    rows.push_back(
        {table.name, fmt::to_string(table.rows), table.complete ? "" : "some could not be read"});
    tables.push_back({{"name", table.name}, {"rows", table.rows}, {"complete", table.complete}});
    complete = complete && table.complete;
  }
  if (as_json)
    print_as_json({{"text", outcome->text}, {"tables", tables}});
  else
    fmt::print("{}\n{}", outcome->text, tables.empty() ? "" : "\n" + columns(rows));
  if (!outcome->warning.empty()) print_warning("warning: {}", outcome->warning);
  return complete ? Exit::kOk : Exit::kFailed;
}

Result<StateOutcome> check_state_file(const std::string& path, const StateOptions&) {
  ETCDMON_TRY(auto tables, store::check_state(path));
  return StateOutcome{fmt::format("{} is valid", path), std::move(tables)};
}

Result<StateOutcome> copy_state_file(const std::string& path, const StateCopyOptions& options) {
  const auto& to = options.arguments[0];
  const auto copied = store::copy_state(
      path, to, options.force ? store::IfExists::kReplace : store::IfExists::kRefuse);
  if (copied) return StateOutcome{fmt::format("{} was copied to {}", path, to)};
  if (copied.error().code != ErrorCode::kAlreadyExists) return copied.error();
  return command_error("{}; choose another name, or replace it with --force",
                       copied.error().message);
}

Result<StateOutcome> repair_state_file(const std::string& path, const StateOptions&) {
  ETCDMON_TRY(auto saved, store::repair_state(path, SystemClock{}.now().wall));
  if (saved.aside.empty())
    return StateOutcome{fmt::format("{} is valid: nothing was changed", path)};
  return StateOutcome{fmt::format("{} was rebuilt; the damaged file is {}", path, saved.aside),
                      std::move(saved.tables)};
}

// The flags with which another command uses the same state.db, from any working directory.
std::string storage_flags(const std::string& path, const StateOptions& options) {
  const auto absolute = [](const std::filesystem::path& file) {
    std::error_code failure;
    const auto whole = std::filesystem::absolute(file, failure);
    return shell_word((failure ? file : whole).string());
  };
  auto flags = "--storage-directory=" + absolute(std::filesystem::path(path).parent_path());
  if (const auto* config = options.given.last("config")) flags += " --config=" + absolute(*config);
  return flags;
}

std::string removal_command(const store::Record& account, const std::string& flags) {
  const auto* const command = account.kind == store::Kind::kUser ? "user remove" : "token revoke";
  const auto name = shell_word(account.key);
  return account.key.starts_with('-')
             ? fmt::format("\n  etcd-monitor {} {} -- {}", command, flags, name)
             : fmt::format("\n  etcd-monitor {} {} {}", command, name, flags);
}

// The replaced file may itself be new or restored, so an account that it lacks was not necessarily
// revoked, and one that it has may have been.
std::string describe_accounts(const store::RestoredState& restored, const std::string& flags) {
  if (restored.accounts.empty()) return {};
  std::string text =
      "a restore brings back the tokens that were revoked, the users that were removed and the "
      "passwords that were changed after the copy was made.";
  if (const auto& replaced = restored.replaced_accounts) {
    std::string missing;
    std::string changed;
    for (const auto& account : restored.accounts) {
      const auto same_name = std::ranges::find_if(*replaced, [&](const store::Record& other) {
        return other.kind == account.kind && other.key == account.key;
      });
      if (same_name == replaced->end())
        missing += removal_command(account, flags);
      else if (same_name->body != account.body)
        changed += removal_command(account, flags);
    }
    if (!missing.empty())
      text +=
          "\nThe replaced file did not have these. If you had revoked or removed them, do so "
          "again:" +
          missing;
    if (!changed.empty())
      text +=
          "\nThese now have their old secret, password or roles. Remove them, then create them "
          "again:" +
          changed;
  } else {
    text += "\nWhich ones is unknown, because the previous state.db was missing or unreadable.";
  }
  return fmt::format(
      "{0}\nBefore you start the monitor, check who has access:\n  etcd-monitor user list {1}\n  "
      "etcd-monitor token list {1}",
      text, flags);
}

std::string describe_restore(const store::RestoredState& restored, const std::string& path,
                             const StateOptions& options) {
  std::vector<std::string> parts;
  if (auto accounts = describe_accounts(restored, storage_flags(path, options)); !accounts.empty())
    parts.push_back(std::move(accounts));
  if (!restored.returned_silences.empty())
    parts.push_back(fmt::format(
        "silences that you may have ended or changed are back: {}. Once the monitor runs, check "
        "them with `etcd-monitor silence list`.",
        fmt::join(restored.returned_silences, ", ")));
  if (store::read_origin(path).value_or(store::StateOrigin()).is_in_fleet())
    parts.emplace_back(
        "this monitor belongs to a fleet. When it starts in the fleet, it applies all later "
        "changes to users, tokens and silences again. To undo those too, follow \"Return to an old "
        "state\" on the manual's page about standby monitors.");
  return fmt::format("{}", fmt::join(parts, "\nwarning: "));
}

Result<StateOutcome> restore_state_file(const std::string& path, const StateOptions& options) {
  const auto from = options.arguments.empty() ? path + ".backup" : options.arguments[0];
  ETCDMON_TRY(auto restored, store::restore_state(path, from, SystemClock{}.now().wall));
  const auto aside = restored.aside.empty() ? "" : "; the old file is " + restored.aside;
  return StateOutcome{fmt::format("{} was restored from {}{}", path, from, aside), restored.tables,
                      describe_restore(restored, path, options)};
}

template <auto Work, class Own = StateOptions>
Result<Exit> on_state_file(const Own& options) {
  const auto path = state_path(options.settings());
  if (!path) return as_failure(path.error());
  if (*path == ":memory:")
    return usage_error("no directory is configured: use --storage-directory or --config");
  return print_outcome(Work(*path, options), options.output.is_json());
}

}  // namespace

Command state_command() {
  return {
      .name = "state",
      .summary = "check, copy, repair or restore state.db",
      .notes =
          "state.db contains firing alerts, a record of sent notifications, undelivered "
          "notifications, users and tokens.\nA running monitor writes state.db.backup once a day. "
          "Stop the monitor before a repair or restore.\nA restore also brings back revoked "
          "tokens, removed users, old passwords, and silences that you have ended, except in a "
          "fleet.\n\nExit code 0: "
          "valid, copied, restored, "
          "or completely repaired; 1: otherwise; 2: invalid flags or arguments.",
      .examples =
          "  etcd-monitor state check --config=/etc/etcd-monitor/config.yaml\n"
          "  etcd-monitor state backup /var/backups/etcd-monitor.db "
          "--storage-directory=/var/lib/etcd-monitor\n",
      .subcommands = {
          {"check", "", "read all of state.db and count its rows", on_state_file<check_state_file>},
          {"backup", "FILE", "write a complete copy",
           on_state_file<copy_state_file, StateCopyOptions>},
          {"repair", "", "copy every readable row into a new state.db, and keep the damaged one",
           on_state_file<repair_state_file>},
          {"restore", "[FILE]",
           "replace state.db with a copy, by default state.db.backup, and keep the old one",
           on_state_file<restore_state_file>}}};
}

}  // namespace etcdmon::cli
