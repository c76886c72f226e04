// backup/bucket_storage.hpp: backups in a bucket of an S3-compatible service.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "backup/bucket_client.hpp"
#include "backup/storage.hpp"

namespace etcdmon::backup {

/// The objects of a cluster are PREFIX + CLUSTER/NAME.db.json, the record, and NAME.db with
/// BackupRecord::file_suffix(). Large files are sent and read in parts.
///
/// Threads:  the loop of `executor`.
class BucketStorage final : public BackupStorage {
 public:
  struct Options {
    BucketSettings bucket{};
    std::string cluster{};
    std::string work_directory{};
    Duration first_retry = std::chrono::seconds(1);
    std::size_t part_size = 16U << 20U;  ///< at least 5 MiB, except in tests with small files
  };

  BucketStorage(Executor executor, Options options);

  std::string location() const override;
  std::string work_directory() const override { return options_.work_directory; }
  Task<Result<std::vector<BackupRecord>>> list() override;
  Task<Result<void>> add(BackupRecord record, std::string file) override;
  Task<Result<void>> update(BackupRecord record) override;
  Task<Result<void>> remove(BackupRecord record) override;
  Task<Result<std::string>> fetch(BackupRecord record, std::string directory) override;
  Task<> discard_unfinished() override;
  Task<Result<void>> remove_leftovers(WallTime now) override;
  std::string trouble() const override { return client_.trouble(); }
  bool keeps_deleted() const override { return keeps_deleted_; }
  std::vector<std::string> unreadable_records() const override { return unreadable_; }
  /// Expects the access key and its secret in $S3_KEY and $S3_SECRET, and the session token of
  /// temporary credentials in $S3_TOKEN.
  std::string download_command(const BackupRecord& record, const std::string& path) const override;

 private:
  using Request = BucketClient::Request;
  /// What add() has begun to store.
  struct Unfinished {
    std::optional<BackupRecord> record{};  ///< nullopt: nothing
    std::string upload{};                  ///< id of its upload in parts, encoded
  };

  /// Errors: those of BucketClient.
  Task<Result<net::HttpReply>> send(Request request);
  /// Sizes by key.
  Task<Result<std::map<std::string, std::uint64_t>>> list_objects(std::string prefix);
  /// Errors: kInvalidArgument: it belongs to another program.
  Task<Result<BackupRecord>> read_record(std::string key);
  Task<Result<void>> upload(std::string key, std::string file, std::uint64_t bytes);
  Task<Result<std::string>> upload_parts(std::string key, std::string id, std::string file);
  Task<Result<void>> download(BackupRecord record, std::string path);
  /// Deletes a snapshot, its unfinished uploads and its record.
  Task<> discard(BackupRecord record, std::vector<std::string> uploads);
  /// Ids of the unfinished uploads of an object, encoded.
  Task<Result<std::vector<std::string>>> list_uploads(std::string key);
  std::string key_of(const BackupRecord& record) const;
  std::string record_key_of(const BackupRecord& record) const;
  std::string folder() const;

  Options options_;
  BucketClient client_;
  Unfinished unfinished_;
  bool keeps_deleted_ = false;
  std::vector<std::string> unreadable_;
};

}  // namespace etcdmon::backup
