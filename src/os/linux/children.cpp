// How a parent and its child notice each other's end.
#include <csignal>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "os/posix/system.hpp"
#include "os/socket.hpp"

namespace etcdmon::os {

posix::ChildCall posix::parent_death_call() {
  return [] { return ::prctl(PR_SET_PDEATHSIG, SIGKILL) == 0; };
}

Expected<File> posix::open_exit_descriptor(pid_t child) {
  return file_of(static_cast<int>(::syscall(SYS_pidfd_open, child, 0)));
}

bool children_can_share_ports() {
  return true;
}

}  // namespace etcdmon::os
