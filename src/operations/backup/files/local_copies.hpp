// backup/files/local_copies.hpp: copies of a bucket's small files on this machine.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "backup/files/file_store.hpp"

namespace etcdmon::backup {

/// Each request to a bucket is billed, and the monitor would read every record many times a day and
/// every segment once more for its proof. A copy stands for one version of an object: it is used
/// only while the bucket lists that ETag and size, and only if its own checksum matches. So it is
/// never outdated, and may be deleted at any time. Failures only cost a request.
class LocalCopies {
 public:
  /// `directory` empty: there are none.
  explicit LocalCopies(std::filesystem::path directory) : directory_(std::move(directory)) {}

  void set_limits(const CopyLimits& limits) { limits_ = limits; }
  static std::string name_of(std::string_view key, std::string_view etag, std::uint64_t bytes);
  std::set<std::string> names() const;
  std::optional<std::string> read(const std::string& name) const;
  /// Deletes the least recently used ones that exceed a limit.
  void add(const std::string& name, std::string_view bytes) const;
  void note_use(const std::string& name) const;
  void clear() const;

 private:
  std::filesystem::path directory_;
  CopyLimits limits_;
};

}  // namespace etcdmon::backup
