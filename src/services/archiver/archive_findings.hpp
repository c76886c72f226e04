// archiver/archive_findings.hpp: what the listing of a cluster's folder means for alerts. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "alert/rules/rule_input.hpp"
#include "backup/page.hpp"
#include "backup/schedule.hpp"

namespace etcdmon::archiver {

/// For the rule BackupDiskLow. `database_bytes`: the cluster's present size; nullopt: unknown.
std::vector<alert::Finding> find_low_disk(const backup::BackupsPage& page,
                                          std::optional<std::uint64_t> database_bytes,
                                          const backup::BackupSettings& settings);
/// For the rule BackupsUnverified: this machine lacks what a test restore of the newest backup
/// needs. A test that fails for another reason counts for BackupFailing.
std::vector<alert::Finding> find_unverified(const backup::BackupsPage& page,
                                            const backup::VerifySettings& settings);
/// For the rule BackupFailing. `lacks_base`: the change log is waiting for a backup.
std::vector<alert::Finding> find_failures(const std::string& cluster,
                                          const backup::Failures& failures, bool lacks_base);
/// For the rule ChangeLogShort.
std::vector<alert::Finding> find_short_log(const backup::BackupsPage& page);
/// For the rule BackupsShared. A cluster that has not written there for a day no longer counts.
std::vector<alert::Finding> find_other_cluster(const backup::BackupsPage& page, WallTime now);

}  // namespace etcdmon::archiver
