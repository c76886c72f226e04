#include "app/program_check.hpp"

#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string_view>
#include <unistd.h>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::app {

namespace {

constexpr std::size_t kLongestFirstLine = 255;  // the kernel reads no more of a script
// systemd's. The monitor may have another PATH than the user who checks its configuration.
constexpr std::string_view kServicePath =
    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

Error not_found(std::string message) {
  return {ErrorCode::kNotFound, std::move(message), Cause::kLocal};
}

bool is_executable(const std::string& file) {
  std::error_code failure;
  return ::access(file.c_str(), X_OK) == 0 && !std::filesystem::is_directory(file, failure);
}

Result<std::string> locate(const std::string& program) {
  if (program.find('/') != std::string::npos) {
    if (is_executable(program)) return program;
    std::error_code failure;
    const bool exists = std::filesystem::exists(program, failure);
    return not_found(
        fmt::format("{} {}", program, exists ? "cannot be executed" : "does not exist"));
  }
  const char* const path = std::getenv("PATH");
  std::istringstream directories(fmt::format("{}:{}", path == nullptr ? "" : path, kServicePath));
  for (std::string directory; std::getline(directories, directory, ':');) {
    auto candidate = (std::filesystem::path(directory) / program).string();
    if (is_executable(candidate)) return candidate;
  }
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
                               is_executable("/bin/sh") ? "" : kNoShell));
}

}  // namespace etcdmon::app
