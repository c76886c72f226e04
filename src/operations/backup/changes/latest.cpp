#include "backup/changes/latest.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/restore_choice.hpp"
#include "backup/restore_plan.hpp"
#include "base/units.hpp"

namespace etcdmon::backup {

namespace {

// How far the changes after a backup can be used.
struct LaterState {
  std::int64_t revision = 0;
  WallTime time{};
  std::optional<MassDeletion> deletion{};
  std::optional<Error> trouble{};

  /// Otherwise the state before it would only lose later writes.
  bool lacks_deleted_keys() const { return deletion && !deletion->is_undone(); }
  bool is_damaged() const { return trouble && is_fault_of_file(*trouble); }
};

bool begins_or_continues(const Stretch& stretch, const std::string& backup) {
  return std::ranges::count(stretch.backups, backup, &BackupRecord::name) > 0;
}

const Stretch* stretch_with(const Coverage& coverage, const std::string& backup) {
  const auto& all = coverage.stretches;
  const auto found = std::find_if(all.rbegin(), all.rend(), [&backup](const Stretch& each) {
    return begins_or_continues(each, backup);
  });
  return found == all.rend() ? nullptr : &*found;
}

// A snapshot has no cluster ID, but a restore gives the members new IDs too.
bool shares_a_member(const BackupRecord& one, const BackupRecord& other) {
  return std::ranges::any_of(one.members, [&other](const model::MemberEntry& member) {
    return !member.id.none() &&
           std::ranges::count(other.members, member.id, &model::MemberEntry::id) > 0;
  });
}

// Retention deletes only the oldest segments of a chain, so a hole in it is a loss.
std::optional<Error> hole_after(const Coverage& coverage, const Stretch& stretch) {
  const auto* const next = &stretch + 1;
  if (&stretch != coverage.newest() || !coverage.open_gap || next->chain != stretch.chain)
    return std::nullopt;
  return Error{ErrorCode::kDataLoss, coverage.open_gap->why};
}

LaterState read_later_state(const Coverage& coverage, const Stretch& stretch, HistoryFiles& files,
                            const BackupRecord& source) {
  const auto& from = source.revision < stretch.first - 1 ? stretch.backups.front() : source;
  LaterState intact{.revision = from.revision, .time = from.taken_at};
  KeyBalance balance;
  const auto add = [&](const SegmentPart& part, const snapshot::Segment& segment) -> Result<Next> {
    balance.add(segment, part.first, part.last);
    intact = {.revision = part.last, .time = part.segment.name.until};
    return Next::kContinue;
  };
  const auto faults = walk_segments(
      files, parts_of(stretch, from.revision + 1, stretch.last),
      {.order = Walk::Order::kOldestFirst, .after_fault = Walk::AfterFault::kStop}, add);
  LaterState later{.revision = stretch.last, .time = stretch.until};
  later.trouble = faults ? hole_after(coverage, stretch) : faults.error();
  if (faults && !faults->empty()) {
    later = intact;
    later.trouble = faults->front().error;
  }
  later.deletion = balance.estimate(from.keys - from.transient_keys);
  if (!later.deletion || !begins_or_continues(stretch, from.name)) return later;
  // Without the backup, the user is rather asked once too often.
  const auto file = files.open(from);
  const auto log = file ? snapshot::KeyLog::read(file->bytes) : file.error();
  if (log) later.deletion = balance.find(*log).value_or(later.deletion);
  return later;
}

std::string revisions_text(std::int64_t count, std::string_view adjective) {
  return fmt::format("{} {} revision{}", human_number(static_cast<double>(count)), adjective,
                     count == 1 ? "" : "s");
}

// A command for each state that is newer than `source`.
std::vector<std::string> describe_choices(const Coverage& coverage, const Stretch& stretch,
                                          const LaterState& later, const BackupRecord& source,
                                          const Wording& wording) {
  const bool is_stored = begins_or_continues(stretch, source.name);
  const auto command_for = [&](std::int64_t revision) {
    return fmt::format("  {} {}", wording.command, revision_arguments(stretch, revision));
  };
  std::vector<std::string> lines;
  if (later.is_damaged()) {
    lines.push_back(fmt::format("The change log cannot be used after revision {}: {}.",
                                later.revision, later.trouble->message));
  }
  if (later.revision <= source.revision) return lines;
  lines.push_back(fmt::format("The change log has {}, up to {}.",
                              revisions_text(later.revision - source.revision, "more"),
                              wording.format_time(later.time)));
  if (later.lacks_deleted_keys()) {
    lines.back() +=
        fmt::format(" They include {}.", describe(*later.deletion, wording.format_time));
    lines.emplace_back("To restore the state just before that deletion:");
    lines.push_back(command_for(later.deletion->intact_revision));
    lines.emplace_back("To restore the latest state, without the deleted keys:");
  } else if (later.trouble && !later.is_damaged()) {
    lines.back() += fmt::format(" It is unknown whether they include a mass deletion: {}.",
                                later.trouble->message);
    lines.emplace_back("To restore them too (that plan reports any mass deletion):");
  } else {
    lines.back() += " To restore them too:";
  }
  // `latest` would ask again, or would compare other sources than the one that was given.
  const bool needs_revision = later.lacks_deleted_keys() || later.is_damaged() || !is_stored;
  const auto base = &stretch == coverage.newest() ? "" : " " + shell_word(source.name);
  lines.push_back(needs_revision ? command_for(later.revision)
                                 : fmt::format("  {}{} --at=latest", wording.command, base));
  return lines;
}

// The log is off, has stalled, or does not reach `newest` for another reason.
Result<LatestState> backup_as_latest(const BackupRecord& newest, const BackupRecord& usual,
                                     const Stretch* stretch, const Wording& wording) {
  if (newest.reason != Reason::kMassDeletion || newest.name == usual.name)
    return LatestState{.revision = newest.revision, .backup = newest.name, .is_backup = true};
  return Error{
      ErrorCode::kFailedPrecondition,
      fmt::format("the newest backup was taken after a mass deletion. Choose a state.\n"
                  "To restore the last one that is stored before that backup:\n"
                  "  {0} {1} --at=latest\n"
                  "To restore the latest state, without the deleted keys:\n  {0} {2}",
                  wording.command,
                  shell_word(stretch == nullptr ? usual.name : stretch->backups.back().name),
                  shell_word(newest.name))};
}

// A rollback brings back the old data with its cluster ID. Returns the revision at which the log
// saw that ID again, up to `time`; 0: it did not.
std::int64_t revision_of_return(const Coverage& coverage, const Timeline& timeline, WallTime time) {
  const auto& last = timeline.chains.back();
  bool was_replaced = false;
  for (const auto& each : coverage.stretches) {
    if (each.chain.number <= last.number || each.chain.began > time) continue;
    if (each.chain.cluster == last.cluster) return was_replaced ? each.first : 0;
    was_replaced = true;
  }
  return 0;
}

// Whether a later restore, up to `time`, has returned to the last state of the timeline.
bool was_restored_again(const Coverage& coverage, const Timeline& timeline, WallTime time) {
  return std::ranges::any_of(coverage.stretches, [&](const Stretch& each) {
    return each.chain.number > timeline.chains.back().number && each.chain.began <= time &&
           each.chain.cause == ChainCause::kRestored && each.first == timeline.last_revision;
  });
}

// `usual`: the choice of choose_for_restore() for `backup`.
Result<LatestState> find_end(const Catalogue& catalogue, HistoryFiles& files,
                             const std::string& backup, const BackupRecord& usual,
                             const Wording& wording) {
  const auto& coverage = catalogue.coverage();
  const auto& backups = catalogue.files().backups;
  const auto& newest =
      backup.empty() ? *std::ranges::find(backups, false, &BackupRecord::is_bad) : usual;
  const auto* stretch = stretch_with(coverage, newest.name);
  if (stretch == nullptr) {
    // A lagging member may have sent that backup.
    stretch = backup.empty() ? coverage.newest() : nullptr;
    if (stretch == nullptr || stretch->until < newest.taken_at)
      return backup_as_latest(newest, usual, stretch, wording);
  }
  const auto& from = begins_or_continues(*stretch, usual.name) ? usual : stretch->backups.front();
  // The deletion is in the gap before the stretch.
  if (from.reason == Reason::kMassDeletion && from.name != usual.name)
    return backup_as_latest(from, usual, stretch_with(coverage, usual.name), wording);
  const auto later = read_later_state(coverage, *stretch, files, from);
  if (later.trouble && !later.is_damaged()) return *later.trouble;
  if (later.trouble || later.lacks_deleted_keys()) {
    auto lines = describe_choices(coverage, *stretch, later, from, wording);
    if (later.revision <= from.revision)
      lines.push_back(fmt::format("To restore the backup before that:\n  {} {}", wording.command,
                                  shell_word(from.name)));
    return Error{later.trouble ? ErrorCode::kDataLoss : ErrorCode::kFailedPrecondition,
                 fmt::format("--at=latest needs your choice.\n{}", fmt::join(lines, "\n"))};
  }
  LatestState latest{.revision = stretch->last, .backup = backup};
  if (from.revision == stretch->last) latest = {from.revision, from.name, true};
  if (stretch == coverage.newest() && coverage.open_gap) {
    latest.notes.push_back(fmt::format(
        "The change log has later changes, but they do not continue any backup, because {}.",
        coverage.open_gap->why));
  }
  return latest;
}

}  // namespace

Result<LatestState> find_latest(const Catalogue& catalogue, HistoryFiles& files,
                                const std::string& backup, const Wording& wording) {
  if (const auto one = catalogue.require_one_cluster(); !one) return one.error();
  const auto offer_for = [&](const BackupRecord& record) {
    const auto* const stretch = stretch_with(catalogue.coverage(), record.name);
    return RestoreOffer{fmt::format("{} {} --at=latest", wording.command, shell_word(record.name)),
                        stretch != nullptr ? stretch->last : record.revision};
  };
  ETCDMON_TRY(const auto choice, choose_for_restore(catalogue.files().backups, backup, offer_for));
  ETCDMON_TRY(auto latest, find_end(catalogue, files, backup, choice.backup, wording));
  // With a change log, find_rolled_back_changes() names the state before a restore.
  if (!choice.note_on_loss.empty() && catalogue.earlier_timelines().empty())
    latest.notes.push_back(choice.note_on_loss);
  return latest;
}

LaterChanges find_rolled_back_changes(const Catalogue& catalogue, WallTime time,
                                      const Wording& wording) {
  constexpr std::size_t kMostNamed = 3;
  auto timelines = catalogue.earlier_timelines();
  const auto returned_at = [&](const Timeline& each) {
    return revision_of_return(catalogue.coverage(), each, time);
  };
  std::erase_if(timelines, [&](const Timeline& each) {
    return !is_after_log(time, each.until) || returned_at(each) == each.last_revision;
  });
  timelines.resize(std::min(timelines.size(), kMostNamed));
  LaterChanges changes;
  for (const auto& each : timelines) {
    const auto end =
        fmt::format("up to revision {} at {}", each.last_revision, wording.format_time(each.until));
    const bool has_gone_back = each.next_revision != 0 && each.next_revision < each.last_revision &&
                               returned_at(each) < each.last_revision &&
                               !was_restored_again(catalogue.coverage(), each, time);
    if (has_gone_back && changes.left_out.empty())
      changes.left_out = fmt::format("This leaves out data that a restore rolled back, {}.", end);
    changes.offer.push_back(
        has_gone_back
            ? fmt::format("An earlier restore went back to older data. The newer data is still "
                          "stored, {}. To get that state instead:",
                          end)
            : fmt::format("The data from before an earlier restore is stored too, {}. If that "
                          "restore left out changes that you need, get that state instead:",
                          end));
    changes.offer.push_back(fmt::format("  {} {} --rev={}", wording.next_command,
                                        shell_word(each.last_backup), each.last_revision));
  }
  return changes;
}

LaterChanges find_unstored_changes(const Stall& stall, std::int64_t revision,
                                   std::int64_t reached) {
  const auto& unstored = stall.unstored_revision;
  if (unstored && *unstored <= revision) {
    if (reached <= revision) return {};
    return {.offer = {fmt::format("The change log has stalled: {}.", stall.why)}};
  }
  return {.left_out = unstored ? fmt::format("The change log has stalled, so this leaves out the "
                                             "changes up to revision {}.",
                                             *unstored)
                               : "The change log has stalled, so this may leave out newer changes.",
          .offer = {fmt::format("The monitor has not stored its newest changes: {}.", stall.why),
                    "To include them, fix that, let the monitor store them, and run this command "
                    "again."}};
}

std::optional<MassDeletion> find_deletion_before(const Coverage& coverage, const Stretch& stretch,
                                                 HistoryFiles& files, const BackupRecord& backup) {
  const auto usual = std::find_if(
      stretch.backups.rbegin(), stretch.backups.rend(), [&backup](const BackupRecord& each) {
        return each.revision < backup.revision && each.reason != Reason::kMassDeletion;
      });
  if (usual == stretch.backups.rend()) return std::nullopt;
  auto deletion = read_later_state(coverage, stretch, files, *usual).deletion;
  return deletion && deletion->intact_revision < backup.revision ? deletion : std::nullopt;
}

LaterChanges find_later_changes(const Catalogue& catalogue, HistoryFiles& files,
                                const BackupRecord& source, const Wording& wording) {
  const auto& coverage = catalogue.coverage();
  const auto* stretch = stretch_with(coverage, source.name);
  const auto* const newest = coverage.newest();
  if (stretch == nullptr && newest != nullptr && newest->last > source.revision &&
      shares_a_member(source, newest->backups.back()))
    stretch = newest;
  if (stretch == nullptr) return {};
  const auto later = read_later_state(coverage, *stretch, files, source);
  LaterChanges changes{.offer = describe_choices(coverage, *stretch, later, source, wording)};
  if (later.revision <= source.revision) return changes;
  changes.left_out = fmt::format("This leaves out {} that the change log has, up to {}.",
                                 revisions_text(later.revision - source.revision, "newer"),
                                 wording.format_time(later.time));
  return changes;
}

}  // namespace etcdmon::backup
