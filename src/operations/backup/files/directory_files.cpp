#include "backup/files/directory_files.hpp"

#include <algorithm>
#include <chrono>
#include <tuple>
#include <utility>

#include "backup/work_directory.hpp"
#include "base/file_error.hpp"
#include "os/file.hpp"
#include "os/permissions.hpp"
#include "os/temporary_file.hpp"

namespace etcdmon::backup {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view kDraftPrefix = ".unfinished.";

// nullopt: it is a directory, or was deleted meanwhile.
std::optional<StoredFile> describe_entry(const fs::directory_entry& entry, std::string name) {
  std::error_code failure;
  if (entry.is_directory(failure)) return std::nullopt;
  StoredFile file{.name = std::move(name), .bytes = entry.file_size(failure)};
  if (failure == std::errc::no_such_file_or_directory) return std::nullopt;
  if (failure) {
    file.trouble = file_error("reading", entry.path(), failure);
  } else if (const auto changed = entry.last_write_time(failure); !failure) {
    file.changed =
        std::chrono::time_point_cast<WallTime::duration>(std::chrono::file_clock::to_sys(changed));
  }
  return file;
}

// Left by a process that was killed. If another one is still writing its draft, it retries.
void remove_drafts(const fs::path& folder) {
  std::error_code failure;
  for (fs::directory_iterator entry(folder, failure), end; !failure && entry != end;
       entry.increment(failure)) {
    std::error_code ignored;
    if (entry->path().filename().string().starts_with(kDraftPrefix))
      fs::remove(entry->path(), ignored);
  }
}

}  // namespace

// A cluster may be named "..".
std::string folder_of(const std::string& cluster) {
  return cluster.starts_with('.') ? "_" + cluster : cluster;
}

DirectoryFiles::DirectoryFiles(const fs::path& root, const std::string& cluster)
    : directory_(fs::absolute(root).lexically_normal() / folder_of(cluster)) {}

Task<Result<std::vector<StoredFile>>> DirectoryFiles::list(std::string prefix) {
  const auto folder = prefix.substr(0, prefix.rfind('/') + 1);
  const auto path = folder.empty() ? directory_ : (directory_ / folder).parent_path();
  std::vector<StoredFile> files;
  std::error_code failure;
  if (!fs::exists(path, failure) && !failure) co_return files;
  for (fs::directory_iterator entry(path, failure), end; !failure && entry != end;
       entry.increment(failure)) {
    auto name = folder + entry->path().filename().string();
    if (!name.starts_with(prefix)) continue;
    if (auto file = describe_entry(*entry, std::move(name))) files.push_back(*std::move(file));
  }
  if (failure) co_return file_error("reading", path, failure);
  std::ranges::sort(files, {}, &StoredFile::name);
  co_return files;
}

Task<Result<std::vector<std::string>>> DirectoryFiles::list_folders() {
  std::vector<std::string> names;
  std::error_code failure;
  if (!fs::exists(directory_, failure) && !failure) co_return names;
  for (fs::directory_iterator entry(directory_, failure), end; !failure && entry != end;
       entry.increment(failure)) {
    if (std::error_code ignored; entry->is_directory(ignored))
      names.push_back(entry->path().filename().string());
  }
  if (failure) co_return file_error("reading", directory_, failure);
  std::ranges::sort(names);
  co_return names;
}

Task<Result<std::string>> DirectoryFiles::get(std::string name) {
  const auto path = directory_ / name;
  const auto file = os::File::open(path);
  if (!file) co_return file_error("opening", path, file.error());
  auto bytes = file->read_to_end(kMaxSmallFile);
  if (!bytes) co_return file_error("reading", path, bytes.error());
  co_return *std::move(bytes);
}

Task<Result<void>> DirectoryFiles::put(std::string name, std::string bytes) {
  const auto path = directory_ / name;
  if (name.find('/') != std::string::npos) co_return write_below(path, bytes);
  const auto drafts = directory_ / kUnfinishedFolder;
  if (const auto made = make_private_directory(drafts); !made) co_return made;
  co_return write_atomically(path, bytes, drafts);
}

// A subdirectory may be another volume, so it has its own drafts.
Result<void> DirectoryFiles::write_below(const fs::path& path, std::string_view bytes) {
  const auto folder = path.parent_path();
  if (auto made = make_private_directory(folder); !made) return made;
  if (!std::exchange(has_removed_drafts_, true)) remove_drafts(folder);
  const auto failure = os::write_atomically(
      path, bytes,
      {.temporary_prefix = (folder / kDraftPrefix).string(), .for_owner_of_parent = true});
  if (failure) return file_error("writing to", folder, failure);
  std::ignore = os::sync_directory(folder);
  return {};
}

Task<Result<void>> DirectoryFiles::remove(std::vector<std::string> names) {
  for (const auto& name : names) {
    std::error_code failure;
    fs::remove(directory_ / name, failure);
    if (failure) co_return file_error("deleting", directory_ / name, failure);
  }
  co_return Result<void>{};
}

Task<Result<std::string>> DirectoryFiles::get_file(StoredFile file, std::string /*directory*/) {
  auto path = (directory_ / file.name).string();
  std::error_code ignored;
  if (fs::exists(path, ignored)) co_return path;
  co_return Error{ErrorCode::kNotFound, path + " does not exist", Cause::kLocal};
}

Task<Result<void>> DirectoryFiles::put_file(StoredFile file, std::string path) {
  const auto target = directory_ / file.name;
  os::give_to_owner_of_parent(path);
  if (const auto failure = os::replace_file(path, target))
    co_return file_error("moving the snapshot to", target, failure);
  std::ignore = os::sync_directory(directory_);
  co_return Result<void>{};
}

}  // namespace etcdmon::backup
