// snapshot/replay.hpp: the entries that etcd has after applying segments to a snapshot.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "snapshot/key_log.hpp"
#include "snapshot/segment.hpp"

namespace etcdmon::snapshot {

/// Reads the changes backwards, so the first change that it sees of a key is the one to keep. Each
/// segment is therefore read once, no value is held, and memory grows only with the number of keys:
/// at most 100 bytes for one that has changed, and 8 for each entry of the snapshot.
///
/// It also checks that the versions of each key follow each other, which reveals segments of
/// another history.
class Replay {
 public:
  /// Gets each item of etcd's bucket of keys, in ascending runs: see BoltWriter::add().
  using Sink = std::function<Result<void>(std::string_view key, std::string_view value,
                                          const KeyEntry& entry)>;

  /// The result is that of a member at `revision` after a compaction at `compacted`.
  Replay(std::int64_t revision, std::int64_t compacted, Sink sink);
  Replay(const Replay&) = delete;
  Replay& operator=(const Replay&) = delete;
  ~Replay();

  /// Adds the revisions `first` to `last` of a segment. They must end just before those of the
  /// previous call, or at `revision`. Errors: kInvalidArgument: they do not; those of the sink.
  Result<void> add(const Segment& segment, std::int64_t first, std::int64_t last);
  /// Adds the snapshot, whose revision must be the one before the oldest change.
  /// Errors: kDataLoss: it is not, it is damaged, or see misfit(); those of the sink.
  Result<void> finish(const KeyLog& base);

  /// The `first` of the oldest changes that do not continue the data before them; 0: none.
  std::int64_t misfit() const;
  /// That exist at `revision`.
  std::int64_t keys() const;
  std::int64_t changes() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

/// Compares the result of a Replay with the keys of a later snapshot: their values, revisions,
/// versions and leases. Takes 8 bytes for each key.
class KeyComparison {
 public:
  /// Errors: those of KeyLog::keys_at().
  static Result<KeyComparison> with(const KeyLog& later, std::int64_t revision);

  /// For a Replay that is compacted at its revision.
  /// Lifetime: this object must outlive the sink, and must not be moved.
  Replay::Sink sink();
  /// How the replay differs from the snapshot; empty: it does not.
  std::string difference() const;

 private:
  std::vector<std::size_t> hashes_;  ///< sorted
  std::size_t equal_ = 0;
  std::string difference_;
};

}  // namespace etcdmon::snapshot
