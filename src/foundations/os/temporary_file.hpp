// os/temporary_file.hpp: temporary files, and atomic replacement of files.
#pragma once

#include <string>
#include <string_view>
#include <system_error>

#include "os/file.hpp"

namespace etcdmon::os {

/// A private file that the destructor deletes, unless it was committed.
class TemporaryFile {
 public:
  /// Its path is `prefix` and six random characters.
  static Expected<TemporaryFile> create(const std::string& prefix);

  TemporaryFile(TemporaryFile&&) noexcept = default;
  ~TemporaryFile();

  const File& file() const { return file_; }
  const std::string& path() const { return path_; }

  /// Syncs the file and renames it, so that `target` has either its old or the whole new content.
  std::error_code commit(const Path& target);
  /// Where descriptor_path() exists, deletes the name now, so that a crash leaves nothing behind.
  /// Changes path(). The file cannot be committed afterwards.
  void hide();

 private:
  TemporaryFile(File file, std::string path) : file_(std::move(file)), path_(std::move(path)) {}

  File file_;
  std::string path_;
  bool is_hidden_ = false;
};

struct AtomicWrite {
  std::string temporary_prefix{};    ///< empty: beside the target
  bool for_owner_of_parent = false;  ///< see give_to_owner_of_parent()
};

/// Creates or replaces a private file through a TemporaryFile.
std::error_code write_atomically(const Path& path, std::string_view text,
                                 const AtomicWrite& options = {});

/// A new private directory: `prefix` and six random characters. The caller deletes it.
Expected<Path> create_unique_directory(const std::string& prefix);

}  // namespace etcdmon::os
