// `state`: checks, copies, repairs and restores state.db.
#include <cstdio>

#include <fmt/format.h>

#include "app/state_directory.hpp"
#include "cli/commands.hpp"
#include "cli/output/json.hpp"
#include "cli/output/style.hpp"
#include "store/state_file.hpp"

namespace etcdmon::cli {

namespace {

struct StateOptions : PrintOptions {
  SettingsFlags storage{*this, {"storage-directory"}};
};

// What a subcommand has done.
struct StateOutcome {
  std::string text;
  std::vector<store::StateTable> tables{};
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
  return complete ? Exit::kOk : Exit::kFailed;
}

Result<StateOutcome> check_state_file(const std::string& path, const Words&) {
  ETCDMON_TRY(auto tables, store::check_state(path));
  return StateOutcome{fmt::format("{} is valid", path), std::move(tables)};
}

Result<StateOutcome> copy_state_file(const std::string& path, const Words& arguments) {
  const auto& to = arguments[0];
  if (const auto copied = store::copy_state(path, to); !copied) return copied.error();
  return StateOutcome{fmt::format("{} was copied to {}", path, to)};
}

Result<StateOutcome> repair_state_file(const std::string& path, const Words&) {
  ETCDMON_TRY(auto saved, store::repair_state(path, SystemClock{}.now().wall));
  if (saved.aside.empty())
    return StateOutcome{fmt::format("{} is valid: nothing was changed", path)};
  return StateOutcome{fmt::format("{} was rebuilt; the damaged file is {}", path, saved.aside),
                      std::move(saved.tables)};
}

Result<StateOutcome> restore_state_file(const std::string& path, const Words& arguments) {
  const auto from = arguments.empty() ? path + ".backup" : arguments[0];
  ETCDMON_TRY(auto restored, store::restore_state(path, from, SystemClock{}.now().wall));
  const auto aside = restored.aside.empty() ? "" : "; the old file is " + restored.aside;
  return StateOutcome{fmt::format("{} was restored from {}{}", path, from, aside),
                      std::move(restored.tables)};
}

template <auto Work>
Result<Exit> on_state_file(const StateOptions& options) {
  const auto path = state_path(options.settings());
  if (!path) return as_failure(path.error());
  if (*path == ":memory:")
    return usage_error("no directory is configured: use --storage-directory or --config");
  return print_outcome(Work(*path, options.arguments), options.output.is_json());
}

}  // namespace

Command state_command() {
  return {
      .name = "state",
      .summary = "check, copy, repair or restore state.db",
      .notes =
          "state.db contains firing alerts, a record of sent notifications, undelivered "
          "notifications, users and tokens.\nA running monitor writes state.db.backup once a day. "
          "Stop the monitor before a repair or restore.\n\nExit code 0: valid, copied, restored, "
          "or completely repaired; 1: otherwise; 2: invalid flags or arguments.",
      .examples =
          "  etcd-monitor state check --config=/etc/etcd-monitor/config.yaml\n"
          "  etcd-monitor state backup /var/backups/etcd-monitor.db "
          "--storage-directory=/var/lib/etcd-monitor\n",
      .subcommands = {
          {"check", "", "read all of state.db and count its rows", on_state_file<check_state_file>},
          {"backup", "FILE", "write a complete copy", on_state_file<copy_state_file>},
          {"repair", "", "copy every readable row into a new state.db, and keep the damaged one",
           on_state_file<repair_state_file>},
          {"restore", "[FILE]",
           "replace state.db with a copy, by default state.db.backup, and keep the old one",
           on_state_file<restore_state_file>}}};
}

}  // namespace etcdmon::cli
