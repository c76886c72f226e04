// `ctl undelete`: writes deleted keys back, from the history of the cluster or from a file.
#include <algorithm>
#include <charconv>
#include <cstdio>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/units.hpp"
#include "ctl/changes/confirmation.hpp"
#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/commands/history_flags.hpp"
#include "ctl/commands/object_names.hpp"
#include "ctl/commands/undelete_result.hpp"
#include "recovery/history/timeline_text.hpp"
#include "recovery/undo/cluster_checks.hpp"
#include "recovery/undo/deletion_text.hpp"
#include "recovery/undo/kept_values.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

// A longer silence would look like a hang.
constexpr std::chrono::seconds kSilentPause{5};

using recovery::WrittenKeys;

struct UndeleteSource : recovery::FoundDeletions {
  const recovery::HistoryReader& reader;
  const recovery::KeyHistory& history;
  std::string title{};  ///< of the history, for messages
  bool is_file = false;
  std::vector<std::string> introduction{};  ///< of the chosen deletion
  recovery::Selection selection{};
  bool has_unknown_deletion = false;  ///< the keys are missing after a gap
};

struct CheckedPlan : RoomCheck {
  recovery::UndeletePlan plan{};
  std::int64_t revision = 0;  ///< of the cluster, if it lacks room
  ClusterId cluster{};        ///< likewise
};

Task<Result<CheckedPlan>> make_undelete_plan(CommandContext& context,
                                             const UndeleteSource& source) {
  auto plan = co_await recovery::plan_undelete(context, source.history, source.selection);
  if (!plan) co_return plan.error();
  auto room = co_await check_room(context, plan->writes);
  if (!room) co_return room.error();
  plan->notes.insert(plan->notes.end(), room->room.unknown.begin(), room->room.unknown.end());
  CheckedPlan checked{*std::move(room), *std::move(plan)};
  if (checked.room.shortage.empty()) co_return checked;
  etcd::Kv kv(context.cluster());
  etcd::GetOptions any{.range = etcd::KeyRange::one(std::string(checked.plan.writes[0].entry.key))};
  const auto now = co_await kv.get(std::move(any), context.deadline());
  if (!now) co_return now.error();
  checked.revision = now->header().revision();
  checked.cluster = ClusterId{now->header().cluster_id()};
  co_return checked;
}

std::optional<Exit> check_undelete_request(const Request& request) {
  const auto& flags = request.flags;
  const auto& words = request.arguments;
  if ((words.empty() && !flags.is_set("deletion")) ||
      words.size() > (has_object_names(flags) ? 2U : 1U))
    return bad_arguments("undelete needs one key, prefix or object, or namespace/NAME");
  if (!words.empty() && words[0].empty() && !flags.on("prefix"))
    return bad_arguments("the key is empty: add --prefix to undelete all keys");
  if (flags.number("rev") < 0) return bad_arguments("--rev must be 0 or more");
  if (flags.is_set("deletion") && flags.number("deletion") < 1)
    return bad_arguments("--deletion must be a revision that `ctl deletions` lists");
  if (flags.is_set("deletion") && flags.is_set("rev"))
    return bad_arguments("--deletion and --rev cannot be set at the same time, choose one");
  return std::nullopt;
}

void print_undelete_notes(const std::vector<std::string>& lines) {
  for (const auto& line : lines) Terminal::note(line);
}

std::string advice_for_older(const UndeleteSource& source,
                             std::int64_t revision = recovery::kAllRevisions.last) {
  const auto& reader = source.reader;
  if (source.is_file) return "specify an earlier backup with --file";
  return reader.advice_for_older(revision) +
         (reader.has_stored_files() ? "; --file reads any other snapshot"
                                    : "; you can also specify an earlier backup with --file");
}

tl::unexpected<Exit> nothing_written(const std::string& reason) {
  return tl::unexpected(Exit{ExitCode::kError, "nothing was written: " + reason});
}

