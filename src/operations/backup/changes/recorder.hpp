// backup/changes/recorder.hpp: turns the responses of a watch into segments, and decides where a
// chain ends. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "backup/changes/backlog.hpp"
#include "backup/changes/segment_name.hpp"
#include "backup/changes/spool.hpp"
#include "base/clock.hpp"

namespace etcdmon::backup {

/// A response with events. It has whole revisions, and points into the response.
struct ChangeBatch {
  std::vector<snapshot::KeyEntry> changes{};  ///< not empty; a deletion has only key and revision
  std::int64_t member_revision = 0;           ///< from the header; may be ahead of the changes
};

/// The result of a linearizable read.
struct ClusterHead {
  ClusterId id{};
  std::int64_t revision = 0;
  WallTime at{};        ///< when the read was sent
  DatabaseSize size{};  ///< at about that time; only connect() reads it
};

/// Adds only whole revisions, each of which follows the one before. Whatever it cannot prove to be
/// the continuation of its chain ends the chain; the next connect() then begins a new one. So do
/// changes that would cost etcd too much, or that it has failed to send: the new chain then asks
/// only for future changes.
///
/// Lifetime: the spool outlives it.
class Recorder {
 public:
  /// `last`: the newest stored segment; nullopt: there is none. `basis` belongs to it.
  Recorder(Spool& spool, const std::optional<SegmentName>& last, const BacklogBasis& basis = {});

  /// Returns the revision at which the new watch must start. `has_compacted`: etcd no longer has
  /// the revision before position(), so it may have removed a part of that one too.
  std::int64_t connect(const ClusterHead& head, bool has_compacted, const Now& now);
  /// Before 3.4.36 and 3.5.18, a watch that is behind silently loses the deletions of the revision
  /// at which etcd compacts. True: that may have happened to the first revision of the batch,
  /// unless the revision before it can still be read.
  bool may_lack_deletions(const ChangeBatch& batch) const;
  /// False: the chain has ended, and the watch must be closed.
  bool add(const ChangeBatch& batch, const Now& now);
  /// The watch may have fallen behind, in a storm or while this process was paused.
  bool needs_size() const { return backlog_.needs_size() || watch_.was_paused; }
  /// Can end the chain only if needs_size(). Otherwise the growth is that of a response on its way.
  void measure(const DatabaseSize& size);
  /// The watch has sent nothing for some seconds. Ends the chain if a compaction explains that.
  void note_silence();
  /// The watch has broken while etcd was sending past changes. They are requested only once more.
  void note_broken_watch();
  void end_chain(ChainCause cause);
  /// Another monitor has begun a later chain of this cluster. Two chains would compete for the
  /// backups, so this watch ends, and the next one continues after `last`.
  void join(const SegmentName& last) { joined_ = last; }
  /// Before the watch is closed because the spool is full.
  void blame_storage() { watch_.is_held_up = true; }

  /// Before the read for confirm(). A member that was cut off sends old changes like new ones, so
  /// only a read that is slow or fails shows that they are late.
  void note_read(SteadyTime now);
  /// Once that revision has arrived, the log is known to be complete up to that time.
  void confirm(const ClusterHead& head);
  /// To be called every second. After a longer pause of this process, or while a read is overdue,
  /// changes are late until the next confirm().
  void note_running(SteadyTime now);
  bool needs_confirmation() const { return watch_.is_in_doubt; }
  /// Closes the open segment, if there is one.
  void close_segment(SteadyTime now);

  const BacklogGauge& backlog() const { return backlog_; }
  /// nullopt: there was none yet.
  const std::optional<Chain>& chain() const { return chain_; }
  /// Why the chain has ended; nullopt: it has not.
  const std::optional<ChainCause>& end() const { return end_; }
  /// The last complete revision, or the one at which the chain begins.
  std::int64_t position() const { return position_; }
  /// position() when this process began or resumed the chain.
  std::int64_t origin() const { return origin_; }
  /// False: the cluster has not yet repeated the last revision of the chain.
  bool is_verified() const { return watch_.expected != Expected::kRepetition; }
  bool is_caught_up() const { return is_verified() && position_ >= watch_.late_until; }

 private:
  /// What the first revision of a watch must be.
  enum class Expected : std::uint8_t {
    kBeginning,   ///< position(), or the next one if it was compacted or not requested
    kRepetition,  ///< position(), with the same changes
    kNext,
  };
  struct WatchState {
    Expected expected = Expected::kNext;
    std::int64_t late_until = 0;
    bool has_compacted = false;
    bool is_in_doubt = false;                ///< changes may be late
    std::optional<SteadyTime> read_since{};  ///< the first read after the last confirm()
    bool is_held_up = false;
    bool was_paused = false;  ///< since the last measure()
  };
  /// Lasts across watches.
  struct Failures {
    std::optional<std::int64_t> broken_at{};  ///< position() when the last watch broke
    bool avoids_past = false;                 ///< until the new chain has a revision
  };

  std::optional<ChainCause> why_not_continued(const ClusterHead& head, bool has_compacted,
                                              const Now& now) const;
  void begin_chain(const ClusterHead& head);
  bool add_revision(std::span<const snapshot::KeyEntry> changes, const Now& now);
  void apply_confirmation();
  void resume_after(const SegmentName& last);
  /// Whether the revision belongs into a late segment. Closes an open one of the other kind.
  bool sort_by_lateness(const snapshot::RevisionStamp& stamp, SteadyTime now);
  void close_late_segment(WallTime caught_up_at, SteadyTime now);

  Spool& spool_;
  std::optional<Chain> chain_;
  std::optional<ChainCause> end_;
  std::int64_t position_ = 0;
  std::int64_t origin_ = 0;
  std::string mark_;  ///< of position(); empty: the chain has no revision yet
  WallTime until_{};  ///< see SegmentName::until
  std::optional<ClusterHead> confirmation_;
  std::optional<SegmentName> joined_;
  SteadyTime running_at_{};
  WatchState watch_;
  Failures failures_;
  BacklogGauge backlog_;
};

}  // namespace etcdmon::backup
