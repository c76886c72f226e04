#include "ctl/commands/bursts.hpp"

#include <utility>

#include <fmt/format.h>

#include "base/time_text.hpp"
#include "ctl/commands/history_flags.hpp"
#include "ctl/output/time_fields.hpp"
#include "ctl/text/go_json_writer.hpp"
#include "recovery/history/timeline_text.hpp"
#include "recovery/undo/burst_text.hpp"
#include "recovery/undo/selection.hpp"

namespace etcdmon::ctl {

namespace {

std::string burst_json(const recovery::Burst& burst, const std::vector<std::string>& commands,
                       const backup::Timeline* timeline, const std::string& undelete) {
  std::string out;
  GoJsonWriter json(out);
  json.open('{').field("first_revision", burst.first).field("last_revision", burst.last);
  write_time_fields(json, burst.began);
  if (timeline != nullptr) json.field("history", recovery::history_argument(*timeline));
  if (!undelete.empty()) json.field("undelete_command", undelete);
  if (burst.is_gap) json.field("gap", true);
  json.field("scope", burst.scope.word).field("created", burst.created);
  json.field("overwritten", burst.overwritten).field("deleted", burst.deleted);
  json.list("first_keys", burst.first_keys).key("resources").open('{');
  for (const auto& [resource, count] : burst.resources) json.field(resource, count);
  json.close('}').list("commands", commands).close('}');
  return out;
}

// Empty also if the cluster cannot be read, or the end of the timeline: its bursts say why.
Result<std::vector<std::string>> find_removed(CommandContext& context, const Request& request,
                                              const recovery::KeyTarget& target,
                                              const backup::Timeline& timeline,
                                              const recovery::HistoryReader& present) {
  if (request.file) return std::vector<std::string>();
  auto options = reader_options(request);
  options.note = [](std::string_view) {};
  options.timeline = timeline.until;
  recovery::HistoryReader earlier(*request.monitor, context, std::move(options));
  const auto read = earlier.read_files({.kind = recovery::Need::Kind::kPresent});
  if (!read && read.error().code == ErrorCode::kCancelled) return read.error();
  if (!read) return std::vector<std::string>();
  return recovery::find_removed_keys(*read->history, *present.history(), target);
}

// Prints the bursts of the reader's timeline, and what it leaves out. `removed`: by the restore
// that has ended it.
Result<recovery::BurstSearchEnd> print_bursts(const Request& request,
                                              const HistoryQuestion& question,
                                              recovery::HistoryReader& reader, Printer& printer,
                                              const std::vector<std::string>& removed = {}) {
  const auto& target = question.target;
  const auto commands = reader.history()->commands;
  const auto* const timeline = reader.timeline();
  bool needs_heading = timeline != nullptr;
  const auto print_heading = [&] {
    if (std::exchange(needs_heading, false))
      printer.line(fmt::format("In {}:", recovery::title_of(*timeline)));
  };
  const bool is_json = request.flags.text("write-out") == "json";
  if (!is_json && !removed.empty()) {
    print_heading();
    for (const auto& line : recovery::describe_removed(commands, target, removed))
      printer.line(line);
  }
  const auto undelete =
      removed.empty() ? std::string() : recovery::undelete_removed_command(commands, target);
  const auto print = [&](const std::vector<recovery::Burst>& bursts) {
    reader.clear_progress();
    if (is_json) {
      for (const auto& each : bursts)
        printer.line(
            burst_json(each, recovery::undo_commands(commands, target, each), timeline, undelete));
    } else {
      print_heading();
      for (const auto& line : recovery::describe_bursts(commands, target, bursts))
        printer.line(line);
    }
    return printer.flush();
  };
  ETCDMON_TRY(auto end, recovery::search_bursts(reader, target, question.period, print));
  for (const auto& line : recovery::describe_routine(end.routine)) Terminal::note(line);
  for (const auto& [first, last] : end.gaps)
    Terminal::note(fmt::format("The changes in the revisions {} to {} are unknown.", first, last));
  if (!end.gaps.empty() || reader.inventory().unstored())
    for (const auto& line : reader.describe_coverage()) Terminal::note(line);
  return end;
}

void note_extent(const Request& request, const recovery::HistoryReader& reader,
                 const recovery::BurstSearchEnd& end, bool is_before_restore) {
  auto further = std::string("--from searches further, as in --from=7d.");
  if (!end.has_older) {
    const bool may_have_log = !request.file && request.monitor->flags().empty() &&
                              !reader.has_stored_files() &&
                              reader.history()->newest().compact_revision() > 0;
    further = may_have_log ? "Older changes are compacted; --config reads the monitor's change log."
                           : "The history begins there.";
  }
  const auto revision =
      end.revision != 0 ? end.revision : reader.history()->newest().compact_revision() + 1;
  Terminal::note(fmt::format("Searched back to revision {}{}{}. {}", revision,
                             is_before_restore ? " of the history before a restore" : "",
                             end.time ? ", " + exact_time(*end.time) : "", further));
}

}  // namespace

std::vector<backup::Timeline> timelines_in(const recovery::Period& period,
                                           const recovery::HistoryReader& reader) {
  auto timelines = reader.earlier_timelines();
  const auto& from = period.from;
  const auto& to = period.to;
  std::erase_if(timelines, [&](const backup::Timeline& each) {
    return (from && (!from->time || backup::is_after_log(*from->time, each.until))) ||
           (to && (!to->time || *to->time < each.from));
  });
  return timelines;
}

Exit list_bursts(CommandContext& context, const Request& request, const HistoryQuestion& question,
                 recovery::HistoryReader& reader, Printer& printer) {
  auto end = print_bursts(request, question, reader, printer);
  auto bursts = end ? end->bursts : 0;
  bool has_failed = reader.has_failed();
  bool is_before_restore = false;
  for (const auto& timeline : timelines_in(question.period, reader)) {
    if (!end || !printer.flush() || (end->has_older && bursts > 0 && !question.period.from)) break;
    const auto removed = find_removed(context, request, question.target, timeline, reader);
    if (!removed) return reading_failed(context, removed.error());
    auto options = reader_options(request, reader);
    options.timeline = timeline.until;
    recovery::HistoryReader earlier(*request.monitor, context, std::move(options));
    const auto used = earlier.read_files({.kind = recovery::Need::Kind::kCoverage});
    end = used ? print_bursts(request, question, earlier, printer, *removed) : used.error();
    bursts += (end ? end->bursts : 0) + (removed->empty() ? 0 : 1);
    has_failed = has_failed || earlier.has_failed();
    is_before_restore = true;
  }
  if (!printer.flush()) return output_closed();
  if (!end) return reading_failed(context, end.error());
  for (const auto& note : question.target.notes) Terminal::note(note);
  note_extent(request, reader, *end, is_before_restore);
  if (reader.is_cluster_down()) {
    return {ExitCode::kError,
            "the list has only what the monitor has stored, because the cluster cannot be read"};
  }
  if (has_failed) return {ExitCode::kError, kIncompleteList};
  if (bursts > 0) return {};
  return {ExitCode::kError,
          fmt::format("no changes were found for {}", go_quoted(request.arguments[0]))};
}

}  // namespace etcdmon::ctl
