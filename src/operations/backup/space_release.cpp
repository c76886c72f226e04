#include "backup/space_release.hpp"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <span>
#include <thread>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/changes/room.hpp"
#include "backup/folder_notes.hpp"
#include "backup/stored_databases.hpp"
#include "backup/work_directory.hpp"
#include "base/units.hpp"
#include "os/file.hpp"

namespace etcdmon::backup {

namespace {

// The name of an empty file, which even a full disk takes. The expected free bytes follow.
constexpr std::string_view kAwaitedSpacePrefix = "awaits-free-bytes-";
// A file system with compression frees only a part of a file's size.
constexpr std::uint64_t kBestCompression = 20;

// Deletes the markers whose space has appeared.
bool awaits_space(const std::filesystem::path& directory, std::uint64_t available) {
  bool is_waiting = false;
  std::error_code failure;
  for (std::filesystem::directory_iterator entry(directory, failure), end; !failure && entry != end;
       entry.increment(failure)) {
    const auto name = entry->path().filename().string();
    std::uint64_t expected = 0;
    if (!name.starts_with(kAwaitedSpacePrefix) ||
        std::from_chars(name.data() + kAwaitedSpacePrefix.size(), name.data() + name.size(),
                        expected)
                .ec != std::errc())
      continue;
    if (std::error_code ignored; available >= expected)
      std::filesystem::remove(entry->path(), ignored);
    else
      is_waiting = true;
  }
  return is_waiting;
}

}  // namespace

std::optional<Volume> inspect_volume(const Archive& archive, std::uint64_t database_bytes) {
  auto volume = archive.volume(database_bytes);
  if (!volume || !archive.is_local()) return volume;
  volume->keeps_deleted = awaits_space(archive.work_directory(), volume->disk.available);
  if (volume->disk.has_kubelet) {
    volume->bytes_of_others =
        stored_bytes_of_others(archive.job().settings().directory, archive.location());
  }
  return volume;
}

SpaceRelease::SpaceRelease(Archive& archive, Volume volume, Gauge gauge)
    : archive_(&archive),
      volume_(std::move(volume)),
      gauge_(std::move(gauge)),
      at_start_(volume_.disk) {}

void SpaceRelease::make_room(StoredFiles files) {
  const auto& settings = archive_->job().settings();
  auto released = give_way(files, volume_, settings);
  for (; !released.backups.empty(); released = give_way(files, volume_, settings)) {
    if (!remove(released.backups.front())) return;
    std::erase(files.backups, released.backups.front());
  }
  const auto before = measure();
  std::uint64_t bytes = 0;
  for (const auto& segment : released.segments) {
    if (!archive_->remove(std::span(&segment, 1))) break;
    bytes += segment.bytes;
    changes_until_ = segment.name.until;
  }
  if (bytes > 0) await_space(before, bytes);
  if (backups_.empty()) return;
  // Retention deletes these next.
  for (const auto& segment :
       segments_before_backups(coverage_of(files.segments, files.backups), files.backups))
    changes_until_ = std::max(changes_until_.value_or(WallTime()), segment.name.until);
}

bool SpaceRelease::remove(const BackupRecord& backup) {
  const auto before = measure();
  if (const auto removed = archive_->remove(backup); !removed) {
    archive_->job().warn(removed.error().message);
    return false;
  }
  backups_.push_back(backup.name);
  const bool has_helped = await_space(before, backup.file_bytes());
  note_deleted_backup(*archive_, backup.name);
  return has_helped;
}

std::uint64_t SpaceRelease::measure() {
  volume_.disk = gauge_.read(volume_.directory).value_or(volume_.disk);
  return volume_.disk.available;
}

bool SpaceRelease::await_space(std::uint64_t before, std::uint64_t bytes) {
  const auto is_freed = [&] { return measure() > before + bytes / kBestCompression; };
  if (is_freed()) return true;
  // Before the wait, in which this process may be killed.
  const std::filesystem::path directory = archive_->work_directory();
  const auto marker = directory / fmt::format("{}{}", kAwaitedSpacePrefix, before + bytes);
  if (make_private_directory(directory))
    std::ignore = os::File::create_private(marker, os::File::IfExists::kKeep);
  archive_->job().options().announce("Waiting for the disk to free the deleted space.");
  const auto deadline = std::chrono::steady_clock::now() + gauge_.patience;
  while (archive_->job().check() && std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
    if (!is_freed()) continue;
    std::error_code ignored;
    std::filesystem::remove(marker, ignored);
    return true;
  }
  volume_.keeps_deleted = true;
  return false;
}

void SpaceRelease::warn(std::string_view purpose) const {
  auto deleted = backups_;
  if (changes_until_) deleted.push_back("the change log until " + to_rfc3339(*changes_until_));
  if (deleted.empty()) return;
  archive_->job().warn(fmt::format(
      "deleted {} to make room for {}: {} had only {} of {} free{}", fmt::join(deleted, ", "),
      purpose, volume_.directory, human_bytes(at_start_.available), human_bytes(at_start_.capacity),
      volume_.keeps_deleted ? fmt::format(". {}", kNothingFreed) : ""));
}

}  // namespace etcdmon::backup
