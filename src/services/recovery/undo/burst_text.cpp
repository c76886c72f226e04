#include "recovery/undo/burst_text.hpp"

#include <algorithm>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/go_text.hpp"
#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "recovery/undo/undelete_plan.hpp"

namespace etcdmon::recovery {

namespace {

constexpr std::ptrdiff_t kNewestBursts = 10;
constexpr std::ptrdiff_t kLargestBursts = 10;

std::string summary_of_burst(const Burst& burst) {
  auto text = burst.first == burst.last
                  ? fmt::format("Revision {}", burst.first)
                  : fmt::format("Revisions {} to {}", burst.first, burst.last);
  text += ", " + (burst.began ? time_text(*burst.began) : "time unknown");
  if (burst.began && burst.ended) {
    const auto lasted = burst.ended->earliest - burst.began->latest;
    if (lasted >= std::chrono::seconds(1)) text += ", for " + human_duration(lasted);
  }
  std::vector<std::string> counts;
  for (const auto& [count, what] :
       {std::pair(burst.overwritten, "overwritten"), std::pair(burst.deleted, "deleted"),
        std::pair(burst.created, "created")}) {
    if (count > 0) counts.push_back(fmt::format("{} {}", key_count(count), what));
  }
  text += fmt::format(": {}", fmt::join(counts, ", "));
  std::vector<std::string> kinds;
  for (const auto& [resource, count] : burst.resources)
    kinds.push_back(fmt::format("{}: {}", resource, count));
  if (!kinds.empty() && burst.keys() > 1) text += fmt::format(" ({})", fmt::join(kinds, ", "));
  return printable_line(text);
}

std::string list_of_keys(std::span<const std::string> first, std::size_t count) {
  std::vector<std::string> keys;
  for (const auto& key : first) keys.push_back(go_quoted(key));
  const auto more = count - keys.size();
  return fmt::format("{}{}", fmt::join(keys, ", "),
                     more > 0 ? fmt::format(" and {} more", more) : "");
}

}  // namespace

std::vector<std::string> undo_commands(const PrintedCommands& commands, const KeyTarget& target,
                                       const Burst& burst) {
  std::vector<std::string> found;
  // With the user's own name, a namespace or definition returns with all its objects.
  if (burst.object_deletion != 0) {
    const auto which = burst.is_gap ? fmt::format("--rev={}", burst.first - 1)
                                    : fmt::format("--deletion={}", burst.object_deletion);
    found.push_back(fmt::format("{} undelete {}{}{}{} {}", commands.ctl, which,
                                commands.history_flag, commands.source_flags, commands.cluster_flag,
                                target.argument()));
  }
  const bool only_deletes = burst.created == burst.keys();
  if (burst.has_revertible_keys && !(only_deletes && !commands.history_flag.empty())) {
    // `revert` has no --file.
    const auto& flags = commands.source_flags;
    found.push_back(fmt::format(
        "{} revert --from=r{} --to=r{}{}{}{}{} {}", commands.ctl, burst.first, burst.last,
        commands.history_flag, burst.has_new_plain_keys ? " --delete-newer" : "",
        flags.starts_with(" --file=") ? "" : flags, commands.cluster_flag, burst.scope.argument()));
  }
  return found;
}

std::vector<std::string> describe_bursts(const PrintedCommands& commands, const KeyTarget& target,
                                         const std::vector<Burst>& bursts) {
  std::vector<const Burst*> shown;
  for (const auto& each : bursts) shown.push_back(&each);
  const auto hidden = std::ssize(shown) - kNewestBursts - kLargestBursts;
  if (hidden > 0) {
    // An accident destroys values, so creations count least.
    std::ranges::stable_sort(shown.begin() + kNewestBursts, shown.end(), std::greater(),
                             [](const Burst* each) {
                               return std::pair(each->overwritten + each->deleted, each->created);
                             });
    shown.erase(shown.end() - hidden, shown.end());
    std::ranges::sort(shown);
  }
  std::vector<std::string> lines;
  for (const auto* const each : shown) {
    lines.push_back(summary_of_burst(*each));
    lines.push_back("  " + list_of_keys(each->first_keys, each->keys()));
    if (each->is_gap) {
      lines.emplace_back(
          "  This is the result of a gap in the history, so these changes may be unrelated. Check "
          "each key in the plan.");
    } else if (each->placement == Placement::kUncertain) {
      lines.emplace_back(
          "  The exact times are unknown, so these changes may be unrelated, or outside the "
          "period. "
          "Check each key in the plan.");
    } else if (each->first < each->last && each->began &&
               each->began->latest - each->began->earliest > kMaxPauseInAccident * 2) {
      lines.emplace_back(
          "  Their exact times are unknown, so these changes may be unrelated. Check each key in "
          "the plan.");
    }
    if (each->is_cut_by_period)
      lines.emplace_back("  The burst continues outside the period. That part is not included.");
    const auto undo = undo_commands(commands, target, *each);
    for (const auto& command : undo) lines.push_back("  " + command);
    if (!undo.empty() || !commands.history_flag.empty()) continue;
    lines.emplace_back(each->created > 0
                           ? "  Nothing to restore. `kubectl delete` removes new objects."
                           : "  Nothing to restore, since these keys did not exist before.");
  }
  if (hidden > 0) {
    lines.push_back(fmt::format(
        "Not shown: smaller bursts ({}). Specify a longer prefix or --from and --to, or list all "
        "with -w json.",
        hidden));
  }
  return lines;
}

std::string undelete_removed_command(const PrintedCommands& commands, const KeyTarget& target) {
  return fmt::format("{} undelete{}{}{} {}", commands.ctl, commands.history_flag,
                     commands.source_flags, commands.cluster_flag, target.argument());
}

std::vector<std::string> describe_removed(const PrintedCommands& commands, const KeyTarget& target,
                                          const std::vector<std::string>& keys) {
  constexpr std::size_t kNamedKeys = 3;
  return {
      fmt::format("The restore removed {}", key_count(keys.size())),
      "  " + list_of_keys(std::span(keys).first(std::min(keys.size(), kNamedKeys)), keys.size()),
      "  " + undelete_removed_command(commands, target)};
}

std::string describe_cut(const Burst& burst, std::string_view flag, std::string_view remedy) {
  return fmt::format(
      "Warning: {} cuts through a burst of changes, so a part of it is not reverted. {}. To revert "
      "all of it, use {}.",
      flag, summary_of_burst(burst), remedy);
}

std::vector<std::string> describe_routine(const RoutineChanges& routine) {
  std::vector<std::string> lines;
  if (routine.of_kubernetes > 0) {
    lines.push_back(fmt::format(
        "Not listed: status updates, and changes of events, leases, pods and other objects that "
        "controllers maintain ({}). To see a resource, name it: `history pods -A`.",
        routine.of_kubernetes));
  }
  if (routine.of_busy_keys > 0) {
    lines.push_back(fmt::format(
        "Not listed: changes of keys that change all the time ({}), such as {}. `history KEY` "
        "lists the versions of one key.",
        routine.of_busy_keys, go_quoted(routine.busy_key)));
  }
  return lines;
}

}  // namespace etcdmon::recovery
