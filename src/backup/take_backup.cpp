#include "backup/take_backup.hpp"

#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "base/units.hpp"
#include "etcd/snapshot.hpp"

namespace etcdmon::backup {

namespace {

// Better before than after hours of receiving.
Result<void> check_free_space(const std::string& file, std::uint64_t needed) {
  std::error_code failure;
  const auto directory = std::filesystem::path(file).parent_path();
  const auto space = std::filesystem::space(directory, failure);
  if (failure || space.available >= needed) return {};
  return Error{ErrorCode::kResourceExhausted,
               fmt::format("{} has {} free, but the snapshot needs {}", directory.string(),
                           human_bytes(space.available), human_bytes(needed)),
               Cause::kLocal};
}

}  // namespace

Task<Result<BackupRecord>> take_backup(etcd::ClusterConnection& connection,
                                       async::BlockingPool& pool, const WorkDirectory& work,
                                       TakeBackupOptions options) {
  const auto started = SystemClock{}.now();
  const auto uptime = read_uptime();
  const auto& source = options.source;
  const auto file = work.snapshot();
  if (const auto room = check_free_space(file, source.db_size); !room) co_return room.error();
  etcd::SaveSnapshotOptions save{.path = file, .on_progress = std::move(options.on_progress)};
  const auto saved = co_await etcd::save_snapshot(connection, pool, std::move(save));
  if (!saved) co_return saved.error();

  auto inspect = [file] { return inspect_snapshot(file); };
  auto record = co_await pool.run(std::move(inspect));
  if (!record)
    co_return with_context(std::move(record).error(), "the received snapshot is damaged");
  if (record->revision < source.revision) {
    co_return Error{ErrorCode::kDataLoss,
                    fmt::format("{} was at revision {}, but its snapshot is only at revision {}",
                                source.name, source.revision, record->revision)};
  }
  record->cluster = options.cluster;
  record->name = backup_name(options.cluster, started.wall, record->revision);
  record->taken_at = started.wall;
  record->uptime = uptime;
  record->took = SystemClock{}.now().steady - started.steady;
  record->member = source.name;
  record->cluster_id = source.cluster_id;
  // Those in the snapshot may lack names and URLs.
  if (!source.members.empty()) record->members = source.members;
  record->etcd_version = source.version;
  record->verification = std::move(options.verification);
  co_return *std::move(record);
}

Task<Result<BackupRecord>> store_backup(BackupStorage& storage, BackupRecord record,
                                        std::string file) {
  const auto earlier = co_await storage.list();
  if (earlier) correct_time(record, *earlier);
  const auto added = co_await storage.add(record, std::move(file));
  if (!added) co_return added.error();
  co_return record;
}

}  // namespace etcdmon::backup
