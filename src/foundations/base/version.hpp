// base/version.hpp: the version of the program and the compiler that built it.
#pragma once

#include <string_view>

namespace etcdmon {

std::string_view version();   ///< "0.1.0"
std::string_view compiler();  ///< "g++ 12.2.0"

}  // namespace etcdmon
