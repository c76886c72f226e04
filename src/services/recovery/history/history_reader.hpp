// recovery/history/history_reader.hpp: joins the history of a cluster from the cluster itself, the
// saved files, and the monitor's backups and change log. All commands that look into the past
// use it, so they cannot contradict each other.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "etcd/member_connections.hpp"
#include "recovery/history/change_log_reader.hpp"
#include "recovery/history/key_target.hpp"
#include "recovery/history/saved_history.hpp"

namespace etcdmon::recovery {

/// The keys that a command is about, looked up in the history. nullopt: any may matter.
using KeysInQuestion = std::function<Task<std::optional<KeyTarget>>()>;

/// Where a search backwards has ended.
struct SearchEnd {
  std::int64_t revision = 0;          ///< the oldest one that was visited; 0: none
  std::vector<RevisionRange> gaps{};  ///< newer revisions that no source has
};

/// Reads only what it is asked to add. A file that cannot be used is named in a note, and the
/// others are still read.
///
/// Threads:  the loop only; it blocks while it reads files.
/// Lifetime: the monitor must outlive it.
/// Errors:   kCancelled; those of ChangeLogReader.
class HistoryReader {
 public:
  struct Options {
    std::filesystem::path saved_directory{};  ///< empty: the user has no home
    KeyScope scope{};                         ///< about other keys, history() may be incomplete
    PrintedCommands commands{};
    Notes note{};
    Notes closing_note{};  ///< for the end of the output; it replaces an earlier one
    /// While a snapshot is received, or segments are read; with 0 and 0 afterwards.
    std::function<void(std::uint64_t done, std::uint64_t total)> on_progress{};
  };

  HistoryReader(const MonitorData& monitor, Options options);
  HistoryReader(const HistoryReader&) = delete;
  HistoryReader& operator=(const HistoryReader&) = delete;

  const KeyHistory& history() const { return history_; }
  const Options& options() const { return options_; }
  const RevisionTimes& times() const { return times_; }
  /// False: a file that the question needs could not be read.
  bool is_complete() const { return problems_ == 0; }
  /// The opposite, but not if the user has no access to the files at all, for example without their
  /// key. Commands then only warn, since they worked without these files in released versions.
  bool has_failed() const { return problems_ > 0 && stored_.is_accessible; }
  /// Why what was read may be wrong, such as a failed proof. Each was also given as a note.
  const std::vector<std::string>& doubts() const { return doubts_; }
  /// Whether it has found a configuration with backups.
  bool has_stored_files() const { return stored_.is_configured; }

  // The history begins with one of these five.

  /// Nothing else is read then.
  void use_file(const SharedDatabase& file);
  /// Errors: also those of Kv and read_cluster_history().
  Task<Result<void>> use_cluster(etcd::MemberConnections& cluster);
  /// For a user who may not take a snapshot: `keys` are some of the cluster's, without values.
  void use_sample(const wire::RangeResponse& keys);
  /// For a cluster that is down. Null: there is no backup.
  Result<SharedDatabase> use_newest_backup();
  /// Reads the timeline that the cluster had at `time`, which a restore has ended. Printed commands
  /// then have --history. Errors: also kOutOfRange, with the stored ones.
  Result<void> use_timeline(WallTime time);

  /// After use_timeline(): adds what a snapshot at the end of the timeline would have had.
  Result<void> add_end_of_timeline();
  /// Null: it reads the present timeline.
  const backup::Timeline* timeline() const {
    return stored_.log ? stored_.log->earlier() : nullptr;
  }
  /// The newest first. Empty before change_log(), and after use_timeline().
  std::vector<backup::Timeline> earlier_timelines() const;
  /// The history has the answer already, so the monitor's files can only add times and choices.
  void set_answered() { is_answered_ = true; }
  /// Before change_log(): if the log ends before `time`, a monitor on this host is asked to store
  /// its newest changes, since only they have exact times.
  void need_times_until(WallTime time) { times_needed_until_ = time; }

