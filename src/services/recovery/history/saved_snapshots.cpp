#include "recovery/history/saved_snapshots.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/units.hpp"
#include "etcd/snapshot.hpp"
#include "os/permissions.hpp"

namespace etcdmon::recovery {

namespace {

constexpr std::string_view kSavedFilePrefix = "undelete-";
constexpr std::string_view kPatchFilePrefix = "revert-";
constexpr std::string_view kPatchFileSuffix = ".kubectl-patch";
constexpr std::string_view kCannotSave = "cannot save a snapshot of the history";
constexpr std::chrono::days kSnapshotRetention{7};
constexpr std::uint64_t kMaxSavedBytes = 8'000'000'000;
// What a killed run has left of the snapshot that it was receiving.
constexpr std::chrono::minutes kPartRetention{10};

// "undelete-CLUSTER-ID.db", with two hexadecimal numbers: the directory may have the user's files.
bool is_saved_file_name(std::string_view name) {
  constexpr std::string_view kHex = "0123456789abcdef";
  if (!name.starts_with(kSavedFilePrefix)) return false;
  const auto dash = name.find_first_not_of(kHex, kSavedFilePrefix.size());
  return dash != std::string_view::npos && name[dash] == '-' &&
         name.find_first_not_of(kHex, dash + 1) == dash + 17;
}

bool is_patch_file_name(std::string_view name) {
  return name.starts_with(kPatchFilePrefix) && name.ends_with(kPatchFileSuffix);
}

std::uint64_t total_size_of(const std::vector<std::string>& paths) {
  std::uint64_t total = 0;
  for (const auto& path : paths) {
    std::error_code error;
    const auto size = std::filesystem::file_size(path, error);
    if (!error) total += size;
  }
  return total;
}

// In a shared directory, another user must not decide what is written to the cluster.
Result<SharedDatabase> open_own_snapshot(const MonitorData& monitor, const std::string& path) {
  if (os::belongs_to_other_user(path))
    return Error{ErrorCode::kPermissionDenied, path + " belongs to another user"};
  return open_database(monitor, path);
}

// The index of the last Raft entry that the member had applied.
std::optional<std::uint64_t> applied_index_of(const snapshot::KeyLog& log) {
  std::optional<std::uint64_t> index;
  const auto done = log.file().visit_bucket("meta", [&index](const snapshot::BoltFile::Item& item) {
    if (item.key != "consistent_index" || item.value.size() != sizeof(std::uint64_t))
      return Result<void>();
    std::uint64_t number = 0;
    for (const char byte : item.value) number = number << 8U | static_cast<unsigned char>(byte);
    index = number;
    return Result<void>();
  });
  return done ? index : std::nullopt;
}

// Whether a compaction has removed all changes by which the two could be compared.
bool has_gap_between(const snapshot::KeyLog& older, const snapshot::KeyLog& newer) {
  return newer.compact_revision() >= older.revision();
}

// Each revision takes a Raft entry, and a restore starts the Raft log again.
bool is_restored_between(const snapshot::KeyLog& older, const snapshot::KeyLog& newer) {
  const auto before = applied_index_of(older);
  const auto after = applied_index_of(newer);
  return before && after &&
         *after < *before + static_cast<std::uint64_t>(newer.revision() - older.revision());
}

bool may_precede(const snapshot::KeyLog& older, const snapshot::KeyLog& newer) {
  return is_continuation(older, newer) &&
         !(has_gap_between(older, newer) && is_restored_between(older, newer));
}

// `file` contradicts the oldest part. Returns how many parts precede a gap across which `file` fits
// as well as they do.
std::ptrdiff_t count_rivals(const std::vector<KeyHistory::Part>& parts,
                            const snapshot::KeyLog& file) {
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const auto& newer = parts[i].file->log.base();
    if (has_gap_between(parts[i - 1].file->log.base(), newer) && may_precede(file, newer))
      return static_cast<std::ptrdiff_t>(i);
  }
  return 0;
}

// Without a compaction in between, the new snapshot contains the previous one. It takes over the
// path, so that printed commands stay valid.
void replace_contained_snapshot(KeyHistory& history) {
  auto& parts = history.parts;
  if (parts.size() < 2) return;
  auto& previous = parts[parts.size() - 2];
  if (previous.file->log.compact_revision() != history.newest().compact_revision()) return;
  std::error_code error;
  std::filesystem::rename(parts.back().path, previous.path, error);
  if (error) return;
  previous.file = parts.back().file;
  parts.pop_back();
}

}  // namespace

std::string patch_file_name(std::string_view id) {
  return fmt::format("{}{}{}", kPatchFilePrefix, id, kPatchFileSuffix);
}

Error snapshot_failure(const Error& error) {
  return {error.code, fmt::format("{}: {}. This needs the root role, and space in --snapshot-dir",
                                  kCannotSave, error.message)};
}

bool is_snapshot_failure(const Error& error) {
  return error.message.starts_with(kCannotSave);
}

SavedSnapshots::SavedSnapshots(const MonitorData& monitor, std::filesystem::path directory,
                               std::uint64_t cluster_id, Notes note)
    : monitor_(monitor),
      directory_(std::move(directory)),
      name_prefix_(fmt::format("{}{:x}-", kSavedFilePrefix, cluster_id)),
      note_(std::move(note)) {
  const auto now = std::filesystem::file_time_type::clock::now();
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(directory_, error)) {
    const auto name = file.path().filename().string();
    const auto written = file.last_write_time(error);
    if (error || !(is_saved_file_name(name) || is_patch_file_name(name))) continue;
    const bool is_part = name.find(".part.") != std::string::npos;
    if (written < now - kSnapshotRetention || (is_part && written < now - kPartRetention))
      std::filesystem::remove(file.path(), error);
  }
}

