#include "app/program_check.hpp"

#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "os/paths.hpp"
#include "os/permissions.hpp"
#include "os/platform.hpp"

namespace etcdmon::app {

namespace {

constexpr std::size_t kLongestFirstLine = 255;  // the kernel reads no more of a script
// systemd's. The monitor may have another PATH than the user who checks its configuration.
constexpr std::array kServicePath{"/usr/local/sbin", "/usr/local/bin", "/usr/sbin",
                                  "/usr/bin",        "/sbin",          "/bin"};

Error not_found(std::string message) {
  return {ErrorCode::kNotFound, std::move(message), Cause::kLocal};
}

Result<std::string> locate(const std::string& program) {
  if (os::has_directory(program)) {
    if (auto file = os::as_program(program); !file.empty()) return file;
    std::error_code failure;
    const bool exists = std::filesystem::exists(program, failure);
    return not_found(
        fmt::format("{} {}", program, exists ? "cannot be executed" : "does not exist"));
  }
  auto directories = os::program_directories();
  if (os::kPlatform == os::Platform::kLinux)
    directories.insert(directories.end(), kServicePath.begin(), kServicePath.end());
  if (auto file = os::find_program(program, directories); !file.empty()) return file;
  return not_found(fmt::format("{} was not found in PATH", program));
}

/// The first line of a script has its interpreter and at most one argument.
std::array<std::string, 2> interpreter_of(const std::string& file) {
  std::array<char, kLongestFirstLine> start{};
  std::ifstream in(file, std::ios::binary);
  in.read(start.data(), start.size());
  std::string_view line(start.data(), static_cast<std::size_t>(in.gcount()));
  if (!line.starts_with("#!")) return {};
  line = line.substr(2, line.find('\n') - 2);
  std::istringstream words{std::string(line)};
  std::array<std::string, 2> interpreter;
  words >> interpreter[0] >> interpreter[1];
  return interpreter;
}

}  // namespace

Result<void> check_program(const std::string& program) {
  ETCDMON_TRY(const auto file, locate(program));
  const auto [interpreter, argument] = interpreter_of(file);
  if (interpreter.empty()) return {};
  auto found = locate(interpreter);
  const bool by_name = interpreter.ends_with("/env") && !argument.starts_with('-');
  if (found && by_name && !argument.empty()) found = locate(argument);
  if (found) return {};
  constexpr auto kNoShell =
      ". This container image has no shell and cannot run scripts: use the image with the -debian "
      "tag";
  return not_found(fmt::format("{} is a script, and {}{}", program, found.error().message,
                               os::is_executable("/bin/sh") ? "" : kNoShell));
}

}  // namespace etcdmon::app
