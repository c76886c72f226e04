#include "backup/jobs/make_backup.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "backup/changes/capture_directory.hpp"
#include "backup/compression.hpp"
#include "backup/database_file.hpp"
#include "backup/encryption.hpp"
#include "backup/jobs/verify.hpp"
#include "backup/work_directory.hpp"
#include "model/restore_token.hpp"
#include "os/file.hpp"

namespace etcdmon::backup {

namespace {

// Before `file` is written from `source`, which is at least about as large.
Result<void> grant_copy(Job& job, const std::string& source, const std::string& file,
                        const BackupRecord& record) {
  const auto bytes = os::file_status(source).value_or(os::FileStatus()).size;
  return job.grant_space(std::filesystem::path(file).parent_path().string(), bytes, record.bytes);
}

Result<BackupRecord> take_snapshot(Job& job, const MemberAccess& access, const SourceMember& source,
                                   const std::string& file) {
  const auto started = SystemClock{}.now();
  const auto uptime = read_uptime();
  if (const auto saved = receive_snapshot(job, access, source, file); !saved) return saved.error();
  auto found = read_database_file(file, Accept::kSnapshot);
  if (!found) return with_context(std::move(found).error(), "the received snapshot is damaged");
  auto* const record = &found->record;
  if (record->revision < source.revision) {
    return Error{ErrorCode::kDataLoss,
                 fmt::format("{} was at revision {}, but its snapshot is only at revision {}",
                             source.name, source.revision, record->revision)};
  }
  record->cluster = job.cluster();
  record->name = backup_name(job.cluster(), started.wall, record->revision);
  record->taken_at = started.wall;
  record->uptime = uptime;
  record->took = SystemClock{}.now().steady - started.steady;
  record->member = source.name;
  record->cluster_id = source.cluster_id;
  // Those in the snapshot may lack names and URLs.
  if (!source.members.empty()) record->members = source.members;
  record->etcd_version = source.version;
  record->began_empty = !source.has_snapshot_revisions && !source.members.empty() &&
                        !model::was_restored_by_plan(source.members.front(), started.wall);
  if (!job.settings().verify.enabled) {
    record->verification = {.state = Verification::State::kNotVerified,
                            .why = std::string(kVerificationIsOff)};
  }
  record->has_majority = source.has_majority.value_or(false);
  // The snapshot also shows an alarm that was raised after its member was chosen.
  if (source.has_majority == false || found->is_doubtful()) record->verification = doubtful();
  return std::move(*record);
}

// A backup of the same second and revision may be the better one, so it must not be replaced.
void choose_unused_name(BackupRecord& added, const std::vector<BackupRecord>& earlier) {
  for (auto at = added.taken_at;
       std::ranges::count(earlier, added.name, &BackupRecord::name) > 0;) {
    at += std::chrono::seconds(1);
    added.name = backup_name(added.cluster, at, added.revision);
  }
}

// A rejected login or a full local disk would be the same with every member.
bool is_fault_of_member(const Error& error) {
  using enum ErrorCode;
  return error.cause != Cause::kLocal &&
         (error.code == kUnavailable || error.code == kDeadlineExceeded || error.code == kDataLoss);
}

// A test restore cannot show that the member had damaged data, and etcd may not know it yet.
// Returns whether a majority has other data.
bool is_outvoted(Job& job, const MemberAccess& access, const SourceMember& source,
                 const std::string& file, BackupRecord& record) {
  using enum HashComparison::Result;
  // Under a CORRUPT alarm, the hashes were compared before the source was chosen.
  record.is_hash_confirmed = record.has_majority;
  if (!job.settings().verify.enabled || record.has_majority || record.is_doubtful()) return false;
  auto compared = compare_snapshot(job, access, source.witnesses, file, record.revision);
  record.is_hash_confirmed = compared.result == kConfirmed;
  if (compared.result == kDisputed || compared.result == kOutvoted)
    record.verification = {.state = Verification::State::kDoubtful, .why = std::move(compared.why)};
  return compared.result == kOutvoted;
}

// Tries `sources`, of which there is at least one, in their order.
Result<BackupRecord> take_from_any(Job& job, const BackupOrder& order,
                                   const std::vector<SourceMember>& sources,
                                   const std::string& file) {
  for (std::size_t i = 0;; ++i) {
    const auto& source = sources[i];
    auto record = take_snapshot(job, order.access, source, file);
    if (record && is_outvoted(job, order.access, source, file, *record) && i + 1 < sources.size()) {
      job.warn(fmt::format("{} may be damaged, trying {}: {}", source.name, sources[i + 1].name,
                           record->verification.why));
      continue;
    }
    if (record && !job.stop()) record->lacks_v2_data = order.has_v2_data(source);
    if (record && !source.caveat.empty())
      job.warn(fmt::format("taken from {}: {}", source.name, source.caveat));
    const bool is_last = i + 1 == sources.size() || !job.check();
    if (record || is_last || !is_fault_of_member(record.error())) return record;
    job.warn(fmt::format("{} failed to send a snapshot, trying {}: {}", source.name,
                         sources[i + 1].name, record.error().message));
  }
}

// Compresses, verifies and encrypts the snapshot in `work`, as far as that is configured. Returns
// the path of the file to store. An encrypted one is in `target`.
Result<std::string> pack_backup(Archive& archive, const BackupOrder& order,
                                const WorkDirectory& work, const WorkDirectory& target,
                                BackupRecord& record) {
  auto& job = archive.job();
  const auto& settings = job.settings();
  const auto snapshot = work.snapshot();
  auto file = snapshot;
  if (settings.compression != CompressionFormat::kNone) {
    file = work.compressed_snapshot();
    if (const auto granted = grant_copy(job, snapshot, file, record); !granted)
      return granted.error();
    ETCDMON_TRY(record.compression, job.wait(compress_file(settings.compression, snapshot, file)));
  }
  // An encrypted backup cannot be verified later.
  if (settings.verify.enabled && (order.verifies || settings.encryption.enabled)) {
    // The verification must test what is stored.
    if (record.compression) {
      if (const auto done = job.wait(decompress_file(record, file, snapshot)); !done)
        return done.error();
    }
    ETCDMON_TRY(record.verification, verify_received(archive, record, snapshot));
  }
  if (settings.encryption.enabled) {
    job.restart_timeout();
    const auto plain = std::exchange(file, target.encrypted_snapshot());
    if (const auto granted = grant_copy(job, plain, file, record); !granted) return granted.error();
    ETCDMON_TRY(record.encryption,
                job.wait(encrypt_file(settings.encryption.recipients, plain, file)));
  }
  if (order.verifies || record.encryption) job.restart_timeout();
  std::error_code ignored;
  for (const auto& earlier : {snapshot, work.compressed_snapshot()})
    if (earlier != file) std::filesystem::remove(earlier, ignored);
  if (job.stop()) return job.check().error();
  return file;
}

// `expired`: the backups that retention has deleted beforehand, also after an error.
Result<MadeBackup> make_and_store(Archive& archive, const BackupOrder& order,
                                  std::vector<std::string>& expired) {
  auto& job = archive.job();
  const auto& encryption = job.settings().encryption;
  // That of the archive may be on another machine.
  const auto receiving = encryption.enabled ? job.local_work_directory() : archive.work_directory();
  ETCDMON_TRY(const auto work, claim_work_directory(job, receiving));
  if (encryption.enabled) {
    if (const auto valid = job.wait(check_recipients(encryption.recipients)); !valid)
      return valid.error();
  }
  // The encrypted file is moved to its place, so it must be on the same disk.
  std::optional<WorkDirectory> target;
  if (archive.work_directory() != receiving) {
    ETCDMON_TRY(target, claim_work_directory(job, archive.work_directory()));
  }
  ETCDMON_TRY(const auto sources, order.find_sources());
  job.identify(sources.front().cluster_id);
  // A snapshot loads its member, so it is not taken while the storage does not answer. Without the
  // right to list objects, the backup is still possible.
  if (const auto answer = archive.remove_leftovers(SystemClock{}.now().wall);
      !answer && answer.error().code != ErrorCode::kPermissionDenied)
    return answer.error();
  // Also before the backup, so that a full disk does not keep expired ones.
  auto names =
      delete_expired(archive, SystemClock{}.now().wall, read_uptime()).value_or(Deletion()).names;
  expired = names;
  ETCDMON_TRY(const auto released, make_space(archive, sources.front().db_size));
  names.insert(names.end(), released.begin(), released.end());
  ETCDMON_TRY(auto record, take_from_any(job, order, sources, work.snapshot()));
  record.reason = order.reason;
  for (const auto& chain : CaptureDirectory(job.options()).read_chains())
    if (chain.cluster == record.cluster_id) record.chain = chain;
  ETCDMON_TRY(const auto file, pack_backup(archive, order, work, target ? *target : work, record));
  const auto earlier = archive.list_backups();
  if (earlier) {
    correct_time(record, *earlier);
    choose_unused_name(record, *earlier);
  }
  if (const auto added = archive.add(record, file); !added) return added.error();
  auto deletion = delete_expired(archive, SystemClock{}.now().wall, read_uptime());
  if (!deletion)
    deletion =
        Deletion{.warning = "failed to delete an expired backup: " + deletion.error().message};
  deletion->names.insert(deletion->names.begin(), names.begin(), names.end());
  if (deletion->names.empty()) {
    if (auto replaced = replace_old_backup(archive, record))
      deletion->names.push_back(*std::move(replaced));
  }
  return MadeBackup{std::move(record), *std::move(deletion), earlier && earlier->empty()};
}

}  // namespace

Result<WorkDirectory> claim_work_directory(const Job& job, const std::string& path) {
  using namespace std::chrono_literals;
  // `backup list` uses it for some milliseconds.
  const auto report_at = std::chrono::steady_clock::now() + 1s;
  for (bool reported = false; job.check();) {
    ETCDMON_TRY(auto claimed, WorkDirectory::claim(path));
    if (claimed) return *std::move(claimed);
    if (std::chrono::steady_clock::now() > report_at && !std::exchange(reported, true))
      job.warn("waiting for another backup of this cluster to finish");
    std::this_thread::sleep_for(100ms);
  }
  return Error{ErrorCode::kAborted, "another process is still taking a backup"};
}

Result<MadeBackup> make_backup(Archive& archive, const BackupOrder& order) {
  std::vector<std::string> expired;
  auto made = make_and_store(archive, order, expired);
  if (!made) {
    for (const auto& name : expired) archive.job().warn("deleted expired backup " + name);
  }
  if (made || archive.job().check()) return made;
  if (archive.job().stop())
    return Error{ErrorCode::kCancelled, "interrupted; nothing was stored", Cause::kNone,
                 ErrorReason::kBackupInterrupted};
  made.error().message += "; nothing was stored";
  return made;
}

}  // namespace etcdmon::backup
