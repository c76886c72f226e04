#include "ctl/undelete/history_snapshots.hpp"

#include <chrono>
#include <fstream>
#include <functional>
#include <unistd.h>

#include <fmt/format.h>

#include "ctl/terminal/transfer_progress.hpp"
#include "etcd/snapshot.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

constexpr std::string_view kJobFilePrefix = "undelete-";
constexpr std::chrono::hours kAbandonedAfter{7 * 24};

// Also what a killed run of this job has left of a snapshot that it was receiving.
void remove_abandoned_snapshots(const std::filesystem::path& directory, const std::string& stem) {
  namespace fs = std::filesystem;
  std::error_code error;
  for (const auto& file : fs::directory_iterator(directory, error)) {
    const auto& path = file.path();
    if (!path.filename().string().starts_with(kJobFilePrefix)) continue;
    const auto written = file.last_write_time(error);
    const bool is_old = !error && fs::file_time_type::clock::now() - written > kAbandonedAfter;
    const bool is_own = path.string().starts_with(stem);
    if (is_own ? path.string().starts_with(stem + ".new.part.") : is_old) fs::remove(path, error);
  }
}

Error snapshot_failure(const Error& error) {
  return {error.code,
          fmt::format("cannot save a snapshot of the history: {}. This needs the root role, and "
                      "space in --snapshot-dir; --file uses a backup instead",
                      error.message)};
}

}  // namespace

Task<Result<HistorySnapshots>> HistorySnapshots::save(CommandContext& context,
                                                      std::filesystem::path directory,
                                                      std::string job) {
  // After a linearizable read, the member has applied the deletion.
  etcd::Kv kv(context.cluster());
  etcd::GetOptions any{.range = etcd::KeyRange::one("/"), .count_only = true};
  const auto read = co_await kv.get(std::move(any), context.deadline());
  if (!read && read.error().code != ErrorCode::kPermissionDenied) co_return read.error();
  if (!read) co_return snapshot_failure(read.error());
  const auto name = fmt::format("{}{:x}-{:016x}", kJobFilePrefix, read->header().cluster_id(),
                                std::hash<std::string>{}(job));
  HistorySnapshots snapshots((directory / name).string());
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (error) {
    co_return snapshot_failure(
        {ErrorCode::kPermissionDenied, fmt::format("{}: {}", directory.string(), error.message())});
  }
  remove_abandoned_snapshots(directory, snapshots.stem_);
  // A run that was killed before keep() may have saved the only copy of the history.
  if (!std::filesystem::exists(snapshots.path(), error))
    std::filesystem::rename(snapshots.fresh_path(), snapshots.path(), error);

  TransferProgress progress;
  etcd::SaveSnapshotOptions options{.path = snapshots.fresh_path()};
  if (isatty(STDERR_FILENO) == 1) options.on_progress = std::ref(progress);
  const auto saved =
      co_await etcd::save_snapshot(context.cluster(), context.files(), std::move(options));
  progress.clear();
  if (!saved) co_return snapshot_failure(saved.error());
  auto fresh = open_database(snapshots.fresh_path());
  if (!fresh) co_return std::move(fresh).error();
  snapshots.fresh_ = *std::move(fresh);
  if (snapshots.fresh_->log.revision() < read->header().revision()) {
    co_return Error{ErrorCode::kUnavailable,
                    "the member that sent the snapshot is lagging behind: run the command again"};
  }
  if (!std::filesystem::exists(snapshots.path(), error)) co_return snapshots;
  auto earlier = open_database(snapshots.path());
  if (!earlier) Terminal::note("Warning: " + earlier.error().message);
  if (earlier && (*earlier)->log.compact_revision() < snapshots.fresh_->log.compact_revision())
    snapshots.earlier_ = *std::move(earlier);
  co_return snapshots;
}

Result<std::string> HistorySnapshots::keep(const SharedDatabase& file) const {
  std::error_code error;
  std::string moved;
  if (file != fresh_) {
    std::filesystem::remove(fresh_path(), error);
    return moved;
  }
  if (earlier_) {
    moved = fmt::format("{}-r{}.db", stem_, earlier_->log.revision());
    std::filesystem::rename(path(), moved, error);
  }
  if (!error) std::filesystem::rename(fresh_path(), path(), error);
  if (!error) return moved;
  return Error{ErrorCode::kUnavailable, fmt::format("renaming {}: {}", path(), error.message())};
}

bool HistorySnapshots::is_half_written() const {
  std::error_code ignored;
  return std::filesystem::exists(marker_path(), ignored);
}

void HistorySnapshots::set_half_written(bool is_half) const {
  std::error_code ignored;
  if (is_half) {
    std::ofstream(marker_path()).close();
  } else {
    std::filesystem::remove(marker_path(), ignored);
  }
}

void HistorySnapshots::remove() const {
  set_half_written(false);
  std::error_code ignored;
  std::filesystem::remove(path(), ignored);
}

}  // namespace etcdmon::ctl
