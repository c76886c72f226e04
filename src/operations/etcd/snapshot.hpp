// etcd/snapshot.hpp: saves the database of a member to a file.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "async/blocking_pool.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::etcd {

class ClusterConnection;

struct SaveSnapshotOptions {
  std::string path{};  ///< an existing file is replaced once the new one is complete
  Deadline deadline = Deadline::max();
  /// Called from time to time; `total` is 0 until it is known.
  std::function<void(std::uint64_t done, std::uint64_t total)> on_progress{};
  /// Called as often, with the bytes that are not written yet. An error ends the download.
  std::function<Result<void>(std::uint64_t remaining)> grant_space{};
};

struct SavedSnapshot {
  std::uint64_t bytes = 0;  ///< size of the file, including its checksum
  std::string version{};    ///< storage version of the server, from 3.6 on
};

/// Streams the database of one member into a temporary file, verifies the SHA-256 that the server
/// appended, syncs the file and renames it to `path`. Memory use does not depend on the size of the
/// database. Requires the root role where authentication is enabled.
///
/// Errors: kDataLoss: the received data is incomplete or damaged; kResourceExhausted: the disk is
///         full; kPermissionDenied, kNotFound: about the folder; those of ClusterConnection::open.
/// Cancel: the temporary file is removed.
Task<Result<SavedSnapshot>> save_snapshot(ClusterConnection& connection, async::BlockingPool& pool,
                                          SaveSnapshotOptions options);

/// Gets the next few megabytes of a snapshot, and the size of all of it as far as that is known.
using SnapshotSink = std::function<Result<void>(std::string_view bytes, std::uint64_t total)>;

/// For a caller that stores the snapshot and verifies its checksum itself.
/// Errors: those of save_snapshot() that are not about the file; those of `sink`.
Task<Result<void>> stream_snapshot(ClusterConnection& connection, const SnapshotSink& sink);

}  // namespace etcdmon::etcd
