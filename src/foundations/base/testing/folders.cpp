#include "base/testing/folders.hpp"

namespace etcdmon::testing_folders {

std::string source() {
  return ETCDMON_SOURCE_DIR;
}
std::string binary() {
  return ETCDMON_BINARY_DIR;
}

}  // namespace etcdmon::testing_folders
