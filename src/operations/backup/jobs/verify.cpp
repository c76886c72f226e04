#include "backup/jobs/verify.hpp"

#include <chrono>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "backup/archive_reader.hpp"
#include "backup/changes/proof.hpp"
#include "backup/database_file.hpp"
#include "backup/encryption.hpp"
#include "backup/jobs/test_restore.hpp"
#include "backup/restore/verification.hpp"
#include "backup/work_directory.hpp"
#include "snapshot/bolt_file.hpp"

namespace etcdmon::backup {

namespace {

struct Subject {
  BackupRecord record{};
  Archive* archive = nullptr;  // with the changes before it; null: they are not proven
  std::string file{};          // empty: it is fetched from the archive
  std::string scratch{};       // for restored data, unless `scratch_directory` is set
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

// An encrypted backup was restored before it was encrypted.
Verification restore_in_test(Job& job, const Subject& subject, const etcd::Credentials& login) {
  if (subject.record.encryption) {
    const auto same = check_encrypted_file(subject.record, subject.file);
    return same ? subject.record.verification : judge_storage_error(same.error());
  }
  RestoreTest test{.backup = subject.record,
                   .file = subject.file,
                   .etcd_dirs = job.settings().verify.etcd_dir,
                   .scratch_directory = subject.scratch,
                   .login = login};
  return run_interruptible(job.loop(), restore_and_compare(std::move(test), job.deadline()),
                           job.stop(), job.deadline() + std::chrono::seconds(10))
      .value_or(not_verified("took longer than `backup.timeout`"));
}

Result<Verification> verify_subject(Job& job, Subject subject, const etcd::Credentials& login) {
  using launcher::ScratchDir;
  if (!job.settings().scratch_directory.empty()) subject.scratch = job.settings().scratch_directory;
  if (const auto made = make_private_directory(subject.scratch); !made)
    return not_verified(made.error().message);
  job.restart_timeout();
  const auto download = ScratchDir::make(subject.scratch, ScratchDir::Fate::kRemove);
  if (!download) return not_verified(download.error().message);
  const auto file = subject.file.empty()
                        ? subject.archive->fetch(subject.record, download->path().string())
                        : Result<std::string>(subject.file);
  if (file) subject.file = *file;
  auto result = file ? restore_in_test(job, subject, login) : judge_storage_error(file.error());
  // A container that stops also ends the restored etcd.
  if (job.stop() && result.state != Verification::State::kRestored) return job.check().error();
  if (subject.archive != nullptr && result.state != Verification::State::kFailed)
    result.changes = prove_change_log(*subject.archive, subject.record, subject.file);
  // Otherwise the backup would count as verified, and its proof would not be repeated.
  if (job.stop() && result.changes.state == ChangeProof::State::kNotProven)
    return job.check().error();
  result.changes = latest_proof(subject.record.verification.changes, result.changes);
  result.at = SystemClock{}.now().wall;
  return result;
}

Result<VerifiedBackup> verify_and_record(Job& job, const Subject& subject,
                                         const etcd::Credentials& login) {
  VerifiedBackup verified{.record = subject.record};
  ETCDMON_TRY(verified.result, verify_subject(job, subject, login));
  auto& record = verified.record;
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

Result<VerifiedBackup> verify_stored(Archive& archive, const std::string& name,
                                     const etcd::Credentials& login) {
  ETCDMON_TRY(const auto backups, archive.list_own_backups(name));
  ETCDMON_TRY(auto record, choose_for_verification(backups, name, archive.location()));
  return verify_and_record(
      archive.job(),
      {.record = std::move(record), .archive = &archive, .scratch = archive.work_directory()},
      login);
}

Result<VerifiedBackup> verify_file(Job& job, const std::string& path,
                                   const etcd::Credentials& login) {
  if (const auto plain = require_decrypted(path); !plain) return plain.error();
  ETCDMON_TRY(const auto found, read_database_file(path, Accept::kAnyDatabase,
                                                   {job.unpack_directory(), &job.stop()}));
  auto record = read_record_beside(path).value_or(found.record);
  record.encryption.reset();  // this file is the decrypted snapshot
  auto verified = verify_and_record(job,
                                    {.record = std::move(record),
                                     .file = found.unpacked ? *found.unpacked : path,
                                     .scratch = std::filesystem::temp_directory_path().string()},
                                    login);
  if (verified) verified->has_checksum = found.has_checksum;
  return verified;
}

Result<Verification> verify_received(Archive& archive, const BackupRecord& record,
                                     const std::string& file, const etcd::Credentials& login) {
  return verify_subject(archive.job(),
                        {.record = record,
                         .archive = &archive,
                         .file = file,
                         .scratch = std::filesystem::path(file).parent_path().string()},
                        login);
}

}  // namespace etcdmon::backup
