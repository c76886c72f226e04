// e2e/released.hpp: the releases recorded in tests/data/released, and what today's program lacks of
// them.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace etcdmon::released {

/// The folders in tests/data/released, named after their version: "0.1.0".
std::vector<std::string> versions();

/// The releases whose folder has this file.
std::vector<std::string> versions_with(const std::string& file);

/// "v0_1_0", as the name of a test parameter.
struct VersionName {
  std::string operator()(const testing::TestParamInfo<std::string>& version) const;
};

/// A test that runs once for each release.
class ReleaseTest : public testing::TestWithParam<std::string> {
 protected:
  /// Files of the release. text() and json() also read NAME.gz, and throw std::runtime_error if
  /// there is neither.
  static std::filesystem::path path(const std::string& name);
  static std::string text(const std::string& name);
  static nlohmann::json json(const std::string& name);
};

/// One line for each value that is missing or has changed, with its path in the document.
using Differences = std::vector<std::string>;

/// What `today` lacks of the recorded answer. Its objects may have more members, and its lists of
/// objects or lists more entries, in any order. Members named in `ignored` are not compared.
Differences lost_values(const nlohmann::json& recorded, const nlohmann::json& today,
                        const std::set<std::string>& ignored = {}, const std::string& path = {});

}  // namespace etcdmon::released
