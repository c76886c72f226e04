// The operations on files that differ between POSIX systems.
#include <algorithm>
#include <array>
#include <cstdint>
#include <fcntl.h>
#include <filesystem>
#include <string>
#include <string_view>
#include <sys/vfs.h>
#include <system_error>
#include <unistd.h>

#include <fmt/format.h>

#include "os/paths.hpp"
#include "os/posix/system.hpp"

namespace etcdmon::os {

timespec posix::modification_time(const struct stat& status) {
  return status.st_mtim;
}

std::error_code File::sync() const {
  return posix::error_of(::fsync(descriptor_));
}

std::error_code append_uncached(const File& file, std::uint64_t size, std::string_view bytes) {
  constexpr std::size_t kPage = 4096;
  const int descriptor = file.descriptor();
  auto rest = bytes;
  const bool is_aligned =
      (reinterpret_cast<std::uintptr_t>(bytes.data()) | bytes.size() | size) % kPage == 0;
  if (is_aligned && ::fcntl(descriptor, F_SETFL, O_DIRECT) == 0) {
    const auto written =
        posix::transfer([&] { return ::write(descriptor, bytes.data(), bytes.size()); });
    ::fcntl(descriptor, F_SETFL, 0);
    // EINVAL: the disk requires another alignment.
    if (!written && written.error() != std::errc::invalid_argument) return written.error();
    rest.remove_prefix(written.value_or(0));
  }
  if (const auto error = file.write(rest)) return error;
  // Starts writing to the disk now, so that fsync() at the end is short.
  ::sync_file_range(descriptor, static_cast<off64_t>(size), static_cast<off64_t>(bytes.size()),
                    SYNC_FILE_RANGE_WRITE);
  return {};
}

void start_writeback(const File& file) {
  ::sync_file_range(file.descriptor(), 0, 0, SYNC_FILE_RANGE_WRITE);
}

void drop_from_cache(const File& file) {
  ::posix_fadvise(file.descriptor(), 0, 0, POSIX_FADV_DONTNEED);
}

std::string descriptor_path(const File& file) {
  // Not getpid(): /proc may belong to another PID namespace.
  std::error_code missing;
  const auto self = std::filesystem::read_symlink("/proc/self", missing);
  return missing ? "" : fmt::format("/proc/{}/fd/{}", self.string(), file.descriptor());
}

bool is_on_network_disk(const Path& directory) {
  auto existing = directory;
  // NFS, SMB 2, CIFS, CephFS, FUSE (GlusterFS, buckets)
  constexpr std::array<std::uint32_t, 5> kTypes{0x6969, 0xfe534d42, 0xff534d42, 0x00c36400,
                                                0x65735546};
  struct statfs disk{};
  while (::statfs(existing.c_str(), &disk) != 0) {
    if (!existing.has_relative_path()) return false;
    existing = existing.parent_path();
  }
  return std::ranges::find(kTypes, static_cast<std::uint32_t>(disk.f_type)) != kTypes.end();
}

}  // namespace etcdmon::os
