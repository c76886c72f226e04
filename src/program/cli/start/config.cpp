// `config`: creates, checks, prints and documents the configuration.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <iterator>

#include <fmt/format.h>

#include "app/file_check.hpp"
#include "app/settings_check.hpp"
#include "app/settings_reference.hpp"
#include "backup/archive.hpp"
#include "backup/changes/room.hpp"
#include "backup/folder_notes.hpp"
#include "cli/command/service_file.hpp"
#include "cli/commands.hpp"
#include "cli/output/print_json.hpp"
#include "cli/start/config_init.hpp"
#include "cli/start/shipped_files.hpp"
#include "config/describe.hpp"

namespace etcdmon::cli {

namespace {

constexpr std::chrono::seconds kFolderTimeout{5};

struct ConfigOptions : PrintOptions {
  SettingsFlags all{*this, {kAllSettings}};
};

backup::FolderRetention read_folder_retention(backup::Archive& archive) {
  return {archive.job().cluster(), archive.location(), backup::use_recorded_retention(archive)};
}

// A bucket is not asked, so its sentences have only the rules.
Words backup_notes(const app::Settings& settings) {
  Words notes;
  const auto& options = settings.backup;
  std::vector<backup::FolderRetention> folders;
  for (const auto& cluster : settings.clusters) {
    backup::Job job({.settings = options, .cluster = cluster.name});
    std::vector<backup::BackupRecord> backups;
    if (!options.directory.empty()) {
      auto archive = backup::Archive::open(job).value();
      backups = archive.list_backups().value_or(backups);
      folders.push_back(read_folder_retention(archive));
    }
    if (!options.logs_changes()) continue;
    notes.push_back(fmt::format("the change log of {} may take {}; see `backup.changes`",
                                cluster.name, describe_room(job.settings(), backups)));
  }
  auto dumped = config::dump(options);
  std::ranges::move(show_applied_retention(options, folders, dumped), std::back_inserter(notes));
  if (!options.s3.bucket.empty())
    notes.emplace_back("the bucket may have recorded other limits; `config show` asks it");
  return notes;
}

std::vector<backup::FolderRetention> ask_folders(const app::Settings& settings) {
  std::vector<backup::FolderRetention> folders;
  for (const auto& cluster : settings.clusters) {
    backup::Job job({.settings = settings.backup, .cluster = cluster.name});
    job.restart_timeout(kFolderTimeout);
    auto archive = backup::Archive::open(job, {.attempts = 1});
    if (!archive) break;
    auto& recorded = folders.emplace_back(read_folder_retention(*archive)).recorded;
    if (recorded || recorded.error().code != ErrorCode::kDeadlineExceeded) continue;
    // The others are in the same place.
    folders.back().cluster = "the backups";
    recorded.error().message = archive->location() + " has not responded";
    break;
  }
  return folders;
}

// Also reads the files that the settings refer to, as the monitor does at start and later.
Result<Exit> check_settings(const ConfigOptions& options) {
  const auto& loaded = options.start.loaded;
  auto warnings = loaded.warnings;
  std::ranges::move(unused_channel_warnings(loaded.settings), std::back_inserter(warnings));
  const auto& teams = loaded.settings.alerts.teams;
  if (teams.enabled &&
      teams.webhook_url.reveal().find(".webhook.office.com/") != std::string::npos) {
    warnings.emplace_back(
        "alerts.teams.webhook_url is a retired Office 365 connector, which may accept messages "
        "without delivering them: use the URL of a Teams workflow");
  }
  if (auto links = link_warning(loaded.settings); !links.empty())
    warnings.push_back(std::move(links));
  auto errors = start_errors(loaded.settings, warnings);
  if (const auto empty = app::empty_file_issue(loaded)) errors.push_back(config::to_string(*empty));
  std::ranges::move(service_errors(loaded.settings), std::back_inserter(errors));
  std::ranges::move(backup_errors(loaded.settings), std::back_inserter(errors));
  auto notes = backup_notes(loaded.settings);
  if (loaded.settings.api.auth.enabled)
    notes.push_back("with logins, Prometheus needs a token: " + scrape_fix(loaded.settings));
  if (options.output.is_json()) {
    print_as_json({{"valid", errors.empty()},
                   {"file", loaded.config_file.empty() ? nlohmann::json()
                                                       : nlohmann::json(loaded.config_file)},
                   {"errors", errors},
                   {"warnings", warnings},
                   {"notes", notes}});
    return errors.empty() ? Exit::kOk : Exit::kUsage;
  }
  for (const auto& warning : warnings) fmt::print("warning: {}\n", warning);
  for (const auto& error : errors) print_issues({{{}, {}, error}});
  if (!errors.empty()) return Exit::kUsage;
  for (const auto& note : notes) fmt::print("note: {}\n", note);
  if (loaded.config_file.empty())
    fmt::print("no configuration file was read; the flags, variables and defaults are valid\n");
  else if (options.has_implied_config)
    fmt::print("the configuration in {} is valid\n", loaded.config_file);
  else
    fmt::print("the configuration is valid\n");
  return Exit::kOk;
}

Result<Exit> show_settings(const ConfigOptions& options) {
  if (has_only_service_file(options.given, options.start.request.environment))
    print_warning("these are the defaults; for the service's configuration, add --config={}",
                  app::kServiceConfigFile);
  const auto& settings = options.settings();
  auto all = config::dump(settings);
  const auto notes =
      show_applied_retention(settings.backup, ask_folders(settings),
                             *std::ranges::find(all.children, "backup", &config::Node::key));
  fmt::print("{}", options.output.is_json() ? config::to_json(all) + "\n" : config::to_yaml(all));
  std::fflush(stdout);
  for (const auto& note : notes) fmt::print(stderr, "note: {}\n", note);
  return Exit::kOk;
}

Result<Exit> describe_settings(const Options& options) {
  if (options.command == "docs")
    fmt::print("{}", app::settings_reference());
  else
    fmt::print("{}\n", config::json_schema(app::Settings::schema(), "etcd-monitor"));
  return Exit::kOk;
}

}  // namespace

Command config_command() {
  return {.name = "config",
          .summary = "create, check, print or document the configuration",
          .examples =
              "  etcd-monitor config init --endpoints=etcd1:2379 "
              "--slack=https://hooks.slack.com/services/...\n"
              "  etcd-monitor config check --config=/etc/etcd-monitor/config.yaml\n"
              "  etcd-monitor config show --endpoints=localhost:2379\n",
          .subcommands = {
              config_init_command(),
              {"check", "", "list all errors in the configuration; exit code 2 if there are any",
               check_settings},
              {"show", "",
               "print the effective configuration from defaults, file, environment and flags, "
               "without secrets",
               show_settings},
              {"docs", "", "print the reference in Markdown", describe_settings},
              {"schema", "", "print a JSON Schema for editors", describe_settings},
              config_prometheus_command(),
              config_grafana_command()}};
}

}  // namespace etcdmon::cli
