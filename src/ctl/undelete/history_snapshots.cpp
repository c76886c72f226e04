#include "ctl/undelete/history_snapshots.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "base/units.hpp"
#include "ctl/context/state_folder.hpp"
#include "ctl/terminal/transfer_progress.hpp"
#include "etcd/snapshot.hpp"
#include "os/permissions.hpp"
#include "os/terminal.hpp"

namespace etcdmon::ctl {

namespace {

constexpr std::string_view kSavedFilePrefix = "undelete-";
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
Result<recovery::SharedDatabase> open_own_snapshot(const std::string& path) {
  if (os::belongs_to_other_user(path))
    return Error{ErrorCode::kPermissionDenied, path + " belongs to another user"};
  return recovery::open_database(path);
}

// `fits` judges the snapshots as long as `history` has no parts.
void prepend_snapshots(const std::vector<std::string>& paths,
                       const std::function<bool(const snapshot::KeyLog&)>& fits,
                       recovery::KeyHistory& history) {
  std::vector<recovery::SharedDatabase> files;
  for (const auto& path : paths) {
    auto file = open_own_snapshot(path);
    if (file) {
      files.insert(files.begin(), *std::move(file));
    } else {
      Terminal::note("Warning: a saved snapshot is not used: " + file.error().message);
    }
  }
  // Copying the directory changes the times of its files.
  std::ranges::stable_sort(files, std::greater(), [](const recovery::SharedDatabase& file) {
    return std::pair(file->log.revision(), file->log.compact_revision());
  });
  auto& parts = history.parts;
  for (const auto& file : files) {
    if (parts.empty() ? fits(file->log)
                      : recovery::is_continuation(file->log, parts.front().file->log)) {
      parts.insert(parts.begin(), recovery::KeyHistory::Part{file, file->name});
    } else {
      Terminal::note(fmt::format(
          "Warning: the saved snapshot {} is not used: it is from before a restore, or from "
          "another cluster with the same ID. --file reads it.",
          file->name));
    }
  }
}

// Without a compaction in between, the new snapshot contains the previous one. It takes over the
// path, so that printed commands stay valid.
void replace_contained_snapshot(recovery::KeyHistory& history) {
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

Error snapshot_failure(const Error& error) {
  return {error.code,
          fmt::format("cannot save a snapshot of the history: {}. This needs the root role, and "
                      "space in --snapshot-dir; --file uses a backup or a saved snapshot instead",
                      error.message)};
}

HistorySnapshots::HistorySnapshots(const FlagValues& flags, std::uint64_t cluster_id)
    : directory_(flags.is_set("snapshot-dir") ? std::filesystem::path(flags.text("snapshot-dir"))
                                              : state_folder()),
      name_prefix_(fmt::format("{}{:x}-", kSavedFilePrefix, cluster_id)) {
  const auto now = std::filesystem::file_time_type::clock::now();
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(directory_, error)) {
    const auto name = file.path().filename().string();
    const auto written = file.last_write_time(error);
    if (error || !is_saved_file_name(name)) continue;
    const bool is_part = name.find(".part.") != std::string::npos;
    if (written < now - kSnapshotRetention || (is_part && written < now - kPartRetention))
      std::filesystem::remove(file.path(), error);
  }
}

std::vector<std::string> HistorySnapshots::paths() const {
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

Task<Result<recovery::KeyHistory>> HistorySnapshots::save(CommandContext& context,
                                                          std::int64_t revision) const {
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
  TransferProgress progress;
  etcd::SaveSnapshotOptions options{.path = path};
  if (os::is_terminal(os::kStderr)) options.on_progress = std::ref(progress);
  const auto saved =
      co_await etcd::save_snapshot(context.cluster(), context.files(), std::move(options));
  progress.clear();
  if (!saved) co_return snapshot_failure(saved.error());
  const auto fresh = recovery::open_database(path);
  if (!fresh) co_return fresh.error();
  if ((*fresh)->log.revision() < revision) {
    co_return Error{ErrorCode::kUnavailable,
                    "the member that sent the snapshot is lagging behind: run the command again"};
  }
  auto history = recovery::KeyHistory::of(*fresh);
  prepend_snapshots(earlier, {}, history);
  replace_contained_snapshot(history);
  co_return history;
}

recovery::KeyHistory HistorySnapshots::read(
    const std::function<bool(const snapshot::KeyLog&)>& fits) const {
  recovery::KeyHistory history;
  prepend_snapshots(paths(), fits, history);
  return history;
}

void HistorySnapshots::limit_size(const recovery::KeyHistory::Part& fresh,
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
    Terminal::note(fmt::format("Warning: deleted {}, because the cluster's snapshots exceed {}.",
                               path == fresh.path ? "the snapshot of this run" : path,
                               human_bytes(kMaxSavedBytes)));
    // A run that has no use for its own snapshot, such as one with a typo, displaces no other.
    if (path == fresh.path) return;
  }
}

void HistorySnapshots::print_location() const {
  const auto all = paths();
  if (all.empty()) return;
  Terminal::note(fmt::format(
      "The history is saved in {}* ({}). Later runs of deletions, undelete and history use it, "
      "even after a "
      "compaction. Snapshots contain all values, and are kept for {} days, up to {} per cluster.",
      (directory_ / name_prefix_).string(), human_bytes(total_size_of(all)),
      kSnapshotRetention.count(), human_bytes(kMaxSavedBytes)));
}

}  // namespace etcdmon::ctl
