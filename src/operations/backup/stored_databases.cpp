#include "backup/stored_databases.hpp"

#include <algorithm>
#include <filesystem>

#include "backup/files/file_store.hpp"
#include "backup/record.hpp"
#include "os/file.hpp"

namespace etcdmon::backup {

namespace {

// Names are ordered by time. 0: there is no readable record.
std::uint64_t newest_snapshot_bytes(const std::filesystem::path& folder) {
  std::filesystem::path newest;
  std::error_code failure;
  for (std::filesystem::directory_iterator entry(folder, failure), end; !failure && entry != end;
       entry.increment(failure)) {
    if (entry->path().string().ends_with(".db.json")) newest = std::max(newest, entry->path());
  }
  const auto file = os::File::open_without_waiting(newest);
  if (!file) return 0;
  const auto record = parse_record(file->read_to_end(kMaxSmallFile).value_or(""));
  return record ? record->bytes : 0;
}

std::uint64_t bytes_of_files_in(const std::filesystem::path& folder) {
  std::uint64_t bytes = 0;
  std::error_code failure;
  for (std::filesystem::directory_iterator entry(folder, failure), end; !failure && entry != end;
       entry.increment(failure)) {
    const auto file = os::file_status(entry->path());
    if (file && file->is_regular) bytes += file->size;
  }
  return bytes;
}

}  // namespace

std::uint64_t stored_bytes_of_others(const std::string& directory, const std::string& own) {
  std::uint64_t bytes = 0;
  std::error_code failure;
  for (std::filesystem::directory_iterator entry(directory, failure), end; !failure && entry != end;
       entry.increment(failure)) {
    const auto& folder = entry->path();
    if (folder.filename() != std::filesystem::path(own).filename() &&
        newest_snapshot_bytes(folder) > 0)
      bytes += bytes_of_files_in(folder) + bytes_of_files_in(folder / kChangesFolder);
  }
  return bytes;
}

std::uint64_t largest_stored_database(const std::string& directory) {
  std::uint64_t largest = 0;
  std::error_code failure;
  for (std::filesystem::directory_iterator entry(directory, failure), end; !failure && entry != end;
       entry.increment(failure))
    largest = std::max(largest, newest_snapshot_bytes(entry->path()));
  return largest;
}

}  // namespace etcdmon::backup
