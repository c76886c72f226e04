#include "kit/installed_etcd.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <stdexcept>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/testing/folders.hpp"
#include "kit/run.hpp"

namespace etcdmon::kit {

namespace {

std::string variable_or_empty(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

Result<EtcdVersion> etcd_in(const std::string& folder) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  return run(launcher::query_etcd(folder, deadline));
}

// A mistake in the variable must not let the tests pass on other versions.
std::vector<EtcdVersion> further_versions() {
  const auto parent = variable_or_empty("ETCDMON_ETCD_DIR");
  if (parent.empty()) return {};
  std::vector<std::string> folders;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(parent, ignored)) {
    if (entry.is_directory()) folders.push_back(entry.path().string());
  }
  if (folders.empty()) {
    throw std::runtime_error(
        fmt::format("ETCDMON_ETCD_DIR={} has no subfolders: use the absolute path of a folder that "
                    "scripts/fetch/get-etcd.sh has filled",
                    parent));
  }
  std::ranges::sort(folders);
  std::vector<EtcdVersion> versions;
  for (const auto& folder : folders) {
    auto found = etcd_in(folder);
    if (!found) throw std::runtime_error("ETCDMON_ETCD_DIR: " + found.error().message);
    versions.push_back(*std::move(found));
  }
  return versions;
}

std::vector<EtcdVersion> find_installed() {
  auto found = further_versions();
  const auto fetched = testing_folders::source() + "/.deps/etcd-3.5/usr/bin";
  for (const char* folder : {"/usr/bin", fetched.c_str(), "/opt/etcd-3.5/usr/bin"}) {
    if (auto version = etcd_in(folder)) found.push_back(*std::move(version));
  }
  std::map<std::pair<int, int>, EtcdVersion> by_minor;
  for (const auto& version : found) by_minor.try_emplace({version.major, version.minor}, version);
  found.clear();
  for (const auto& [minor, version] : by_minor) found.push_back(version);
  return found;
}

std::vector<EtcdVersion> select_versions() {
  const auto only = variable_or_empty("ETCDMON_ETCD_ONLY");
  if (only.empty()) return installed_etcd();
  for (const auto& version : installed_etcd()) {
    if (only == fmt::format("{}.{}", version.major, version.minor)) return {version};
  }
  throw std::runtime_error(fmt::format(
      "ETCDMON_ETCD_ONLY={} is not an installed minor version: add it to ETCDMON_ETCD_DIR", only));
}

}  // namespace

const std::vector<EtcdVersion>& installed_etcd() {
  static const std::vector<EtcdVersion> kVersions = find_installed();
  return kVersions;
}

std::optional<EtcdVersion> etcd_of(int major, int minor) {
  for (const auto& version : installed_etcd()) {
    if (version.major == major && version.minor == minor) return version;
  }
  return std::nullopt;
}

std::optional<EtcdVersion> etcd_before(const EtcdVersion& version) {
  return etcd_of(version.major, version.minor - 1);
}

const std::vector<EtcdVersion>& etcd_versions() {
  static const std::vector<EtcdVersion> kVersions = select_versions();
  return kVersions;
}

const EtcdVersion& newest_etcd() {
  if (etcd_versions().empty()) throw std::runtime_error("no etcd is installed");
  return etcd_versions().back();
}

}  // namespace etcdmon::kit
