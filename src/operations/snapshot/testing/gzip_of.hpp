// snapshot/testing/gzip_of.hpp: segments with any content, which SegmentWriter would not write.
#pragma once

#include <string>

#include <zlib.h>

#include "base/digest.hpp"

namespace etcdmon::snapshot::test {

inline std::string gzip_of(std::string content) {
  z_stream stream{};
  deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, 15 + 16, 1, Z_DEFAULT_STRATEGY);
  std::string file(deflateBound(&stream, static_cast<uLong>(content.size())), '\0');
  stream.next_in = reinterpret_cast<Bytef*>(content.data());
  stream.avail_in = static_cast<uInt>(content.size());
  stream.next_out = reinterpret_cast<Bytef*>(file.data());
  stream.avail_out = static_cast<uInt>(file.size());
  deflate(&stream, Z_FINISH);
  file.resize(stream.total_out);
  deflateEnd(&stream);
  return file;
}

/// With the right checksum.
inline std::string segment_file_of(const std::string& content) {
  return gzip_of(content + sha256(content));
}

}  // namespace etcdmon::snapshot::test
