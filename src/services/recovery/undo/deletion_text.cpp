#include "recovery/undo/deletion_text.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/go_text.hpp"
#include "base/key_argument.hpp"
#include "base/printable_text.hpp"
#include "recovery/undo/undelete_plan.hpp"

namespace etcdmon::recovery {

namespace {

constexpr std::ptrdiff_t kNewestDeletions = 10;
constexpr std::ptrdiff_t kLargestDeletions = 10;
// Smaller deletions matter less than that of a namespace, definition or release.
constexpr std::size_t kManyDeletedKeys = 100;

std::string_view folder_of_deletion(const Deletion& deletion) {
  return deletion.prefix.substr(0, deletion.prefix.rfind('/') + 1);
}

// The argument, and whether it is a prefix.
std::pair<std::string, bool> argument_for(const KeyTarget& target, const Deletion& deletion) {
  if (!target.word.empty()) return {target.word, target.match == KeyTarget::Match::kPrefix};
  if (const auto& cascade = deletion.cascade; cascade && !cascade->is_release) {
    const auto root = target.roots.root_of_names();
    if (root && *root == target.roots.path_of(cascade->key).root) return {cascade->name, false};
  }
  if (deletion.keys == 1) return {std::string(deletion.prefix), false};
  const auto folder = folder_of_deletion(deletion);
  const bool is_one_place = deletion.resources.empty()
                                ? folder.size() > 1
                                : !target.roots.path_of(folder).name_space.empty();
  // Among fewer keys, deletes in several places could be grouped differently.
  if (deletion.time && !is_one_place) return {std::string(), true};
  return {std::string(folder), true};
}

std::string subject_of_deletion(const Deletion& deletion) {
  const auto count = key_count(deletion.keys);
  if (deletion.cascade) return fmt::format("{}, {}", deletion.cascade->name, count);
  if (deletion.keys == 1) return go_quoted(deletion.prefix);
  if (!deletion.name_space.empty())
    return fmt::format("{} in the namespace {}", count, deletion.name_space);
  const auto folder = folder_of_deletion(deletion);
  return fmt::format("{}{}", count, folder.empty() ? "" : " under " + go_quoted(folder));
}

std::string summary_of_deletion(const Deletion& deletion) {
  auto text = deletion.first == deletion.last
                  ? fmt::format("Revision {}", deletion.first)
                  : fmt::format("Revisions {} to {}", deletion.first, deletion.last);
  const auto time = printed_time(deletion);
  text += fmt::format(", {}: {}", time ? time_text(*time) : "time unknown",
                      subject_of_deletion(deletion));
  std::vector<std::string> kinds;
  for (const auto& [resource, count] : deletion.resources)
    kinds.push_back(fmt::format("{}: {}", resource, count));
  if (!kinds.empty() && deletion.keys > 1) text += fmt::format(" ({})", fmt::join(kinds, ", "));
  if (deletion.missing < deletion.keys)
    text += fmt::format("; {} created again since", key_count(deletion.keys - deletion.missing));
  if (deletion.cut_at != 0)
    text += fmt::format("; maybe more, since revision {} is compacted", deletion.cut_at);
  return printable_line(text);
}

}  // namespace

std::optional<ChangeTime> printed_time(const Deletion& deletion) {
  const auto& time = deletion.time;
  // A whole second is a deletionTimestamp, which is already rounded down.
  if (!time || time->earliest != time->latest ||
      time->latest == std::chrono::floor<std::chrono::seconds>(time->latest))
    return time;
  const auto before = time->latest - std::chrono::microseconds(1);
  return ChangeTime{before, before};
}

std::string undelete_command(const PrintedCommands& commands, const KeyTarget& target,
                             const Deletion& deletion) {
  const auto [word, is_prefix] = argument_for(target, deletion);
  auto options = fmt::format("--deletion={}", deletion.first);
  if (is_prefix && !word.empty() && !word.ends_with('/')) options += " --prefix";
  options += commands.history_flag + commands.source_flags + commands.cluster_flag;
  if (word.empty()) return fmt::format("{} undelete {}", commands.ctl, options);
  return fmt::format("{} undelete {} {}", commands.ctl, key_argument(word), options);
}

std::vector<std::string> describe_deletions(const PrintedCommands& commands,
                                            const KeyTarget& target,
                                            std::vector<const Deletion*> deletions) {
  const auto hidden = std::ssize(deletions) - kNewestDeletions - kLargestDeletions;
  if (hidden > 0) {
    std::ranges::stable_sort(
        deletions.begin(), deletions.end() - kNewestDeletions, {}, [](const Deletion* each) {
          return std::pair(
              each->missing > 0 && (each->cascade || each->missing >= kManyDeletedKeys),
              each->missing);
        });
    deletions.erase(deletions.begin(), deletions.begin() + hidden);
    std::ranges::sort(deletions, {}, &Deletion::first);
  }
  std::vector<std::string> lines;
  for (const auto* const each : deletions) {
    lines.push_back(summary_of_deletion(*each));
    lines.push_back("  " + undelete_command(commands, target, *each));
  }
  if (hidden > 0) {
    lines.push_back(fmt::format(
        "Not shown: older, smaller deletions ({}). `ctl deletions -w json` lists all.", hidden));
  }
  return lines;
}

std::vector<std::string> describe_overwrites(const KeyHistory& history,
                                             const DeletedKeys& deleted) {
  if (deleted.overwritten.empty()) return {};
  std::vector<std::string> lines{"These commands print the most recently overwritten values:"};
  for (const auto& each : deleted.overwritten)
    lines.push_back("  " + DifferentKey::of(each.second, history).command);
  return lines;
}

}  // namespace etcdmon::recovery