Parsed<recovery::ChosenDeletions> deletion_at(UndeleteSource& search, std::int64_t revision) {
  const auto& deleted = search.deleted;
  const auto found = deleted.at(revision);
  if (deleted.obstacle && (found.size() != 1 || !found[0]->cascade))
    return tl::unexpected(failed(*deleted.obstacle));
  const auto lines = recovery::describe_deletions(search.history.commands, search.target,
                                                  found.empty() ? deleted.choices({}) : found);
  if (found.size() == 1) {
    search.introduction = {lines.front()};
    if (const auto others = deleted.around(*found[0]); !others.empty()) {
      search.introduction.emplace_back(
          "Not included, although they were deleted at about the same time:");
      for (auto& line :
           recovery::describe_deletions(search.history.commands, search.target, others))
        search.introduction.push_back(std::move(line));
    }
    return recovery::ChosenDeletions{found};
  }
  print_undelete_notes(lines);
  if (!found.empty()) {
    return nothing_written(
        fmt::format("{} deletions were in progress at revision {}. Run one of the commands above",
                    found.size(), revision));
  }
  print_undelete_notes(recovery::notes_on_gaps(deleted, 0));
  if (revision <= search.history.part_at(revision).file->log.compact_revision()) {
    print_undelete_notes(search.reader.describe_coverage());
    return nothing_written(fmt::format("the history of revision {} has been compacted: {}",
                                       revision, advice_for_older(search, revision)));
  }
  return nothing_written(
      fmt::format("revision {} is not part of a deletion of {} that can be undone", revision,
                  go_quoted(search.target.word)));
}

Task<Parsed<recovery::ChosenDeletions>> choose_deletions(Terminal& terminal,
                                                         const FlagValues& flags,
                                                         UndeleteSource& search) {
  if (flags.is_set("deletion")) co_return deletion_at(search, flags.number("deletion"));
  if (search.deleted.obstacle) co_return tl::unexpected(failed(*search.deleted.obstacle));
  const auto choices = search.deleted.choices(search.target.parent);
  auto chosen = recovery::default_deletions(search.history, search.target, search.deleted);
  if (choices.size() < 2) co_return chosen;
  print_undelete_notes(
      recovery::describe_deletions(search.history.commands, search.target, choices));
  if (flags.on("yes") || flags.on("dry-run")) {
    Terminal::note(fmt::format(
        "Warning: {} separate deletions match, and some may have been intended. --yes undoes {} of "
        "them, beginning at revision {}. --deletion selects one.",
        choices.size(), chosen.deletions.size(), chosen.deletions.front()->first));
    co_return chosen;
  }
  if (!terminal.is_interactive()) {
    co_return nothing_written(fmt::format(
        "{} separate deletions match. Select one with --deletion, as shown above", choices.size()));
  }
  fmt::print(stderr, "Which deletion do you want to undo? Enter its revision, or \"all\": ");
  const auto line = co_await terminal.read_line();
  const auto answer = line ? line->value_or("") : std::string();
  if (answer == "all") co_return recovery::ChosenDeletions{choices};
  std::int64_t revision = 0;
  const auto* const end = answer.data() + answer.size();
  if (std::from_chars(answer.data(), end, revision).ptr != end || revision < 1)
    co_return nothing_written(go_quoted(answer) + " is not a revision");
  co_return deletion_at(search, revision);
}

// A file that has the keys is a backup from before their deletion.
bool takes_existing_keys(const Request& request, const UndeleteSource& search) {
  if (request.flags.number("rev") != 0) return true;
  if (!request.file || request.flags.is_set("deletion") || search.deleted.obstacle) return false;
  const auto* const own = search.deleted.last_of(search.target.parent);
  return search.deleted.has_existing_keys && (own == nullptr || own->cascade->recreated_at != 0);
}

std::string age_of_file(const std::string& path) {
  std::error_code error;
  const auto written = std::filesystem::last_write_time(path, error);
  if (error) return "an unknown time";
  return human_duration(std::filesystem::file_time_type::clock::now() - written);
}

// The revision at which the history shows that a key is to be restored.
std::int64_t selected_at(const recovery::Candidate& candidate,
                         const recovery::Selection& selection) {
  return candidate.deleted_at != 0 ? candidate.deleted_at : selection.revision;
}