  /// After use_sample(), once the cluster has revealed its compaction.
  void add_saved_files(std::int64_t compact_revision);
  /// After use_cluster(). False: none was added.
  bool add_saved_files(SavedFiles wanted);
  /// Lists the monitor's backups and segments, once. nullptr: there are none.
  Result<const ChangeLogReader*> change_log();
  /// Reads the change log where it has the revisions, and the snapshots in history() elsewhere.
  Result<SearchEnd> search_backwards(const BackwardSearch& search);
  /// Only those that the cluster has compacted.
  Result<void> add_changes(ChangeQuery query);
  /// `revisions`: sorted.
  Result<void> add_times(std::span<const std::int64_t> revisions);
  /// The backups that may add something to history(), the newest first.
  Result<std::vector<backup::BackupRecord>> unread_backups();
  /// False: the limit for one command is reached, so it was not read.
  Result<bool> add_backup(const backup::BackupRecord& record);

  /// From the history, the change log or a backup. Errors: also kOutOfRange.
  Result<SharedDatabase> state_at_revision(std::int64_t revision);
  /// The keys as they were at `point`. Asks the cluster only if the change log does not have them.
  /// For a time that the log has not reached, it waits for the next segment only if `keys` changed
  /// within seconds of that time; other keys may then be some seconds older.
  /// Errors: also kOutOfRange, with the usable times; those of use_cluster().
  Task<Result<PastState>> state_at(etcd::MemberConnections& cluster, backup::PointInTime point,
                                   KeysInQuestion keys);

  /// Removes the line with the progress, before other output.
  void clear_progress() const;
  /// Null: the history has not begun with use_cluster().
  const SavedHistory* saved() const { return saved_ ? &*saved_ : nullptr; }
  void set_saved(KeyHistory::Saved saved) { history_.saved = std::move(saved); }
  /// Whether the change log is known to have `revision`, and the values that it has replaced.
  bool is_logged(std::int64_t revision) const;
  /// After change_log(): whether a monitor is adding the cluster's changes to it.
  bool is_capturing() const { return stored_.segment_interval.has_value(); }
  /// Sentences about the times that the change log covers, and its gaps. Empty: there is no log.
  std::vector<std::string> describe_coverage() const;
  /// A clause: why the monitor's files do not have what history() lacks, or how to read them.
  std::string advice_for_older() const;

 private:
  /// What limits the monitor's files to those of the cluster's present history.
  struct Cluster {
    std::optional<std::uint64_t> id{};
    std::int64_t revision = 0;
    std::int64_t compact_revision = 0;
    std::function<bool(const snapshot::KeyLog&)> fits{};  ///< empty: the newest part decides
    KnownChanges known{};
  };
  struct Stored {
    bool is_listed = false;
    bool is_configured = false;
    bool is_accessible = true;
    bool was_given_up = false;  ///< they were optional, and could not be listed in time
    std::optional<Duration> segment_interval{};
    std::unique_ptr<ChangeLogReader> log{};
    bool knows_present = false;  ///< set_present_history() was called
    std::set<std::string> read_backups{};
    std::uint64_t read_bytes = 0;
  };

  Result<void> list_stored(Need need);
  void add_part(KeyHistory::Part part);
  void report_problem(std::string_view clause);
  const KeyHistory::Part* snapshot_before(std::int64_t revision) const;
  Result<std::int64_t> search_snapshots(const BackwardSearch& search) const;
  Task<Result<std::int64_t>> revision_after_log(etcd::MemberConnections& cluster, WallTime time,
                                                const KeysInQuestion& keys);
  Task<std::optional<RevisionRange>> find_changes_among(etcd::MemberConnections& cluster,

                                                        RevisionRange revisions,
                                                        const KeysInQuestion& keys);
  bool can_expect_segment(std::int64_t after) const;

  const MonitorData& monitor_;
  Options options_;
  KeyHistory history_;
  RevisionTimes times_;
  std::optional<SavedHistory> saved_;
  SharedDatabase fresh_;  ///< what use_cluster() has read
  std::optional<Cluster> cluster_;
  Stored stored_;
  bool is_answered_ = false;
  WallTime times_needed_until_{};
  std::size_t problems_ = 0;
  std::vector<std::string> doubts_;
};

/// Whether the error of a request means that the cluster does not work.
bool is_cluster_down(const Error& error);

}  // namespace etcdmon::recovery
