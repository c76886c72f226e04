// base/testing/design_tokens.hpp: compares colours with those of the dashboard.
#pragma once

#include <fstream>
#include <iterator>
#include <regex>
#include <set>
#include <string>

#include "base/testing/folders.hpp"

namespace etcdmon::test {

/// Colours of a page, "#0a57c2", that ui/src/styles/tokens.css does not have.
inline std::set<std::string> colours_without_token(const std::string& page) {
  std::ifstream file(testing_folders::source() + "/ui/src/styles/tokens.css");
  const std::string tokens{std::istreambuf_iterator<char>(file), {}};
  const std::regex colour("#[0-9a-fA-F]{6}\\b");
  std::set<std::string> unknown;
  for (std::sregex_iterator at(page.begin(), page.end(), colour), end; at != end; ++at) {
    if (tokens.find(at->str()) == std::string::npos) unknown.insert(at->str());
  }
  return unknown;
}

}  // namespace etcdmon::test
