#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <thread>
#include <unistd.h>
#include <vector>

#include <gtest/gtest.h>

#include "os/file.hpp"
#include "os/posix/system.hpp"

namespace etcdmon::os {
namespace {

// Runs `check` in a thread in which the system call fails with `error`.
template <class Check>
void without_system_call(std::uint32_t call, int error, const Check& check) {
  std::thread([&] {
    std::array<sock_filter, 4> steps{
        {{BPF_LD | BPF_W | BPF_ABS, 0, 0, offsetof(seccomp_data, nr)},
         {BPF_JMP | BPF_JEQ | BPF_K, 0, 1, call},
         {BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ERRNO | static_cast<std::uint32_t>(error)},
         {BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ALLOW}}};
    const sock_fprog filter{steps.size(), steps.data()};
    ASSERT_EQ(::prctl(PR_SET_NO_NEW_PRIVS, 1UL, 0UL, 0UL, 0UL), 0);
    ASSERT_EQ(::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter), 0);
    check();
  }).join();
}

TEST(OldKernel, ChildrenDoNotInheritDescriptors) {
  for (const int error : {ENOSYS, EINVAL, EPERM}) {
    std::vector<File> files(400);  // more than one read of the list returns
    for (auto& file : files) file = File(::dup(STDERR_FILENO));
    without_system_call(SYS_close_range, error, [] { EXPECT_TRUE(posix::close_others_on_exec()); });
    for (const auto& file : files) ASSERT_EQ(::fcntl(file.descriptor(), F_GETFD), FD_CLOEXEC);
    EXPECT_EQ(::fcntl(STDERR_FILENO, F_GETFD), 0);
  }
}

TEST(OldKernel, ChildrenArePolled) {
  for (const int error : {ENOSYS, EPERM}) {
    without_system_call(SYS_pidfd_open, error, [] {
      const auto descriptor = posix::open_exit_descriptor(::getpid());
      EXPECT_TRUE(descriptor && !descriptor->is_open());
    });
  }
  without_system_call(SYS_pidfd_open, EMFILE,
                      [] { EXPECT_FALSE(posix::open_exit_descriptor(::getpid())); });
}

}  // namespace
}  // namespace etcdmon::os
