// `backup restore-plan`.
#include "cli/detail/backup_plan.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "async/run_on.hpp"
#include "backup/directory_storage.hpp"
#include "backup/encryption.hpp"
#include "backup/restore_choice.hpp"
#include "backup/snapshot_directory.hpp"
#include "cli/command.hpp"
#include "cli/detail/backup.hpp"

namespace etcdmon::cli {

namespace {

using backup::BackupRecord;
using nlohmann::json;
using State = backup::Verification::State;
namespace fs = std::filesystem;

struct PlannedBackup {
  BackupRecord record{};
  std::string file{};      // local path; after `download` if there is one
  std::string download{};  // command
  std::vector<std::string> notes{};
  // Of the newest backup: newer than those of an older one.
  std::vector<model::MemberEntry> last_members{};
  std::int64_t last_revision = 0;  // the highest one of all backups
};

// Reads the whole file, so that the plan does not begin with a damaged one. `known`: its record.
Result<BackupRecord> inspect_file(const std::string& path, const BackupRecord* known) {
  ETCDMON_TRY(auto found, backup::inspect_snapshot(path));
  if (known == nullptr) return found;
  if (!known->sha256.empty() && known->sha256 != found.sha256)
    return Error{ErrorCode::kDataLoss, "it has changed since it was written: its SHA-256 differs"};
  auto record = *known;
  record.keys = found.keys;
  record.has_kubernetes_keys = found.has_kubernetes_keys;
  record.distribution = found.distribution;
  record.has_namespaces = found.has_namespaces;
  record.newest_entry = found.newest_entry;
  return record;
}

Result<BackupRecord> inspect_stored(const std::string& path, const BackupRecord& record) {
  if (record.file_suffix().empty()) return inspect_file(path, &record);
  if (const auto same = backup::check_encrypted_file(record, path); !same) return same.error();
  return record;
}

bool is_damage(const Error& error) {
  return error.code == ErrorCode::kDataLoss || error.code == ErrorCode::kInvalidArgument;
}

Result<PlannedBackup> use_file(const std::string& path) {
  if (const auto plain = require_decrypted(path); !plain) return plain.error();
  const auto record = backup::read_record_of(path);
  if (record && record->is_bad()) {
    return Error{ErrorCode::kDataLoss,
                 fmt::format("{} is damaged: {}", path, record->verification.why)};
  }
  ETCDMON_TRY(auto found, inspect_file(path, record ? &*record : nullptr));
  return PlannedBackup{.record = std::move(found), .file = fs::absolute(path).string()};
}

// A backup that proves to be damaged is marked, and the next one chosen.
Result<PlannedBackup> use_stored(const BackupRequest& request, const std::string& cluster) {
  ETCDMON_TRY(const auto storage, open_backup_storage(request, cluster));
  ETCDMON_TRY(auto backups, run_on(request.loop, storage->list()));
  const bool is_local = request.settings.backup.s3.bucket.empty();
  while (true) {
    auto choice = backup::choose_for_restore(backups, request.backup);
    if (!choice) return with_context(std::move(choice).error(), storage->location());
    const auto copy = "/var/tmp/" + choice->backup.name;
    PlannedBackup planned{
        .download = storage->download_command(choice->backup, copy),
        .notes = std::move(choice->notes),
        .last_members = backups.front().members,
        .last_revision = std::ranges::max(backups, {}, &BackupRecord::revision).revision};
    planned.record = std::move(choice->backup);
    const auto stored = storage->location() + "/" + planned.record.file_name();
    planned.file = planned.download.empty() ? stored : copy;
    if (!is_local) {
      planned.notes.emplace_back(
          "The download needs the credentials of the bucket: set S3_KEY, S3_SECRET and, if they "
          "are temporary, S3_TOKEN.");
      return planned;
    }
    auto inspected = inspect_stored(stored, planned.record);
    if (inspected) {
      planned.record = *std::move(inspected);
      return planned;
    }
    if (!is_damage(inspected.error())) return inspected.error();
    std::ranges::find(backups, planned.record.name, &BackupRecord::name)->verification = {
        .state = State::kFailed, .why = inspected.error().message};
  }
}

// The newest valid snapshot of other programs.
Result<PlannedBackup> use_snapshot_directory(const std::string& directory) {
  const auto found = backup::SnapshotDirectory(directory).scan(SystemClock{}.now().wall);
  if (!found.last) return Error{ErrorCode::kNotFound, found.trouble};
  ETCDMON_TRY(auto planned, use_file(found.source));
  planned.record.taken_at = *found.last;
  if (!found.trouble.empty()) planned.notes.push_back(found.trouble);
  return planned;
}

Result<PlannedBackup> find_backup(const BackupRequest& request,
                                  const app::ClusterSettings& cluster) {
  if (request.backup.find('/') != std::string::npos) return use_file(request.backup);
  auto stored = use_stored(request, cluster.name);
  if (stored || !request.backup.empty() || cluster.backup_directory.empty()) return stored;
  auto other = use_snapshot_directory(cluster.backup_directory);
  if (!other) {
    return Error{stored.error().code,
                 fmt::format("{}; {}", stored.error().message, other.error().message)};
  }
  other->notes.push_back(
      fmt::format("This snapshot is from `backup_directory`, since {}.", stored.error().message));
  return other;
}

json text_value(const std::string& text) {
  return text.empty() ? json() : json(text);
}

json to_json(const backup::RestorePlan& plan) {
  auto steps = json::array();
  for (const auto& step : plan.steps) {
    auto commands = json::array();
    for (const auto& [member, host, lines] : step.commands) {
      commands.push_back(
          {{"member", text_value(member)},
           {"host", text_value(host)},
           {"commands", lines},
           {"script", fmt::format("{}\n", fmt::join(backup::as_one_command(lines), "\n"))}});
    }
    steps.push_back({{"title", step.title}, {"why", text_value(step.why)}, {"run", commands}});
  }
  return {{"distribution", plan.distribution},
          {"documentation", plan.documentation},
          {"rehearsed", plan.is_rehearsed},
          {"notes", plan.notes},
          {"steps", steps}};
}

void print_plan(const std::string& cluster, const BackupRecord& record,
                const backup::RestorePlan& plan) {
  fmt::print("Restore {} from {} ({}). Nothing was changed yet.\n", cluster, record.name,
             to_string(record.verification));
  if (record.taken_at != WallTime())
    fmt::print("All changes after {} are lost.\n", to_rfc3339(record.taken_at));
  fmt::print("This plan is for {}, after {}{}\n", plan.distribution, plan.documentation,
             plan.is_rehearsed ? "" : "\nNot rehearsed: compare it with that page first.");
  fmt::print(
      "Paste each block as a whole. It stops at its first error: fix that, and paste it again.\n");
  for (const auto& note : plan.notes) fmt::print("- {}\n", note);
  int number = 0;
  for (const auto& step : plan.steps) {
    fmt::print("\n{}. {}\n", ++number, step.title);
    if (!step.why.empty()) fmt::print("   {}\n", step.why);
    for (const auto& [member, host, lines] : step.commands) {
      if (member.empty()) {
        fmt::print("\n   Here:\n");
      } else {
        fmt::print("\n   On {} ({}):\n", member, host);
      }
      for (const auto& line : backup::as_one_command(lines)) fmt::print("     {}\n", line);
    }
  }
}

Result<backup::RestorePlan> make_plan(const BackupRequest& request,
                                      const app::ClusterSettings& cluster, PlannedBackup& planned) {
  ETCDMON_TRY(auto current, find_members(request, cluster));
  if (current.members.empty() && !planned.last_members.empty()) {
    current.members = planned.last_members;
    current.note =
        "No member and no monitor answers, so these are the members at the time of the "
        "newest backup. Name others with --initial-cluster.";
  }
  if (!current.note.empty()) planned.notes.push_back(current.note);
  const auto* const distribution = request.start_up->loaded.flags.last("distribution");
  ETCDMON_TRY(auto plan,
              backup::restore_plan(
                  planned.record,
                  {.snapshot = planned.file,
                   .download = planned.download,
                   .data_dir = cluster.data_dir,
                   .bump_revision = request.bump_revision,
                   .last_revision = std::max(planned.last_revision, current.revision),
                   .now = SystemClock{}.now().wall,
                   .members = std::move(current.members),
                   .etcd_version = std::move(current.etcd_version),
                   .distribution = distribution != nullptr ? *distribution : current.distribution,
                   .check = access_for_check(*request.start_up, cluster)}));
  plan.notes.insert(plan.notes.begin(), planned.notes.begin(), planned.notes.end());
  return plan;
}

}  // namespace

int print_restore_plan(const BackupRequest& request) {
  int code = kOk;
  auto all = json::array();
  for (const auto* const cluster : request.clusters) {
    auto planned = find_backup(request, *cluster);
    if (!planned) {
      code = backup_failed(cluster->name, planned.error());
      continue;
    }
    const auto plan = make_plan(request, *cluster, *planned);
    if (!plan) {
      code = backup_failed(cluster->name, plan.error());
      continue;
    }
    if (request.json) {
      auto page = to_json(*plan);
      page["cluster"] = cluster->name;
      page["backup"] = json::parse(to_json_text(planned->record));
      all.push_back(std::move(page));
    } else {
      print_plan(cluster->name, planned->record, *plan);
    }
  }
  if (request.json && !all.empty())
    fmt::print("{}\n", (request.clusters.size() == 1 ? all[0] : all).dump(2));
  return code;
}

}  // namespace etcdmon::cli
