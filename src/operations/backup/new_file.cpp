#include "backup/new_file.hpp"

#include <filesystem>

#include <fmt/format.h>

#include "base/file_error.hpp"

namespace etcdmon::backup {

Result<void> refuse_existing_file(const std::string& path) {
  std::error_code unknown;
  if (!std::filesystem::exists(std::filesystem::symlink_status(path, unknown))) return {};
  return Error{ErrorCode::kAlreadyExists,
               fmt::format("{} already exists: name another file with --file", path),
               Cause::kLocal};
}

Result<void> commit_as_new_file(os::TemporaryFile& draft, const std::string& path) {
  if (const auto error = draft.file().sync()) return file_error("writing", path, error);
  // Only one process can create the empty file, which the draft then replaces.
  if (const auto taken = os::File::create_private(path, os::File::IfExists::kFail); !taken) {
    const auto is_new = refuse_existing_file(path);
    return is_new ? file_error("writing", path, taken.error()) : is_new.error();
  }
  const auto error = draft.commit(path);
  if (!error) return {};
  std::error_code ignored;
  std::filesystem::remove(path, ignored);
  return file_error("writing", path, error);
}

}  // namespace etcdmon::backup
