// archiver/new_backup_text.hpp: the text of the event about a new backup. Pure.
#pragma once

#include <string>

#include "backup/changes/status.hpp"
#include "backup/record.hpp"

namespace etcdmon::archiver {

std::string describe_new_backup(const backup::BackupRecord& made,
                                const backup::ChangeLogStatus& log);

}  // namespace etcdmon::archiver
