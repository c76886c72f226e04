#include "replay/known_differences.hpp"

#include <fmt/format.h>
#include <yaml-cpp/yaml.h>

#include "base/testing/folders.hpp"

namespace etcdmon::replay {

std::vector<KnownDifference> known_differences(const std::string& story) {
  const auto file = YAML::LoadFile(testing_folders::source() + "/tests/known_faults.yaml");
  std::vector<KnownDifference> known;
  for (const auto& entry : file["check"]) {
    if (entry["story"].as<std::string>() != story) continue;
    known.push_back({.from = entry["from"].as<double>(),
                     .until = entry["until"].as<double>(),
                     .texts = entry["differences"].as<std::vector<std::string>>()});
  }
  return known;
}

std::string surprises(std::vector<Difference> found, const std::vector<KnownDifference>& known) {
  std::string lines;
  for (const auto& entry : known) {
    for (const auto& text : entry.texts) {
      const auto matches = [&](const Difference& one) {
        return one.text == text && entry.from <= one.at && one.at <= entry.until;
      };
      if (std::erase_if(found, matches) == 0)
        lines += fmt::format("listed from {} s, but no longer occurs: {}\n", entry.from, text);
    }
  }
  for (const auto& one : found) lines += fmt::format("at {:.1f} s: {}\n", one.at, one.text);
  return lines;
}

}  // namespace etcdmon::replay
