#include "os/temporary_file.hpp"

#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>
#include <tuple>

#include "os/detail/remove_file.hpp"
#include "os/machine.hpp"
#include "os/permissions.hpp"

namespace etcdmon::os {

namespace {

std::string with_random_suffix(std::string name) {
  constexpr std::string_view kCharacters = "abcdefghijklmnopqrstuvwxyz234567";
  for (const char byte : random_bytes(6))
    name += kCharacters[static_cast<unsigned char>(byte) % kCharacters.size()];
  return name;
}

}  // namespace

Expected<TemporaryFile> TemporaryFile::create(const std::string& prefix) {
  for (;;) {
    auto path = with_random_suffix(prefix);
    auto file = File::create_private(path, File::IfExists::kFail);
    if (file) return TemporaryFile(std::move(*file), std::move(path));
    if (file.error() != std::errc::file_exists) return tl::unexpected(file.error());
  }
}

TemporaryFile::~TemporaryFile() {
  if (!file_.is_open() || is_hidden_) return;
  std::ignore = file_.close();
  detail::remove_file(path_);
}

std::error_code TemporaryFile::commit(const Path& target) {
  if (const auto error = file_.sync()) return error;
  auto error = file_.close();
  if (!error) error = replace_file(path_, target);
  if (error) detail::remove_file(path_);
  return error;
}

void TemporaryFile::hide() {
  auto other = descriptor_path(file_);
  std::error_code ignored;
  is_hidden_ = !other.empty() && std::filesystem::remove(path_, ignored);
  if (is_hidden_) path_ = std::move(other);
}

std::error_code write_atomically(const Path& path, std::string_view text,
                                 const AtomicWrite& options) {
  const auto& prefix = options.temporary_prefix;
  auto draft = TemporaryFile::create(prefix.empty() ? path.string() + "." : prefix);
  if (!draft) return draft.error();
  if (const auto error = draft->file().write(text)) return error;
  if (options.for_owner_of_parent) give_to_owner_of_parent(draft->path());
  return draft->commit(path);
}

Expected<Path> create_unique_directory(const std::string& prefix) {
  for (;;) {
    Path path = with_random_suffix(prefix);
    const auto error = create_private_directory(path);
    if (!error) return path;
    if (error != std::errc::file_exists) return tl::unexpected(error);
  }
}

}  // namespace etcdmon::os
