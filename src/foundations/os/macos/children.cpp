// Selects the watchdog and the polling of posix/child.cpp. The preset `portable` tests both.
#include "os/posix/system.hpp"
#include "os/socket.hpp"

namespace etcdmon::os {

posix::ChildCall posix::parent_death_call() {
  return nullptr;
}

Expected<File> posix::open_exit_descriptor(pid_t /*child*/) {
  return File();
}

bool children_can_share_ports() {
  return false;
}

}  // namespace etcdmon::os
