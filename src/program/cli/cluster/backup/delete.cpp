// `backup delete`.
#include <cstdio>
#include <tuple>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "backup/deletion_plan.hpp"
#include "backup/folder_notes.hpp"
#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "cli/cluster/backup/backup.hpp"
#include "ctl/terminal/terminal.hpp"

namespace etcdmon::cli {

namespace {

Result<backup::DeletionPlan> read_deletion_plan(backup::Archive& archive, const std::string& name) {
  ETCDMON_TRY(const auto catalogue, archive.read_catalogue(name));
  archive.warn_about_unreadable_records();
  if (const auto one = catalogue.require_one_cluster(); !one) return one.error();
  return backup::plan_deletion(catalogue.files(), name);
}

void print_deletion_plan(std::FILE* out, const backup::Archive& archive,
                         const backup::DeletionPlan& plan) {
  const auto& record = plan.backup;
  fmt::print(out, "{}: this deletes {}/{} ({}, {} key{}).\n", archive.job().cluster(),
             archive.location(), printable_line(record.file_name()),
             human_bytes(record.file_bytes()), human_number(static_cast<double>(record.keys)),
             record.keys == 1 ? "" : "s");
  for (const auto& effect : plan.effects) fmt::print(out, "  {}\n", printable_line(effect));
  std::ignore = std::fflush(out);
}

bool is_deletion_confirmed(backup::Job& job) {
  ctl::Terminal terminal;
  if (!terminal.is_interactive()) {
    print_warning("nothing was deleted; pass --yes to confirm");
    return false;
  }
  return run_interruptible(job.loop(), terminal.ask_yes_no("Delete it?"), job.stop(),
                           Deadline::max())
      .value_or(false);
}

Result<Exit> delete_one(const BackupRequest& request, backup::Job& job, const app::ClusterSettings&,
                        nlohmann::json& all) {
  ETCDMON_TRY(auto archive, backup::Archive::open(job));
  ETCDMON_TRY(const auto plan, read_deletion_plan(archive, request.backup));
  print_deletion_plan(request.json ? stderr : stdout, archive, plan);
  if (!request.is_confirmed) {
    if (!is_deletion_confirmed(job)) return job.stop() ? Exit::kInterrupted : Exit::kUsage;
    job.restart_timeout();
    ETCDMON_TRY(const auto present, read_deletion_plan(archive, request.backup));
    if (present != plan) {
      return Error{
          ErrorCode::kAborted,
          "nothing was deleted, because the backups have changed meanwhile: run the command again"};
    }
  }
  if (const auto removed = archive.remove(plan.backup); !removed) return removed.error();
  note_deleted_backup(archive, plan.backup.name);
  if (archive.keeps_deleted()) job.warn(std::string(backup::kKeepsDeleted));
  all.push_back(
      {{"cluster", job.cluster()}, {"deleted", plan.backup.name}, {"effects", plan.effects}});
  if (!request.json) fmt::print("Deleted {}.\n", printable_line(plan.backup.name));
  return Exit::kOk;
}

}  // namespace

Result<Exit> delete_backup(const BackupRequest& request) {
  return for_each_cluster(request, std::bind_front(delete_one, std::cref(request)));
}

}  // namespace etcdmon::cli
