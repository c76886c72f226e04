// etcd/checksummed_file.hpp: a file that ends with the SHA-256 of its content.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "os/temporary_file.hpp"

namespace etcdmon::etcd {

/// Compares the last 32 bytes of its input with the SHA-256 of all bytes before them.
class TrailingChecksum {
 public:
  static constexpr std::size_t kSize = 32;

  TrailingChecksum();
  ~TrailingChecksum();
  TrailingChecksum(const TrailingChecksum&) = delete;
  TrailingChecksum& operator=(const TrailingChecksum&) = delete;

  void add(std::string_view bytes);
  /// Call once, after the last add().
  bool matches();

 private:
  void digest(std::string_view bytes);

  struct Digest;
  std::unique_ptr<Digest> digest_;
  std::string tail_;
};

/// Writes a temporary file beside `path` and renames it to `path` once it is complete and its
/// checksum matches. Otherwise the destructor removes the temporary file.
///
/// Page-aligned data bypasses the page cache (O_DIRECT) where the file system supports that:
/// copying gigabytes into the cache takes longer than everything else here, and evicts the pages of
/// other programs.
///
/// Threads: one at a time; every call may block.
class ChecksummedFile {
 public:
  static constexpr std::size_t kPage = 4096;

  static Result<std::shared_ptr<ChecksummedFile>> create(std::string path);

  Result<void> write(std::string_view bytes);
  /// Verifies the checksum, syncs, and renames.
  Result<void> finish();
  std::uint64_t size() const { return size_; }

 private:
  ChecksummedFile(std::string path, os::TemporaryFile draft)
      : path_(std::move(path)), draft_(std::move(draft)) {}

  std::string path_;
  os::TemporaryFile draft_;
  std::uint64_t size_ = 0;
  TrailingChecksum checksum_;
};

}  // namespace etcdmon::etcd
