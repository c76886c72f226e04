#include "base/file_access.hpp"

#include <array>
#include <cerrno>
#include <cstdlib>
#include <fcntl.h>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>

#include <fmt/format.h>
#include <pwd.h>

namespace etcdmon {

namespace {

std::string user_name(uid_t id) {
  std::array<char, 1024> buffer{};
  passwd entry{};
  passwd* found = nullptr;
  ::getpwuid_r(id, &entry, buffer.data(), buffer.size(), &found);
  return found != nullptr ? found->pw_name : std::to_string(id);
}

// The first directory of `path` that this process cannot enter, else `path`.
std::string protected_part(const std::string& path) {
  for (auto end = path.find('/', 1); end != std::string::npos; end = path.find('/', end + 1)) {
    auto directory = path.substr(0, end);
    if (::faccessat(AT_FDCWD, directory.c_str(), X_OK, AT_EACCESS) != 0) return directory;
  }
  return path;
}

// systemd sets it for the main process of a service.
bool is_systemd_service() {
  const char* const process = std::getenv("SYSTEMD_EXEC_PID");
  return process != nullptr && process == std::to_string(::getpid());
}

}  // namespace

std::string read_failure(const std::string& path, int error_number) {
  auto text = std::generic_category().message(error_number);
  if (error_number != EACCES) return text;
  const auto part = protected_part(path);
  struct stat status{};
  if (::stat(part.c_str(), &status) != 0) return text;
  return fmt::format("{}. The owner{} is {} (mode {:04o}), and this program runs as {}. {}", text,
                     part == path ? "" : " of " + part, user_name(status.st_uid),
                     status.st_mode & 07777U, user_name(::geteuid()),
                     is_systemd_service() ? "Pass the file with LoadCredential= in the systemd unit"
                                          : "Allow this user to read it, for example with chown");
}

}  // namespace etcdmon
