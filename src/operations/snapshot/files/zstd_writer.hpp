// snapshot/files/zstd_writer.hpp: writes a zstd stream, as `zstd -1` does.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace etcdmon::snapshot {

/// Each call returns the next compressed bytes, which may be none.
///
/// Errors: kUnavailable: libarchive is not installed, cannot write zstd, or lacks memory.
class ZstdWriter {
 public:
  static Result<ZstdWriter> create();

  Result<std::string> add(std::string_view bytes);
  Result<std::string> finish();

 private:
  struct Stream;

  std::shared_ptr<Stream> stream_;
};

}  // namespace etcdmon::snapshot
