// snapshot/files/decompress.hpp: reads zstd and xz streams.
#pragma once

#include <cstddef>
#include <functional>

#include "base/result.hpp"

namespace etcdmon::snapshot {

/// Fills a part of the buffer. 0: the end.
using ReadBytes = std::function<Result<std::size_t>(char* into, std::size_t size)>;

/// False if libarchive is not installed.
bool can_read_zstd_and_xz();

/// Errors, also of the reader: kDataLoss: damaged or truncated; kUnimplemented: the window is too
/// large; kUnavailable: libarchive or memory is missing; those of `compressed`.
Result<ReadBytes> zstd_or_xz_reader(ReadBytes compressed);

}  // namespace etcdmon::snapshot
