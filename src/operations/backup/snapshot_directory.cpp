#include "backup/snapshot_directory.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <set>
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

bool is_missing(const fs::path& directory) {
  std::error_code unknown;
  return !fs::exists(directory, unknown) && !unknown;
}

// For a file that may still be written. Empty: it is the log or the record of a backup job.
std::string why_not_read_yet(const fs::path& file) {
  const auto ending = file.extension();
  if (ending == ".log" || ending == ".txt" || ending == ".json") return {};
  return fmt::format("{} is read only when it has not changed for {} s", file.string(),
                     kUnchangedFor.count());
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
  return fmt::format("{} {}: {}", snapshot,
                     record->is_doubtful() ? "is doubtful" : "cannot be restored",
                     record->verification.why);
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

const SnapshotDirectory::Verified* SnapshotDirectory::verify(const DirectoryFile& file,
                                                             int& reads) {
  const auto known = verified_.find(file.path);
  if (known != verified_.end() && known->second.size == file.size &&
      known->second.changed == file.changed)
    return &known->second;
  if (reads == kMaxVerifiedSnapshots) return nullptr;
  auto& verified = verified_[file.path];
  verified = {file.size, file.changed, snapshot::scan_database_file(file.path)};
  if (verified.database || verified.database.error().code != ErrorCode::kInvalidArgument) ++reads;
  return &verified;
}

model::BackupFacts SnapshotDirectory::scan(WallTime now, const RevisionHistory& revisions) {
  if (last_valid_) last_valid_ = time_for_age(*last_valid_, std::nullopt, now);
  const auto listing = list_backup_directory(path_);
  model::BackupFacts facts;
  if (!listing.is_readable) {
    facts.trouble = listing.trouble;
    if (!is_missing(path_)) facts.unread = listing.trouble;
    if (!last_valid_) last_valid_ = now;
    facts.none_since = last_valid_;
    return last_result_ = facts;
  }
  std::set<std::string_view> listed;
  for (const auto& file : listing.files) listed.insert(file.path);
  std::erase_if(verified_, [&listed](const auto& each) { return !listed.contains(each.first); });
  NewestSnapshot newest(revisions);
  MissingSince missing;
  int reads = 0;
  for (const auto& file : listing.files) {
    if (now - file.changed < kUnchangedFor) {
      if (facts.unread.empty()) facts.unread = why_not_read_yet(file.path);
      continue;
    }
    if (!newest.needs(file.changed)) break;
    const auto* const verified = verify(file, reads);
    if (verified == nullptr && newest.found()) break;
    // The next scan continues; until then the last result is the best one.
    if (verified == nullptr) return last_result_;
    const auto& database = verified->database;
    if (!database && database.error().code == ErrorCode::kInvalidArgument) continue;
    const auto fault =
        database ? restore_fault(file.path, database->kind) : database.error().message;
    if (fault.empty()) newest.add({file.path, file.changed, database->revision});
    if (fault.empty() || newest.found()) continue;
    if (database || database.error().code == ErrorCode::kDataLoss) {
      missing.oldest_damaged = file.changed;
    } else if (!missing.newest_unchecked) {
      missing.newest_unchecked = file.changed;
      facts.unread = fault;
    }
    if (facts.trouble.empty()) facts.trouble = fault;
  }
  if (const auto& found = newest.found()) {
    facts.last = found->time;
    facts.source = found->snapshot.path;
  }
  if (facts.unread.empty()) facts.unread = listing.trouble;
  if (facts.trouble.empty()) facts.trouble = newest.trouble();
  if (facts.trouble.empty()) facts.trouble = listing.trouble;
  if (!facts.last && facts.trouble.empty())
    facts.trouble = facts.unread.empty() ? path_.string() + " contains no snapshot" : facts.unread;
  if (facts.last) last_valid_ = facts.last;
  if (!last_valid_) last_valid_ = newest.outdated_since().value_or(missing.time(path_, now));
  if (!facts.last) facts.none_since = last_valid_;
  return last_result_ = facts;
}

}  // namespace etcdmon::backup
