// backup/files/file_store.hpp: the folder of one cluster, in a directory or a bucket.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "backup/settings.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::backup {

/// For get() and put(). Larger files need get_file() and put_file().
inline constexpr std::size_t kMaxSmallFile = std::size_t{64} << 20U;

struct StoredFile {
  std::string name{};  ///< relative to the folder: "changes/1.log.gz"
  std::uint64_t bytes = 0;
  std::optional<WallTime> changed{};  ///< only in a directory
  std::optional<Error> trouble{};     ///< why its size is unknown
};

/// What a service has shown so far. A directory shows nothing.
struct ServiceState {
  std::string trouble{};       ///< why the last request failed; explains a timeout
  bool keeps_deleted = false;  ///< it has kept a version of a deleted file
};

/// How much LocalCopies keeps.
struct CopyLimits {
  std::uint64_t bytes = 64'000'000;
  std::uint64_t reserved_bytes = 512'000'000;  ///< must stay free on their disk
  Duration age = std::chrono::hours(25);       ///< since the last use
};

/// Named files, without any knowledge of their content. A file appears only when it is complete and
/// durable. file_store_test.cpp is the contract.
///
/// Threads:  one; calls may block, so it belongs into a process or a thread of its own.
/// Lifetime: must outlive its coroutines.
/// Errors:   kNotFound, kPermissionDenied, kResourceExhausted, kUnavailable.
class FileStore {
 public:
  virtual ~FileStore() = default;

  /// For people: "/var/backups/etcd/prod", "s3://backups/prod".
  virtual std::string location() const = 0;
  virtual ServiceState state() const { return {}; }
  virtual void limit_copies(const CopyLimits& /*limits*/) {}

  /// The files whose names begin with `prefix`, ordered by name, without those in deeper folders.
  /// A folder that does not exist is empty.
  virtual Task<Result<std::vector<StoredFile>>> list(std::string prefix) = 0;
  /// The names of the folders directly in this one, in order.
  virtual Task<Result<std::vector<std::string>>> list_folders() = 0;
  virtual Task<Result<std::string>> get(std::string name) = 0;
  virtual Task<Result<void>> put(std::string name, std::string bytes) = 0;
  /// A file that does not exist is no error. One or two files are deleted in their order.
  virtual Task<Result<void>> remove(std::vector<std::string> names) = 0;

  /// Returns a local path: that of the file itself, or of a copy in `directory`.
  virtual Task<Result<std::string>> get_file(StoredFile file, std::string directory) = 0;
  /// Moves or copies the local file `path`.
  virtual Task<Result<void>> put_file(StoredFile file, std::string path) = 0;
  /// Deletes what an interrupted put_file() has left, also that of another process.
  virtual Task<Result<void>> abort_upload(std::string /*name*/) { co_return Result<void>{}; }
  /// A shell command that copies the file to `path`; empty: the file is local.
  virtual std::string download_command(const std::string& /*name*/,
                                       const std::string& /*path*/) const {
    return {};
  }
};

struct FileStoreOptions {
  int attempts = 8;  ///< of each request to a bucket
  /// See LocalCopies. Empty: every file is read from the bucket.
  std::string copies_directory{};
  bool adds_copies = false;
};

/// In the directory or the bucket of `settings`, which must be configured. Creates nothing.
/// `cluster` empty: the folder that contains those of the clusters.
std::unique_ptr<FileStore> open_file_store(Executor executor, const BackupSettings& settings,
                                           const std::string& cluster,
                                           const FileStoreOptions& options = {});

}  // namespace etcdmon::backup
