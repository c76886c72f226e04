// app/named_files.hpp: finds the files that match a pattern with *.
#pragma once

#include <string>
#include <vector>

namespace etcdmon::app {

/// Sorted. A name without *, ? or [ is returned unchanged, whether the file exists or not.
std::vector<std::string> files_named(const std::string& name);

}  // namespace etcdmon::app
