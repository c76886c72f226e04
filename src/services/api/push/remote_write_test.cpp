#include <bit>
#include <cstdint>
#include <map>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <snappy.h>

#include "api/push/formats.hpp"
#include "remote_write/remote_write.pb.h"

namespace etcdmon::api {
namespace {

constexpr std::uint64_t kStaleMarker = 0x7FF0000000000002;

// The bits of the values, by name of the series.
std::map<std::string, std::uint64_t> values_in(const std::vector<std::string>& bodies) {
  std::map<std::string, std::uint64_t> values;
  for (const auto& body : bodies) {
    std::string plain;
    remote_write::WriteRequest request;
    EXPECT_TRUE(snappy::Uncompress(body.data(), body.size(), &plain));
    EXPECT_TRUE(request.ParseFromString(plain));
    for (const auto& series : request.timeseries())
      values[series.labels(0).value()] = std::bit_cast<std::uint64_t>(series.samples(0).value());
  }
  return values;
}

TEST(RemoteWrite, ASeriesThatEndsGetsOneStaleMarker) {
  const auto format = remote_write_format();
  const auto push = [&](std::initializer_list<const char*> families) {
    const auto writer = format.writer({.at = WallTime(std::chrono::seconds(7)), .instance = "x"});
    for (const auto* name : families) {
      writer->family(name, "Help.", metrics::Kind::kGauge);
      writer->sample("", 1.5);
    }
    return values_in(writer->take());
  };
  const auto value = std::bit_cast<std::uint64_t>(1.5);
  using Values = std::map<std::string, std::uint64_t>;
  EXPECT_EQ(push({"a", "b"}), (Values{{"a", value}, {"b", value}}));
  EXPECT_EQ(push({"a"}), (Values{{"a", value}, {"b", kStaleMarker}}));
  EXPECT_EQ(push({"a"}), (Values{{"a", value}}));
  EXPECT_EQ(push({"a", "b"}), (Values{{"a", value}, {"b", value}}));
}

TEST(PushFormats, OnlyTemporaryStatusesAreRetried) {
  for (const int status : {400, 401, 404, 413, 500, 501}) {
    EXPECT_FALSE(otlp_format().is_temporary(status)) << status;
    EXPECT_EQ(remote_write_format().is_temporary(status), status >= 500) << status;
  }
  for (const int status : {429, 502, 503, 504}) {
    EXPECT_TRUE(otlp_format().is_temporary(status)) << status;
    EXPECT_TRUE(remote_write_format().is_temporary(status)) << status;
  }
}

}  // namespace
}  // namespace etcdmon::api
