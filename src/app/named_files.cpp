#include "app/named_files.hpp"

#include "os/paths.hpp"

namespace etcdmon::app {

std::vector<std::string> files_named(const std::string& name) {
  if (name.find_first_of("*?[") == std::string::npos) return {name};
  return os::expand_pattern(name);
}

}  // namespace etcdmon::app