// A saved file may be days old, so the user must know what comes from it.
void note_saved_values(const UndeleteSource& source, recovery::UndeletePlan& plan) {
  const auto& history = source.history;
  const auto& keys = source.selection.keys;
  std::map<const recovery::KeyHistory::Part*, std::size_t> counts;
  for (const auto& write : plan.writes) {
    const auto& part = history.part_of(write.entry.key);
    if (&part == &history.parts.back()) continue;
    ++counts[&part];
    const auto selected =
        std::ranges::lower_bound(keys, write.entry.key, {}, &recovery::Candidate::key);
    if (selected != keys.end() && selected->key == write.entry.key &&
        part.file->log.revision() < history.newest().compact_revision())
      plan.may_be_outdated |= selected_at(*selected, source.selection) <= history.end_of_gaps();
  }
  for (const auto& [part, count] : counts) {
    std::string kind = part->file->log.has_changes() ? "change log and the backup" : "backup";
    if (!part->is_backup)
      kind = fmt::format("file that was saved {} ago in", age_of_file(part->path));
    plan.notes.push_back(
        fmt::format("From the {} {}: {}.", kind, part->path, recovery::key_count(count)));
  }
  if (source.target.match != recovery::KeyTarget::Match::kKey &&
      std::ranges::any_of(counts, [](const auto& each) { return each.first->is_partial; }))
    plan.notes.emplace_back(
        "A saved file has only the keys that an earlier command was asked for.");
  if (source.has_unknown_deletion) {
    plan.may_be_outdated = !plan.writes.empty();
  } else if (plan.may_be_outdated) {
    plan.notes.emplace_back(
        "Part of the history since then was compacted, so it is unknown whether these keys had "
        "newer values in between, or whether a restore replaced them.");
  }
  if (plan.may_be_outdated)
    plan.notes.emplace_back("Check the values, and decide whether your applications can use them.");
}

void note_cut(const UndeleteSource& source, recovery::UndeletePlan& plan) {
  const auto revision = source.selection.cut_at;
  if (revision == 0) return;
  plan.may_be_incomplete = true;
  plan.notes.insert(
      plan.notes.begin(),
      fmt::format("etcd has compacted revision {}, which may have been part of this deletion: {}.",
                  revision, advice_for_older(source, revision)));
}

// Compacts only the history whose deleted values are saved.
std::vector<std::string> advice_for_room(const Request& request,
                                         const recovery::KeyHistory& history,
                                         const CheckedPlan& checked) {
  const auto& saved = history.newest();
  auto revision = saved.revision() > saved.compact_revision() ? saved.revision() : 0;
  if (history.saved.has_failed) revision = 0;
  if (request.file || request.flags.is_set("history")) revision = checked.revision;
  auto commands = history.commands;
  commands.cluster_flag = recovery::cluster_id_flag(checked.cluster);
  return recovery::steps_to_make_room(checked.state, checked.room, commands, revision);
}

Exit refuse_for_room(const Request& request, const recovery::KeyHistory& history,
                     const CheckedPlan& checked) {
  for (const auto& line : advice_for_room(request, history, checked)) Terminal::note(line);
  return {ExitCode::kError, "nothing was written: " + checked.room.shortage};
}

// The user may have taken a long time to answer.
Task<std::optional<Exit>> check_plan_again(CommandContext& context, const Request& request,
                                           const UndeleteSource& source,
                                           const recovery::UndeletePlan& confirmed) {
  const auto now = co_await make_undelete_plan(context, source);
  if (!now) co_return failed(now.error());
  if (!now->room.shortage.empty()) co_return refuse_for_room(request, source.history, *now);
  if (!now->plan.has_kubernetes_objects() && !confirmed.has_kubernetes_objects())
    co_return std::nullopt;
  std::set<std::string_view> keys;
  for (const auto& write : confirmed.writes) keys.insert(write.entry.key);
  const auto changed = [](std::string_view key, std::string_view reason) {
    return Exit{ExitCode::kError,
                fmt::format("nothing was written, because the cluster has changed. {}: {}",
                            go_quoted(key), reason)};
  };
  for (const auto& each : now->plan.left_out)
    if (keys.contains(each.key)) co_return changed(each.key, each.reason);
  for (const auto& write : now->plan.writes) {
    if (write.is_kubernetes() && !keys.contains(write.entry.key))
      co_return changed(write.entry.key, "The object must be written too: run the command again");
  }
  co_return std::nullopt;
}

Exit nothing_selected(const Request& request, const UndeleteSource& source) {
  auto text = fmt::format("{} has no {}keys for {}", source.title,
                          !request.file && source.selection.revision == 0 ? "deleted " : "",
                          go_quoted(request.arguments.empty() ? "" : request.arguments[0]));
  if (const auto compacted = source.history.newest().compact_revision(); compacted > 0)
    text += fmt::format(". It begins at revision {}: {}", compacted, advice_for_older(source));
  print_undelete_notes(source.reader.describe_coverage());
  print_undelete_notes(source.selection.notes);
  print_undelete_notes(recovery::describe_overwrites(source.history, source.deleted));
  return {ExitCode::kError, std::move(text)};
}

