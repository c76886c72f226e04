// recovery/history/history_reader.hpp: carries out the reads that plan_read() chooses, and joins
// their results. All commands that look into the past use it, so they cannot contradict each other.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "etcd/member_connections.hpp"
#include "recovery/history/change_log_reader.hpp"
#include "recovery/history/cluster_history.hpp"
#include "recovery/history/key_target.hpp"
#include "recovery/history/live_versions.hpp"
#include "recovery/history/read_plan.hpp"
#include "recovery/history/saved_history.hpp"

namespace etcdmon::recovery {

/// The keys that a command is about, looked up in the history. nullopt: any may matter.
using KeysInQuestion = std::function<Task<std::optional<KeyTarget>>()>;

/// Where a search backwards has ended.
struct SearchEnd {
  std::int64_t revision = 0;          ///< the oldest one that was visited; 0: none
  std::vector<RevisionRange> gaps{};  ///< newer revisions that no source has
};

/// What a read has found. Each of the other fields belongs to one Need::Kind.
struct ReadResult {
  SharedHistory history{};
  SharedDatabase state{};          ///< kState: the keys at its revision
  SharedDatabase revert_record{};  ///< kRevert; null: `history` has to have the revert
  /// kVersions: the newest ones; null: `history` has them all.
  std::shared_ptr<const LiveVersions> live_versions{};
};

/// A read never changes a history that was returned before: it makes a new one, which shares the
/// files. A file that cannot be used is named in a note, and the others are still read.
///
/// Threads:  the loop only; it blocks while it reads files.
/// Lifetime: the monitor and the connections must outlive it.
/// Errors:   kCancelled; those of Kv, read_cluster_history() and ChangeLogReader. For a timeline
///           that is not stored, kOutOfRange, with the stored ones.
class HistoryReader {
 public:
  struct Options {
    SharedDatabase file{};  ///< if it is set, nothing else is read
    /// Reads the timeline that the cluster had then, which a restore has ended. Printed commands
    /// then have --history.
    std::optional<WallTime> timeline{};
    std::filesystem::path saved_directory{};  ///< empty: the user has no home
    KeyScope scope{};                         ///< about other keys, the history may be incomplete
    PrintedCommands commands{};
    Notes note{};
    Notes closing_note{};  ///< for the end of the output; it replaces an earlier one
    /// While a snapshot is received, or segments are read; with 0 and 0 afterwards.
    std::function<void(std::uint64_t done, std::uint64_t total)> on_progress{};
    /// While the revisions of the cluster are searched; `on_progress` reports the end.
    std::function<void(std::int64_t done, std::int64_t total)> on_search{};
  };
  /// Looks at history() after a read, and updates the findings in the need.
  using Examine = std::function<Task<Result<void>>(const Read& done, Need& need)>;

  HistoryReader(const MonitorData& monitor, etcd::MemberConnections& cluster, Options options);
  HistoryReader(const HistoryReader&) = delete;
  HistoryReader& operator=(const HistoryReader&) = delete;

  /// Reads until the need is met, or no source is left. Errors: also kOutOfRange, if no source
  /// has the state that is needed.
  Task<Result<ReadResult>> read(Need need, Examine examine = {});
  /// The same for callers that cannot wait for the cluster: it ends where the plan would ask that.
  Result<ReadResult> read_files(const Need& need);
  /// The keys as they were at `point`. For a time that the log has not reached, it waits for the
  /// next segment only if `keys` changed within seconds of that time; other keys may then be some
  /// seconds older. Errors: also kOutOfRange, with the usable times.
  Task<Result<PastState>> state_at(backup::PointInTime point, KeysInQuestion keys);
  /// Takes the steps of plan_search_step().
  Result<SearchEnd> search_backwards(const BackwardSearch& search);
  /// Adds to times() what the listed change log knows. `revisions`: sorted.
  Result<void> read_times(std::span<const std::int64_t> revisions);

  /// What was read so far.
  SharedHistory history() const { return history_; }
  Inventory inventory() const;
  const Options& options() const { return options_; }
  const RevisionTimes& times() const { return times_; }
  /// Null: the monitor's files were not listed, or there are none. Valid until the next read.
  const ChangeLogReader* change_log() const { return stored_.log.get(); }
  /// Null: it reads the present timeline.
  const backup::Timeline* timeline() const {
    return stored_.log ? stored_.log->earlier() : nullptr;
  }
  /// The newest first. Empty if the monitor's files were not listed, and for an earlier timeline.
  std::vector<backup::Timeline> earlier_timelines() const;
  /// Null: the cluster's history was not read.
  const SavedHistory* saved() const { return saved_ ? &*saved_ : nullptr; }
  void set_saved(KeyHistory::Saved saved);

