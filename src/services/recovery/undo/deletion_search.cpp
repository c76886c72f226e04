#include "recovery/undo/deletion_search.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::recovery {

namespace {

using backup::BackupRecord;
using Purpose = DeletionQuestion::Purpose;

constexpr std::ptrdiff_t kNearestBackups = 2;
// Each round of a search reads the segments of the previous one again, so it grows quickly.
constexpr int kSearchGrowth = 4;
constexpr std::chrono::minutes kFirstSearchSpan{10};
constexpr std::chrono::hours kFirstListedSpan{1};

// Orders the backups by how likely they have `revision`, or any deletion for 0. Returns how many of
// them are worth reading even if the first one has a match.
std::size_t order_backups(std::vector<BackupRecord>& backups, std::int64_t revision) {
  if (revision == 0) {
    std::ranges::stable_partition(backups, [](const BackupRecord& each) {
      return each.reason == backup::Reason::kMassDeletion;
    });
    const auto others = std::ranges::stable_partition(backups, &BackupRecord::follows_deletion);
    return backups.size() - others.size() + kNearestBackups;
  }
  std::ranges::sort(backups, {}, &BackupRecord::revision);
  auto later = std::ranges::lower_bound(backups, revision, {}, &BackupRecord::revision);
  // Later backups have no more of that revision than the first one, only the end of a slow
  // deletion.
  const auto after = std::min(kNearestBackups, backups.end() - later);
  backups.erase(later + after, backups.end());
  std::ranges::reverse(backups);
  std::reverse(backups.begin(), backups.begin() + after);
  if (after == kNearestBackups && backups.size() > 2) std::swap(backups[1], backups[2]);
  return static_cast<std::size_t>(after) + 1;
}

class DeletionSearcher {
 public:
  DeletionSearcher(HistoryReader& reader, DeletionQuestion question, Notes note)
      : reader_(reader),
        history_(reader.history()),
        question_(std::move(question)),
        note_(std::move(note)) {}

  Task<Result<FoundDeletions>> run() {
    if (question_.revision == 0) reader_.add_saved_files({.deleted_values = true});
    co_await find_target();
    SavedFiles saved{.snapshots = true, .revision = question_.revision};
    if (needs_snapshots() && reader_.add_saved_files(saved)) co_await find_target();
    if (!is_list() && !wrong_ && has_match()) reader_.set_answered();
    Result<void> done;
    if (!has_wrong_arguments()) done = co_await search_change_log();
    if (done && needs_backups()) done = co_await search_backups();
    if (!done) co_return done.error();
    // These have only some of the keys that existed at a revision, so they are the last resort.
    saved = {.deleted_values = true, .revision = question_.revision};
    if (question_.revision != 0 && !has_match() && reader_.add_saved_files(saved))
      co_await find_target();
    if (wrong_) co_return *std::move(wrong_);
    co_return std::move(found_);
  }

 private:
  Task<> find_target() {
    found_.deleted = {};
    auto named = co_await question_.resolve();
    wrong_.reset();
    const auto found = named ? find_deletions(*std::move(named)) : named.error();
    if (!found) wrong_ = found.error();
  }

  Result<void> find_deletions(KeyTarget target) {
    found_.target = std::move(target);
    if (question_.revision != 0) return {};
    ETCDMON_TRY(found_.deleted, DeletedKeys::find(history_, found_.target, reader_.times()));
    return {};
  }

  bool is_list() const {
    return question_.purpose == Purpose::kList || question_.purpose == Purpose::kRecent;
  }

  bool has_wrong_arguments() const { return wrong_ && wrong_->code == ErrorCode::kInvalidArgument; }

  bool has_match() const {
    if (wrong_) return has_wrong_arguments();
    if (question_.revision != 0)
      return question_.revision >=
             history_.part_at(question_.revision).file->log.compact_revision();
    if (found_.deleted.obstacle) return false;
    if (question_.deletion != 0) return !found_.deleted.at(question_.deletion).empty();
    return !found_.deleted.choices(found_.target.parent).empty();
  }

  const Deletion& newest_match() const {
    return question_.deletion != 0 ? *found_.deleted.at(question_.deletion).front()
                                   : *found_.deleted.choices(found_.target.parent).back();
  }

  // A single key or a cascade is known from its beginning.
  bool is_self_contained() const {
    return found_.target.match == KeyTarget::Match::kKey ||
           (newest_match().is_of(found_.target.parent) && !may_lack_keys(newest_match()));
  }

