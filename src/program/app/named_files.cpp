#include "app/named_files.hpp"

#include <set>

#include "base/service_copy.hpp"
#include "os/paths.hpp"

namespace etcdmon::app {

std::vector<std::string> files_named(const std::string& name) {
  if (name.find_first_of("*?[") == std::string::npos) return {name};
  std::set<std::string> files;
  for (const auto& found : {os::expand_pattern(name), copied_files_matching(name)})
    files.insert(found.begin(), found.end());
  return {files.begin(), files.end()};
}

}  // namespace etcdmon::app
