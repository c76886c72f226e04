#include "backup/snapshot_directory.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstring>
#include <fstream>
#include <functional>
#include <system_error>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "backup/directory_storage.hpp"
#include "etcd/snapshot.hpp"

namespace etcdmon::backup {

namespace {

namespace fs = std::filesystem;

// A file that changed more recently may still be written.
constexpr std::chrono::seconds kUnchangedFor{10};
// Bounds the time of a scan when many of the newest snapshots are damaged.
constexpr int kMaxVerifiedSnapshots = 10;
constexpr std::size_t kMaxFiles = 100'000;
constexpr int kMaxDepth = 5;

struct File {
  std::string path;
  std::uintmax_t size = 0;
  fs::file_time_type changed;
};

struct Listing {
  std::vector<File> files{};  ///< newest first
  std::string trouble{};      ///< empty: all directories were read
  bool is_readable = true;    ///< the directory itself
};

bool is_unfinished(const std::string& name) {
  return name.starts_with('.') || name.ends_with(".tmp") || name.find(".part") != std::string::npos;
}

WallTime to_wall_time(fs::file_time_type changed) {
  return std::chrono::time_point_cast<WallTime::duration>(std::chrono::file_clock::to_sys(changed));
}

std::optional<File> read_file_facts(const fs::directory_entry& entry, WallTime now) {
  std::error_code deleted;
  if (!entry.is_regular_file(deleted)) return std::nullopt;
  File file{entry.path().string(), entry.file_size(deleted), {}};
  if (!deleted) file.changed = entry.last_write_time(deleted);
  if (deleted || now - to_wall_time(file.changed) < kUnchangedFor) return std::nullopt;
  return file;
}

Listing list_files(const fs::path& root, WallTime now) {
  Listing out;
  std::vector<std::pair<fs::path, int>> directories{{root, 0}};
  while (!directories.empty()) {
    const auto [directory, depth] = std::move(directories.back());
    directories.pop_back();
    std::error_code failure;
    for (fs::directory_iterator entry(directory, failure), end; !failure && entry != end;
         entry.increment(failure)) {
      if (is_unfinished(entry->path().filename().string())) continue;
      std::error_code deleted;
      // Not through symbolic links, which may form a circle.
      if (fs::is_directory(entry->symlink_status(deleted))) {
        if (depth < kMaxDepth) directories.emplace_back(entry->path(), depth + 1);
      } else if (auto file = read_file_facts(*entry, now)) {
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
  std::ranges::sort(out.files, std::greater{}, &File::changed);
  return out;
}

// A bbolt database has its magic number in the first two pages. A file that is named as a database
// but does not begin like one is a damaged snapshot. An unreadable file counts too, so that the
// missing permission is reported.
bool looks_like_snapshot(const std::string& path) {
  constexpr std::array kMagicAt{16U, 4'096U + 16U};
  constexpr std::uint32_t kMagic = 0xED0CDAED;
  std::ifstream file(path, std::ios::binary);
  if (!file) return true;
  std::array<char, kMagicAt.back() + sizeof(kMagic)> begin{};
  file.read(begin.data(), begin.size());
  for (const auto at : kMagicAt) {
    std::uint32_t number = 0;
    std::memcpy(&number, begin.data() + at, sizeof(number));
    if (number == kMagic) return true;
  }
  return path.ends_with(".db") &&
         !std::string_view(begin.data(), begin.size()).starts_with("SQLite");
}

// A backup of this program may have been restored since it was written. Empty: without a fault.
std::string restore_fault(const std::string& snapshot) {
  const auto record = read_record_of(snapshot);
  if (!record || !record->is_bad()) return {};
  return fmt::format("{} cannot be restored: {}", snapshot, record->verification.why);
}

bool is_compressed(const File& file) {
  constexpr std::array kEndings{".gz", ".tgz", ".zst", ".xz", ".bz2", ".zip", ".lz4"};
  return std::ranges::any_of(kEndings,
                             [&file](const char* end) { return file.path.ends_with(end); });
}

std::string no_snapshot(const fs::path& directory, const Listing& listing) {
  return fmt::format("{} contains no snapshot{}", directory.string(),
                     std::ranges::any_of(listing.files, &is_compressed)
                         ? "; compressed ones cannot be verified: report them to the API"
                         : "");
}

// The earliest time from which the directory is known to have had no valid snapshot: that of the
// oldest damaged one, else of the newest compressed one, else the last change of the directory,
// which may be a deletion.
WallTime missing_since(const fs::path& directory, const Listing& listing,
                       const std::optional<WallTime>& oldest_damaged, WallTime now) {
  if (oldest_damaged) return *oldest_damaged;
  const auto compressed = std::ranges::find_if(listing.files, &is_compressed);
  if (compressed != listing.files.end()) return to_wall_time(compressed->changed);
  std::error_code failure;
  const auto changed = fs::last_write_time(directory, failure);
  return failure ? now : to_wall_time(changed);
}

}  // namespace

model::BackupFacts SnapshotDirectory::scan(WallTime now) {
  if (last_valid_) last_valid_ = time_for_age(*last_valid_, std::nullopt, now);
  const auto listing = list_files(path_, now);
  model::BackupFacts facts;
  if (!listing.is_readable) {
    facts.trouble = listing.trouble;
    if (!last_valid_) last_valid_ = now;
    facts.none_since = last_valid_;
    return last_result_ = facts;
  }
  std::map<std::string, Verified> verified;
  std::optional<WallTime> oldest_damaged;
  int reads = 0;
  for (const auto& file : listing.files) {
    const auto known = verified_.find(file.path);
    Verified result{file.size, file.changed};
    if (known != verified_.end() && known->second.size == file.size &&
        known->second.changed == file.changed) {
      result = known->second;
    } else if (result.is_snapshot = looks_like_snapshot(file.path); result.is_snapshot) {
      if (++reads > kMaxVerifiedSnapshots) {
        // The next scan continues; until then the last result is the best one.
        verified_ = std::move(verified);
        return last_result_;
      }
      if (const auto valid = etcd::check_snapshot(file.path); !valid)
        result.fault = valid.error().message;
    }
    const auto& entry = verified.emplace(file.path, std::move(result)).first->second;
    if (!entry.is_snapshot) continue;
    const auto fault = entry.fault.empty() ? restore_fault(file.path) : entry.fault;
    if (fault.empty()) {
      facts.last = to_wall_time(file.changed);
      facts.source = file.path;
      break;
    }
    oldest_damaged = to_wall_time(file.changed);
    if (facts.trouble.empty()) facts.trouble = fault;
  }
  verified_ = std::move(verified);
  if (facts.trouble.empty()) facts.trouble = listing.trouble;
  if (!facts.last && facts.trouble.empty()) facts.trouble = no_snapshot(path_, listing);
  if (facts.last) last_valid_ = facts.last;
  if (!last_valid_) last_valid_ = missing_since(path_, listing, oldest_damaged, now);
  if (!facts.last) facts.none_since = last_valid_;
  return last_result_ = facts;
}

}  // namespace etcdmon::backup