  // An earlier command may have saved only a part of it.
  bool may_lack_keys(const Deletion& deletion) const {
    return found_.target.match != KeyTarget::Match::kKey && is_compacted(deletion) &&
           history_.part_at(deletion.first).is_partial;
  }

  bool is_compacted(const Deletion& deletion) const {
    return deletion.first <= history_.newest().compact_revision();
  }

  bool needs_snapshots() const {
    if (is_list() || !has_match()) return true;
    if (wrong_ || question_.revision != 0) return false;
    return is_compacted(newest_match()) || may_begin_earlier(newest_match());
  }

  bool may_begin_earlier(const Deletion& deletion) const {
    return !deletion.cascade && deletion.first - Deletion::kMaxDistance <=
                                    history_.part_at(deletion.first).file->log.compact_revision();
  }

  // No later deletion can be hidden in a gap.
  bool has_latest() const {
    return has_match() && !wrong_ && newest_match().last > history_.end_of_gaps();
  }

  bool needs_backups() const {
    if (history_.newest().compact_revision() == 0 || found_.searched_since) return false;
    if (!has_match()) return true;
    if (wrong_ || question_.revision != 0) return false;
    if (may_lack_keys(newest_match())) return true;
    if (question_.deletion != 0) {
      const auto& log = history_.part_at(newest_match().first).file->log;
      return newest_match().first <= log.base().revision() && may_begin_earlier(newest_match());
    }
    if (is_list() || !has_latest()) return true;
    // With the change log, backups would only add older deletions to choose from.
    return question_.purpose == Purpose::kChoose && !is_self_contained() &&
           std::ranges::none_of(history_.parts,
                                [](const auto& part) { return part.file->log.has_changes(); });
  }

  // Kubernetes objects are restored with their owners, namespaces and definitions.
  etcd::KeyRange needed_keys() const {
    const auto& target = found_.target;
    const bool is_plain = !wrong_ && target.parent.empty() && target.word.starts_with('/') &&
                          !target.roots.may_have_objects_under(target.word);
    return is_plain ? etcd::KeyRange::prefix(target.word) : etcd::KeyRange::all();
  }

  // The cluster has these changes itself, but not their times.
  Result<void> add_times_of_deletes(RevisionRange range) {
    std::set<std::int64_t> revisions;
    for (const auto& key : found_.deleted.keys) {
      if (key.deletion != Candidate::kNoDeletion && key.began >= range.first &&
          key.began <= range.last && !reader_.times().is_logged(key.began))
        revisions.insert(key.began);
    }
    return reader_.add_times(std::vector(revisions.begin(), revisions.end()));
  }

  Task<Result<void>> read_log(RevisionRange range, bool needs_changes) {
    found_.deleted = {};  // it has views of parts that may be replaced
    const auto needed = question_.revision != 0 ? NeededChanges::kLast : NeededChanges::kDeletions;
    if (needs_changes) {
      const auto added = reader_.add_changes({range, needed, needed_keys()});
      if (!added) co_return added.error();
    }
    co_await find_target();
    const auto known = reader_.times().logged();
    const auto timed = add_times_of_deletes(question_.deletion != 0 ? range : kAllRevisions);
    if (timed && reader_.times().logged() > known) co_await find_target();
    co_return timed;
  }

  Task<Result<void>> search_around_deletion(const ChangeLogReader& log) {
    for (Duration span = kFirstSearchSpan;; span *= kSearchGrowth) {
      const auto range = log.around({.revision = question_.deletion}, span);
      const auto inner = log.around({.revision = question_.deletion}, span / 2);
      const bool is_cascade = has_match() && !wrong_ && newest_match().cascade;
      const bool is_known = is_cascade && newest_match().first > history_.end_of_gaps() &&
                            newest_match().first > history_.newest().compact_revision();
      const auto done = co_await read_log(range, !is_known);
      if (!done || range == kAllRevisions || wrong_) co_return done;
      if (found_.deleted.obstacle) continue;
      if (!has_match()) co_return done;
      const auto& deletion = newest_match();
      const auto last = std::max(deletion.last, deletion.cascade ? deletion.cascade->ended_by : 0);
      if (deletion.first >= inner.first && last <= inner.last) co_return done;
    }
  }

