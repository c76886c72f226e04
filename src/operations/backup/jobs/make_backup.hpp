// backup/jobs/make_backup.hpp: takes one backup of a cluster, and deletes the expired ones.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "backup/archive.hpp"
#include "backup/jobs/member_access.hpp"
#include "backup/jobs/upkeep.hpp"
#include "backup/work_directory.hpp"

namespace etcdmon::backup {

struct BackupOrder {
  Reason reason = Reason::kNone;
  bool verifies = true;  ///< false leaves that to a later job, unless the backup is encrypted
  MemberAccess access{};
  /// See choose_sources(). It is called once no other backup of the cluster is running.
  std::function<Result<std::vector<SourceMember>>()> find_sources{};
  /// nullopt: unknown.
  std::function<std::optional<bool>(const SourceMember&)> has_v2_data{};
};

struct MadeBackup {
  BackupRecord record{};
  Deletion deletion{};
  bool is_first = false;  ///< the folder had no backup
};

/// Waits while another process backs up the same cluster.
/// Errors: kAborted: the job has ended first; those of WorkDirectory::claim().
Result<WorkDirectory> claim_work_directory(const Job& job, const std::string& path);

/// Receives, compresses, verifies, encrypts and stores a snapshot. After an error, nothing is
/// stored. Errors: kResourceExhausted: not enough disk space; kDataLoss: the snapshot arrived
/// damaged; those of the order, the archive and receive_snapshot().
Result<MadeBackup> make_backup(Archive& archive, const BackupOrder& order);

}  // namespace etcdmon::backup
