#include "backup/restore/verification.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "backup/restore/source.hpp"
#include "base/units.hpp"
#include "etcd/errors.hpp"
#include "launcher/failure_line.hpp"

namespace etcdmon::backup {

namespace {

using State = Verification::State;

// etcd creates two log files of 64 MB each before it writes.
constexpr std::uint64_t kLogSpace = 200'000'000;

Verification restore_failed(std::string why) {
  return {.state = State::kFailed, .why = std::move(why)};
}

}  // namespace

Result<BackupRecord> choose_for_verification(const std::vector<BackupRecord>& backups,
                                             const std::string& name, const std::string& location) {
  if (backups.empty()) return Error{ErrorCode::kNotFound, "no backups found in " + location};
  auto found = backups.begin();
  if (!name.empty()) found = std::ranges::find(backups, name, &BackupRecord::name);
  if (found == backups.end()) {
    return Error{ErrorCode::kNotFound, fmt::format("backup {} not found in {}", name, location)};
  }
  return *found;
}

Verification not_verified(std::string why) {
  return {.state = State::kNotVerified, .why = std::move(why)};
}

Verification judge_storage_error(const Error& error) {
  return error.code == ErrorCode::kDataLoss ? restore_failed(error.message)
                                            : not_verified(error.message);
}

std::optional<Verification> judge_file(const BackupRecord& record, const std::string& path,
                                       const Result<DatabaseFile>& file) {
  if (!file) {
    const auto& error = file.error();
    return is_damage(error) ? restore_failed(error.message) : not_verified(error.message);
  }
  if (!record.sha256.empty() && file->record.sha256 != record.sha256)
    return restore_failed(record.name + " has changed since it was written: its SHA-256 differs");
  if (file->unpacked) return restore_failed(path + " was compressed after it was written");
  if (record.is_doubtful())
    return Verification{.state = State::kDoubtful, .why = record.verification.why};
  if (file->has_corrupt_alarm && !record.has_majority) return doubtful();
  return std::nullopt;
}

BackupRecord expected_from_file(BackupRecord record, const BackupRecord& found) {
  record.bytes = found.bytes;
  record.keys = found.keys;  // records of 0.3.0 may count the marker of a raised revision
  // A snapshot without a record, for example one that was decrypted.
  if (record.etcd_version.empty()) record.etcd_version = found.cluster_version;
  return record;
}

std::uint64_t space_for_restore(std::uint64_t snapshot_bytes) {
  return snapshot_bytes + kLogSpace;
}

Verification judge_tool_failure(std::string message) {
  if (launcher::rejects_database(message)) return restore_failed(std::move(message));
  return not_verified(std::move(message));
}

std::uint64_t quota_for_verification(const BackupRecord& expected) {
  return 2 * expected.bytes + kLogSpace;
}

Verification judge_read_error(const Error& error) {
  if (!etcd::is_not_authorised(error))
    return not_verified("the restored etcd is not responding: " + error.message);
  return not_verified(
      "authentication is enabled in the backup, and its user root lacks the root role: " +
      error.message);
}

std::optional<Verification> judge_restored_keys(const BackupRecord& expected, std::int64_t revision,
                                                std::int64_t keys) {
  if (revision < expected.revision) {
    return restore_failed(
        fmt::format("the restored revision is {}, not {}", revision, expected.revision));
  }
  if (keys != expected.keys)
    return restore_failed(fmt::format("{} keys were restored, not {}", keys, expected.keys));
  return std::nullopt;
}

Verification judge_restored_hash(const Result<std::uint32_t>& of_file, std::uint32_t restored) {
  if (!of_file) return restore_failed(of_file.error().message);
  if (*of_file != restored) {
    return restore_failed(
        fmt::format("the hash of the restored keys is {:08x}, not {:08x}", restored, *of_file));
  }
  return {.state = State::kRestored};
}

bool keeps_earlier_result(const BackupRecord& record, const Verification& result) {
  return (record.is_good() || record.is_bad()) && result.state == State::kNotVerified;
}

}  // namespace etcdmon::backup
