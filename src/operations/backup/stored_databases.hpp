// backup/stored_databases.hpp: the sizes of the clusters whose backups share a directory.
#pragma once

#include <cstdint>
#include <string>

namespace etcdmon::backup {

/// The largest snapshot among the newest backups of all clusters in `backup.directory`. Any of them
/// may run on the same disk, and need that much to defragment. 0: there is none.
std::uint64_t largest_stored_database(const std::string& directory);

/// What the files of all clusters in `backup.directory` take, except those in the folder `own`.
std::uint64_t stored_bytes_of_others(const std::string& directory, const std::string& own);

}  // namespace etcdmon::backup
