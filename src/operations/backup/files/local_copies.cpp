#include "backup/files/local_copies.hpp"

#include <algorithm>
#include <functional>
#include <tuple>
#include <vector>

#include <fmt/format.h>

#include "backup/work_directory.hpp"
#include "base/digest.hpp"
#include "base/disk_space.hpp"
#include "os/file.hpp"
#include "os/permissions.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::size_t kChecksumBytes = 32;

// Files whose names are not those of name_of() belong to someone else.
std::vector<std::filesystem::directory_entry> entries_in(const std::filesystem::path& directory) {
  std::vector<std::filesystem::directory_entry> entries;
  std::error_code failure;
  for (std::filesystem::directory_iterator entry(directory, failure), end; !failure && entry != end;
       entry.increment(failure)) {
    const auto name = entry->path().filename().string();
    if (name.size() == 2 * kChecksumBytes &&
        name.find_first_not_of("0123456789abcdef") == name.npos)
      entries.push_back(*entry);
  }
  return entries;
}

}  // namespace

std::string LocalCopies::name_of(std::string_view key, std::string_view etag, std::uint64_t bytes) {
  // Some services omit the quotes in a list.
  if (etag.size() > 2 && etag.starts_with('"')) etag = etag.substr(1, etag.size() - 2);
  return sha256_hex(fmt::format("{}\n{}\n{}", key, etag, bytes));
}

std::set<std::string> LocalCopies::names() const {
  std::set<std::string> all;
  // Another user may have created that directory in /tmp.
  if (directory_.empty() || os::is_planted(directory_.parent_path())) return all;
  for (const auto& entry : entries_in(directory_)) all.insert(entry.path().filename().string());
  return all;
}

std::optional<std::string> LocalCopies::read(const std::string& name) const {
  const auto file = os::File::open(directory_ / name);
  if (!file) return std::nullopt;
  const auto content = file->read_to_end(kChecksumBytes + kMaxSmallFile);
  if (!content || content->size() < kChecksumBytes) return std::nullopt;
  auto bytes = content->substr(kChecksumBytes);
  if (!content->starts_with(sha256(bytes))) return std::nullopt;
  return bytes;
}

void LocalCopies::note_use(const std::string& name) const {
  std::error_code ignored;
  std::filesystem::last_write_time(directory_ / name, std::filesystem::file_time_type::clock::now(),
                                   ignored);
}

void LocalCopies::clear() const {
  std::error_code ignored;
  for (const auto& name : names()) std::filesystem::remove(directory_ / name, ignored);
  if (!os::is_planted(directory_.parent_path()) &&
      std::filesystem::is_directory(directory_, ignored))
    std::filesystem::remove(directory_, ignored);
}

void LocalCopies::add(const std::string& name, std::string_view bytes) const {
  namespace fs = std::filesystem;
  if (directory_.empty() || bytes.size() > limits_.bytes / 4 ||
      !make_private_directory(directory_.parent_path()) || !make_private_directory(directory_))
    return;
  std::error_code ignored;
  std::vector<std::tuple<fs::file_time_type, std::uint64_t, fs::path>> copies;
  for (const auto& entry : entries_in(directory_))
    copies.emplace_back(entry.last_write_time(ignored), entry.file_size(ignored), entry.path());
  std::ranges::sort(copies, std::greater{});
  const auto oldest = fs::file_time_type::clock::now() - limits_.age;
  auto disk = read_disk_space(directory_).value_or(DiskSpace());
  for (const auto& [used, size, path] : copies) disk.available += size;
  const auto reserved = std::max(limits_.reserved_bytes, kubelet_reserve(disk, 0));
  const auto limit = std::min(limits_.bytes, grantable_space(disk, {.min_free = reserved}));
  std::uint64_t total = bytes.size();
  for (const auto& [used, size, path] : copies) {
    total += size;
    if (total > limit || used < oldest) fs::remove(path, ignored);
  }
  if (bytes.size() > limit) return;
  if (const auto file = os::File::create_private(directory_ / name, os::File::IfExists::kTruncate))
    std::ignore = file->write(sha256(bytes).append(bytes));
}

}  // namespace etcdmon::backup
