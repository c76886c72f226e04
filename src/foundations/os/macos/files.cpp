// The operations on files that differ between POSIX systems.
#include <cerrno>
#include <cstdint>
#include <fcntl.h>
#include <string>
#include <string_view>
#include <sys/mount.h>
#include <system_error>
#include <unistd.h>

#include "os/paths.hpp"
#include "os/posix/system.hpp"

namespace etcdmon::os {

timespec posix::modification_time(const struct stat& status) {
  return status.st_mtimespec;
}

// fsync() leaves the data in the drive's cache, but some network file systems offer nothing else.
std::error_code File::sync() const {
  if (::fcntl(descriptor_, F_FULLFSYNC) == 0) return {};
  if (errno != ENOTSUP && errno != ENOTTY && errno != EINVAL) return posix::last_error();
  return posix::error_of(::fsync(descriptor_));
}

std::error_code append_uncached(const File& file, std::uint64_t /*size*/, std::string_view bytes) {
  return file.write(bytes);
}

// macOS does not take these hints.
void start_writeback(const File& /*file*/) {}
void drop_from_cache(const File& /*file*/) {}

// Opening /dev/fd/N would share the file position, and works only in this process.
std::string descriptor_path(const File& /*file*/) {
  return {};
}

bool is_on_network_disk(const Path& directory) {
  struct statfs disk{};
  for (auto path = directory; ::statfs(path.c_str(), &disk) != 0; path = path.parent_path()) {
    if (!path.has_relative_path()) return false;
  }
  return (disk.f_flags & MNT_LOCAL) == 0;
}

}  // namespace etcdmon::os