std::string note_on_pauses(const recovery::UndeletePlan& plan) {
  return fmt::format(
      "Writing pauses for {} s in total, so that Kubernetes sees owners before their dependents.",
      plan.total_pause().count());
}

std::vector<std::string> describe_undelete(const Request& request, const UndeleteSource& source,
                                           const recovery::UndeletePlan& plan,
                                           recovery::PlanStage stage) {
  auto lines = recovery::describe(
      plan, request.arguments.empty() ? std::string() : request.arguments[0], stage);
  auto origin = source.introduction;
  const auto revision = source.selection.revision;
  if (revision != 0) {
    origin.push_back(fmt::format("Source: revision {} in {}.", revision, source.title));
  } else if (plan.may_be_outdated) {
    origin.emplace_back("Source: the last values that were saved.");
  } else {
    origin.push_back(fmt::format("Source: the last values in {}.", source.title));
  }
  const bool is_done = stage == recovery::PlanStage::kResult;
  if (const auto caveat = caveat_of(plan); !is_done && !caveat.empty())
    origin.insert(origin.begin(), fmt::format("Warning: {}.", caveat));
  lines.insert(is_done ? lines.end() : lines.begin(), origin.begin(), origin.end());
  if (!is_done && !plan.pauses.empty()) lines.push_back(note_on_pauses(plan));
  // After a real run, they are part of the result.
  if (stage == recovery::PlanStage::kDryRun)
    for (auto& line : warnings_about_releases(plan)) lines.push_back(std::move(line));
  return lines;
}

// What the newest part has is right, whatever is wrong with older files.
bool depends_on_older_files(const UndeleteSource& source) {
  if (source.reader.timeline() != nullptr) return true;
  const auto compacted = source.history.newest().compact_revision();
  return std::ranges::any_of(source.selection.keys, [&](const recovery::Candidate& each) {
    return selected_at(each, source.selection) <= compacted;
  });
}

bool has_unproven_values(const UndeleteSource& source) {
  return !source.reader.doubts().empty() && depends_on_older_files(source);
}

std::string note_on_unknown_deletion(const UndeleteSource& source, std::int64_t last_seen) {
  std::string advice;
  if (source.reader.has_stalled_changes()) {
    advice = fmt::format(" The monitor may hold them, but {}.", source.reader.advice_for_older());
  } else if (source.reader.has_stored_files()) {
    advice =
        " If the monitor is running and they were deleted less than a minute ago, wait for its "
        "change log and run the command again.";
  }
  return fmt::format(
      "Warning: etcd has compacted the deletion, so this is the same as undelete --rev={} and "
      "restores the last saved values. It is unknown whether the keys had newer ones.{}",
      last_seen, advice);
}

bool names_revision(const FlagValues& flags) {
  return flags.is_set("deletion") || flags.number("rev") != 0;
}

// Empty: there is none.
std::string danger_of(const UndeleteSource& source, const CheckedPlan& checked) {
  std::string all;
  const auto add = [&all](const std::string& danger) {
    if (!danger.empty()) all += (all.empty() ? "" : "; ") + danger;
  };
  if (checked.plan.writes.empty()) return all;
  if (checked.plan.has_kubernetes_objects())
    add("writing to etcd bypasses the admission control, quotas and audit log of Kubernetes");
  add(checked.room.danger);
  if (source.reader.timeline() != nullptr)
    add("the values are from before a restore, which may have removed them on purpose");
  if (has_unproven_values(source)) add(kUnprovenValues);
  if (!source.reader.is_complete() && depends_on_older_files(source))
    add("a file that could not be read may have newer values or deletions");
  return all;
}

