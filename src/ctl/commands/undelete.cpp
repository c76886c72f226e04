// `ctl undelete`: writes deleted keys back, from the history of the cluster or from a file.
#include <algorithm>
#include <charconv>
#include <cstdio>
#include <filesystem>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/units.hpp"
#include "ctl/changes/confirmation.hpp"
#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/commands/object_names.hpp"
#include "ctl/text/go_json_writer.hpp"
#include "ctl/undelete/cluster_checks.hpp"
#include "ctl/undelete/deletion_text.hpp"
#include "ctl/undelete/missing_key_writer.hpp"

namespace etcdmon::ctl {

namespace {

constexpr std::size_t kListedUndeleteKeys = 30;

struct UndeleteSource : DeletionSearch {
  recovery::Selection selection{};
};

std::optional<Exit> check_undelete_request(const Request& request) {
  const auto& flags = request.flags;
  const auto& words = request.arguments;
  if (words.empty() || words.size() > (has_object_names(flags) ? 2U : 1U))
    return bad_arguments("undelete needs one key, prefix or object, or namespace/NAME");
  if (words[0].empty() && !flags.on("prefix"))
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

tl::unexpected<Exit> nothing_written(const std::string& reason) {
  return tl::unexpected(Exit{ExitCode::kError, "nothing was written: " + reason});
}

Parsed<recovery::ChosenDeletions> deletion_at(const FlagValues& flags, const DeletionSearch& search,
                                              std::int64_t revision) {
  const auto& deleted = search.deleted;
  const auto found = deleted.at(revision);
  if (deleted.obstacle && (found.size() != 1 || !found[0]->cascade))
    return tl::unexpected(failed(*deleted.obstacle));
  const auto lines =
      describe_deletions(flags, search.target, found.empty() ? deleted.choices({}) : found);
  if (found.size() == 1) {
    Terminal::note(lines.front());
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
    return nothing_written(fmt::format(
        "the history of revision {} has been compacted. --config searches the monitor's backups; "
        "--file without --deletion restores the keys of an earlier backup",
        revision));
  }
  return nothing_written(
      fmt::format("revision {} is not part of a deletion of {} that can be undone", revision,
                  go_quoted(search.target.word)));
}

Task<Parsed<recovery::ChosenDeletions>> choose_deletions(Terminal& terminal,
                                                         const FlagValues& flags,
                                                         const DeletionSearch& search) {
  if (flags.is_set("deletion")) co_return deletion_at(flags, search, flags.number("deletion"));
  if (search.deleted.obstacle) co_return tl::unexpected(failed(*search.deleted.obstacle));
  const auto choices = search.deleted.choices(search.target.parent);
  auto chosen = recovery::default_deletions(search.history, search.target, search.deleted);
  if (choices.size() < 2) co_return chosen;
  print_undelete_notes(describe_deletions(flags, search.target, choices));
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
  co_return deletion_at(flags, search, revision);
}

// A file that has the keys is a backup from before their deletion.
bool takes_existing_keys(const Request& request, const DeletionSearch& search) {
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

// A saved snapshot may be days old, so the user must know what comes from it.
void note_saved_values(const UndeleteSource& source, recovery::UndeletePlan& plan) {
  const auto& history = source.history;
  const auto& keys = source.selection.keys;
  std::map<const recovery::KeyHistory::Part*, std::size_t> counts;
  bool may_be_stale = false;
  for (const auto& write : plan.writes) {
    const auto& part = history.part_of(write.entry.key);
    if (&part == &history.parts.back()) continue;
    ++counts[&part];
    const auto selected =
        std::ranges::lower_bound(keys, write.entry.key, {}, &recovery::Candidate::key);
    if (selected != keys.end() && selected->key == write.entry.key)
      may_be_stale |= selected_at(*selected, source.selection) <= history.end_of_gaps();
  }
  for (const auto& [part, count] : counts) {
    const auto kind =
        part->is_backup ? std::string("backup")
                        : fmt::format("snapshot that was saved {} ago in", age_of_file(part->path));
    plan.notes.push_back(
        fmt::format("From the {} {}: {}.", kind, part->path, recovery::key_count(count)));
  }
  if (!may_be_stale) return;
  plan.notes.emplace_back(
      "Part of the history since then was compacted, so it is unknown whether these keys had newer "
      "values in between.");
}

// Compacts only the history that the new snapshot has, if there is one.
std::vector<std::string> advice_for_room(const Request& request,
                                         const recovery::KeyHistory& history,
                                         const CheckedPlan& checked) {
  const auto& saved = history.newest();
  auto revision = saved.revision() > saved.compact_revision() ? saved.revision() : 0;
  if (request.file) revision = checked.revision;
  return recovery::steps_to_make_room(checked.state, ctl_for_same_cluster(request.flags), revision);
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
  const auto ctl = ctl_for_same_cluster(request.flags);
  const auto now = co_await plan_undelete(context, source.history, source.selection, ctl);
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
                          go_quoted(request.arguments[0]));
  if (const auto compacted = source.history.newest().compact_revision(); compacted > 0)
    text += fmt::format(
        ". It begins at revision {}: specify an earlier backup with --file, or the monitor's "
        "backups with --config",
        compacted);
  print_undelete_notes(source.selection.notes);
  print_undelete_notes(describe_overwrites(source));
  return {ExitCode::kError, std::move(text)};
}

std::vector<std::string> warnings_about_releases(const recovery::UndeletePlan& plan) {
  std::vector<std::string> lines;
  for (const auto& release : plan.releases)
    for (auto& line : release.lines()) lines.push_back(std::move(line));
  return lines;
}

ChangePlan change_of_undelete(const UndeleteSource& source, const recovery::UndeletePlan& plan,
                              bool is_dry_run) {
  ChangePlan change{
      .lines = recovery::describe(
          plan, is_dry_run ? std::numeric_limits<std::size_t>::max() : kListedUndeleteKeys),
      .question = fmt::format("Write {}?", recovery::key_count(plan.writes.size()))};
  const auto revision = source.selection.revision;
  change.lines.insert(change.lines.begin(),
                      revision == 0
                          ? fmt::format("Source: the last values in {}.", source.title)
                          : fmt::format("Source: revision {} in {}.", revision, source.title));
  // After a real run, they are part of the result.
  if (is_dry_run)
    for (auto& line : warnings_about_releases(plan)) change.lines.push_back(std::move(line));
  if (plan.has_kubernetes_objects())
    change.danger =
        "writing to etcd bypasses the admission control, quotas and audit log of Kubernetes";
  return change;
}

// `written`: nullptr in a dry run.
std::string undelete_json(const recovery::UndeletePlan& plan, const WrittenKeys* written) {
  std::string out;
  GoJsonWriter json(out);
  json.open('{').field("dry_run", written == nullptr).key("keys").open('[');
  if (written == nullptr) {
    for (const auto& write : plan.writes) json.value(write.entry.key);
  } else {
    for (const auto key : written->written) json.value(key);
  }
  json.close(']').field("existing", plan.existing).key("left_out").open('[');
  for (const auto& each : plan.left_out) {
    json.open('{').field("key", each.key).field("reason", each.reason);
    if (!each.command.empty()) json.field("command", each.command);
    json.close('}');
  }
  json.close(']').key("helm_releases").open('[');
  for (const auto& each : plan.releases) {
    json.open('{').field("key", each.key).field("reason", each.reason);
    json.field("check_command", each.check_command).field("fix_command", each.fix_command);
    json.close('}');
  }
  json.close(']').key("different").open('[');
  for (const auto& each : plan.different) {
    json.open('{').field("key", each.key).field("revision", each.revision);
    json.field("command", each.command).close('}');
  }
  json.close(']').key("notes").open('[');
  for (const auto& note : plan.notes) json.value(note);
  json.close(']').close('}');
  return out;
}

Exit report_undelete(const Request& request, const recovery::KeyHistory& history,
                     recovery::UndeletePlan& plan, const WrittenKeys& written, Printer& printer) {
  plan.existing += written.existing.size();
  for (const auto& old : written.existing) {
    plan.different.push_back(recovery::DifferentKey::of(old, history));
    Terminal::note(fmt::format("{} was created in the meantime, and was kept. Its old value: {}",
                               go_quoted(old.key), plan.different.back().command));
  }
  using Kind = recovery::LeftOutKey::Kind;
  const auto leave_out = [&plan](std::string_view key, Kind kind, const char* reason) {
    plan.left_out.push_back({key, kind, reason});
    Terminal::note(fmt::format("{}: {}.", go_quoted(key), reason));
  };
  for (const auto key : written.too_large) {
    leave_out(key, Kind::kBlocked,
              "The value exceeds the --max-request-bytes limit of etcd or of this command");
  }
  // Not a failure, since controllers also remove what is obsolete, such as finished Jobs.
  for (const auto key : written.deleted_again) {
    leave_out(key, Kind::kOptional,
              "The object was written, but Kubernetes deleted it again. If you need it and its "
              "owner exists, run the command again");
  }
  const auto missing = plan.count(Kind::kLost) + plan.count(Kind::kBlocked);
  if (request.flags.text("write-out") == "json") {
    printer.line(undelete_json(plan, &written));
  } else {
    printer.line(written.written.empty() && written.deleted_again.empty()
                     ? std::string("Nothing was written.")
                     : fmt::format("Restored {}. The cluster is at revision {}.",
                                   recovery::key_count(written.written.size()), written.revision));
    if (const auto optional = plan.count(Kind::kOptional); optional > 0)
      printer.line(
          fmt::format("Not restored: {}, listed above.", recovery::key_count(optional + missing)));
    for (const auto& line : warnings_about_releases(plan)) printer.line(line);
  }
  if (missing == 0) return {};
  return {ExitCode::kError, recovery::key_count(missing) + " could not be restored"};
}

Task<Exit> undelete_from(CommandContext& context, const Request& request,
                         const UndeleteSource& source, Printer& printer) {
  const auto& history = source.history;
  const auto ctl = ctl_for_same_cluster(request.flags);
  auto checked = co_await plan_undelete(context, history, source.selection, ctl);
  if (!checked) co_return failed(checked.error());
  if (source.selection.keys.empty()) co_return nothing_selected(request, source);
  auto& plan = checked->plan;
  note_saved_values(source, plan);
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
  auto change = change_of_undelete(source, plan, is_dry_run);
  if (const auto& danger = checked->room.danger; !danger.empty())
    change.danger += (change.danger.empty() ? "" : "; ") + danger;
  WrittenKeys written;
  if (plan.writes.empty() && !is_dry_run) {
    for (const auto& line : change.lines) Terminal::note(line);
    co_return report_undelete(request, history, plan, written, printer);
  }
  auto stop = co_await confirm_change(context, request.flags, std::move(change));
  const bool was_asked = !request.flags.on("yes") && context.terminal().is_interactive();
  if (!stop && was_asked) stop = co_await check_plan_again(context, request, source, plan);
  if (stop) co_return *std::move(stop);
  const auto done = co_await write_missing_keys(context, plan, source.selection.roots, written);
  if (done) co_return report_undelete(request, history, plan, written, printer);
  Terminal::note(fmt::format("At least {} of {} were written. Run the command again to finish.",
                             written.written.size(), recovery::key_count(plan.writes.size())));
  co_return failed(done.error());
}

}  // namespace

Task<Exit> run_undelete(CommandContext& context, const Request& request, Printer& printer) {
  if (auto wrong = check_undelete_request(request)) co_return *std::move(wrong);
  auto search = co_await search_deletions(context, "undelete", request);
  if (!search) co_return search.error();
  UndeleteSource source{*std::move(search)};
  if (takes_existing_keys(request, source)) {
    source.deleted = {};
    auto selection =
        recovery::select_existing(source.history, source.target, request.flags.number("rev"));
    if (!selection) co_return failed(selection.error());
    source.selection = *std::move(selection);
  } else {
    const auto chosen = co_await choose_deletions(context.terminal(), request.flags, source);
    if (!chosen) co_return chosen.error();
    source.selection = recovery::select_deleted(source.target, source.deleted, *chosen);
  }
  co_return co_await undelete_from(context, request, source, printer);
}

}  // namespace etcdmon::ctl
