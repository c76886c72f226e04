#include "os/file.hpp"

#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <fcntl.h>
#include <poll.h>
#include <span>
#include <string>
#include <string_view>
#include <sys/file.h>
#include <system_error>
#include <unistd.h>
#include <vector>

#include <glob.h>

#include "os/detail/remove_file.hpp"
#include "os/paths.hpp"
#include "os/posix/system.hpp"

namespace etcdmon::os {

namespace {

FileStatus status_of(const struct stat& status) {
  const auto modified = posix::modification_time(status);
  return {.is_regular = S_ISREG(status.st_mode),
          .is_directory = S_ISDIR(status.st_mode),
          .size = static_cast<std::uint64_t>(status.st_size),
          .id = status.st_ino,
          .modified = (modified.tv_sec << 30) + modified.tv_nsec};
}

Expected<File> open_directory(const Path& path) {
  return posix::file_of(
      ::open(path.empty() ? "." : path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
}

}  // namespace

Expected<File> File::open(const Path& path) {
  return posix::file_of(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
}

Expected<File> File::open_without_waiting(const Path& path) {
  return posix::file_of(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
}

Expected<File> File::create_private(const Path& path, IfExists if_exists) {
  int flags = O_RDWR | O_CREAT | O_CLOEXEC;
  if (if_exists == IfExists::kFail) flags |= O_EXCL;
  if (if_exists == IfExists::kTruncate) flags |= O_TRUNC | O_NOFOLLOW;
  return posix::file_of(::open(path.c_str(), flags, 0600));
}

Expected<File> File::duplicate(int descriptor) {
  return posix::file_of(::fcntl(descriptor, F_DUPFD_CLOEXEC, 0));
}

std::error_code File::close() {
  return posix::error_of(is_open() ? ::close(release()) : 0);
}

Expected<FileStatus> File::status() const {
  struct stat facts{};
  if (::fstat(descriptor_, &facts) != 0) return tl::unexpected(posix::last_error());
  return status_of(facts);
}

Expected<std::size_t> File::read(std::span<char> into) const {
  return posix::transfer([&] { return ::read(descriptor_, into.data(), into.size()); });
}

Expected<std::size_t> File::read_at(std::uint64_t offset, std::span<char> into) const {
  return posix::transfer(
      [&] { return ::pread(descriptor_, into.data(), into.size(), static_cast<off_t>(offset)); });
}

bool File::wait_readable(std::chrono::milliseconds timeout) const {
  pollfd input{descriptor_, POLLIN, 0};
  return ::poll(&input, 1, static_cast<int>(timeout.count())) > 0;
}

std::error_code File::rewind() const {
  return posix::error_of(static_cast<int>(::lseek(descriptor_, 0, SEEK_SET)));
}

std::error_code File::write(std::string_view bytes) const {
  while (!bytes.empty()) {
    const auto size =
        posix::transfer([&] { return ::write(descriptor_, bytes.data(), bytes.size()); });
    if (!size) return size.error();
    bytes.remove_prefix(*size);
  }
  return {};
}

Expected<bool> File::try_lock(Lock kind) const {
  if (::flock(descriptor_, (kind == Lock::kShared ? LOCK_SH : LOCK_EX) | LOCK_NB) == 0) return true;
  if (errno == EWOULDBLOCK) return false;
  return tl::unexpected(posix::last_error());
}

Expected<FileStatus> file_status(const Path& path) {
  struct stat facts{};
  if (::stat(path.c_str(), &facts) != 0) return tl::unexpected(posix::last_error());
  return status_of(facts);
}

Expected<File> lock_directory(const Path& path) {
  auto directory = open_directory(path);
  if (directory && ::flock(directory->descriptor(), LOCK_EX | LOCK_NB) != 0)
    return tl::unexpected(posix::last_error());
  return directory;
}

std::error_code sync_file(const Path& path) {
  const auto file = File::open(path);
  return file ? file->sync() : file.error();
}

std::error_code sync_directory(const Path& path) {
  const auto directory = open_directory(path);
  const auto error = directory ? directory->sync() : directory.error();
  // Some file systems cannot sync directories.
  return error == std::errc::invalid_argument ? std::error_code() : error;
}

void detail::remove_file(const Path& path) {
  ::unlink(path.c_str());
}

std::error_code replace_file(const Path& from, const Path& to) {
  return posix::error_of(std::rename(from.c_str(), to.c_str()));
}

std::vector<std::string> expand_pattern(const std::string& pattern) {
  std::vector<std::string> files;
  ::glob_t found{};
  if (::glob(pattern.c_str(), 0, nullptr, &found) == 0)
    files.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  ::globfree(&found);
  return files;
}

}  // namespace etcdmon::os
