#include "backup/jobs/verify.hpp"

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "backup/archive_reader.hpp"
#include "backup/changes/proof.hpp"
#include "backup/compression.hpp"
#include "backup/database_file.hpp"
#include "backup/encryption.hpp"
#include "backup/jobs/test_restore.hpp"
#include "backup/record.hpp"
#include "backup/restore/verification.hpp"
#include "backup/work_directory.hpp"
#include "base/result.hpp"
#include "etcd/client.hpp"
#include "launcher/scratch_dir.hpp"
#include "os/paths.hpp"
#include "os/permissions.hpp"
#include "snapshot/bolt_file.hpp"

namespace etcdmon::backup {

namespace {

using State = Verification::State;

struct Subject {
  BackupRecord record{};
  Archive* archive = nullptr;              // with the changes before it; null: they are not proven
  std::string file{};                      // empty: it is fetched from the archive
  std::string scratch{};                   // for restored data, unless `scratch_directory` is set
  std::optional<DatabaseFile> contents{};  // of `file`, if the caller has just read it
  bool* is_decrypted = nullptr;            // is set if the user's key has decrypted the backup
};

ChangeProof prove_change_log(Archive& archive, const BackupRecord& record,
                             const std::string& path) {
  const auto file = snapshot::MappedFile::open(path);
  if (!file) return {};
  if (record.cluster_id) archive.job().identify(*record.cluster_id);
  const auto catalogue = archive.read_catalogue(record.name);
  if (!catalogue) {
    archive.job().warn("the change log was not checked: " + catalogue.error().message);
    return {};
  }
  ArchiveReader reader(archive);
  return prove_changes(catalogue->files(), reader, record,
                       record.encryption ? std::string_view() : file->bytes());
}

Verification restore_in_test(Job& job, const Subject& subject) {
  RestoreTest test{
      .backup = subject.record,
      .file = subject.file,
      .etcd_dirs = job.settings().verify.etcd_dir,
      .scratch_directory = subject.scratch,
      .space = job.grant_space(subject.scratch, space_for_restore(subject.record.bytes),
                               subject.record.bytes),
      .contents = subject.contents};
  return run_interruptible(job.loop(), restore_and_compare(std::move(test), job.deadline()),
                           job.stop(), job.deadline() + std::chrono::seconds(10))
      .value_or(not_verified("took longer than `backup.timeout`"));
}

bool lacks_key(const BackupRecord& record) {
  return record.encryption && age_key_file().empty();
}

// Returns the path of the snapshot, in `directory`.
Result<std::string> decrypt_and_unpack(Job& job, const Subject& subject,
                                       const std::string& directory) {
  const auto& record = subject.record;
  const auto compressed_bytes = record.compression ? record.compression->bytes : 0;
  const auto granted = job.grant_space(directory, record.bytes + compressed_bytes, record.bytes);
  if (!granted) return granted.error();
  auto path = directory + "/decrypted.db";
  const auto decrypted = record.compression ? path + record.compression->suffix() : path;
  auto done = decrypt_backup(job, record, subject.file, decrypted);
  if (done && record.compression) {
    done = job.wait(decompress_file(record, decrypted, path));
    std::error_code ignored;
    std::filesystem::remove(decrypted, ignored);
  }
  if (!done) return done.error();
  return path;
}

// The backup was restored before it was encrypted. Without a key, that result holds as long as the
// stored file is unchanged.
Result<Verification> verify_encrypted(Job& job, Subject subject) {
  const auto& record = subject.record;
  if (lacks_key(record)) {
    const auto same = check_encrypted_file(record, subject.file);
    return same ? record.verification : judge_storage_error(same.error());
  }
  if (const auto key = open_age_key(job); !key) return key.error();
  // The directory of the backups must not get decrypted data.
  const auto scratch = job.make_local_scratch();
  if (!scratch) return not_verified(scratch.error().message);
  subject.scratch = scratch->path().string();
  const auto file = decrypt_and_unpack(job, subject, subject.scratch);
  if (file) {
    if (subject.is_decrypted != nullptr) *subject.is_decrypted = true;
    subject.file = *file;
    return restore_in_test(job, subject);
  }
  // To age, a damaged header looks like a wrong key.
  if (const auto same = check_encrypted_file(record, subject.file); !same)
    return judge_storage_error(same.error());
  // The file is as it was written, so the backup is not at fault.
  if (file.error().code != ErrorCode::kPermissionDenied) return not_verified(file.error().message);
  return Error{
      ErrorCode::kPermissionDenied,
      fmt::format("AGE_KEY_FILE={} cannot decrypt {}, which needs the secret key for {}: {}",
                  age_key_file(), record.file_name(), names_of_keys(*record.encryption),
                  file.error().message),
      Cause::kLocal};
}

Result<Verification> verify_local_file(Job& job, const Subject& subject) {
  if (subject.record.encryption) return verify_encrypted(job, subject);
  return restore_in_test(job, subject);
}

// The usual place may be too full, for example if the backups share a disk with etcd.
std::string choose_scratch(Job& job, const Subject& subject) {
  if (!job.settings().scratch_directory.empty()) return job.settings().scratch_directory;
  const auto bytes = subject.record.bytes;
  const auto has_room = [&](const std::string& directory) {
    return job.grant_space(directory, space_for_restore(bytes), bytes).has_value();
  };
  if (has_room(subject.scratch)) return subject.scratch;
  const auto other = job.local_scratch_directory();
  return has_room(other) && !os::check_writable(other) ? other : subject.scratch;
}

Result<Verification> verify_subject(Job& job, Subject subject) {
  using launcher::ScratchDir;
  subject.scratch = choose_scratch(job, subject);
  if (const auto made = make_private_directory(subject.scratch); !made)
    return not_verified(made.error().message);
  job.restart_timeout();
  const auto download = ScratchDir::make(subject.scratch, ScratchDir::Fate::kRemove);
  if (!download) return not_verified(download.error().message);
  const auto file = subject.file.empty()
                        ? subject.archive->fetch(subject.record, download->path().string())
                        : Result<std::string>(subject.file);
  if (file) subject.file = *file;
  ETCDMON_TRY(auto result, file ? verify_local_file(job, subject)
                                : Result<Verification>(judge_storage_error(file.error())));
  // A container that stops also ends the restored etcd.
  if (job.stop() && result.state != Verification::State::kRestored) return job.check().error();
  // A difference from a doubtful backup would say nothing about the change log.
  if (subject.archive != nullptr && result.state != State::kFailed &&
      result.state != State::kDoubtful)
    result.changes = prove_change_log(*subject.archive, subject.record, subject.file);
  // Otherwise the backup would count as verified, and its proof would not be repeated.
  if (job.stop() && result.changes.state == ChangeProof::State::kNotProven)
    return job.check().error();
  if (result.state != State::kDoubtful)
    result.changes = latest_proof(subject.record.verification.changes, result.changes);
  result.at = SystemClock{}.now().wall;
  return result;
}

Result<VerifiedBackup> verify_and_record(Job& job, Subject subject) {
  VerifiedBackup verified{.record = subject.record, .is_checksum_only = lacks_key(subject.record)};
  bool is_decrypted = false;
  subject.is_decrypted = &is_decrypted;
  ETCDMON_TRY(verified.result, verify_subject(job, subject));
  auto& record = verified.record;
  if (is_decrypted) record.encryption->decrypted_at = verified.result.at;
  if (keeps_earlier_result(record, verified.result)) {
    job.warn(fmt::format("{} {} an earlier test restore, but could not be verified again: {}",
                         record.name, record.is_good() ? "passed" : "failed", verified.result.why));
    record.verification.changes = verified.result.changes;
  } else {
    record.verification = verified.result;
  }
  job.restart_timeout();
  if (subject.archive != nullptr && record != subject.record)
    verified.saved = subject.archive->update(record);
  return verified;
}

}  // namespace

Result<VerifiedBackup> verify_stored(Archive& archive, const std::string& name) {
  ETCDMON_TRY(const auto backups, archive.list_own_backups(name));
  ETCDMON_TRY(auto record, choose_for_verification(backups, name, archive.location()));
  return verify_and_record(
      archive.job(),
      {.record = std::move(record), .archive = &archive, .scratch = archive.work_directory()});
}

Result<VerifiedBackup> verify_file(Job& job, const std::string& path) {
  const auto scratch = std::filesystem::temp_directory_path().string();
  if (const auto plain = require_decrypted(path); !plain) {
    auto record = read_record_beside(path);
    if (!record || !record->encryption || lacks_key(*record)) return plain.error();
    return verify_and_record(job, {.record = *std::move(record), .file = path, .scratch = scratch});
  }
  ETCDMON_TRY(auto found, read_database_file(path, Accept::kAnyDatabase,
                                             {job.unpack_directory(), &job.stop()}));
  auto record = read_record_beside(path).value_or(found.record);
  record.encryption.reset();  // this file is the decrypted snapshot
  const auto unpacked = std::exchange(found.unpacked, nullptr);
  auto verified = verify_and_record(job, {.record = std::move(record),
                                          .file = unpacked ? *unpacked : path,
                                          .scratch = scratch,
                                          .contents = found});
  if (verified) verified->has_checksum = found.has_checksum;
  return verified;
}

Result<Verification> verify_received(Archive& archive, const BackupRecord& record,
                                     const std::string& file) {
  // The record was made from this file, unless the file was compressed and decompressed since.
  std::optional<DatabaseFile> contents;
  if (!record.compression) contents = DatabaseFile{.record = record};
  return verify_subject(archive.job(),
                        {.record = record,
                         .archive = &archive,
                         .file = file,
                         .scratch = std::filesystem::path(file).parent_path().string(),
                         .contents = std::move(contents)});
}

}  // namespace etcdmon::backup