  Task<Result<void>> search_latest_deletion(const ChangeLogReader& log) {
    if (has_latest() && is_self_contained()) co_return co_await read_log(kAllRevisions, false);
    auto bases = log.base_revisions();
    const auto compacted = history_.newest().compact_revision();
    std::erase_if(bases, [compacted](std::int64_t each) { return each >= compacted; });
    for (std::size_t count = 1;; count *= kSearchGrowth) {
      const bool is_last = count >= bases.size();
      const RevisionRange range{is_last ? 0 : bases[count - 1], kAllRevisions.last};
      const auto done = co_await read_log(range, true);
      if (!done || is_last || (has_latest() && !may_begin_earlier(newest_match()))) co_return done;
    }
  }

  // Begins at the backup before `point`, since a deletion needs the values that it has removed.
  Task<Result<void>> list_since(const ChangeLogReader& log, backup::PointInTime point) {
    const auto first =
        std::min(log.around(point, Duration()).first, history_.newest().compact_revision());
    const auto bases = log.base_revisions();
    const auto base = std::ranges::lower_bound(bases, first, std::greater());
    std::optional<WallTime> since;
    for (const auto& each : log.backups()) {
      if (base != bases.end() && *base != bases.back() && each.revision == *base)
        since = each.taken_at;
    }
    if (since && since == found_.searched_since) co_return Result<void>{};
    found_.searched_since = since;
    const RevisionRange range{since ? *base : 0, kAllRevisions.last};
    co_return co_await read_log(range, true);
  }

  Task<Result<void>> list_deletions(const ChangeLogReader& log) {
    if (question_.since) co_return co_await list_since(log, *question_.since);
    if (question_.purpose == Purpose::kList) co_return co_await read_log(kAllRevisions, true);
    const auto end = log.stretches().back()->until;
    for (Duration span = kFirstListedSpan;; span *= kSearchGrowth) {
      const backup::PointInTime since{.time = end - span};
      const auto done = co_await list_since(log, since);
      if (!done || !found_.searched_since || has_match()) co_return done;
    }
  }

  Task<Result<void>> search_change_log() {
    if (question_.revision != 0 && has_match()) co_return Result<void>{};
    const auto log = reader_.change_log();
    if (!log) co_return log.error();
    if (*log == nullptr || (*log)->stretches().empty()) co_return Result<void>{};
    if (question_.revision != 0) {
      const RevisionRange only{question_.revision, question_.revision};
      co_return co_await read_log(only, true);
    }
    if (question_.deletion != 0) co_return co_await search_around_deletion(**log);
    if (is_list()) co_return co_await list_deletions(**log);
    co_return co_await search_latest_deletion(**log);
  }

  // An older backup cannot have a newer value of a key that is gone.
  bool has_last_value() const {
    return !wrong_ && !is_list() && question_.deletion == 0 &&
           found_.target.match == KeyTarget::Match::kKey && !found_.deleted.vanished.empty();
  }

  Task<Result<void>> search_backups() {
    auto backups = reader_.unread_backups();
    if (!backups) co_return backups.error();
    const auto revision = std::max(question_.revision, question_.deletion);
    auto count = order_backups(*backups, revision);
    std::size_t next = 0;
    for (bool is_over = backups->empty(); !is_over; count *= 2) {
      found_.deleted = {};
      for (; next < std::min(count, backups->size()); ++next) {
        const auto added = reader_.add_backup((*backups)[next]);
        if (!added) co_return added.error();
        is_over = !*added;
        if (is_over) break;
      }
      co_await find_target();
      is_over = is_over || next == backups->size() || has_match() || has_last_value();
    }
    if (next < backups->size() && !has_last_value() && (revision == 0 || !has_match())) {
      note_(fmt::format(
          "Searched {} of {} backups. --file reads any other one from `etcd-monitor backup list`.",
          next, backups->size()));
    }
    co_return Result<void>{};
  }

  HistoryReader& reader_;
  const KeyHistory& history_;
  DeletionQuestion question_;
  Notes note_;
  FoundDeletions found_;
  std::optional<Error> wrong_;
};

}  // namespace

Task<Result<FoundDeletions>> search_deletions(HistoryReader& reader, DeletionQuestion question,
                                              Notes note) {
  DeletionSearcher searcher(reader, std::move(question), std::move(note));
  co_return co_await searcher.run();
}

}  // namespace etcdmon::recovery
