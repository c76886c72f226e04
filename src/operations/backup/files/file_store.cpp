#include "backup/files/file_store.hpp"

#include "backup/files/bucket_files.hpp"
#include "backup/files/directory_files.hpp"

namespace etcdmon::backup {

std::unique_ptr<FileStore> open_file_store(Executor executor, const BackupSettings& settings,
                                           const std::string& cluster,
                                           const FileStoreOptions& options) {
  if (settings.s3.bucket.empty())
    return std::make_unique<DirectoryFiles>(settings.directory, cluster);
  return std::make_unique<BucketFiles>(
      executor,
      BucketFiles::Options{.client = {.bucket = settings.s3}, .cluster = cluster, .use = options});
}

}  // namespace etcdmon::backup
