#include "backup/data_loss.hpp"

#include <algorithm>
#include <functional>

#include <fmt/format.h>

namespace etcdmon::backup {

namespace {

// A few locks or leases come and go.
constexpr std::int64_t kFewKeys = 10;

bool has_lost_keys(std::int64_t before, std::int64_t after) {
  return 2 * after < before && (after == 0 || before - after >= kFewKeys);
}

std::string break_between(const BackupRecord& earlier, const BackupRecord& later) {
  if (later.revision < earlier.revision)
    return fmt::format("the revision fell from {} to {}", earlier.revision, later.revision);
  if (earlier.cluster_id && later.cluster_id && *earlier.cluster_id != *later.cluster_id) {
    return fmt::format("the cluster id changed from {} to {}", to_hex(*earlier.cluster_id),
                       to_hex(*later.cluster_id));
  }
  return {};
}

}  // namespace

std::vector<DataLoss> find_losses(std::vector<BackupRecord> backups) {
  std::ranges::stable_sort(backups, std::greater{}, &BackupRecord::order_time);
  std::vector<DataLoss> losses;
  const BackupRecord* next = nullptr;
  std::int64_t most_keys = 0;  // of all later ones
  for (const auto& backup : backups) {
    if (backup.is_bad() || backup.follows_deletion()) continue;
    auto lasting = backup.loss_after;
    if (lasting.empty() && next != nullptr) lasting = break_between(backup, *next);
    if (!lasting.empty()) {
      losses.push_back({.backup = backup.name, .what = std::move(lasting), .is_lasting = true});
    } else if (next != nullptr && has_lost_keys(backup.keys, most_keys)) {
      losses.push_back(
          {.backup = backup.name,
           .what = fmt::format("the number of keys fell from {} to {}", backup.keys, next->keys)});
    }
    next = &backup;
    most_keys = std::max(most_keys, backup.keys);
  }
  return losses;
}

void forget_losses_to(const std::vector<BackupRecord>& foreign,
                      std::vector<BackupRecord>& backups) {
  for (auto& backup : backups) {
    const auto explains = [&backup](const BackupRecord& other) {
      return other.taken_at > backup.taken_at && break_between(backup, other) == backup.loss_after;
    };
    if (!backup.loss_after.empty() && std::ranges::any_of(foreign, explains))
      backup.loss_after.clear();
  }
}

bool lacks_data_of(const BackupRecord& later, const BackupRecord& earlier) {
  return later.revision < earlier.revision || has_lost_keys(earlier.keys, later.keys);
}

}  // namespace etcdmon::backup
