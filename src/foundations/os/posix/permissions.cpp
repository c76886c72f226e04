#include "os/permissions.hpp"

#include <array>
#include <cerrno>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <string>
#include <system_error>
#include <unistd.h>

#include <fmt/format.h>
#include <pwd.h>

#include "os/posix/system.hpp"

namespace etcdmon::os {

namespace {

std::string name_of_user(uid_t id) {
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

std::string read_failure(const std::string& path, std::error_code error) {
  auto text = error.message();
  if (error != std::errc::permission_denied) return text;
  const auto part = protected_part(path);
  struct stat status{};
  if (::stat(part.c_str(), &status) != 0) return text;
  return fmt::format("{}. The owner{} is {} (mode {:04o}), and this program runs as {}. {}", text,
                     part == path ? "" : " of " + part, name_of_user(status.st_uid),
                     status.st_mode & 07777U, name_of_user(::geteuid()),
                     is_systemd_service()
                         ? "Run `etcd-monitor service apply` to pass it to the service"
                         : "Allow this user to read it, for example with chown");
}

std::string user_name() {
  return name_of_user(::getuid());
}

std::error_code create_private_directory(const Path& path) {
  return posix::error_of(::mkdir(path.c_str(), 0700));
}

std::error_code make_private(const Path& path) {
  const auto status = file_status(path);
  if (!status) return status.error();
  return posix::error_of(::chmod(path.c_str(), status->is_directory ? 0700 : 0600));
}

void make_redirected_output_private() {
  struct stat file{};
  // Only the owner can change the mode.
  if (::fstat(STDOUT_FILENO, &file) == 0 && S_ISREG(file.st_mode) && file.st_size == 0)
    static_cast<void>(::fchmod(STDOUT_FILENO, file.st_mode & S_IRWXU));
}

std::error_code check_writable(const Path& directory) {
  return posix::error_of(::access(directory.c_str(), W_OK | X_OK));
}

bool is_executable(const Path& path) {
  std::error_code ignored;
  return ::access(path.c_str(), X_OK) == 0 && !std::filesystem::is_directory(path, ignored);
}

bool belongs_to_other_user(const Path& path) {
  struct stat own{};
  return ::lstat(path.c_str(), &own) == 0 && own.st_uid != ::geteuid();
}

bool is_planted(const Path& path) {
  struct stat parent{};
  struct stat own{};
  return ::stat(path.parent_path().c_str(), &parent) == 0 && (parent.st_mode & S_IWOTH) != 0 &&
         ::lstat(path.c_str(), &own) == 0 && own.st_uid != ::geteuid() && own.st_uid != 0;
}

void give_to_owner_of_parent(const Path& path) {
  if (::geteuid() != 0) return;
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
  if (descriptor < 0) return;
  struct stat parent{};
  struct stat own{};
  // A file with several links may be one of root's, outside this directory.
  const bool is_new = ::fstat(descriptor, &own) == 0 && (S_ISDIR(own.st_mode) || own.st_nlink == 1);
  const bool can_give = is_new && ::stat((path.parent_path() / ".").c_str(), &parent) == 0;
  // If this fails, the other user gets an error that names the file.
  if (can_give && ::fchown(descriptor, parent.st_uid, parent.st_gid) != 0) errno = 0;
  ::close(descriptor);
}

}  // namespace etcdmon::os
