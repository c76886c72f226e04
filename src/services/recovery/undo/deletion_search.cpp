#include "recovery/undo/deletion_search.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::recovery {

namespace {

/// Looks for the deletions after each read, and tells the plan what it has found.
class DeletionSearcher {
 public:
  DeletionSearcher(HistoryReader& reader, DeletionNeed question, ResolveTarget resolve)
      : reader_(reader), question_(std::move(question)), resolve_(std::move(resolve)) {}

  Task<Result<FoundDeletions>> run() {
    Need need{.kind = Need::Kind::kDeletions, .deletions = question_};
    HistoryReader::Examine after_read = std::bind_front(&DeletionSearcher::examine, this);
    const auto read = co_await reader_.read(std::move(need), std::move(after_read));
    if (!read) co_return read.error();
    if (read->history != found_.searched) co_await find_target();
    if (has_skipped_backups(reader_.inventory(), question_, last_backups_)) {
      reader_.options().note(fmt::format(
          "Searched {} of {} backups. --file reads any other one from `etcd-monitor backup list`.",
          searched_backups_, searched_backups_ + last_backups_.postponed.size()));
    }
    if (wrong_) co_return *std::move(wrong_);
    co_return std::move(found_);
  }

 private:
  Task<Result<void>> examine(const Read& done, Need& need) {
    const bool is_of_log =
        done.source == Read::Source::kChangeLog || done.source == Read::Source::kTimes;
    // The end of the log narrows the times, by which deletions are grouped.
    if (is_of_log || reader_.history() != found_.searched) co_await find_target();
    Result<void> timed;
    if (is_of_log) {
      found_.searched_since = done.since;
      const auto known = reader_.times().logged();
      timed = read_times_of_deletes(question_.deletion != 0 ? done.revisions : kAllRevisions);
      if (timed && reader_.times().logged() > known) co_await find_target();
    }
    if (done.source == Read::Source::kBackups) {
      searched_backups_ += done.backups.size();
      last_backups_ = done;
    }
    need.deletions.found = question_.found = findings();
    co_return timed;
  }

  Task<> find_target() {
    found_.deleted = {};
    found_.searched = reader_.history();
    auto named = co_await resolve_(*found_.searched);
    wrong_.reset();
    const auto found = named ? find_deletions(*std::move(named)) : named.error();
    if (!found) wrong_ = found.error();
  }

  Result<void> find_deletions(KeyTarget target) {
    found_.target = std::move(target);
    if (question_.revision != 0) return {};
    ETCDMON_TRY(found_.deleted,
                DeletedKeys::find(*found_.searched, found_.target, reader_.times()));
    return {};
  }

  // The cluster has these changes itself, but not their times.
  Result<void> read_times_of_deletes(RevisionRange range) {
    std::set<std::int64_t> revisions;
    for (const auto& key : found_.deleted.keys) {
      if (key.deletion != Candidate::kNoDeletion && key.began >= range.first &&
          key.began <= range.last && !reader_.times().is_logged(key.began))
        revisions.insert(key.began);
    }
    return reader_.read_times(std::vector(revisions.begin(), revisions.end()));
  }

  // Null: there is none.
  const Deletion* newest_match() const {
    if (question_.deletion != 0) {
      const auto found = found_.deleted.at(question_.deletion);
      return found.empty() ? nullptr : found.front();
    }
    const auto choices = found_.deleted.choices(found_.target.parent);
    return choices.empty() ? nullptr : choices.back();
  }

  // Only one key, a namespace or a definition has a last deletion that replaces all earlier ones.
  std::int64_t needed_from(const Deletion& match) const {
    const auto& parent = found_.target.parent;
    if (question_.is_list() || found_.target.match == KeyTarget::Match::kPrefix) return 0;
    const auto& all = found_.deleted.deletions;
    const auto oldest = std::ranges::find_if(
        all, [&parent](const Deletion& each) { return parent.empty() || each.is_of(parent); });
    return oldest == all.end() || match.first < oldest->first ? 0 : oldest->first;
  }

  DeletionFindings findings() const {
    using Arguments = DeletionFindings::Arguments;
    if (wrong_) {
      return {wrong_->code == ErrorCode::kInvalidArgument ? Arguments::kInvalid
                                                          : Arguments::kUnknown};
    }
    const auto& target = found_.target;
    DeletionFindings found{.has_obstacle = found_.deleted.obstacle.has_value(),
                           .is_one_key = target.match == KeyTarget::Match::kKey,
                           .has_vanished_keys = !found_.deleted.vanished.empty()};
    // Kubernetes objects are restored with their owners, namespaces and definitions.
    if (target.parent.empty() && target.word.starts_with('/') &&
        !target.roots.may_have_objects_under(target.word))
      found.keys = etcd::KeyRange::prefix(target.word);
    if (const auto* const match = newest_match()) {
      found.match = DeletionFindings::Match{
          .first = match->first,
          .last = match->last,
          .ended_by = std::max(match->last, match->cascade ? match->cascade->ended_by : 0),
          .is_cascade = match->cascade.has_value(),
          .is_of_target = match->is_of(target.parent)};
      found.needed_from = needed_from(*match);
      found.is_cut = std::ranges::any_of(found_.deleted.deletions, [&](const Deletion& each) {
        const bool may_be_undone = question_.deletion == 0 && each.missing > 0 &&
                                   each.last > found_.searched->newest().compact_revision();
        return each.cut_at != 0 && (&each == match || may_be_undone);
      });
    }
    return found;
  }

  HistoryReader& reader_;
  DeletionNeed question_;
  ResolveTarget resolve_;
  FoundDeletions found_;
  std::optional<Error> wrong_;
  std::size_t searched_backups_ = 0;
  Read last_backups_;
};

}  // namespace

Task<Result<FoundDeletions>> search_deletions(HistoryReader& reader, DeletionNeed question,
                                              ResolveTarget resolve) {
  DeletionSearcher searcher(reader, std::move(question), std::move(resolve));
  co_return co_await searcher.run();
}

}  // namespace etcdmon::recovery
