// os/detail/remove_file.hpp: deletes a file, even if it is still mapped.
#pragma once

#include "os/file.hpp"

namespace etcdmon::os::detail {

void remove_file(const Path& path);

}  // namespace etcdmon::os::detail
