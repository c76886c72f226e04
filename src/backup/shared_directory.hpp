// backup/shared_directory.hpp: whether the other monitors of a fleet can read the backups.
#pragma once

#include <string>
#include <vector>

namespace etcdmon::backup {

/// None if `directory` is empty, or its file system may be a shared one. It need not exist yet.
std::vector<std::string> warnings_for_fleet(const std::string& directory);

}  // namespace etcdmon::backup
