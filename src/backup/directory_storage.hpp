// backup/directory_storage.hpp: backups in a directory, each with its record beside it.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "backup/storage.hpp"

namespace etcdmon::backup {

/// The files of a cluster are in its own subdirectory: the record NAME.db.json, and NAME.db
/// with BackupRecord::file_suffix().
class DirectoryStorage final : public BackupStorage {
 public:
  DirectoryStorage(const std::filesystem::path& root, const std::string& cluster);

  std::string location() const override { return directory_.string(); }
  std::string work_directory() const override { return (directory_ / ".unfinished").string(); }
  std::optional<std::uint64_t> free_bytes() const override;
  Task<Result<std::vector<BackupRecord>>> list() override;
  Result<std::vector<BackupRecord>> read_records();  ///< the same
  std::vector<std::string> unreadable_records() const override { return unreadable_; }
  Task<Result<void>> add(BackupRecord record, std::string file) override;
  Task<Result<void>> update(BackupRecord record) override;
  Task<Result<void>> remove(BackupRecord record) override;
  Task<Result<std::string>> fetch(BackupRecord record, std::string directory) override;
  std::string download_command(const BackupRecord& record, const std::string& path) const override;

 private:
  std::filesystem::path snapshot_path(const BackupRecord& record) const;
  std::filesystem::path record_path(const BackupRecord& record) const;

  std::filesystem::path directory_;
  std::vector<std::string> unreadable_;
};

/// The record beside a snapshot file. Errors: kNotFound: there is none; kInvalidArgument.
Result<BackupRecord> read_record_of(const std::filesystem::path& snapshot);

}  // namespace etcdmon::backup
