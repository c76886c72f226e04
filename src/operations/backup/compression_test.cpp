#include "backup/compression.hpp"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <random>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/run_on.hpp"
#include "os/process.hpp"

namespace etcdmon::backup {
namespace {

class CompressedFile : public testing::Test {
 protected:
  void SetUp() override { std::filesystem::create_directories(root_); }
  void TearDown() override { std::filesystem::remove_all(root_); }

  std::string path(const char* name) const { return (root_ / name).string(); }
  std::string read(const char* name) const {
    std::ifstream file(path(name), std::ios::binary);
    return {std::istreambuf_iterator<char>(file), {}};
  }
  std::string compress(const std::string& snapshot,
                       CompressionFormat format = CompressionFormat::kGzip) {
    std::ofstream(path("in"), std::ios::binary) << snapshot;
    const auto made = run_on(loop_, compress_file(format, path("in"), path("gz")));
    EXPECT_TRUE(made);
    record_ = {
        .name = "a.db", .bytes = snapshot.size(), .compression = made.value_or(Compression{})};
    return read("gz");
  }
  Result<void> decompress(const std::string& stored) {
    std::ofstream(path("gz"), std::ios::binary) << stored;
    return run_on(loop_, decompress_file(record_, path("gz"), path("out")));
  }

  std::filesystem::path root_ = std::filesystem::path(testing::TempDir()) /
                                ("compression-" + std::to_string(os::process_id()));
  Loop loop_{1};
  BackupRecord record_;
};

TEST_F(CompressedFile, ComesBackUnchanged) {
  std::mt19937 random(1);
  std::string noise(600'000, '\0');
  for (auto& byte : noise) byte = static_cast<char>(random());
  for (const auto& snapshot : {std::string("x"), std::string(1U << 20U, '\0'), noise}) {
    for (const auto format : {CompressionFormat::kGzip, CompressionFormat::kZstd}) {
      const auto stored = compress(snapshot, format);
      EXPECT_TRUE(
          stored.starts_with(format == CompressionFormat::kGzip ? "\x1f\x8b" : "\x28\xb5\x2f\xfd"));
      EXPECT_EQ(record_.file_bytes(), stored.size());
      EXPECT_EQ(record_.file_sha256(), sha256_of_file(path("gz")).value_or(""));
      ASSERT_TRUE(decompress(stored));
      EXPECT_TRUE(read("out") == snapshot) << snapshot.size();
    }
  }
}

TEST_F(CompressedFile, ThatIsDamagedLeavesNoSnapshot) {
  const auto longer = compress(std::string(5'001, 'x'));
  const auto shorter = compress(std::string(4'999, 'x'));
  const auto good = compress(std::string(5'000, 'x'));
  auto wrong_checksum = good;
  wrong_checksum[good.size() - 5] ^= 1;
  const struct {
    std::string stored;
    const char* fault;
  } table[] = {{good.substr(0, good.size() - 1), "it is truncated"},
               {good + "more", "it has trailing data"},
               {wrong_checksum, "incorrect data check"},
               {"no gzip file", "incorrect header check"},
               {longer, "it has more than 5000 bytes"},
               {shorter, "it has 4999 bytes instead of 5000"}};
  for (const auto& [stored, fault] : table) {
    const auto result = decompress(stored);
    ASSERT_FALSE(result) << fault;
    EXPECT_EQ(result.error().code, ErrorCode::kDataLoss);
    EXPECT_EQ(result.error().message, std::string("a.db.gz is damaged: ") + fault);
    EXPECT_FALSE(std::filesystem::exists(path("out"))) << fault;
  }
}

TEST_F(CompressedFile, WithZstdThatIsDamagedLeavesNoSnapshot) {
  const auto longer = compress(std::string(5'001, 'x'), CompressionFormat::kZstd);
  const auto good = compress(std::string(5'000, 'x'), CompressionFormat::kZstd);
  for (const auto& stored :
       {good.substr(0, good.size() - 1), longer, std::string("no zstd file")}) {
    const auto result = decompress(stored);
    ASSERT_FALSE(result) << stored.size();
    EXPECT_EQ(result.error().code, ErrorCode::kDataLoss);
    EXPECT_THAT(result.error().message, testing::StartsWith("a.db.zst is damaged: "));
    EXPECT_FALSE(std::filesystem::exists(path("out")));
  }
}

}  // namespace
}  // namespace etcdmon::backup
