#include "backup/snapshot_directory.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <system_error>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "backup/changes/segment_name.hpp"
#include "backup/database_file.hpp"

namespace etcdmon::backup {

namespace {

namespace fs = std::filesystem;

// A file that changed more recently may still be written.
constexpr std::chrono::seconds kUnchangedFor{10};
// Bounds the time of a scan when many of the newest snapshots are damaged.
constexpr int kMaxVerifiedSnapshots = 10;
constexpr std::size_t kMaxFiles = 100'000;
constexpr int kMaxDepth = 5;

bool is_unfinished(const std::string& name) {
  return name.starts_with('.') || name.ends_with(".tmp") || name.find(".part") != std::string::npos;
}

WallTime to_wall_time(fs::file_time_type changed) {
  return std::chrono::time_point_cast<WallTime::duration>(std::chrono::file_clock::to_sys(changed));
}

std::optional<DirectoryFile> read_file_facts(const fs::directory_entry& entry) {
  std::error_code deleted;
  if (!entry.is_regular_file(deleted)) return std::nullopt;
  const auto size = entry.file_size(deleted);
  if (deleted) return std::nullopt;
  const auto changed = entry.last_write_time(deleted);
  if (deleted) return std::nullopt;
  return DirectoryFile{entry.path().string(), size, to_wall_time(changed)};
}

// Empty: the file counts as a backup.
std::string restore_fault(const std::string& snapshot, snapshot::DatabaseKind kind) {
  // It may be left from a test restore, or from an etcd that had lost its data.
  if (kind != snapshot::DatabaseKind::kSnapshot)
    return snapshot + ": the SHA-256 at its end is missing, so it does not count as a backup";
  // A backup of this program may have been restored since it was written.
  const auto record = read_record_beside(snapshot);
  if (!record || !record->is_bad()) return {};
  return fmt::format("{} cannot be restored: {}", snapshot, record->verification.why);
}

// The earliest time from which the directory is known to have had no valid snapshot: that of the
// oldest damaged one, else of the newest one that cannot be checked, else the last change of the
// directory, which may be a deletion.
struct MissingSince {
  std::optional<WallTime> oldest_damaged;
  std::optional<WallTime> newest_unchecked;

  WallTime time(const fs::path& directory, WallTime now) const {
    std::error_code failure;
    const auto changed = fs::last_write_time(directory, failure);
    return oldest_damaged.value_or(
        newest_unchecked.value_or(failure ? now : to_wall_time(changed)));
  }
};

}  // namespace

DirectoryListing list_backup_directory(const fs::path& root) {
  DirectoryListing out;
  std::vector<std::pair<fs::path, int>> directories{{root, 0}};
  while (!directories.empty()) {
    const auto [directory, depth] = std::move(directories.back());
    directories.pop_back();
    std::error_code failure;
    for (fs::directory_iterator entry(directory, failure), end; !failure && entry != end;
         entry.increment(failure)) {
      const auto name = entry->path().filename().string();
      if (is_unfinished(name) || parse_segment_name(name)) continue;
      std::error_code deleted;
      // Not through symbolic links, which may form a circle.
      if (fs::is_directory(entry->symlink_status(deleted))) {
        if (depth < kMaxDepth) directories.emplace_back(entry->path(), depth + 1);
      } else if (auto file = read_file_facts(*entry)) {
        out.files.push_back(*std::move(file));
      }
      if (out.files.size() < kMaxFiles) continue;
      out.trouble = fmt::format("{} has more than {} files", root.string(), kMaxFiles);
      directories.clear();
      break;
    }
    if (!failure) continue;
    if (depth == 0) out.is_readable = false;
    out.trouble = fmt::format("{}: {}", directory.string(), failure.message());
  }
  std::ranges::sort(out.files, std::greater{}, &DirectoryFile::changed);
  return out;
}

model::BackupFacts SnapshotDirectory::scan(WallTime now) {
  if (last_valid_) last_valid_ = time_for_age(*last_valid_, std::nullopt, now);
  const auto listing = list_backup_directory(path_);
  model::BackupFacts facts;
  if (!listing.is_readable) {
    facts.trouble = listing.trouble;
    if (!last_valid_) last_valid_ = now;
    facts.none_since = last_valid_;
    return last_result_ = facts;
  }
  std::map<std::string, Verified> verified;
  MissingSince missing;
  int reads = 0;
  for (const auto& file : listing.files) {
    if (now - file.changed < kUnchangedFor) continue;
    const auto known = verified_.find(file.path);
    const bool is_known = known != verified_.end() && known->second.size == file.size &&
                          known->second.changed == file.changed;
    if (!is_known && reads == kMaxVerifiedSnapshots) {
      // The next scan continues; until then the last result is the best one.
      verified_ = std::move(verified);
      return last_result_;
    }
    const auto kind = is_known ? known->second.kind : snapshot::check_database_file(file.path);
    verified.emplace(file.path, Verified{file.size, file.changed, kind});
    if (!kind && kind.error().code == ErrorCode::kInvalidArgument) continue;
    if (!is_known) ++reads;
    const auto fault = kind ? restore_fault(file.path, *kind) : kind.error().message;
    if (fault.empty()) {
      facts.last = file.changed;
      facts.source = file.path;
      break;
    }
    if (kind || kind.error().code == ErrorCode::kDataLoss) {
      missing.oldest_damaged = file.changed;
    } else if (!missing.newest_unchecked) {
      missing.newest_unchecked = file.changed;
    }
    if (facts.trouble.empty()) facts.trouble = fault;
  }
  verified_ = std::move(verified);
  if (facts.trouble.empty()) facts.trouble = listing.trouble;
  if (!facts.last && facts.trouble.empty())
    facts.trouble = path_.string() + " contains no snapshot";
  if (facts.last) last_valid_ = facts.last;
  if (!last_valid_) last_valid_ = missing.time(path_, now);
  if (!facts.last) facts.none_since = last_valid_;
  return last_result_ = facts;
}

}  // namespace etcdmon::backup
