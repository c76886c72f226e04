#include "store/detail/set_aside.hpp"

#include <chrono>
#include <filesystem>
#include <fstream>
#include <system_error>

#include <fmt/format.h>

namespace etcdmon::store::detail {

namespace {

// "20261123T150000Z", for file names.
std::string date_text(WallTime now) {
  auto text = to_rfc3339(std::chrono::floor<std::chrono::seconds>(now));
  std::erase_if(text, [](char c) { return c == ':' || c == '-'; });
  return text;
}

// A name that no file or log has: several files may be set aside within one second.
std::string aside_name(const std::string& path, std::string_view label, WallTime now) {
  const auto first = fmt::format("{}.{}-{}", path, label, date_text(now));
  auto name = first;
  std::error_code unknown;
  for (int number = 2;
       std::filesystem::exists(name, unknown) || std::filesystem::exists(name + "-wal", unknown);
       ++number)
    name = fmt::format("{}.{}", first, number);
  return name;
}

// Otherwise SQLite would use the old logs for the new file.
void move_logs(const std::string& path, const std::string& aside) {
  std::error_code failure;
  for (const auto* suffix : {"-wal", "-shm"})
    std::filesystem::rename(path + suffix, aside + suffix, failure);
}

}  // namespace

bool is_empty_file(const std::string& path) {
  std::error_code unknown;
  return std::filesystem::file_size(path, unknown) == 0;
}

bool is_state_lost(const std::string& path) {
  std::error_code unknown;
  const bool has_copy = std::filesystem::exists(path + ".backup", unknown);
  if (!is_empty_file(path)) return has_copy && !std::filesystem::exists(path, unknown) && !unknown;
  // A first start on a full disk also leaves an empty file, but no history.
  const auto history = std::filesystem::path(path).replace_filename("history.db").string();
  return has_copy || (std::filesystem::exists(history, unknown) && !is_empty_file(history));
}

Result<std::string> set_aside(const std::string& path, WallTime now) {
  auto aside = aside_name(path, "damaged", now);
  std::error_code failure;
  std::filesystem::rename(path, aside, failure);
  if (failure)
    return Error{ErrorCode::kPermissionDenied,
                 fmt::format("{} is damaged, and cannot be renamed: {}", path, failure.message()),
                 Cause::kLocal};
  move_logs(path, aside);
  return aside;
}

Result<std::string> set_aside_copy(const std::string& path, WallTime now) {
  auto aside = aside_name(path, "earlier", now);
  std::error_code failure;
  if (!std::filesystem::exists(path, failure)) return std::string();
  std::filesystem::rename(path, aside, failure);
  if (!failure) return aside;
  return Error{ErrorCode::kPermissionDenied,
               fmt::format("{} cannot be renamed: {}", path, failure.message()), Cause::kLocal};
}

Result<std::string> replace_file(const std::string& path, const std::string& by,
                                 std::string_view label, WallTime now) {
  auto aside = aside_name(path, label, now);
  std::error_code failure;
  const bool has_old = std::filesystem::exists(path, failure);
  if (has_old) std::filesystem::create_hard_link(path, aside, failure);
  // Some file systems have no hard links.
  if (failure) std::filesystem::copy_file(path, aside, failure);
  if (!failure) {
    move_logs(path, aside);
    std::filesystem::rename(by, path, failure);
    // The newest changes of the old file are in its log.
    if (failure) move_logs(aside, path);
  }
  if (!failure) return has_old ? aside : std::string();
  return Error{
      ErrorCode::kPermissionDenied,
      fmt::format("{} is complete, but cannot replace {}: {}", by, path, failure.message()),
      Cause::kLocal};
}

std::string set_aside_foreign_log(const std::string& path, WallTime now) {
  std::error_code failure;
  const auto size = std::filesystem::file_size(path + "-wal", failure);
  if (failure || size == 0) return {};
  // Two bytes of the header: 1 for a file that was never opened in WAL mode, else 2.
  constexpr std::streamoff kModeAt = 18;
  std::ifstream file(path, std::ios::binary);
  char modes[2] = {};
  if (!file.seekg(kModeAt) || !file.read(modes, sizeof modes)) return {};
  if (modes[0] != 1 || modes[1] != 1) return {};
  const auto aside = aside_name(path, "replaced", now);
  move_logs(path, aside);
  return aside + "-wal";
}

}  // namespace etcdmon::store::detail
