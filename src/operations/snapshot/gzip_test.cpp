#include "snapshot/files/gzip.hpp"

#include <array>
#include <random>

#include <gtest/gtest.h>

#include "snapshot/testing/gzip_of.hpp"

namespace etcdmon::snapshot {
namespace {

std::string incompressible_bytes(std::size_t size) {
  std::minstd_rand random(size);
  std::string bytes(size, '\0');
  for (auto& byte : bytes) byte = static_cast<char>(random() >> 8U);
  return bytes;
}

TEST(Gzip, KeepsContentOfAnySize) {
  for (const std::size_t size : {0U, 1U, 16'384U, 16'385U, 300'000U}) {
    const auto content = incompressible_bytes(size);
    Deflater deflater;
    std::string file;
    deflater.add(std::string_view(content).substr(0, size / 2), file);
    deflater.finish(std::string_view(content).substr(size / 2), file);
    EXPECT_EQ(gunzip(file), content) << size;
  }
}

TEST(Gzip, TellsTheEndFromTruncationAndDamage) {
  const auto whole = test::gzip_of("abc");
  auto wrong_crc = whole;
  wrong_crc[whole.size() - 8] ^= 1;
  const struct {
    std::string file;
    bool has_ended;
    std::string_view damage, rest;
  } cases[] = {{whole, true, "", ""},
               {whole + "more", true, "", "more"},
               {whole.substr(0, whole.size() - 1), false, "", ""},
               {wrong_crc, false, "incorrect data check", std::string_view("\3\0\0\0", 4)}};
  for (const auto& each : cases) {
    Inflater inflater;
    std::string_view input = each.file;
    std::array<char, 10> output{};
    EXPECT_EQ(std::string_view(output.data(), inflater.read(input, output)), "abc");
    EXPECT_EQ(inflater.has_ended(), each.has_ended) << &each - cases;
    EXPECT_EQ(inflater.damage(), each.damage);
    EXPECT_EQ(input, each.rest);
  }
}

TEST(Gzip, IndependentBlocksMayComeInAnyOrder) {
  Deflater deflater(Deflater::Framing::kNone);
  const std::string text = "a text that the second block could refer to, ";
  const auto first = deflater.independent_blocks(text + "1");
  const auto second = deflater.independent_blocks(text + "2");
  const auto header = test::gzip_of("").substr(0, 10);
  EXPECT_EQ(gunzip(header + second + first), text + "2" + text + "1");
}

}  // namespace
}  // namespace etcdmon::snapshot
