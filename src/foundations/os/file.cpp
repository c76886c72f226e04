#include "os/file.hpp"

#include <array>
#include <string>

namespace etcdmon::os {

Expected<std::string> File::read_to_end(std::size_t limit) const {
  std::string text;
  std::array<char, 16'384> piece;
  while (text.size() <= limit) {
    const auto size = read(piece);
    if (!size) return tl::unexpected(size.error());
    if (*size == 0) return text;
    text.append(piece.data(), *size);
  }
  return tl::unexpected(std::make_error_code(std::errc::file_too_large));
}

bool is_locked(const Path& path) {
  const auto file = File::open_without_waiting(path);
  return file && !file->try_lock(File::Lock::kShared).value_or(true);
}

}  // namespace etcdmon::os
