// os/detail/system_time.hpp: the local time according to the C library.
#pragma once

#include <chrono>

namespace etcdmon::os::detail {

/// Like local_time_offset(), but without the zones that the program contains.
std::chrono::seconds system_time_offset(std::chrono::sys_seconds time);

}  // namespace etcdmon::os::detail
