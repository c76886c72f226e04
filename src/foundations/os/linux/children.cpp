// How a parent and its child notice each other's end.
#include <cerrno>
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
  const auto descriptor = static_cast<int>(::syscall(SYS_pidfd_open, child, 0));
  // Linux before 5.3 lacks the call, and the filters of older container runtimes refuse it.
  if (descriptor < 0 && (errno == ENOSYS || errno == EPERM)) return File();
  return file_of(descriptor);
}

bool children_can_share_ports() {
  return true;
}

}  // namespace etcdmon::os
