#include "backup/jobs/encrypt_earlier.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "backup/encryption.hpp"
#include "backup/jobs/make_backup.hpp"
#include "backup/jobs/verify.hpp"
#include "backup/restore/verification.hpp"

namespace etcdmon::backup {

namespace {

Error differs_when_read(const Archive& archive, const std::string& file) {
  return {ErrorCode::kDataLoss,
          fmt::format("{} in {} differs from what was written", file, archive.location())};
}

// A file may be archived, or have another owner or another key of the storage. The other files can
// still be encrypted then.
Result<std::string> as_read_of_one_file(Result<std::string> read, const std::string& file) {
  if (read || read.error().code != ErrorCode::kPermissionDenied) return read;
  return with_context(Error{ErrorCode::kFailedPrecondition, read.error().message}, file);
}

// Reads the file of `record` from the storage.
Result<bool> is_stored_intact(Archive& archive, const BackupRecord& record) {
  ETCDMON_TRY(const auto scratch, archive.job().make_local_scratch());
  ETCDMON_TRY(const auto file, archive.fetch_stored(record, scratch.path().string()));
  ETCDMON_TRY(const auto sum, sha256_of_file(file));
  return sum == record.file_sha256();
}

// Returns the record of the encrypted file, which it has written to `target`.
Result<BackupRecord> encrypt_copy(Archive& archive, BackupRecord record,
                                  const std::string& target) {
  auto& job = archive.job();
  ETCDMON_TRY(const auto scratch, job.make_local_scratch());
  ETCDMON_TRY(const auto plain,
              as_read_of_one_file(archive.fetch_stored(record, scratch.path().string()),
                                  record.file_name()));
  // This is the last chance to see damage without the key. A damaged file still has secrets.
  if (const auto same = check_encrypted_file(record, plain); !same) {
    if (same.error().code != ErrorCode::kDataLoss) return same.error();
    record.verification = judge_storage_error(same.error());
  }
  const auto granted = job.grant_space(archive.work_directory(), record.file_bytes(), record.bytes);
  if (!granted) return granted.error();
  ETCDMON_TRY(record.encryption,
              job.wait(encrypt_file(job.settings().encryption.recipients, plain, target)));
  return record;
}

// The stored record names a complete file at all times, and says that the other one is ours too.
Result<void> encrypt_backup(Archive& archive, BackupRecord record) {
  auto& job = archive.job();
  ETCDMON_TRY(const auto work, claim_work_directory(job, archive.work_directory()));
  if (!record.encryption) {
    ETCDMON_TRY(record, archive.begin_encryption(std::move(record)));
    ETCDMON_TRY(record, encrypt_copy(archive, std::move(record), work.encrypted_snapshot()));
    job.restart_timeout();
    if (auto added = archive.add_file(record, work.encrypted_snapshot()); !added) return added;
  }
  job.restart_timeout();
  ETCDMON_TRY(const bool is_intact, is_stored_intact(archive, record));
  if (!is_intact) return differs_when_read(archive, record.file_name());
  return archive.finish_encryption(std::move(record));
}

// The plain file of a backup that is not listed, since its record cannot be used.
struct UnlistedBackup {
  std::string name{};
  StoredFile file{};
  std::string obstacle{};  // why it must not be replaced; empty: it may be
};

Result<std::vector<UnlistedBackup>> find_unlisted(Archive& archive, const Catalogue& catalogue) {
  std::vector<UnlistedBackup> found;
  if (archive.describe_unreadable_records().empty()) return found;
  ETCDMON_TRY(const auto files, archive.wait(archive.files().list(archive.job().cluster() + "-")));
  const auto exists = [&files](const std::string& name) {
    return std::ranges::count(files, name, &StoredFile::name) > 0;
  };
  for (const auto& file : files) {
    auto name = file.name;
    if (name.ends_with(".gz") || name.ends_with(".zst")) name.resize(name.rfind('.'));
    if (!name.ends_with(".db") || !exists(name + ".json") ||
        std::ranges::count(catalogue.files().backups, name, &BackupRecord::name) > 0)
      continue;
    const auto text = archive.wait(archive.files().get(name + ".json"));
    if (text && parse_record(*text)) continue;
    auto& backup = found.emplace_back(UnlistedBackup{name, file});
    // Whoever can read the record would no longer find its file.
    if (!text || nlohmann::json::accept(*text)) {
      backup.obstacle = "its record belongs to another user or version";
    } else if (std::ranges::any_of(catalogue.histories(), &History::is_foreign)) {
      backup.obstacle = "its record is damaged, and it may belong to another cluster";
    } else if (exists(file.name + ".age")) {
      backup.obstacle = "its record is damaged, and " + file.name + ".age exists already";
    }
  }
  return found;
}

// The damaged record stays, so that commands keep warning about the backup.
Result<void> encrypt_unlisted(Archive& archive, const UnlistedBackup& backup) {
  if (!backup.obstacle.empty()) {
    return Error{ErrorCode::kFailedPrecondition,
                 fmt::format("{}: {}; encrypt the file yourself, or delete it", backup.file.name,
                             backup.obstacle)};
  }
  auto& job = archive.job();
  ETCDMON_TRY(const auto work, claim_work_directory(job, archive.work_directory()));
  ETCDMON_TRY(const auto encrypted,
              encrypt_copy(archive, {.name = backup.file.name, .bytes = backup.file.bytes},
                           work.encrypted_snapshot()));
  job.restart_timeout();
  if (auto added = archive.add_file(encrypted, work.encrypted_snapshot()); !added) return added;
  const auto is_intact = is_stored_intact(archive, encrypted);
  const bool is_replaced = is_intact.value_or(false);
  auto removed = archive.wait(
      archive.files().remove({is_replaced ? backup.file.name : encrypted.file_name()}));
  if (is_replaced) return removed;
  return is_intact ? differs_when_read(archive, encrypted.file_name()) : is_intact.error();
}

// Readers accept segments that overlap, so both may exist for a while.
Result<void> encrypt_segment(Archive& archive, const StoredSegment& plain) {
  auto& job = archive.job();
  ETCDMON_TRY(auto bytes,
              as_read_of_one_file(archive.wait(archive.get(plain.name)), to_string(plain.name)));
  ETCDMON_TRY(const auto encrypted,
              job.wait(encrypt_bytes(job.settings().encryption.recipients, std::move(bytes))));
  if (archive.is_local()) {
    if (auto granted = job.grant_space(archive.location(), encrypted.size(), 0); !granted)
      return granted;
  }
  auto name = plain.name;
  name.is_encrypted = true;
  if (auto added = archive.add(name, encrypted); !added) return added;
  ETCDMON_TRY(const auto stored, archive.wait(archive.get(name)));
  if (stored != encrypted) return differs_when_read(archive, to_string(name));
  return archive.remove(std::span(&plain, 1));
}

// One run over the files, which ends when its time is up or the storage fails.
class EncryptionRun {
 public:
  EncryptionRun(Job& job, Deadline until) : job_(job), until_(until) {}

