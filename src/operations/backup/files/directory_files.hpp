// backup/files/directory_files.hpp: the files of a cluster in its own subdirectory.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "backup/files/file_store.hpp"

namespace etcdmon::backup {

/// The name of the folder in `backup.directory` that has the files of this cluster.
std::string folder_of(const std::string& cluster);

/// The subdirectory in which files are written before they are moved to their place.
inline constexpr std::string_view kUnfinishedFolder = ".unfinished";

class DirectoryFiles final : public FileStore {
 public:
  DirectoryFiles(const std::filesystem::path& root, const std::string& cluster);

  std::string location() const override { return directory_.string(); }
  Task<Result<std::vector<StoredFile>>> list(std::string prefix) override;
  Task<Result<std::vector<std::string>>> list_folders() override;
  Task<Result<std::string>> get(std::string name) override;
  Task<Result<void>> put(std::string name, std::string bytes) override;
  Task<Result<void>> remove(std::vector<std::string> names) override;
  Task<Result<std::string>> get_file(StoredFile file, std::string directory) override;
  Task<Result<void>> put_file(StoredFile file, std::string path) override;

 private:
  Result<void> write_below(const std::filesystem::path& path, std::string_view bytes);

  std::filesystem::path directory_;
  bool has_removed_drafts_ = false;
};

}  // namespace etcdmon::backup
