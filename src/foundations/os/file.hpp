// os/file.hpp: open files and their locks.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <tuple>
#include <utility>

#include "os/error.hpp"

namespace etcdmon::os {

using Path = std::filesystem::path;

/// File::open() accepts this name on every platform.
inline constexpr const char* kStandardInputPath = "/dev/stdin";

struct FileStatus {
  bool is_regular = false;
  bool is_directory = false;
  std::uint64_t size = 0;
  std::uint64_t id = 0;       ///< changes if the file is replaced
  std::int64_t modified = 0;  ///< in the platform's unit, only for comparisons

  bool operator==(const FileStatus&) const = default;
};

/// Owns a descriptor of the C library, in binary mode. Child processes do not inherit it.
///
/// Threads: one at a time; every call may block.
class File {
 public:
  enum class IfExists : std::uint8_t { kFail, kKeep, kTruncate };
  enum class Lock : std::uint8_t { kShared, kExclusive };

  /// For reading.
  static Expected<File> open(const Path& path);
  /// The same, but it does not wait for the writer of a named pipe.
  static Expected<File> open_without_waiting(const Path& path);
  /// For reading and writing. Other users cannot access a new file.
  static Expected<File> create_private(const Path& path, IfExists if_exists);
  /// Shares the position with `descriptor`.
  static Expected<File> duplicate(int descriptor);

  File() = default;
  explicit File(int descriptor) : descriptor_(descriptor) {}
  File(File&& other) noexcept : descriptor_(other.release()) {}
  File& operator=(File&& other) noexcept {
    const File previous(std::exchange(descriptor_, other.release()));
    return *this;
  }
  ~File() { std::ignore = close(); }

  bool is_open() const { return descriptor_ >= 0; }
  int descriptor() const { return descriptor_; }
  int release() { return std::exchange(descriptor_, -1); }
  std::error_code close();

  Expected<FileStatus> status() const;
  /// 0: the end of the file.
  Expected<std::size_t> read(std::span<char> into) const;
  /// Does not change the position. Fails for pipes.
  Expected<std::size_t> read_at(std::uint64_t offset, std::span<char> into) const;
  /// Errors: also file_too_large, above `limit` bytes.
  Expected<std::string> read_to_end(std::size_t limit) const;
  /// False: read() would still block.
  bool wait_readable(std::chrono::milliseconds timeout) const;
  std::error_code rewind() const;
  /// Writes all bytes.
  std::error_code write(std::string_view bytes) const;
  /// Returns when the content would survive a power failure.
  std::error_code sync() const;

  /// The kind of lock that etcd uses, held until the file is closed. False: someone else has it.
  Expected<bool> try_lock(Lock kind) const;

 private:
  int descriptor_ = -1;
};

Expected<FileStatus> file_status(const Path& path);
/// Whether someone has an exclusive lock.
bool is_locked(const Path& path);
/// The lock is held until the result is closed. Fails if someone else has it.
Expected<File> lock_directory(const Path& path);

std::error_code sync_file(const Path& path);
/// Makes new names in the directory survive a power failure.
std::error_code sync_directory(const Path& path);
/// Renames a file. `to` may exist.
std::error_code replace_file(const Path& from, const Path& to);

/// Appends to a large file of `size` bytes. On Linux, whole aligned pages bypass the page cache.
std::error_code append_uncached(const File& file, std::uint64_t size, std::string_view bytes);
/// A hint to write the file's changed pages to the disk now, so that a later sync is short. Another
/// process may be writing the file; it still gets any error from its own sync.
void start_writeback(const File& file);
/// A hint that the file will not be read again soon.
void drop_from_cache(const File& file);
/// A short path that leads to the file while it is open, even after its deletion. Empty: the
/// platform has no such paths.
std::string descriptor_path(const File& file);

}  // namespace etcdmon::os
