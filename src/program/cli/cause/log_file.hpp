// cli/cause/log_file.hpp: reads log files and standard input, also compressed ones.
#pragma once

#include <atomic>
#include <functional>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace etcdmon::cli {

using OnBytes = std::function<void(std::string_view bytes)>;

/// Passes on the file in pieces, decompressed if log rotation has compressed it. bzip2 and lz4
/// need their programs, and so do xz and zstd if libarchive is not installed. "-" is standard
/// input. Ends early when `stop` is set.
///
/// Errors: kUnavailable: it cannot be read; kInvalidArgument: it is empty, damaged or no text, or a
/// program is missing. Pieces before the error were passed on.
Result<void> read_log_file(const std::string& path, const std::atomic<bool>& stop,
                           const OnBytes& on_bytes);

}  // namespace etcdmon::cli
