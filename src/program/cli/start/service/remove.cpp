#include "cli/start/service/remove.hpp"

#include <filesystem>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "cli/output/style.hpp"
#include "cli/start/service/host.hpp"
#include "cli/start/service/units.hpp"
#include "os/permissions.hpp"

namespace etcdmon::cli::service {

namespace {

using KeptRows = std::vector<std::vector<std::string>>;

constexpr const char* kDropIns = "/etc/systemd/system/etcd-monitor.service.d";

// The heading is the record of `service apply`: a file without it is the user's.
Result<Words> remove_unit_files() {
  ETCDMON_TRY(const auto files, unit_files({}));
  Words removed;
  std::error_code failure;
  for (const auto& file : files) {
    if (!is_written_by_apply(text_or_empty(file.path))) continue;
    std::filesystem::remove(file.path, failure);
    if (failure) return command_error("cannot remove {}: {}", file.path, failure.message());
    fmt::print("Removed {}\n", file.path);
    removed.push_back(file.path);
  }
  // This fails if it has drop-ins of the user.
  if (!removed.empty()) std::filesystem::remove(kDropIns, failure);
  return removed;
}

// Does not look at the backup directory, whose disk may hang.
KeptRows what_stays(const app::Loaded& loaded) {
  KeptRows rows;
  const auto add_existing = [&rows](const std::string& path, const char* what) {
    std::error_code unknown;
    if (std::filesystem::exists(path, unknown))
      rows.push_back({std::filesystem::absolute(path, unknown).string(), what});
  };
  add_existing(std::string(app::kServiceConfigFile), "the configuration; may hold secrets");
  for (const auto& path : secret_files(loaded))
    add_existing(path, "holds a secret; other programs may need it");
  add_existing(kDropIns, "your own drop-ins; may hold secrets");
  const auto& storage = loaded.settings.storage;
  add_existing(storage.directory.empty() ? kStateDirectory : storage.directory,
               "state and history; holds hashes of passwords and tokens");
  const auto& backup = loaded.settings.backup;
  constexpr const char* kBackups = "backups; hold all data of etcd, including its secrets";
  if (!backup.directory.empty())
    rows.push_back(
        {(std::filesystem::path(kStateDirectory) / backup.directory).string(), kBackups});
  if (!backup.scratch_directory.empty())
    rows.push_back({(std::filesystem::path(kStateDirectory) / backup.scratch_directory).string(),
                    "the scratch directory; may hold unencrypted data of etcd"});
  add_existing("/var/lib/etcd-restores",
               "links to this member's data directory, which keeps the data from before a restore");
  if (!backup.s3.bucket.empty()) rows.push_back({"the bucket " + backup.s3.bucket, kBackups});
  if (storage.type == store::StorageType::kPostgres)
    rows.push_back({"the schema in PostgreSQL", "history, and the state of a fleet"});
  if (loaded.settings.queue.type == notify::QueueType::kRedis)
    rows.push_back({"the keys in Redis", "notifications"});
  for (auto& row : rows) row.front() = "  " + printable_line(row.front());
  return rows;
}

Result<Exit> remove_service(const Options& /*options*/) {
  if (os::user_name() != "root") return command_error("run this command as root");
  // After the package is gone, the files of `service apply` can still be there.
  const auto unit = doctor::ask_systemd();
  if (std::error_code unknown; !unit && std::filesystem::exists("/run/etcd-monitor", unknown))
    return command_error(
        "systemd does not answer, and the service may be running: nothing was changed");
  // While the service is still running, since its variables may name files.
  const auto loaded = app::load_settings(request_of(unit.value_or(doctor::SystemdUnit())));
  const bool was_running = unit && unit->state != doctor::SystemdUnit::State::kStopped;
  if (unit) {
    // The timer is a part of the unit, and stops with it.
    if (const auto done = doctor::systemctl({"disable", "--now", kUnit}); !done)
      return done.error();
  }
  if (was_running) {
    fmt::print(
        "Stopped the service. It no longer sends alerts or takes backups, and does not resolve "
        "open pages.\n");
  }
  ETCDMON_TRY(const auto removed, remove_unit_files());
  if (unit) {
    // This fails if there was no failure.
    static_cast<void>(doctor::systemctl({"reset-failed", kUnit, "etcd-monitor-renew.service"}));
    if (const auto done = doctor::systemctl({"daemon-reload"}); !done) return done.error();
  }
  if (!was_running && removed.empty()) fmt::print("The service is not set up.\n");
  const auto kept = what_stays(loaded);
  if (kept.empty()) return Exit::kOk;
  fmt::print("\nNo data was deleted. These stay, as does the user etcd-monitor:\n{}",
             columns(kept));
  // The service has no record of them: any user can make a plan, on any machine.
  fmt::print(
      "\nRestores can leave unencrypted copies of etcd's data, which this command did not look "
      "for:\n"
      "  in the directories of `backup restore-plan --scripts` and `--rehearse`\n"
      "  on the members, in /var/tmp and in the data directory\n");
  if (!loaded.config_file.empty() && !loaded.issues.empty())
    fmt::print("The configuration has errors, so this list may be incomplete.\n");
  if (was_running && loaded.settings.alerts.heartbeat.enabled)
    fmt::print(
        "\nPause the check that receives the heartbeat, or it will report the monitor as down.\n");
  return Exit::kOk;
}

}  // namespace

Command remove_command() {
  return {.name = "remove",
          .summary = "stop the service and remove what `service apply` has set up; deletes no data",
          .action = remove_service,
          .about =
              "Stops and disables the service, and removes the unit files that `service apply` has "
              "written. Then it lists what stays: the configuration, the files with secrets, the "
              "state and the backups. `service apply` brings the service back with all of "
              "them.\n\nRun it as root.\n\nExit code 0: removed, or it was not set up; 1: the "
              "permission is missing, or systemctl failed."};
}

}  // namespace etcdmon::cli::service
