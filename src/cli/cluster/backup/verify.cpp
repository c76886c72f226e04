// `backup verify` and `backup list`.
#include <algorithm>
#include <cstdio>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "async/run_on.hpp"
#include "backup/changes/proof.hpp"
#include "backup/changes/segment_store.hpp"
#include "backup/changes/volume.hpp"
#include "backup/data_loss.hpp"
#include "backup/database_file.hpp"
#include "backup/encryption.hpp"
#include "backup/page.hpp"
#include "backup/restore/verification.hpp"
#include "backup/summary.hpp"
#include "backup/work_directory.hpp"
#include "base/units.hpp"
#include "cli/cluster/backup/backup.hpp"
#include "cli/cluster/backup/stored_changes.hpp"
#include "cli/cluster/backup/test_restore.hpp"
#include "cli/command/command.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/command/interruptible.hpp"
#include "cli/output/style.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "launcher/scratch_dir.hpp"
#include "os/paths.hpp"
#include "os/platform.hpp"
#include "snapshot/bolt_file.hpp"

namespace etcdmon::cli {

namespace {

using backup::BackupRecord;
using backup::Verification;
using nlohmann::json;
using State = Verification::State;
namespace fs = std::filesystem;

// A backup, and the storage that has its record; null: a file elsewhere.
struct ChosenBackup {
  BackupRecord record;
  std::unique_ptr<backup::BackupStorage> storage;
  std::string file;                   // if there is no storage
  std::string scratch;                // for restored data, unless `scratch_directory` is set
  snapshot::UnpackedPath unpacked{};  // keeps `file` readable
};

bool is_path(const std::string& backup) {
  return os::has_directory(backup);
}

Result<ChosenBackup> open_backup_file(const std::string& path,
                                      const snapshot::UnpackOptions& options) {
  if (const auto plain = require_decrypted(path); !plain) return plain.error();
  ETCDMON_TRY(auto found, backup::read_database_file(path, backup::Accept::kAnyDatabase, options));
  if (!found.has_checksum) fmt::print(stderr, "{}\n", backup::kAboutMemberDatabase);
  auto record = backup::read_record_beside(path);
  if (record) record->encryption.reset();  // this file is the decrypted snapshot
  return ChosenBackup{record ? *std::move(record) : std::move(found.record), nullptr,
                      found.unpacked ? *found.unpacked : path, fs::temp_directory_path().string(),
                      found.unpacked};
}

// The newest backup if the user names none.
Result<ChosenBackup> choose_backup(const BackupRequest& request, const std::string& cluster,
                                   const std::atomic<bool>& stop) {
  if (is_path(request.backup))
    return open_backup_file(request.backup, {unpack_directory(request.settings), &stop});
  ETCDMON_TRY(auto storage, open_backup_storage(request, cluster));
  ETCDMON_TRY(const auto backups, run_on(request.loop, storage->list()));
  warn_about_unreadable_records(*storage);
  ETCDMON_TRY(auto record,
              backup::choose_for_verification(backups, request.backup, storage->location()));
  auto scratch = storage->work_directory();
  return ChosenBackup{std::move(record), std::move(storage), {}, std::move(scratch)};
}

Verification compare_encrypted(const BackupRecord& record, const std::string& file) {
  const auto same = backup::check_encrypted_file(record, file);
  return same ? record.verification : backup::judge_storage_error(same.error());
}

// Sets `chosen.file`.
Task<Verification> fetch_and_restore(ChosenBackup& chosen, RestoreTest test, std::string download,
                                     Deadline deadline) {
  if (chosen.storage) {
    auto file = co_await chosen.storage->fetch(chosen.record, std::move(download));
    if (!file) co_return backup::judge_storage_error(file.error());
    test.file = chosen.file = *std::move(file);
  }
  if (chosen.record.encryption) co_return compare_encrypted(chosen.record, test.file);
  co_return co_await restore_and_compare(std::move(test), deadline);
}

backup::ChangeProof prove_change_log(const BackupRequest& request, const std::string& cluster,
                                     const ChosenBackup& chosen, const std::atomic<bool>& stop,
                                     Deadline deadline) {
  const auto storage = open_backup_storage(request, cluster);
  const auto file = snapshot::MappedFile::open(chosen.file);
  if (!storage || !file) return {};
  StoredChanges changes(request, cluster, **storage, stop, deadline);
  auto stored = changes.list();
  if (!stored) {
    print_warning("{}: the change log was not checked: {}", cluster, stored.error().message);
    return {};
  }
  return backup::prove_changes(*std::move(stored), changes, chosen.record,
                               chosen.record.encryption ? std::string_view() : file->bytes());
}

// nullopt: interrupted.
std::optional<Verification> verify_backup(const BackupRequest& request,
                                          const app::ClusterSettings& cluster, ChosenBackup& chosen,
                                          const std::atomic<bool>& stop) {
  const auto& verify = request.settings.backup.verify;
  RestoreTest test{.backup = chosen.record,
                   .file = chosen.file,
                   .etcd_dirs = verify.etcd_dir,
                   .scratch_directory = request.settings.backup.scratch_directory,
                   .login = root_login(cluster)};
  if (test.scratch_directory.empty()) test.scratch_directory = chosen.scratch;
  if (const auto made = backup::make_private_directory(test.scratch_directory); !made)
    return backup::not_verified(made.error().message);
  const auto deadline = std::chrono::steady_clock::now() + request.settings.backup.timeout;
  const auto download =
      launcher::ScratchDir::make(test.scratch_directory, launcher::ScratchDir::Fate::kRemove);
  if (!download) return backup::not_verified(download.error().message);
  auto restoring = fetch_and_restore(chosen, std::move(test), download->path().string(), deadline);
  auto result = run_interruptible(request.loop, std::move(restoring), stop,
                                  deadline + std::chrono::seconds(10));
  // A container that stops also ends the restored etcd.
  if (stop && (!result || result->state != State::kRestored)) return std::nullopt;
  if (!result) {
    result = backup::not_verified(chosen.storage ? backup_timed_out(*chosen.storage).message
                                                 : "took longer than `backup.timeout`");
  }
  if (!is_path(request.backup) && result->state != State::kFailed)
    result->changes = prove_change_log(request, cluster.name, chosen, stop, deadline);
  // Otherwise the backup would count as verified, and its proof would not be repeated.
  if (stop && result->changes.state == backup::ChangeProof::State::kNotProven) return std::nullopt;
  result->changes = backup::latest_proof(chosen.record.verification.changes, result->changes);
  result->at = SystemClock{}.now().wall;
  return result;
}

Exit exit_code_of(const Verification& verification) {
  if (verification.changes.has_failed()) return Exit::kFailed;
  if (verification.state == State::kRestored) return Exit::kOk;
  return verification.state == State::kFailed ? Exit::kFailed : Exit::kUnknown;
}

void print_verification(const std::string& cluster, const BackupRecord& record, bool was_tested) {
  const auto& result = record.verification;
  fmt::print("{}: {}: {}\n", cluster, record.name, to_string(result));
  if (result.restore_time)
    fmt::print("  restored in {}: revision {}, {} keys and their hash are as expected\n",
               human_duration(*result.restore_time),
               human_number(static_cast<double>(record.revision)),
               human_number(static_cast<double>(record.keys)));
  if (const auto proof = to_string(result.changes); !proof.empty()) fmt::print("  {}\n", proof);
  if (record.encryption && was_tested) {
    fmt::print(
        "  The backup was verified before it was encrypted. The stored file is {}.\n"
        "  To repeat the test restore, decrypt it with `age` and verify the decrypted file.\n",
        record.is_bad() ? "damaged" : "unchanged");
  }
}

// A verification does not copy data or restart members, so its time is not an RTO.
std::string objectives_text(const backup::BackupsPage& page, WallTime now) {
  const auto point = backup::recovery_point(page, now);
  if (!point) return "no backup has been verified yet: run `etcd-monitor backup verify`";
  const auto time = backup::summarize(page.backups, {}).restore_time;
  auto text =
      fmt::format("a restore would lose the last {} of changes (RPO)", human_duration(*point));
  if (time) {
    text += fmt::format("; a test restore of one member took {}, excluding copying and restarts",
                        human_duration(*time));
  }
  return text;
}

std::string keys_of(const BackupRecord& backup) {
  if (!backup.encryption) return "not encrypted";
  std::vector<std::string> names;
  for (const auto& recipient : backup.encryption->recipients)
    names.push_back(backup::short_name_of(recipient));
  return fmt::format("{}", fmt::join(names, ", "));
}

void print_backups(const backup::BackupsPage& page, WallTime now) {
  fmt::print("{}: {} backup{} in {}\n", page.cluster, page.backups.size(),
             page.backups.size() == 1 ? "" : "s", page.location);
  if (page.backups.empty()) return;
  fmt::print("  {}\n\n", objectives_text(page, now));
  std::vector<std::vector<std::string>> rows{
      {"NAME", "AGE", "SIZE", "REVISION", "KEYS", "VERIFICATION"}};
  const bool has_encrypted = std::ranges::any_of(
      page.backups, [](const BackupRecord& backup) { return backup.encryption.has_value(); });
  if (has_encrypted) rows[0].emplace_back("ENCRYPTED FOR");
  const bool has_reason = std::ranges::any_of(page.backups, [](const BackupRecord& backup) {
    return backup.reason != backup::Reason::kNone;
  });
  if (has_reason) rows[0].emplace_back("REASON");
  for (const auto& backup : page.backups) {
    rows.push_back({backup.name, human_duration(now - backup.taken_at), human_bytes(backup.bytes),
                    fmt::to_string(backup.revision), fmt::to_string(backup.keys),
                    to_string(backup.verification)});
    if (has_encrypted) rows.back().push_back(keys_of(backup));
    if (has_reason)
      rows.back().emplace_back(backup.reason == backup::Reason::kNone ? "-"
                                                                      : name_of(backup.reason));
  }
  fmt::print("{}", columns(std::move(rows)));
  if (page.backups.front().lacks_v2_data.value_or(false))
    fmt::print("\n{}\n", backup::kLacksV2Data);
  for (const auto& loss : backup::find_losses(page.backups))
    fmt::print("\n{} is exempt from retention: after it, {}.\n", loss.backup, loss.what);
}

// The backups are listed even if the change log cannot be read.
backup::ChangeLogStatus read_change_log(const BackupRequest& request,
                                        const backup::BackupsPage& page,
                                        std::optional<std::uint64_t> free_bytes,
                                        const std::atomic<bool>& stop, Deadline deadline) {
  const auto& settings = request.settings.backup;
  const auto store =
      backup::open_segment_store(request.loop.get_executor(), settings, page.cluster);
  auto segments = run_interruptible(request.loop, store->list(), stop, deadline);
  if (!segments)
    segments = Error{ErrorCode::kDeadlineExceeded, "took longer than `backup.timeout`"};
  const auto coverage =
      backup::coverage_of(segments->value_or(std::vector<backup::StoredSegment>()), page.backups);
  auto status = backup::status_of(coverage, page.backups, settings.changes);
  if (free_bytes && !page.backups.empty()) {
    status.max_bytes = std::min(
        status.max_bytes,
        space_for_changes(*free_bytes + status.bytes, page.backups.front().bytes, settings));
  }
  if (!settings.logs_changes()) backup::set_off(status, settings);
  if (!*segments) status.why = "cannot be read: " + segments->error().message;
  return status;
}

}  // namespace

std::optional<Verification> verify_snapshot(const BackupRequest& request,
                                            const app::ClusterSettings& cluster,
                                            const BackupRecord& record, std::string file,
                                            const std::atomic<bool>& stop) {
  auto scratch = fs::path(file).parent_path().string();
  ChosenBackup chosen{record, nullptr, std::move(file), std::move(scratch)};
  return verify_backup(request, cluster, chosen, stop);
}

Result<Exit> list_backups(const BackupRequest& request) {
  Interrupt interrupt;
  auto code = Exit::kOk;
  auto all = json::array();
  const auto now = SystemClock{}.now().wall;
  for (const auto* const cluster : request.clusters) {
    const auto storage = open_backup_storage(request, cluster->name);
    if (!storage) return backup_failed(cluster->name, storage.error());
    // The monitor lists the backups when it starts, and after each failure.
    remove_interrupted(request, cluster->name, **storage);
    const auto deadline = std::chrono::steady_clock::now() + request.settings.backup.timeout;
    auto backups = run_interruptible(request.loop, (*storage)->list(), interrupt.stop(), deadline);
    if (interrupt.stop()) return Exit::kInterrupted;
    if (!backups) backups = backup_timed_out(**storage);
    if (!*backups) {
      code = backup_failed(cluster->name, backups->error());
      continue;
    }
    warn_about_unreadable_records(**storage);
    backup::BackupsPage page{.cluster = cluster->name,
                             .location = (*storage)->location(),
                             .backups = **std::move(backups)};
    page.changes =
        read_change_log(request, page, (*storage)->free_bytes(), interrupt.stop(), deadline);
    if (interrupt.stop()) return Exit::kInterrupted;
    if (request.json) {
      all.push_back(json::parse(to_json_text(page, now)));
    } else {
      print_backups(page, now);
      if (const auto log = to_text(page.changes); !log.empty()) fmt::print("\n{}", log);
    }
  }
  if (request.json && !all.empty())
    fmt::print("{}\n", (request.clusters.size() == 1 ? all[0] : all).dump(2));
  return code;
}

Result<Exit> verify_backups(const BackupRequest& request) {
  if (!os::supports(os::kRestoreTest)) return usage_error("{}", os::refusal(os::kRestoreTest));
  Interrupt interrupt;
  auto code = Exit::kOk;
  auto all = json::array();
  for (const auto* const cluster : request.clusters) {
    auto chosen = choose_backup(request, cluster->name, interrupt.stop());
    if (interrupt.stop()) return Exit::kInterrupted;
    if (!chosen) {
      code = backup_failed(cluster->name, chosen.error());
      continue;
    }
    const auto result = verify_backup(request, *cluster, *chosen, interrupt.stop());
    if (!result) return Exit::kInterrupted;
    auto& record = chosen->record;
    if (const auto own = exit_code_of(*result); code == Exit::kOk || own == Exit::kFailed)
      code = own;
    const bool keeps_result = backup::keeps_earlier_result(record, *result);
    if (keeps_result) {
      print_warning(
          "{}: {} {} an earlier test restore, but could not be "
          "verified again: {}",
          cluster->name, record.name, record.is_good() ? "passed" : "failed", result->why);
    } else {
      record.verification = *result;
    }
    const bool has_new_proof =
        std::exchange(record.verification.changes, result->changes) != result->changes;
    if (chosen->storage && (!keeps_result || has_new_proof)) {
      const auto saved = run_on(request.loop, chosen->storage->update(record));
      if (!saved) code = backup_failed(cluster->name, saved.error());
    }
    if (request.json) {
      all.push_back(json::parse(to_json_text(record)));
    } else {
      print_verification(cluster->name, record, result->state != State::kNotVerified);
    }
  }
  if (request.json && !all.empty())
    fmt::print("{}\n", (request.clusters.size() == 1 ? all[0] : all).dump(2));
  return code;
}

}  // namespace etcdmon::cli
