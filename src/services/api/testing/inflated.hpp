// api/testing/inflated.hpp: reads gzip data in a unit test.
#pragma once

#include <string>
#include <string_view>

#include <gtest/gtest.h>
#include <zlib.h>

namespace etcdmon::api::test {

/// At most a megabyte. `has_end`: the data is complete, not the beginning of a stream.
inline std::string inflated(std::string_view text, bool has_end = true) {
  z_stream stream{};
  EXPECT_EQ(::inflateInit2(&stream, 15 + 16), Z_OK);
  std::string out(1U << 20U, '\0');
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));
  stream.avail_in = static_cast<uInt>(text.size());
  stream.next_out = reinterpret_cast<Bytef*>(out.data());
  stream.avail_out = static_cast<uInt>(out.size());
  EXPECT_EQ(::inflate(&stream, Z_SYNC_FLUSH), has_end ? Z_STREAM_END : Z_OK);
  out.resize(out.size() - stream.avail_out);
  ::inflateEnd(&stream);
  return out;
}

}  // namespace etcdmon::api::test
