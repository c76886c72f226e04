#include "backup/restore/snapshot_search.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include <fmt/format.h>

#include "backup/data_loss.hpp"
#include "backup/restore_plan.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::backup {

namespace {

using Snapshots = std::vector<const RestoreSource*>;

// Some seconds of reading. Larger databases are still compared with one other snapshot.
constexpr std::uint64_t kComparedBytes = 1'000'000'000;
constexpr int kComparedSnapshots = 2;
constexpr std::size_t kNamedFiles = 5;

const BackupRecord& data_of(const RestoreSource& file) {
  return file.contents.record;
}

std::int64_t revision_in(const RestoreSource* file) {
  return data_of(*file).revision;
}

bool was_never_written(const RestoreSource* file) {
  return revision_in(file) <= 1;
}

std::string file_with_contents(const RestoreSource& file) {
  return printable_line(
      fmt::format("{} ({} keys, revision {})", file.file, data_of(file).keys, revision_in(&file)));
}

std::string command_to_restore(const RestoreSource& file) {
  return printable_line(fmt::format("`backup restore-plan {}`", shell_word(file.file)));
}

// `fuller` has a higher revision or far more keys than `usual`, which would be chosen otherwise.
Error conflict_between(const RestoreSource& fuller, const RestoreSource& usual) {
  const auto* const reason =
      are_different_clusters(data_of(fuller).members, data_of(usual).members)
          ? "They have different members, so the cluster was restored or replaced, or one of them "
            "is from another cluster"
      : revision_in(&fuller) > revision_in(&usual)
          ? "The second was written later, so either it is a copy of an old snapshot, or the "
            "cluster's revision went back"
          : "The cluster seems to have lost keys between them";
  return {
      ErrorCode::kFailedPrecondition,
      fmt::format("cannot choose between {} and {}. {}. Specify the one to restore:\n  {}\n  {}",
                  file_with_contents(fuller), file_with_contents(usual), reason,
                  command_to_restore(fuller), command_to_restore(usual))};
}

// `snapshots`: at least one, the most recently written first.
Result<const RestoreSource*> with_newest_data(Snapshots snapshots, const CurrentMembers& current,
                                              const SnapshotSearch::Continues& continues) {
  if (!std::ranges::all_of(snapshots, was_never_written))
    std::erase_if(snapshots, was_never_written);
  const auto own = std::ranges::find_if(snapshots, [&current](const RestoreSource* file) {
    return !are_different_clusters(data_of(*file).members, current.members);
  });
  const auto* const last_written = own == snapshots.end() ? snapshots.front() : *own;
  auto of_cluster = snapshots;
  std::erase_if(of_cluster, [last_written](const RestoreSource* file) {
    return are_different_clusters(data_of(*file).members, data_of(*last_written).members);
  });
  // A restore can keep the member ids, so a higher revision may belong to an abandoned history.
  const auto highest = std::ranges::max_element(of_cluster, {}, revision_in);
  const auto& best = **highest;
  const bool went_back = current.revision > 1 && current.revision < revision_in(&best);
  for (auto later = of_cluster.begin(); later != highest; ++later)
    if (went_back || !continues(best, **later)) return conflict_between(best, **later);
  for (const auto* const other : snapshots)
    if (lacks_data_of(data_of(best), data_of(*other))) return conflict_between(*other, best);
  return &best;
}

std::string why_passed_over(const RestoreSource& file, const BackupRecord& chosen) {
  const auto& data = data_of(file);
  if (was_never_written(&file)) return "it is from an empty etcd";
  const bool is_foreign = are_different_clusters(data.members, chosen.members);
  if (file.contents.has_checksum)
    return is_foreign ? "it is from a cluster with different members" : "its data is not newer";
  if (data.revision <= chosen.revision) return "it has no checksum, and no higher revision";
  return fmt::format("it has a higher revision{}, but no checksum. To restore it, run {}",
                     is_foreign ? " and different members" : "", command_to_restore(file));
}

// Older snapshots of the same cluster are only counted.
std::vector<std::string> passed_over(const std::vector<RestoreSource>& files,
                                     const RestoreSource& chosen) {
  const auto& data = data_of(chosen);
  Snapshots notable;
  for (const auto& file : files) {
    if (&file < &chosen || revision_in(&file) > data.revision ||
        are_different_clusters(data_of(file).members, data.members))
      notable.push_back(&file);
  }
  std::ranges::stable_sort(notable, std::greater{}, revision_in);
  notable.resize(std::min(notable.size(), kNamedFiles));
  std::vector<std::string> notes;
  for (const auto* const file : notable) {
    notes.push_back(fmt::format("{} was not chosen: {}.", file_with_contents(*file),
                                why_passed_over(*file, data)));
  }
  if (const auto others = files.size() - notable.size() - 1; others > 0) {
    notes.push_back(fmt::format("{} other {} compared and not chosen.", others,
                                others == 1 ? "file was" : "files were"));
  }
  return notes;
}

}  // namespace