// The plan comes first only if the user has to decide about it. Otherwise the result does.
Task<Exit> write_undelete_plan(CommandContext& context, const Request& request,
                               const UndeleteSource& source, CheckedPlan& checked,
                               Printer& printer) {
  using Stage = recovery::PlanStage;
  auto& plan = checked.plan;
  const auto& flags = request.flags;
  const auto other_danger = danger_of(source, checked);
  auto danger = other_danger;
  // Whoever names a revision asks for its values, and not for the last ones.
  if (plan.may_be_outdated && !names_revision(flags))
    danger = kOutdatedValues + (danger.empty() ? "" : "; " + danger);
  const bool needs_answer = !plan.writes.empty() && !flags.on("yes") &&
                            (context.terminal().is_interactive() || !danger.empty());
  ChangePlan change;
  if (flags.on("dry-run") || needs_answer) {
    const auto stage = flags.on("dry-run") ? Stage::kDryRun : Stage::kQuestion;
    change = {.lines = describe_undelete(request, source, plan, stage),
              .question = fmt::format("Write {}?", recovery::key_count(plan.writes.size())),
              .danger = danger};
  } else if (plan.total_pause() > kSilentPause) {
    change.lines = {note_on_pauses(plan)};
  }
  std::optional<Exit> stop;
  if (flags.on("dry-run") || !plan.writes.empty())
    stop = co_await confirm_change(context, flags, std::move(change));
  if (!stop && needs_answer) stop = co_await check_plan_again(context, request, source, plan);
  if (stop) co_return *std::move(stop);
  WrittenKeys written;
  const auto progress = key_progress();
  const auto done = co_await recovery::write_missing_keys(context, plan, source.selection.roots,
                                                          progress, written);
  if (!done) {
    Terminal::note(fmt::format("At least {} of {} were written. Run the command again to finish.",
                               written.written.size(), recovery::key_count(plan.writes.size())));
    co_return failed(done.error());
  }
  auto details = add_outcome(plan, written, source.history);
  if (!needs_answer) {
    details = describe_undelete(request, source, plan, Stage::kResult);
    if (!other_danger.empty()) details.push_back(fmt::format("Warning: {}.", other_danger));
  }
  auto exit = report_undelete(request, plan, written, details, printer);
  co_await recovery::remove_restored_values(context, source.reader, source.selection, plan);
  co_return exit;
}

Task<Exit> undelete_from(CommandContext& context, const Request& request,
                         const UndeleteSource& source, Printer& printer) {
  const auto& history = source.history;
  auto checked = co_await make_undelete_plan(context, source);
  if (!checked) co_return failed(checked.error());
  if (source.selection.keys.empty()) co_return nothing_selected(request, source);
  auto& plan = checked->plan;
  note_saved_values(source, plan);
  note_cut(source, plan);
  if (const auto& doubts = source.reader.doubts(); has_unproven_values(source))
    plan.notes.insert(plan.notes.end(), doubts.begin(), doubts.end());
  const bool is_dry_run = request.flags.on("dry-run");
  if (!checked->room.shortage.empty()) {
    if (!is_dry_run) co_return refuse_for_room(request, history, *checked);
    plan.notes.push_back(fmt::format("Nothing can be written yet: {}.", checked->room.shortage));
    for (auto& line : advice_for_room(request, history, *checked))
      plan.notes.push_back(std::move(line));
  }
  if (is_dry_run && request.flags.text("write-out") == "json") {
    printer.line(undelete_json(plan, nullptr));
    co_return Exit{};
  }
  co_return co_await write_undelete_plan(context, request, source, *checked, printer);
}

// For the user, a restore has deleted the keys that were written after its backup.
Task<Result<bool>> has_rolled_back_keys(CommandContext& context, const Request& request,
                                        const recovery::HistoryReader& reader,
                                        const recovery::KeyTarget& target) {
  if (reader.timeline() == nullptr || names_revision(request.flags)) co_return false;
  const auto history = reader.history();
  auto last = recovery::select_existing(*history, target, 0);
  if (!last) co_return last.error();
  std::erase_if(last->keys, [](const recovery::Candidate& each) { return each.has_lease; });
  const auto missing = co_await recovery::find_missing_keys(context, last->roots, last->keys);
  if (!missing) co_return missing.error();
  co_return !missing->empty();
}

