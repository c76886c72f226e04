// backup/files/bucket_files.hpp: the files of a cluster in a bucket of an S3-compatible service.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "backup/bucket_client.hpp"
#include "backup/detail/xml.hpp"
#include "backup/files/file_store.hpp"
#include "backup/files/local_copies.hpp"

namespace etcdmon::backup {

/// The key of a file is PREFIX + CLUSTER/NAME. Large files are sent and read in parts.
///
/// Threads: the loop of `executor`.
class BucketFiles final : public FileStore {
 public:
  struct Options {
    BucketClient::Options client{};
    std::string cluster{};
    FileStoreOptions use{};
    std::size_t part_size = 16U << 20U;  ///< at least 5 MiB, except in tests with small files
  };

  BucketFiles(Executor executor, Options options);

  std::string location() const override;
  ServiceState state() const override { return {client_.trouble(), keeps_deleted_}; }
  void limit_copies(const CopyLimits& limits) override { copies_.set_limits(limits); }
  Task<Result<std::vector<StoredFile>>> list(std::string prefix) override;
  Task<Result<std::vector<std::string>>> list_folders() override;
  Task<Result<std::string>> get(std::string name) override;
  Task<Result<void>> put(std::string name, std::string bytes) override;
  Task<Result<void>> remove(std::vector<std::string> names) override;
  Task<Result<std::string>> get_file(StoredFile file, std::string directory) override;
  Task<Result<void>> put_file(StoredFile file, std::string path) override;
  Task<Result<void>> abort_upload(std::string name) override;
  /// Expects the credentials in AWS's variables, or in $S3_KEY, $S3_SECRET and $S3_TOKEN.
  std::string download_command(const std::string& name, const std::string& path) const override;

 private:
  using Request = BucketClient::Request;

  Task<Result<net::HttpReply>> send(Request request);
  /// `range`: see Request.
  Task<Result<net::HttpReply>> read_object(std::string name, std::string range);
  Task<Result<detail::ObjectList>> list_objects(std::string prefix);
  /// False: they must be deleted one by one.
  Task<bool> remove_together(std::span<const std::string> names);
  void keep_copy(const std::string& name, const net::HttpReply& reply, std::string_view bytes);
  Task<Result<void>> upload_in_parts(StoredFile file, std::string path);
  Task<Result<std::string>> upload_parts(std::string key, std::string id, std::string path);
  /// Their ids, encoded.
  Task<Result<std::vector<std::string>>> list_uploads(std::string key);

  Options options_;
  std::string folder_;
  BucketClient client_;
  /// By name, the encoded id of each upload that this object has not finished; empty: it has none.
  std::map<std::string, std::string> uploads_;
  LocalCopies copies_;
  std::map<std::string, std::string> copied_;  ///< by file, the name of its listed version's copy
  bool keeps_deleted_ = false;
};

}  // namespace etcdmon::backup
