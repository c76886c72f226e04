#include "ctl/files/staged_data_dir.hpp"

#include <system_error>

#include "base/file_error.hpp"
#include "os/file.hpp"
#include "os/permissions.hpp"

namespace etcdmon::ctl {

std::optional<StagedDataDir> StagedDataDir::make(std::filesystem::path target) {
  // etcd's tools remove "./" and a final slash from the paths that they print.
  target = target.lexically_normal();
  if (!target.has_filename()) target = target.parent_path();
  const bool is_new = !os::create_private_directory(target);
  StagedDataDir staged(target, is_new);
  std::error_code error;
  launcher::ScratchDir::remove_orphans(target);
  if (!std::filesystem::is_empty(target, error) || error) return std::nullopt;
  auto scratch = launcher::ScratchDir::make(target, launcher::ScratchDir::Fate::kRemove);
  if (!scratch) return std::nullopt;
  staged.scratch_.emplace(*std::move(scratch));
  return staged;
}

StagedDataDir::~StagedDataDir() {
  scratch_.reset();
  std::error_code not_empty;
  if (removes_target_) std::filesystem::remove(target_, not_empty);
}

std::string StagedDataDir::with_final_paths(std::string text) const {
  const auto staged = path().string();
  const auto target = target_.string();
  for (auto at = text.find(staged); at != std::string::npos;
       at = text.find(staged, at + target.size()))
    text.replace(at, staged.size(), target);
  return text;
}

Result<void> StagedDataDir::commit() {
  std::error_code error;
  std::filesystem::rename(path() / "member", target_ / "member", error);
  if (error) return file_error("moving the restored data to", target_, error);
  scratch_.reset();
  error = os::sync_directory(target_);
  if (!error && std::exchange(removes_target_, false)) error = os::sync_directory(target_ / "..");
  return error ? file_error("syncing", target_, error) : Result<void>();
}

}  // namespace etcdmon::ctl
