// os/windows/private_files.hpp: lets a library create private files.
#pragma once

namespace etcdmon::os::windows {

using SystemCall = void (*)();

/// A replacement for CreateFileW(), whose new files other users cannot access.
SystemCall private_create_file();

}  // namespace etcdmon::os::windows
