// os/testing/folder.hpp: a test with a temporary directory.
#pragma once

#include <filesystem>
#include <string>

#include <gtest/gtest.h>

#include "os/temporary_file.hpp"

namespace etcdmon::os {

class InFolder : public testing::Test {
 protected:
  void TearDown() override { std::filesystem::remove_all(folder_); }

  static std::string text_of(const Path& path) {
    return File::open(path).value().read_to_end(1'000).value();
  }
  auto entries() const { return std::distance(std::filesystem::directory_iterator(folder_), {}); }

  const Path folder_ = create_unique_directory(testing::TempDir() + "Zoë's 文件 ").value();
  const Path path_ = folder_ / "größe 1.db";
};

}  // namespace etcdmon::os
