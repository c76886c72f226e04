// snapshot/files/extract.hpp: recognises a database by its content, also inside a compressed file
// or an archive.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "os/file.hpp"

namespace etcdmon::snapshot {

struct UnpackOptions {
  /// For the unpacked database. Empty: $TMPDIR, else /var/tmp, else /tmp.
  std::string directory{};
  const std::atomic<bool>* stop = nullptr;
  /// Of all files in an archive together: about four times the largest quota that etcd recommends.
  std::uint64_t max_bytes = 35'000'000'000;
};

/// Whether a file that begins with these bytes is a bbolt database, intact or not.
bool begins_like_database(std::string_view bytes);

using DatabaseSink = std::function<Result<void>(std::string_view piece)>;

/// Passes the only database in a file to `sink`. The file is the database itself, a zip or tar
/// archive, or compressed with gzip, zstd or xz. Memory use does not depend on its size.
///
/// Errors: kInvalidArgument: another kind of file; kDataLoss: damaged, or named like a backup that
///         it is not; kUnimplemented: another format, encrypted, or several databases;
///         kResourceExhausted: above the limit; kCancelled, kUnavailable; those of `sink`.
Result<void> extract_database(const os::File& source, std::string_view name,
                              const UnpackOptions& options, const DatabaseSink& sink);

}  // namespace etcdmon::snapshot