SnapshotSearch::SnapshotSearch(std::string directory, std::string trouble)
    : directory_(std::move(directory)), trouble_(std::move(trouble)) {}

Result<void> SnapshotSearch::add(const DirectoryFile& file, bool is_valid,
                                 Result<RestoreSource> source) {
  if (source && source->contents.is_doubtful()) {
    faults_.push_back({file.changed, printable_line(fmt::format(
                                         "{} is {}. To restore it anyway, run {}", source->file,
                                         to_string(doubtful()), command_to_restore(*source)))});
    return {};
  }
  if (source) {
    // A backup of this program knows its time.
    auto& time = source->contents.record.taken_at;
    if (time == WallTime()) time = file.changed;
    files_.push_back(*std::move(source));
    return {};
  }
  const auto& error = source.error();
  // The file is not a database.
  if (!is_valid && error.code == ErrorCode::kInvalidArgument) return {};
  const bool has_snapshot = std::ranges::any_of(files_, [](const RestoreSource& each) {
    return each.contents.has_checksum && !was_never_written(&each);
  });
  // The file is intact, and only this machine lacks the room: an older one would lose more data.
  if (is_valid && !is_damage(error) && !has_snapshot) return error;
  faults_.push_back({file.changed, printable_line(error.message)});
  return {};
}

bool SnapshotSearch::has_read_enough() const {
  std::uint64_t bytes = 0;
  int snapshots = 0;
  for (const auto& file : files_) {
    if (!file.contents.has_checksum) continue;
    bytes += data_of(file).bytes;
    ++snapshots;
  }
  return snapshots >= kComparedSnapshots && bytes >= kComparedBytes;
}

Result<RestoreSource> SnapshotSearch::choose(const CurrentMembers& current,
                                             const Continues& continues) const {
  Snapshots snapshots;
  for (const auto& file : files_)
    if (file.contents.has_checksum) snapshots.push_back(&file);
  if (snapshots.empty()) return no_snapshot();
  ETCDMON_TRY(const auto best, with_newest_data(std::move(snapshots), current, continues));
  auto chosen = *best;
  chosen.notes = passed_over(files_, *best);
  if (are_different_clusters(data_of(chosen).members, current.members)) {
    chosen.notes.emplace_back(
        "None of the snapshot's member ids is in the cluster. It is from before the cluster was "
        "restored or replaced, or from another cluster.");
  }
  for (auto& note : notes_since(data_of(chosen).taken_at)) chosen.notes.push_back(std::move(note));
  return chosen;
}

std::vector<std::string> SnapshotSearch::notes_for(const BackupRecord& stored) const {
  const RestoreSource* highest = nullptr;
  for (const auto& file : files_) {
    const auto to_exceed = highest == nullptr ? stored.revision : revision_in(highest);
    if (revision_in(&file) > to_exceed &&
        !are_different_clusters(data_of(file).members, stored.members))
      highest = &file;
  }
  auto notes = notes_since(stored.taken_at);
  if (highest == nullptr) return notes;
  notes.insert(
      notes.begin(),
      fmt::format("{} has a higher revision, but {}. To restore it, run {}.",
                  file_with_contents(*highest),
                  highest->contents.has_checksum ? "the monitor's own backups take precedence"
                                                 : "no checksum",
                  command_to_restore(*highest)));
  return notes;
}

std::vector<std::string> SnapshotSearch::notes_since(WallTime time) const {
  std::vector<std::string> notes;
  for (const auto& [changed, why] : faults_)
    if (changed >= time) notes.push_back(fmt::format("A newer file cannot be used: {}.", why));
  if (unread_ > 0) {
    notes.push_back(fmt::format("To save time, {} of the files in {} {} not read.", unread_,
                                directory_, unread_ == 1 ? "was" : "were"));
  }
  if (!trouble_.empty()) notes.push_back(trouble_);
  return notes;
}

Error SnapshotSearch::no_snapshot() const {
  auto text = trouble_.empty() ? directory_ + " contains no usable snapshot" : trouble_;
  for (const auto& fault : faults_) text += "\n- " + fault.why;
  Snapshots databases;
  for (const auto& file : files_) databases.push_back(&file);
  std::ranges::stable_sort(databases, std::greater{}, revision_in);
  databases.resize(std::min(databases.size(), kNamedFiles));
  for (const auto* const file : databases) {
    text += fmt::format("\n- {} has no checksum. To restore it anyway, run {}",
                        file_with_contents(*file), command_to_restore(*file));
  }
  return {files_.empty() ? ErrorCode::kNotFound : ErrorCode::kFailedPrecondition, std::move(text)};
}

}  // namespace etcdmon::backup
