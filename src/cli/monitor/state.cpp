// `state`: checks, copies, repairs and restores state.db.
#include <cstdio>

#include <fmt/format.h>

#include "app/state_directory.hpp"
#include "cli/alerts/alerts_subcommands.hpp"
#include "cli/command/command.hpp"
#include "cli/command/start_up.hpp"
#include "store/state_file.hpp"

namespace etcdmon::cli {

namespace {

const Usage& state_usage() {
  static const Usage kUsage{
      .line = "etcd-monitor state check|backup FILE|repair|restore [FILE] [flags]",
      .about =
          "check: reads all of state.db and counts its rows.\nbackup: writes a complete copy. A "
          "running monitor also writes state.db.backup once a day.\nrepair: copies every readable "
          "row into a new state.db and keeps the damaged one. Stop the monitor first.\nrestore: "
          "replaces state.db with a copy, by default state.db.backup, and keeps the old one. Stop "
          "the "
          "monitor first.\n\nstate.db contains firing alerts, a record of sent notifications, "
          "undelivered "
          "notifications, users and tokens.\n\nExit code 0: valid, copied, restored, or completely "
          "repaired; 1: otherwise; 2: invalid flags or arguments.",
      .examples =
          "  etcd-monitor state check --config=/etc/etcd-monitor/config.yaml\n"
          "  etcd-monitor state backup /var/backups/etcd-monitor.db "
          "--storage-directory=/var/lib/etcd-monitor\n",
      .words = {"backup", "check", "repair", "restore"},
      .settings = {"storage-directory"}};
  return kUsage;
}

int state_failed(const Error& error) {
  fmt::print(stderr, "etcd-monitor state: {}\n", error.message);
  return kUnhealthy;
}

// What a subcommand has done.
struct StateOutcome {
  std::string text;
  std::vector<store::StateTable> tables{};
};

int print_outcome(const Result<StateOutcome>& outcome, bool as_json) {
  if (!outcome) return state_failed(outcome.error());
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
  return complete ? kOk : kUnhealthy;
}

Result<StateOutcome> check(const std::string& path) {
  ETCDMON_TRY(auto tables, store::check_state(path));
  return StateOutcome{fmt::format("{} is valid", path), std::move(tables)};
}

Result<StateOutcome> backup(const std::string& path, const std::string& to) {
  if (const auto copied = store::copy_state(path, to); !copied) return copied.error();
  return StateOutcome{fmt::format("{} was copied to {}", path, to)};
}

Result<StateOutcome> repair(const std::string& path) {
  ETCDMON_TRY(auto saved, store::repair_state(path, SystemClock{}.now().wall));
  if (saved.aside.empty())
    return StateOutcome{fmt::format("{} is valid: nothing was changed", path)};
  return StateOutcome{fmt::format("{} was rebuilt; the damaged file is {}", path, saved.aside),
                      std::move(saved.tables)};
}

Result<StateOutcome> restore(const std::string& path, const std::string& from) {
  ETCDMON_TRY(auto restored, store::restore_state(path, from, SystemClock{}.now().wall));
  const auto aside = restored.aside.empty() ? "" : "; the old file is " + restored.aside;
  return StateOutcome{fmt::format("{} was restored from {}{}", path, from, aside),
                      std::move(restored.tables)};
}

}  // namespace

int run_state(const std::vector<std::string>& arguments) {
  auto [start, exit] =
      start_up(arguments, state_usage(), {output_flag("State")}, true, &check_output_flag);
  if (!start) return exit;
  const auto& words = start->loaded.flags.arguments;
  const auto path = state_path(start->loaded.settings);
  if (!path) return state_failed(path.error());
  if (*path == ":memory:") {
    fmt::print(
        stderr,
        "etcd-monitor state: no directory is configured: use --storage-directory or --config\n");
    return kUsage;
  }
  const bool as_json = wants_json(start->loaded.flags);
  if (words == std::vector<std::string>{"check"}) return print_outcome(check(*path), as_json);
  if (words == std::vector<std::string>{"repair"}) return print_outcome(repair(*path), as_json);
  if (words == std::vector<std::string>{"restore"})
    return print_outcome(restore(*path, *path + ".backup"), as_json);
  if (words.size() == 2 && words[0] == "backup")
    return print_outcome(backup(*path, words[1]), as_json);
  if (words.size() == 2 && words[0] == "restore")
    return print_outcome(restore(*path, words[1]), as_json);
  return report_subcommand("state", words, {"check", "backup FILE", "repair", "restore [FILE]"});
}

}  // namespace etcdmon::cli
