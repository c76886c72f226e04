// HistoryReader::state_at(): turns a time into a revision, and returns the keys at that revision.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/time_text.hpp"
#include "recovery/history/history_reader.hpp"
#include "recovery/history/timeline_text.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::recovery {

namespace {

constexpr std::chrono::minutes kLongestWait{1};
// After the monitor has closed a segment.
constexpr std::chrono::seconds kStoringTime{15};
constexpr std::chrono::seconds kListInterval{2};

Error not_stored(WallTime time, const StoredInventory::End& end) {
  return {ErrorCode::kOutOfRange,
          fmt::format("the changes up to {} are not stored. The newest stored state is from {}: "
                      "specify r{} for it",
                      exact_time(time), to_rfc3339(end.time), end.revision)};
}

std::string choice_of_revisions(RevisionRange changes) {
  return fmt::format(
      "These keys changed at about that time, and etcd does not record exactly when. A revision "
      "needs no waiting: r{} is the state before these changes, and r{} the one after them. "
      "`ctl history` lists them.",
      changes.first - 1, changes.last);
}

}  // namespace

Result<SharedDatabase> HistoryReader::state_at_revision(std::int64_t revision) const {
  if (!history_->has(revision)) {
    if (timeline() != nullptr) {
      return Error{ErrorCode::kOutOfRange,
                   fmt::format("revision {} is not stored in {}", revision, title_of(*timeline()))};
    }
    return Error{ErrorCode::kOutOfRange,
                 revision > cluster_.revision
                     ? fmt::format("revision {} is a future revision: the cluster is at {}",
                                   revision, cluster_.revision)
                     : fmt::format("revision {} has been compacted: {}", revision,
                                   advice_for_older(revision))};
  }
  const auto has_state = [revision](const KeyHistory::Part& each) {
    return !each.is_partial && each.file->log.revision() >= revision;
  };
  auto state = *std::ranges::find_if(history_->parts, has_state)->file;
  if (revision <= state.log.base().revision()) state.log = {state.log.base(), nullptr, revision};
  return std::make_shared<const DatabaseFile>(std::move(state));
}

// Whether the monitor is about to store the revisions that follow `after`.
bool HistoryReader::can_expect_segment(std::int64_t after) const {
  if (!stored_.segment_interval) return false;
  const auto next = times_.of(after + 1);
  return !next ||
         next->latest + *stored_.segment_interval + kStoringTime > SystemClock{}.now().wall;
}

// The first and the last of the revisions in which the keys have changed; {0, 0}: there is none.
// nullopt: unknown.
Task<std::optional<RevisionRange>> HistoryReader::find_changes_among(RevisionRange revisions,
                                                                     const KeysInQuestion& keys) {
  // The files are listed again for the ID of the cluster.
  if (!cluster_.file) stored_ = {};
  Need present{.kind = Need::Kind::kPresent};
  const auto listed = co_await read(std::move(present));
  if (!listed) co_return std::nullopt;
  const auto& log = listed->history->newest();
  if (log.compact_revision() >= revisions.first) co_return std::nullopt;
  const auto found = co_await keys();
  const auto target = found.value_or(KeyTarget());
  const auto wanted = target.keys();
  RevisionRange changes;
  const auto done = log.visit(wanted.range, [&](const snapshot::KeyEntry& entry) {
    if (entry.revision >= revisions.first && entry.revision <= revisions.last &&
        wanted.has(entry.key))
      changes = {changes.first == 0 ? entry.revision : changes.first, entry.revision};
  });
  co_return done ? std::optional(changes) : std::nullopt;
}

// The revision with the state of `keys` at a time after the newest stored state. 0: that time is
// stored by now.
Task<Result<std::int64_t>> HistoryReader::revision_after_log(WallTime time,
                                                             const KeysInQuestion& keys) {
  const auto begun = std::chrono::steady_clock::now();
  for (bool is_first = true;; is_first = false) {
    // A time may be in any timeline, so the list is not limited to the present one.
    if (!is_first || !stored_.is_listed) {
      if (const auto listed = list_stored(Listing::kRequired); !listed) co_return listed.error();
    }
    if (!stored_.log) {
      co_return Error{
          ErrorCode::kFailedPrecondition,
          "only the monitor's change log knows the times of changes: " + advice_for_older()};
    }
    const auto end = inventory().stored.end;
    if (!end || !backup::is_after_log(time, end->time)) co_return 0;
    if (options_.timeline) co_return not_stored(time, *end);
    const auto now = co_await read_any_key();
    const bool continues = now && now->header().revision() >= end->revision &&
                           (!end->cluster || end->cluster->value == now->header().cluster_id());
    if (!continues) co_return not_stored(time, *end);
    RevisionRange possible{end->revision, now->header().revision()};
    if (possible.first < possible.last && !cluster_.file) monitor_.add_observed_times(times_);
    possible = times_.revisions_at(time, possible);
    if (possible.last == end->revision) co_return end->revision;
    const auto patience =
        std::min<Duration>(stored_.segment_interval.value_or(Duration()), kLongestWait) +
        kStoringTime;
    const bool may_wait =
        can_expect_segment(end->revision) && std::chrono::steady_clock::now() < begun + patience;
    std::optional<RevisionRange> changes;
    const RevisionRange undecided{possible.first + 1, possible.last};
    if (is_first) changes = co_await find_changes_among(undecided, keys);
    if (changes && changes->first == 0) co_return possible.first;
    if (changes) options_.note(choice_of_revisions(*changes));
    if (!may_wait) co_return not_stored(time, *end);
    if (is_first) {
      options_.note(
          "Waiting for the monitor to store the exact times. If it runs on another host, that "
          "takes up to a minute.");
      if (ask_to_store()) continue;
    }
    co_await async::sleep_for(kListInterval);
  }
}

Task<Result<PastState>> HistoryReader::state_at(backup::PointInTime point, KeysInQuestion keys) {
  if (options_.timeline) {
    if (const auto listed = read_files({.kind = Need::Kind::kCoverage}); !listed)
      co_return listed.error();
  }
  if (point.time) {
    const auto revision = co_await revision_after_log(*point.time, keys);
    if (!revision) co_return revision.error();
    if (*revision == 0) co_return stored_.log->state_at(*point.time);
    point.revision = *revision;
  }
  Need need{.kind = Need::Kind::kState, .revisions = {point.revision, point.revision}};
  const auto done = co_await read(std::move(need));
  if (!done) co_return done.error();
  co_return PastState{.file = done->state, .is_before_restore = timeline() != nullptr};
}

}  // namespace etcdmon::recovery
