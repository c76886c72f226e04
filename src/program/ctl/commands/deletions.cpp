// `ctl deletions`: lists what was deleted, with the commands that undo it.
#include <fmt/format.h>

#include "ctl/commands/commands.hpp"
#include "ctl/commands/history_flags.hpp"
#include "ctl/commands/object_names.hpp"
#include "ctl/output/time_fields.hpp"
#include "ctl/text/go_json_writer.hpp"
#include "recovery/history/timeline_text.hpp"
#include "recovery/undo/deletion_text.hpp"
#include "recovery/undo/selection.hpp"

namespace etcdmon::ctl {

namespace {

std::string deletions_json(const recovery::KeyHistory& history,
                           const recovery::FoundDeletions& search,
                           const std::vector<std::string>& notes) {
  std::string out;
  GoJsonWriter json(out);
  json.open('{').key("deletions").open('[');
  for (const auto& each : search.deleted.deletions) {
    json.open('{').field("first_revision", each.first).field("last_revision", each.last);
    write_time_fields(json, recovery::printed_time(each));
    if (each.cascade) {
      json.field("name", each.cascade->name);
    } else {
      json.key("name").null();
    }
    json.field("prefix", each.prefix).field("keys", each.keys);
    json.field("may_be_incomplete", each.cut_at != 0);
    json.field("recreated_keys", each.keys - each.missing).key("resources").open('{');
    for (const auto& [resource, count] : each.resources) json.field(resource, count);
    json.close('}')
        .field("command", recovery::undelete_command(history.commands, search.target, each))
        .close('}');
  }
  json.close(']').field("compact_revision", history.newest().compact_revision());
  json.list("notes", notes).close('}');
  return out;
}

void note_compaction(const Request& request, const recovery::HistoryReader& reader) {
  const auto compacted = reader.history()->newest().compact_revision();
  if (compacted == 0) return;
  const bool has_config = reader.has_stored_files() || !request.monitor->flags().empty();
  Terminal::note(fmt::format(
      "The history before revision {} has been compacted.{}", compacted,
      request.file ? ""
                   : fmt::format(" Earlier deletions are listed only if a saved file, a backup or "
                                 "the change log{} has them.",
                                 has_config ? "" : " (--config)")));
}

// `deletions -n shop` lists the same as `deletions namespace/shop`.
Parsed<Request> with_namespace_as_argument(Request request) {
  const auto& old = request.flags;
  if (!request.arguments.empty() || !old.is_set("namespace") || old.is_set("all-namespaces"))
    return request;
  if (old.text("namespace").empty()) return misuse("-n needs the name of a namespace");
  request.arguments = {"namespace/" + old.text("namespace")};
  request.separator.reset();
  request.flags.unset("namespace");
  return request;
}

Task<Exit> list_deletions(CommandContext& context, const Request& request, Printer& printer) {
  auto options = reader_options(request);
  if (auto wrong = apply_history_flag(request.flags, options)) co_return *std::move(wrong);
  recovery::HistoryReader reader(*request.monitor, context, std::move(options));
  const auto search = co_await find_deletions(context, "deletions", request, reader);
  if (!search) co_return search.error();
  const auto held = reader.history();
  const auto& history = *held;
  const bool is_down = reader.is_cluster_down();
  const auto& deleted = search->deleted;
  auto notes = recovery::notes_on_gaps(deleted, 0);
  notes.insert(notes.end(), search->target.notes.begin(), search->target.notes.end());
  if (deleted.obstacle) notes.push_back(fmt::format("Warning: {}.", deleted.obstacle->message));
  if (search->searched_since) {
    notes.push_back(fmt::format("Searched back to {}. --from searches further, as in --from=7d.",
                                to_rfc3339(*search->searched_since)));
  }
  for (auto& line : recovery::describe_unsearched(reader.earlier_timelines()))
    notes.push_back(std::move(line));
  const auto coverage = reader.describe_coverage();
  if (request.flags.text("write-out") == "json") {
    notes.insert(notes.end(), coverage.begin(), coverage.end());
    printer.line(deletions_json(history, *search, notes));
  } else {
    if (!is_down) note_compaction(request, reader);
    for (const auto& line : coverage) Terminal::note(line);
    std::vector<const recovery::Deletion*> all;
    for (const auto& each : deleted.deletions) all.push_back(&each);
    if (all.empty()) printer.line("No deletions that can be undone were found.");
    const auto lines = all.empty()
                           ? recovery::describe_overwrites(history, deleted)
                           : recovery::describe_deletions(history.commands, search->target, all);
    for (const auto& line : lines) printer.line(line);
    for (const auto& note : notes) printer.line(note);
    // Without an argument, the command would bring back every key that was deleted since.
    if (all.empty() && !deleted.vanished.empty() && !search->target.word.empty()) {
      const auto& commands = history.commands;
      printer.line(reader.has_stalled_changes()
                       ? "Choose: fix the change log and run this command again to get the last "
                         "values, or restore older ones now:"
                       : "This command restores the last saved values, which may be outdated:");
      printer.line(fmt::format("  {} undelete --rev={}{}{}{} {}", commands.ctl,
                               deleted.vanished.rbegin()->first, commands.history_flag,
                               commands.source_flags, commands.cluster_flag,
                               search->target.argument()));
    }
  }
  if (is_down) {
    co_return Exit{ExitCode::kError,
                   fmt::format("the list ends at revision {}, because the cluster cannot be read",
                               history.newest().revision())};
  }
  // Without a compaction, the cluster itself has all deletions.
  const bool needs_files = history.newest().compact_revision() > 0;
  if (needs_files ? reader.is_complete() : !reader.has_failed()) co_return Exit{};
  co_return Exit{ExitCode::kError, kIncompleteList};
}

}  // namespace

Task<Exit> run_deletions(CommandContext& context, const Request& request, Printer& printer) {
  if (request.arguments.size() > (has_object_names(request.flags) ? 2U : 1U))
    co_return bad_arguments("deletions takes at most one key, prefix or object");
  const auto named = with_namespace_as_argument(request);
  if (!named) co_return named.error();
  co_return co_await list_deletions(context, *named, printer);
}

}  // namespace etcdmon::ctl
