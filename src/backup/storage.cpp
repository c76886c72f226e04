#include "backup/storage.hpp"

#include <algorithm>
#include <optional>

#include "backup/data_loss.hpp"

namespace etcdmon::backup {

namespace {

Task<Result<void>> record_losses(BackupStorage& storage, std::vector<BackupRecord>& backups) {
  const auto losses = find_losses(backups);
  for (const auto& loss : losses) {
    auto& backup = *std::ranges::find(backups, loss.backup, &BackupRecord::name);
    if (!loss.is_lasting || !backup.loss_after.empty()) continue;
    backup.loss_after = loss.what;
    const auto saved = co_await storage.update(backup);
    if (!saved) co_return saved.error();
  }
  co_return Result<void>{};
}

}  // namespace

Task<Result<Deletion>> delete_expired(BackupStorage& storage, Retention retention, WallTime now,
                                      Uptime uptime) {
  auto backups = co_await storage.list();
  if (!backups) co_return backups.error();
  // First, since the backup that shows a loss may be deleted now.
  const auto recorded = co_await record_losses(storage, *backups);
  if (!recorded) co_return recorded.error();
  Deletion deletion;
  std::optional<Error> failure;
  for (const auto& backup : expired_backups(*backups, retention, now, uptime)) {
    const auto removed = co_await storage.remove(backup);
    if (removed) {
      deletion.names.push_back(backup.name);
      std::erase(*backups, backup);
    } else if (!failure) {
      failure = removed.error();
    }
  }
  if (failure) co_return *std::move(failure);
  deletion.notice = clock_notice(*backups, now);
  co_return deletion;
}

}  // namespace etcdmon::backup
