// Checks the table of metrics in docs/reference/metrics.md against the code.
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <regex>
#include <string>

#include <gtest/gtest.h>

#include "base/testing/folders.hpp"

namespace etcdmon::api {
namespace {

namespace fs = std::filesystem;

std::string text_of(const fs::path& path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), {}};
}

using Helps = std::map<std::string, std::string>;  // by family

// The string literals that follow `at`, joined as the compiler does.
std::string literals_at(const std::string& source, std::size_t at) {
  std::string text;
  while ((at = source.find_first_not_of(" \n", at)) != std::string::npos && source[at] == '"') {
    for (++at; source.at(at) != '"'; ++at) text += source.at(source[at] == '\\' ? ++at : at);
    ++at;
  }
  return text;
}

// These read metrics of other processes.
bool reads_metrics(const fs::path& source) {
  const auto path = source.generic_string();
  return path.find("/collect/") != std::string::npos ||
         path.find("/scenario/") != std::string::npos;
}

// The help of a family follows its name.
Helps families_in_code() {
  const std::regex literal(R"re("((?:etcdmon|process)_[a-z0-9_]*[a-z0-9])",?)re");
  Helps families;
  for (const auto& file : fs::recursive_directory_iterator(testing_folders::source() + "/src")) {
    const auto& path = file.path();
    const bool is_test = path.stem().string().ends_with("_test");
    if (path.extension() != ".cpp" || is_test || reads_metrics(path)) continue;
    const auto text = text_of(path);
    for (std::sregex_iterator name(text.begin(), text.end(), literal), end; name != end; ++name) {
      auto& help = families[(*name)[1]];
      if (help.empty())
        help = literals_at(text, static_cast<std::size_t>(name->position() + name->length()));
    }
  }
  return families;
}

Helps families_in_docs() {
  const auto page = text_of(testing_folders::source() + "/docs/reference/metrics.md");
  const auto begin = page.find("\n## /metrics\n");
  const auto text = page.substr(begin, page.find("\n## ", begin + 1) - begin);
  const std::regex pattern(R"re(\n\| `([a-z0-9_]+)` \|(?: (.*) \|)?)re");
  Helps families;
  for (std::sregex_iterator row(text.begin(), text.end(), pattern), end; row != end; ++row)
    families[(*row)[1]] = (*row)[2];
  return families;
}

TEST(MetricsDocs, HaveOneRowWithTheHelpOfEachFamily) {
  const auto in_code = families_in_code();
  const auto in_docs = families_in_docs();
  EXPECT_TRUE(in_code.contains("etcdmon_cluster_healthy"));
  for (const auto& [family, help] : in_code) {
    EXPECT_FALSE(help.empty()) << family << " is not followed by its help";
    EXPECT_TRUE(in_docs.contains(family) && in_docs.at(family) == help)
        << "docs/reference/metrics.md, /metrics, needs this row: | `" << family << "` | " << help
        << " |";
  }
  for (const auto& [family, help] : in_docs)
    EXPECT_TRUE(in_code.contains(family))
        << "docs/reference/metrics.md, /metrics, has " << family << ", which no source exports";
}

}  // namespace
}  // namespace etcdmon::api