// `is_rolled_back`: takes the keys that the reader's timeline had at its end.
Task<Exit> undelete_found(CommandContext& context, const Request& request,
                          const recovery::HistoryReader& reader, recovery::FoundDeletions found,
                          bool is_rolled_back, Printer& printer) {
  std::string title = request.file ? request.file->name : "the history of the cluster";
  if (const auto* const timeline = reader.timeline()) title = recovery::title_of(*timeline);
  const auto history = reader.history();
  UndeleteSource source{std::move(found), reader, *history, std::move(title),
                        request.file != nullptr};
  const auto last_seen = request.flags.is_set("deletion") || is_rolled_back
                             ? 0
                             : recovery::last_seen_revision(source.target, source.deleted);
  source.has_unknown_deletion = last_seen != 0;
  if (is_rolled_back || source.has_unknown_deletion || takes_existing_keys(request, source)) {
    const auto revision = std::max(last_seen, request.flags.number("rev"));
    source.deleted.vanished.erase(last_seen);
    const auto older = recovery::notes_on_gaps(std::exchange(source.deleted, {}), 0);
    auto selection = recovery::select_existing(source.history, source.target, revision);
    if (!selection && selection.error().code == ErrorCode::kOutOfRange && !request.file)
      print_undelete_notes(reader.describe_coverage());
    if (!selection) co_return failed(selection.error());
    source.selection = *std::move(selection);
    auto& notes = source.selection.notes;
    notes.insert(notes.end(), older.begin(), older.end());
    if (last_seen != 0) notes.push_back(note_on_unknown_deletion(source, last_seen));
  } else {
    const auto chosen = co_await choose_deletions(context.terminal(), request.flags, source);
    if (!chosen) co_return chosen.error();
    source.selection = recovery::select_deleted(source.target, source.deleted, *chosen);
  }
  if (const auto& flag = source.history.commands.history_flag; !flag.empty())
    source.selection.notes.push_back(fmt::format("To name revisions of that history, add{}", flag));
  const auto exit = co_await undelete_from(context, request, source, printer);
  if (exit.code != ExitCode::kOk) co_return exit;
  if (has_unproven_values(source)) co_return Exit{ExitCode::kError, kUnprovenValues};
  if (!source.reader.has_failed() || !depends_on_older_files(source)) co_return exit;
  co_return Exit{ExitCode::kError,
                 "the result may be incomplete, because a backup or a segment could not be read"};
}

// nullopt: that timeline has nothing to bring back.
Task<std::optional<Exit>> undelete_from_timeline(CommandContext& context, Request request,
                                                 const recovery::HistoryReader& present,
                                                 const backup::Timeline& timeline,
                                                 Printer& printer) {
  auto& flags = request.flags;
  const auto set = flags.set(*flags.find("history"), recovery::history_argument(timeline));
  if (!set) co_return failed(set.error());
  auto options = reader_options(request, present);
  if (auto wrong = apply_history_flag(flags, options)) co_return wrong;
  recovery::HistoryReader reader(*request.monitor, context, std::move(options));
  auto found = co_await find_deletions(context, "undelete", request, reader);
  if (!found) co_return found.error();
  const auto is_rolled_back =
      co_await has_rolled_back_keys(context, request, reader, found->target);
  if (!is_rolled_back) co_return failed(is_rolled_back.error());
  if (!*is_rolled_back && found->deleted.choices(found->target.parent).empty())
    co_return std::nullopt;
  co_return co_await undelete_found(context, request, reader, *std::move(found), *is_rolled_back,
                                    printer);
}

}  // namespace

Task<Exit> run_undelete(CommandContext& context, const Request& request, Printer& printer) {
  if (auto wrong = check_undelete_request(request)) co_return *std::move(wrong);
  auto options = reader_options(request);
  if (auto wrong = apply_history_flag(request.flags, options)) co_return *std::move(wrong);
  recovery::HistoryReader reader(*request.monitor, context, std::move(options));
  auto found = co_await find_deletions(context, "undelete", request, reader);
  auto unsearched = reader.earlier_timelines();
  // A second run must not go on to other keys, so a deletion that is undone counts too.
  if (found && !names_revision(request.flags) && found->deleted.deletions.empty() &&
      found->deleted.vanished.empty()) {
    for (const auto& timeline : unsearched) {
      if (!timeline.is_related) continue;
      const auto exit =
          co_await undelete_from_timeline(context, request, reader, timeline, printer);
      if (exit) co_return *exit;
    }
    std::erase_if(unsearched, [](const backup::Timeline& each) { return each.is_related; });
  }
  print_undelete_notes(recovery::describe_unsearched(unsearched));
  if (!found) co_return found.error();
  const auto is_rolled_back =
      co_await has_rolled_back_keys(context, request, reader, found->target);
  if (!is_rolled_back) co_return failed(is_rolled_back.error());
  co_return co_await undelete_found(context, request, reader, *std::move(found), *is_rolled_back,
                                    printer);
}

}  // namespace etcdmon::ctl
