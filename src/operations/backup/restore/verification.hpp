// backup/restore/verification.hpp: what a test restore proves about a backup. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/database_file.hpp"
#include "backup/record.hpp"

namespace etcdmon::backup {

/// The backup `name`, or the newest one if `name` is empty. `location`: of the storage.
/// Errors: kNotFound.
Result<BackupRecord> choose_for_verification(const std::vector<BackupRecord>& backups,
                                             const std::string& name, const std::string& location);

Verification not_verified(std::string why);

// The steps of a test restore, in their order. Only faults of the backup make it fail; those of
// this machine leave it "not verified". nullopt: the step has passed.

/// `error`: from fetching a stored file, or from checking an encrypted one.
Verification judge_storage_error(const Error& error);
std::optional<Verification> judge_file(const BackupRecord& record, const std::string& path,
                                       const Result<DatabaseFile>& file);
/// What the restored member must have. `found`: the record that was read from the file.
BackupRecord expected_from_file(BackupRecord record, const BackupRecord& found);
std::uint64_t space_for_restore(std::uint64_t snapshot_bytes);
/// `snapshot restore`, or the start of etcd, has failed with this message. That is a fault of the
/// backup only if the program has rejected its content.
Verification judge_tool_failure(std::string message);
/// In bytes. With etcd's default, a large database would raise an alarm.
std::uint64_t quota_for_verification(const BackupRecord& expected);
Verification judge_read_error(const Error& error);
std::optional<Verification> judge_restored_keys(const BackupRecord& expected, std::int64_t revision,
                                                std::int64_t keys);
Verification judge_restored_hash(const Result<std::uint32_t>& of_file, std::uint32_t restored);

/// The result of an earlier test restore still counts if it could not be repeated.
bool keeps_earlier_result(const BackupRecord& record, const Verification& result);

}  // namespace etcdmon::backup