  // The first file is always begun, so that a slow listing cannot prevent all progress.
  bool may_begin() {
    const bool is_late = has_begun_ && std::chrono::steady_clock::now() >= until_;
    if (is_late) was_cut_short_ = true;
    if (is_late || has_ended_ || job_.stop()) return false;
    job_.restart_timeout();
    return true;
  }

  void note(const Result<void>& outcome) {
    if (outcome) {
      has_begun_ = true;
      return;
    }
    if (error_.empty()) error_ = outcome.error().message;
    // These concern one file: retention has deleted it, another program has written it, or it
    // cannot be read.
    const auto code = outcome.error().code;
    has_ended_ = code != ErrorCode::kNotFound && code != ErrorCode::kFailedPrecondition;
  }

  // Empty: the next run continues.
  std::string failure() const { return was_cut_short_ && !has_ended_ ? std::string() : error_; }

 private:
  Job& job_;
  Deadline until_;
  std::string error_;
  bool has_begun_ = false;
  bool has_ended_ = false;
  bool was_cut_short_ = false;
};

struct OwnFiles : StoredFiles {
  std::vector<UnlistedBackup> unlisted{};
};

Result<OwnFiles> list_own_files(Archive& archive) {
  archive.job().restart_timeout();
  ETCDMON_TRY(const auto catalogue, archive.read_catalogue());
  if (const auto one = catalogue.require_one_cluster(); !one) return one.error();
  ETCDMON_TRY(auto unlisted, find_unlisted(archive, catalogue));
  return OwnFiles{catalogue.files(), std::move(unlisted)};
}

PlainFiles plain_files_in(const OwnFiles& files) {
  PlainFiles plain;
  for (const auto& backup : files.backups)
    if (backup.has_plain_file()) plain.backups.push_back(backup.name);
  for (const auto& backup : files.unlisted) plain.backups.push_back(backup.name);
  for (const auto& segment : files.segments)
    if (!segment.name.is_encrypted) ++plain.segments;
  return plain;
}

// An encrypted backup cannot be verified later.
Result<void> verify_pending(Archive& archive, EncryptionRun& run,
                            std::vector<BackupRecord>& backups) {
  if (!archive.job().settings().verify.enabled) return {};
  for (auto& backup : backups) {
    if (backup.encryption || backup.verification.state != Verification::State::kPending) continue;
    if (!run.may_begin()) break;
    ETCDMON_TRY(auto verified, verify_stored(archive, backup.name));
    backup = std::move(verified.record);
    run.note(verified.saved);
  }
  return {};
}

}  // namespace

Result<PlainFiles> encrypt_earlier_files(Archive& archive, Deadline until) {
  auto& job = archive.job();
  const auto& encryption = job.settings().encryption;
  if (!encryption.enabled)
    return Error{ErrorCode::kFailedPrecondition, "`backup.encryption.enabled` is false"};
  ETCDMON_TRY(auto files, list_own_files(archive));
  auto plain = plain_files_in(files);
  if (plain.empty()) return plain;
  if (!is_key_tested(files.backups, encryption)) {
    plain.state = PlainFiles::State::kUntestedKey;
    return plain;
  }
  EncryptionRun run(job, until);
  // Otherwise each file would be fetched in vain.
  if (const auto valid = job.wait(check_recipients(encryption.recipients)); !valid)
    return valid.error();
  if (const auto verified = verify_pending(archive, run, files.backups); !verified)
    run.note(verified);
  for (const auto& backup : files.backups)
    if (backup.has_plain_file() && run.may_begin()) run.note(encrypt_backup(archive, backup));
  for (const auto& backup : files.unlisted)
    if (run.may_begin()) run.note(encrypt_unlisted(archive, backup));
  for (const auto& segment : files.segments)
    if (!segment.name.is_encrypted && run.may_begin()) run.note(encrypt_segment(archive, segment));
  Archive::remove_copies(job);
  if (archive.keeps_deleted()) job.warn(std::string(kKeepsDeleted));
  if (job.stop()) return job.check().error();
  ETCDMON_TRY(files, list_own_files(archive));
  plain = plain_files_in(files);
  if (!plain.empty()) plain.why = run.failure();
  if (!plain.why.empty()) plain.state = PlainFiles::State::kFailed;
  return plain;
}

}  // namespace etcdmon::backup