  /// The history has only what the monitor has stored.
  bool is_cluster_down() const { return cluster_.contact == Inventory::Contact::kDown; }
  /// False: a file that the question needs could not be read.
  bool is_complete() const { return problems_ == 0; }
  /// The opposite, but not if the user has no access to the files at all, for example without their
  /// key. Commands then only warn, since they worked without these files in released versions.
  bool has_failed() const { return problems_ > 0 && stored_.is_accessible; }
  /// Why what was read may be wrong, such as a failed proof. Each was also given as a note.
  const std::vector<std::string>& doubts() const { return doubts_; }
  /// Whether it has found a configuration with backups.
  bool has_stored_files() const { return stored_.is_configured; }
  /// Whether the change log is known to have `revision`, and the values that it has replaced.
  bool is_logged(std::int64_t revision) const;
  /// Whether a monitor is adding the cluster's changes to the listed change log.
  bool is_capturing() const { return stored_.segment_interval.has_value(); }
  /// Whether the monitor holds changes that etcd has compacted, and cannot store them.
  bool has_stalled_changes() const;
  /// Sentences about the times that the change log covers, and its gaps. Empty: there is no log.
  std::vector<std::string> describe_coverage() const;
  /// A clause: why the monitor's files do not have what history() lacks, or how to read them.
  /// `revision`: the newest one that is wanted.
  std::string advice_for_older(std::int64_t revision = kAllRevisions.last) const;
  /// Removes the line with the progress, before other output.
  void clear_progress() const;

 private:
  /// What limits the monitor's files to those of the cluster's present history.
  struct Cluster {
    Inventory::Contact contact = Inventory::Contact::kNone;
    std::optional<Error> outage{};
    std::optional<std::uint64_t> id{};
    std::int64_t revision = kAllRevisions.last;
    std::int64_t compact_revision = kAllRevisions.last;
    std::function<bool(const snapshot::KeyLog&)> fits{};  ///< empty: the newest part decides
    KnownChanges known{};
    SharedDatabase file{};  ///< its own history
    std::shared_ptr<const LiveVersions> versions{};
  };
  struct Stored {
    bool is_listed = false;
    bool is_configured = false;
    bool is_accessible = true;
    bool was_given_up = false;  ///< they were optional, and could not be listed in time
    std::optional<Duration> segment_interval{};
    std::optional<backup::Stall> stall{};
    std::unique_ptr<ChangeLogReader> log{};
    bool has_timeline = false;  ///< the log knows which one it reads
    std::set<std::string> read_backups{};
    std::uint64_t read_bytes = 0;
    bool has_skipped_backups = false;
    bool has_unread_records = false;
  };
  enum class StoreRequest : std::uint8_t { kNotSent, kUnanswered, kDone };

  Result<ReadResult> result_for(const Need& need) const;
  Result<SharedDatabase> state_at_revision(std::int64_t revision) const;
  Result<std::optional<Read>> next_read(const Need& need, std::span<const Read> done);
  Task<Result<void>> ask_cluster(const Read& read, const Need& need);
  Result<void> read_file(Read& read, const Need& need);
  void change_history(const std::function<void(KeyHistory&)>& change);
  void report_problem(std::string_view clause);

  Task<Result<wire::RangeResponse>> read_any_key();
  Task<Result<void>> sample_cluster(etcd::KeyRange own);
  ClusterHistoryOptions cluster_options(std::int64_t min_revision) const;
  Task<Result<void>> read_key_versions(std::string key);
  Task<Result<void>> read_cluster_state(std::int64_t revision);
  Task<Result<void>> read_cluster(const Read& read);
  void read_saved_files(SavedFiles wanted);
  void read_saved_revert(std::uint64_t id);
  Result<void> list_stored(Listing listing);
  bool ask_to_store();
  Result<void> select_present_timeline();
  Result<void> select_earlier_timeline();
  Result<void> read_end_of_timeline();
  Result<void> read_newest_backup();
  Result<void> read_changes(ChangeQuery query);
  Result<void> read_backups(Read& read);
  void add_part(KeyHistory::Part part);
  bool can_read_backups() const;
  std::optional<RevisionRange> awaited_revisions() const;

  Task<Result<std::int64_t>> revision_after_log(WallTime time, const KeysInQuestion& keys);
  Task<std::optional<RevisionRange>> find_changes_among(RevisionRange revisions,
                                                        const KeysInQuestion& keys);
  bool can_expect_segment(std::int64_t after) const;

  const MonitorData& monitor_;
  etcd::MemberConnections& connections_;
  Options options_;
  SharedHistory history_;
  RevisionTimes times_;
  std::optional<SavedHistory> saved_;
  SharedDatabase revert_record_;
  Cluster cluster_;
  Stored stored_;
  StoreRequest store_request_ = StoreRequest::kNotSent;
  std::size_t problems_ = 0;
  std::vector<std::string> doubts_;
};

}  // namespace etcdmon::recovery
