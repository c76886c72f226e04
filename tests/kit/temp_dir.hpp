// kit/temp_dir.hpp: a temporary folder for one test.
#pragma once

#include <filesystem>
#include <fstream>
#include <iterator>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "launcher/scratch_dir.hpp"

namespace etcdmon::kit {

/// Destruction removes it. Throws std::runtime_error where it cannot be created.
class TempDir {
 public:
  TempDir() : dir_(make("")) {}
  explicit TempDir(std::filesystem::path parent) : dir_(make(std::move(parent))) {}

  const std::filesystem::path& path() const { return dir_.path(); }
  std::string file(std::string_view name) const { return (path() / name).string(); }

  /// Writes a file and returns its path.
  std::string write(std::string_view name, std::string_view text) const {
    std::ofstream(file(name), std::ios::binary) << text;
    return file(name);
  }
  std::string read(std::string_view name) const {
    std::ifstream in(file(name), std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
  }

 private:
  static launcher::ScratchDir make(std::filesystem::path parent) {
    auto dir = launcher::ScratchDir::make(std::move(parent), launcher::ScratchDir::Fate::kRemove);
    if (!dir) throw std::runtime_error(dir.error().message);
    return *std::move(dir);
  }

  launcher::ScratchDir dir_;
};

}  // namespace etcdmon::kit