std::vector<std::string> SavedSnapshots::paths() const {
  std::set<std::pair<std::filesystem::file_time_type, std::string>> by_time;
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(directory_, error)) {
    const auto name = file.path().filename().string();
    // Release 0.4.0 also left complete snapshots with the ending ".new".
    const bool is_complete = name.ends_with(".db") || name.ends_with(".new");
    if (is_complete && name.starts_with(name_prefix_) && is_saved_file_name(name))
      by_time.emplace(file.last_write_time(error), file.path().string());
  }
  std::vector<std::string> sorted;
  for (const auto& each : by_time) sorted.push_back(each.second);
  return sorted;
}

void SavedSnapshots::prepend(const std::vector<std::string>& paths,
                             const std::function<bool(const snapshot::KeyLog&)>& fits,
                             KeyHistory& history) const {
  std::vector<SharedDatabase> files;
  for (const auto& path : paths) {
    auto file = open_own_snapshot(monitor_, path);
    if (file) {
      files.insert(files.begin(), *std::move(file));
    } else {
      note_("Warning: a saved snapshot is not used: " + file.error().message);
    }
  }
  // Copying the directory changes the times of its files.
  std::ranges::stable_sort(files, std::greater(), [](const SharedDatabase& file) {
    return std::pair(file->log.revision(), file->log.compact_revision());
  });
  auto& parts = history.parts;
  const auto leave_out = [this](const std::string& path, std::string_view reason) {
    note_(fmt::format("Warning: the saved snapshot {} is not used: {}. --file reads it.", path,
                      reason));
  };
  constexpr std::string_view kUndecided =
      "the saved snapshots contradict each other, and it is unknown which one is from before a "
      "restore";
  bool is_undecided = false;
  for (const auto& file : files) {
    const auto& log = file->log.base();
    if (!is_undecided &&
        (parts.empty() ? fits(log) : may_precede(log, parts.front().file->log.base()))) {
      parts.insert(parts.begin(), KeyHistory::Part{file, file->name});
      continue;
    }
    const auto rivals = is_undecided ? 0 : count_rivals(parts, log);
    std::for_each(parts.begin(), parts.begin() + rivals,
                  [&](const KeyHistory::Part& each) { leave_out(each.path, kUndecided); });
    parts.erase(parts.begin(), parts.begin() + rivals);
    is_undecided = is_undecided || rivals > 0;
    leave_out(file->name,
              is_undecided
                  ? kUndecided
                  : "it is from before a restore, or from another cluster with the same ID");
  }
}

Task<Result<KeyHistory>> SavedSnapshots::save(etcd::ClusterConnection& cluster,
                                              async::BlockingPool& pool, std::int64_t revision,
                                              Progress on_progress) const {
  if (directory_.empty()) {
    co_return Error{ErrorCode::kNotFound,
                    "there is no directory for the snapshot: set --snapshot-dir"};
  }
  std::error_code error;
  if (std::filesystem::create_directories(directory_, error)) error = os::make_private(directory_);
  if (error) {
    co_return snapshot_failure({ErrorCode::kPermissionDenied,
                                fmt::format("{}: {}", directory_.string(), error.message())});
  }
  const auto earlier = paths();
  const auto id = std::chrono::system_clock::now().time_since_epoch().count();
  const auto path = (directory_ / fmt::format("{}{:016x}.db", name_prefix_, id)).string();
  etcd::SaveSnapshotOptions options{.path = path, .on_progress = on_progress};
  const auto saved = co_await etcd::save_snapshot(cluster, pool, std::move(options));
  if (on_progress) on_progress(0, 0);
  if (!saved) co_return snapshot_failure(saved.error());
  const auto fresh = open_database(monitor_, path);
  if (!fresh) co_return fresh.error();
  if ((*fresh)->log.revision() < revision) {
    co_return Error{ErrorCode::kUnavailable,
                    "the member that sent the snapshot is lagging behind: run the command again"};
  }
  auto history = KeyHistory::of(*fresh);
  prepend(earlier, {}, history);
  replace_contained_snapshot(history);
  co_return history;
}

KeyHistory SavedSnapshots::read(const std::function<bool(const snapshot::KeyLog&)>& fits) const {
  KeyHistory history;
  prepend(paths(), fits, history);
  return history;
}

void SavedSnapshots::limit_size(const KeyHistory::Part& fresh,
                                const std::set<std::string>& needed) const {
  // It took the place of an earlier run's snapshot, which that run may still need.
  const bool is_replacement = fresh.path != fresh.file->name;
  if (is_replacement && !needed.contains(fresh.path)) return;
  auto order = paths();
  std::ranges::stable_partition(order,
                                [&fresh](const std::string& path) { return path == fresh.path; });
  auto count = order.size();
  for (const auto& path : order) {
    if (count == 1 || total_size_of(order) <= kMaxSavedBytes) return;
    std::error_code ignored;
    if (needed.contains(path) || !std::filesystem::remove(path, ignored)) continue;
    --count;
    note_(fmt::format("Warning: deleted {}, because the cluster's snapshots exceed {}.",
                      path == fresh.path ? "the snapshot of this run" : path,
                      human_bytes(kMaxSavedBytes)));
    // A run that has no use for its own snapshot, such as one with a typo, displaces no other.
    if (path == fresh.path) return;
  }
}

std::string SavedSnapshots::describe_location() const {
  const auto all = paths();
  if (all.empty()) return {};
  return fmt::format("A snapshot with all values is saved in {}* ({}) and kept for {} days.",
                     (directory_ / name_prefix_).string(), human_bytes(total_size_of(all)),
                     kSnapshotRetention.count());
}

}  // namespace etcdmon::recovery
