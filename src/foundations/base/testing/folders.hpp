// base/testing/folders.hpp: the folders of the sources and of the build, for tests.
#pragma once

#include <string>

namespace etcdmon::testing_folders {

/// The root of the repository.
std::string source();
/// The build folder; programs are in its bin/.
std::string binary();

}  // namespace etcdmon::testing_folders
