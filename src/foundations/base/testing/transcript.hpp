// base/testing/transcript.hpp: the texts that tests expect are in tests/data/transcripts, so that a
// rewording changes no test.
#pragma once

#include <cstdlib>
#include <fstream>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <gtest/gtest.h>

#include "base/testing/folders.hpp"

namespace etcdmon {

/// Compares `lines` with the part of `file`.txt that has the name of the running case. With
/// ETCDMON_UPDATE_TRANSCRIPTS, it rewrites that part instead.
inline void expect_transcript(std::string_view file, const std::vector<std::string>& lines) {
  const auto path =
      testing_folders::source() + "/tests/data/transcripts/" + std::string(file) + ".txt";
  std::map<std::string, std::string> parts;
  std::ifstream stored(path);
  for (std::string line, name; std::getline(stored, line);) {
    if (line.starts_with("## ")) name = line.substr(3);
    parts[name] += line + '\n';
  }
  std::string name = testing::UnitTest::GetInstance()->current_test_info()->name();
  name.erase(0, name.rfind('/') + 1);
  auto said = "## " + name + '\n';
  for (const auto& line : lines) said += line + '\n';
  said += '\n';
  if (std::getenv("ETCDMON_UPDATE_TRANSCRIPTS") == nullptr) {
    EXPECT_EQ(parts[name], said) << "If the change is intended, run this test with "
                                 << "ETCDMON_UPDATE_TRANSCRIPTS=1 and review " << path;
    return;
  }
  parts[name] = said;
  std::ofstream rewritten(path);
  for (const auto& [ignored, text] : parts) rewritten << text;
}

}  // namespace etcdmon
