#include "base/service_copy.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cstdlib>
#include <fstream>

#include <fmt/format.h>

#include "os/paths.hpp"

namespace etcdmon {

namespace {

// With a slash at the end. Empty: this process has no credentials.
std::string credentials_directory() {
  const char* const directory = std::getenv("CREDENTIALS_DIRECTORY");
  return directory == nullptr ? std::string() : std::string(directory) + "/";
}

std::string encode_credential(std::string_view path, std::string_view kept) {
  std::string name;
  for (const char c : path) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '/')
      name += '+';
    else if ((byte < 0x80 && std::isalnum(byte) != 0) || kept.find(c) != std::string_view::npos)
      name += c;
    else
      name += fmt::format("={:02X}", byte);
  }
  return name;
}

bool is_placeholder(const std::string& copy) {
  const auto status = os::file_status(copy);
  if (!status || status->size != kMissingCredential.size()) return false;
  std::string text;
  std::getline(std::ifstream(copy), text);
  return text == kMissingCredential;
}

}  // namespace

std::string credential_name(std::string_view path) {
  return encode_credential(path, "._-");
}

std::string path_of_credential(std::string_view name) {
  std::string path;
  for (std::size_t at = 0; at < name.size(); ++at) {
    auto byte = static_cast<unsigned char>(name[at] == '+' ? '/' : name[at]);
    if (name[at] == '=' && at + 2 < name.size()) {
      std::from_chars(name.data() + at + 1, name.data() + at + 3, byte, 16);
      at += 2;
    }
    path += static_cast<char>(byte);
  }
  return path.starts_with('/') && credential_name(path) == name ? path : std::string();
}

std::string readable_path(const std::string& path) {
  const auto directory = credentials_directory();
  if (directory.empty() || !path.starts_with('/')) return path;
  const auto copy = directory + credential_name(path);
  return os::file_status(copy) && !is_placeholder(copy) ? copy : path;
}

bool was_missing_at_start(const std::string& path) {
  const auto directory = credentials_directory();
  return !directory.empty() && is_placeholder(directory + credential_name(path));
}

std::vector<std::string> copied_files_matching(const std::string& pattern) {
  std::vector<std::string> paths;
  const auto directory = credentials_directory();
  if (directory.empty() || !pattern.starts_with('/')) return paths;
  for (const auto& copy : os::expand_pattern(directory + encode_credential(pattern, "._-*?[]!^"))) {
    auto path = path_of_credential(copy.substr(directory.size()));
    // In the name of a credential, * also matches what was a slash.
    if (std::ranges::count(path, '/') == std::ranges::count(pattern, '/') && !is_placeholder(copy))
      paths.push_back(std::move(path));
  }
  return paths;
}

}  // namespace etcdmon
