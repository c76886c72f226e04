// snapshot/database_writer.hpp: writes the snapshot that a cluster would have sent at a revision.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>

#include "base/result.hpp"
#include "os/file.hpp"
#include "snapshot/bolt_writer.hpp"
#include "snapshot/replay.hpp"

namespace etcdmon::snapshot {

struct WrittenDatabase {
  std::string meta_pages{};  ///< for seal_snapshot()
  std::int64_t compact_revision = 0;
  std::int64_t leases = 0;          ///< that were added to those of the snapshot
  std::int64_t guessed_leases = 0;  ///< of them: they got kUnknownLeaseSeconds
  bool has_alarm = false;           ///< of the snapshot, which no change follows
};

/// The database is compacted, since its whole history could exceed the quota. It keeps the changes
/// of its last revision, so that `etcdutl` finds that revision, and etcd can still hash it.
///
/// Errors: those of Replay and of `append`.
class DatabaseWriter {
 public:
  DatabaseWriter(std::int64_t revision, BoltWriter::Append append);

  /// See Replay::add().
  Result<void> add(const Segment& segment, std::int64_t first, std::int64_t last);
  /// Copies users, roles, members and all other buckets from `base`. Its alarms are dropped if
  /// changes follow: they may have been disarmed since, and etcd raises one again if it applies.
  /// Errors: also kUnimplemented: an etcd that is newer than this program wrote it.
  Result<WrittenDatabase> finish(const KeyLog& base);

  const Replay& replay() const { return replay_; }

 private:
  struct Lease {
    std::int64_t ttl_seconds = 0;  ///< 0: unknown
    bool has_keys = false;
  };

  std::int64_t compacted_;
  BoltWriter writer_;
  Replay replay_;
  std::unordered_map<std::int64_t, Lease> leases_;
};

/// Completes the `file` that got the output of a DatabaseWriter: writes the meta pages, and appends
/// the SHA-256 that `etcdutl` checks. Returns the hash of the whole file, as sha256sum prints it.
os::Expected<std::string> seal_snapshot(const os::File& file, const WrittenDatabase& written);

}  // namespace etcdmon::snapshot
