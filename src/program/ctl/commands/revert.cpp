// `ctl revert`: gives keys the values that they had at an earlier time.
#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/time_text.hpp"
#include "ctl/changes/confirmation.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/commands/history_flags.hpp"
#include "ctl/commands/object_names.hpp"
#include "ctl/text/go_json_writer.hpp"
#include "recovery/undo/burst_text.hpp"
#include "recovery/undo/guarded_writes.hpp"
#include "recovery/undo/kept_values.hpp"
#include "recovery/undo/revert_plan.hpp"

namespace etcdmon::ctl {

namespace {

constexpr std::size_t kListedRevertKeys = 30;

// What the plan compares with the present.
struct EarlierStates {
  recovery::Period period{};
  recovery::PastState then{};
  std::optional<recovery::PastState> end{};  ///< only with --from
  std::vector<std::string> doubts{};         ///< see HistoryReader::doubts()
  std::string history_flag{};                ///< of the command line, for its revisions

  backup::PointInTime start() const { return period.from ? period.before() : *period.to; }
  /// For the revision of `then`.
  std::string history_flag_of_start() const {
    if (!then.is_before_restore || !start().time) return history_flag;
    return " --history=" + exact_time(*start().time);
  }
};

struct Reversion {
  recovery::RevertPlan plan{};
  recovery::KeyTarget target{};
  std::int64_t revision = 0;                       ///< of the earlier state
  std::int64_t end_revision = 0;                   ///< of the period; 0: there is none
  std::string again{};                             ///< the same command
  std::string undo{};                              ///< takes back the writes; empty: there are none
  std::optional<recovery::RevertRecord> undone{};  ///< with --undo
  std::vector<std::string> notes{};
  bool is_unproven = false;
};

std::optional<Exit> check_revert_request(const Request& request) {
  const auto& flags = request.flags;
  const auto& words = request.arguments;
  if (words.empty() || words.size() > (has_object_names(flags) ? 2U : 1U))
    return bad_arguments("revert needs one key, prefix or object");
  if (words[0].empty() && !flags.on("prefix"))
    return bad_arguments("the key is empty: add --prefix to revert all keys");
  for (const std::string_view other : {"from", "to", "history", "delete-newer"}) {
    if (flags.is_set("undo") && flags.is_set(other))
      return bad_arguments(
          fmt::format("--undo and --{} cannot be set at the same time, choose one", other));
  }
  if (!flags.is_set("to") && !flags.is_set("from") && !flags.is_set("undo"))
    return bad_arguments(
        "revert needs --to with a time, such as 03:12 (UTC) or 10m. `history` lists what has "
        "changed, and when");
  if (const auto format = flags.text("write-out"); format != "simple" && format != "json")
    return Exit{ExitCode::kBadFeature, "revert supports the output formats simple and json"};
  return std::nullopt;
}

// Not as the user wrote it, since "10m" would name another time.
std::string point_argument(const backup::PointInTime& point) {
  if (!point.time) return fmt::format("r{}", point.revision);
  auto text = exact_time(*point.time);
  // At the end of a period, a time without a fraction would stand for its whole second.
  if (text.find('.') == std::string::npos) text.insert(text.size() - 1, ".000");
  return text;
}

// --to alone names one state, not the end of a period.
Parsed<recovery::Period> parse_reverted_period(const FlagValues& flags) {
  if (flags.is_set("from")) return parse_period_flags(flags);
  const auto point = parse_point_flag(flags, "to");
  if (!point) return tl::unexpected(point.error());
  return recovery::Period{.to = *point};
}

std::string revert_command(const recovery::PrintedCommands& commands,
                           const recovery::KeyTarget& target, const recovery::Period& period,
                           bool deletes_newer) {
  return fmt::format("{} revert{} --to={}{}{}{}{} {}", commands.ctl,
                     period.from ? " --from=" + point_argument(*period.from) : "",
                     point_argument(*period.to), commands.history_flag,
                     deletes_newer ? " --delete-newer" : "", commands.source_flags,
                     commands.cluster_flag, target.argument());
}

std::string undo_command(const recovery::PrintedCommands& commands,
                         const recovery::KeyTarget& target, const recovery::RevertId& id) {
  return fmt::format("{} revert --undo={}{}{} {}", commands.ctl, id.to_string(),
                     commands.source_flags, commands.cluster_flag, target.argument());
}

// A reader gets a warning for these states. A writer must not guess.
Task<Parsed<recovery::PastState>> read_certain_state(CommandContext& context,
                                                     const Request& request,
                                                     recovery::HistoryReader& reader,
                                                     backup::PointInTime point) {
  auto state = co_await read_state(context, "revert", request, reader, point);
  if (!state) co_return state;
  const auto revision = state->file->log.revision();
  std::string refusal;
  if (state->is_foreign) {
    refusal =
        "that state is from a cluster with another ID. Select the configuration of this cluster "
        "with --config and --cluster";
  } else if (state->latest_revision > revision && state->is_before_restore) {
    refusal =
        "the state at that time is unknown, because the changes arrived late. Specify a time "
        "before or after them";
  } else if (state->latest_revision > revision) {
    refusal = fmt::format(
        "the state at that time is unknown, because the changes arrived late. Specify one of the "
        "revisions r{} to r{} instead; `history` lists their changes",
        revision, state->latest_revision);
  }
  if (refusal.empty()) co_return state;
  co_return tl::unexpected(Exit{ExitCode::kError, "nothing was written: " + refusal});
}

Task<Parsed<EarlierStates>> read_earlier_states(CommandContext& context, const Request& request,
                                                recovery::HistoryReader& present,
                                                recovery::Period period) {
  auto options = reader_options(request);
  if (auto wrong = apply_history_flag(request.flags, options)) co_return tl::unexpected(*wrong);
  recovery::HistoryReader earlier(*request.monitor, context, std::move(options));
  if (earlier.options().timeline) {
    const auto listed = earlier.read_files({.kind = recovery::Need::Kind::kCoverage});
    if (!listed) co_return tl::unexpected(reading_failed(context, listed.error()));
  }
  const auto* const timeline = earlier.timeline();
  auto& reader = timeline != nullptr ? earlier : present;
  if (!period.to) {
    period.to = {.revision = timeline != nullptr ? timeline->last_revision
                                                 : present.history()->newest().revision()};
  }
  EarlierStates states{.period = period, .history_flag = reader.history()->commands.history_flag};
  auto then = co_await read_certain_state(context, request, reader, states.start());
  if (!then) co_return tl::unexpected(then.error());
  states.then = *std::move(then);
  states.doubts = reader.doubts();
  if (!period.from) co_return states;
  auto end = co_await read_certain_state(context, request, reader, *period.to);
  if (!end) co_return tl::unexpected(end.error());
  states.doubts = reader.doubts();
  if (!states.then.is_before_restore &&
      (end->is_before_restore || end->file->log.revision() < states.then.file->log.revision()))
    co_return misuse("--from is after --to");
  states.end = *std::move(end);
  co_return states;
}

Task<Parsed<recovery::KeyTarget>> find_reverted_keys(CommandContext& context,
                                                     const Request& request,
                                                     const recovery::KeyHistory& history,
                                                     const EarlierStates& states) {
  auto places = KeyPlaces::of(history);
  places.files.push_back(states.then.file);
  if (states.end) places.files.push_back(states.end->file);
  auto target = co_await find_target(context, "revert", request, std::move(places));
  // A run that deletes the key must not turn the same command into one for a prefix.
  const auto& flags = request.flags;
  if (target && target->parent.empty() && flags.on("delete-newer") && !flags.on("prefix") &&
      !target->word.ends_with('/'))
    target->match = recovery::KeyTarget::Match::kKey;
  co_return target;
}

// A key that is missing both at the end of the period and now may have been written in between.
// Only the plan shows which keys those are, so it is made again if the history has any of them.
Result<void> plan_with_later_writes(recovery::HistoryReader& reader,
                                    const recovery::RevertStates& states,
                                    recovery::RevertOptions options, Reversion& reversion) {
  std::map<std::string_view, bool> is_written;
  options.was_written_later = [&is_written](std::string_view key) { return is_written[key]; };
  ETCDMON_TRY(reversion.plan, recovery::plan_revert(states, reversion.target, options));
  if (is_written.empty() || !options.history_flag.empty()) return {};
  bool has_any = false;
  const auto add = [&](const snapshot::KeyEntry& entry, const auto& /*time*/) {
    const auto found = is_written.find(entry.key);
    if (found != is_written.end()) has_any = found->second = true;
  };
  const recovery::RevisionRange later{reversion.end_revision + 1, states.now.revision()};
  ETCDMON_TRY(const auto end, reader.search_backwards({reversion.target.keys(), later, add}));
  if (later.first <= later.last && (!end.gaps.empty() || end.revision != later.first)) {
    reversion.notes.emplace_back(
        "Part of the history after the period is missing, so it is unknown whether a deleted key "
        "was created and deleted again.");
  }
  if (!has_any) return {};
  ETCDMON_TRY(reversion.plan, recovery::plan_revert(states, reversion.target, options));
  return {};
}

Result<Reversion> plan_reversion(const FlagValues& flags, recovery::HistoryReader& reader,
                                 const EarlierStates& states, recovery::KeyTarget target) {
  const auto history = reader.history();
  auto commands = history->commands;
  commands.history_flag = states.history_flag;
  const recovery::RevertStates logs{
      states.then.file->log, states.end ? &states.end->file->log : nullptr, history->newest()};
  recovery::RevertOptions options{.revision = logs.then.revision(),
                                  .deletes_newer = flags.on("delete-newer"),
                                  .history_flag = states.history_flag_of_start(),
                                  .ctl = commands.ctl,
                                  .source_flags = commands.source_flags + commands.cluster_flag};
  // kubectl may be run in another directory.
  std::error_code ignored;
  options.patch_directory = std::filesystem::absolute(reader.options().saved_directory, ignored);
  Reversion reversion{.target = std::move(target),
                      .revision = options.revision,
                      .end_revision = logs.end == nullptr ? 0 : logs.end->revision(),
                      .notes = states.doubts,
                      .is_unproven = !states.doubts.empty()};
  auto& notes = reversion.notes;
  notes.insert(notes.end(), reversion.target.notes.begin(), reversion.target.notes.end());
  if (const auto done = plan_with_later_writes(reader, logs, options, reversion); !done)
    return done.error();
  // As a period, it leaves alone what clients write after this plan. A period cannot span a
  // restore.
  auto period = states.period;
  if (!period.from && !states.then.is_before_restore && states.history_flag.empty()) {
    period.from = {.revision = options.revision + 1};
    period.to = {.revision = logs.now.revision()};
  }
  reversion.again = revert_command(commands, reversion.target, period, options.deletes_newer);
  if (!reversion.plan.changed_again.empty()) {
    notes.push_back(
        fmt::format("To discard the later work on one of those keys too, run revert for it with "
                    "--to={}{} alone.",
                    point_argument(states.start()), states.history_flag));
  }
  return reversion;
}

// People type the times that they remember, and those are rarely exact. A revision is meant.
Result<void> note_cut_burst(CommandContext& context, const Request& request,
                            recovery::HistoryReader& present, const EarlierStates& states,
                            bool is_end, Reversion& reversion) {
  const auto time = (is_end ? *states.period.to : states.start()).time;
  if (!time) return {};
  const auto& state = is_end ? *states.end : states.then;
  auto options = reader_options(request);
  options.timeline = time;
  recovery::HistoryReader earlier(*request.monitor, context, std::move(options));
  auto& reader = state.is_before_restore ? earlier : present;
  ETCDMON_TRY(const auto burst,
              recovery::find_burst_across(reader, reversion.target, state.file->log.revision()));
  if (!burst) return {};
  const bool is_from = !is_end && states.period.from;
  const std::string_view flag = is_from ? "--from" : "--to";
  const auto revision = is_end ? burst->last : is_from ? burst->first : burst->first - 1;
  reversion.notes.push_back(recovery::describe_cut(
      *burst, flag,
      fmt::format("{}=r{}{}", flag, revision, reader.history()->commands.history_flag)));
  return {};
}

// nullopt: the request matches keys, or those that it would delete are already gone.
std::optional<Exit> check_match(const Request& request, const recovery::KeyHistory& history,
                                const Reversion& reversion) {
  if (reversion.plan.has_keys()) return std::nullopt;
  const auto& target = reversion.target;
  for (const auto& note : target.notes) Terminal::note(note);
  const auto word = go_quoted(request.arguments[0]);
  auto text = reversion.end_revision != 0 && target.is_found
                  ? fmt::format("no key that matches {} was changed in that period", word)
                  : fmt::format("no key matches {}, neither then nor now", word);
  if (request.flags.on("delete-newer")) {
    bool had_newer = false;
    const auto keys = target.keys();
    const auto done = history.visit(keys.range, [&](const snapshot::KeyEntry& entry) {
      had_newer = had_newer || (entry.revision > reversion.revision && keys.has(entry.key));
    });
    if (!done) return failed(done.error());
    if (had_newer && reversion.end_revision == 0) return std::nullopt;
    if (target.match == recovery::KeyTarget::Match::kKey)
      text += ". With --delete-newer, a prefix needs a trailing slash or --prefix";
  }
  return Exit{ExitCode::kError, std::move(text)};
}

std::vector<std::string> describe_objects(const recovery::RevertPlan& plan, std::size_t max_objects,
                                          bool shows_secrets) {
  std::vector<std::string> lines;
  for (const auto& object : plan.objects) {
    if (max_objects-- == 0) {
      lines.emplace_back("More Kubernetes objects have changed; --dry-run lists all.");
      break;
    }
    for (auto& line : recovery::describe(object, shows_secrets)) lines.push_back(std::move(line));
  }
  return lines;
}

void append_patch_summary(GoJsonWriter& json, const recovery::ObjectPatch& patch) {
  json.key("fields").open('[');
  for (const auto& each : patch.fields) json.value(each.name);
  json.close(']').key("kept").open('[');
  for (const auto& each : patch.kept)
    json.open('{').field("field", each.name).field("reason", each.reason).close('}');
  json.close(']').list("notes", patch.notes);
}

void append_changes(GoJsonWriter& json, const Reversion& reversion, bool shows_secrets) {
  const auto& plan = reversion.plan;
  json.some("end_revision", reversion.end_revision).key("differences").open('[');
  for (const auto& write : plan.writes) {
    json.open('{').field("key", write.entry.key).key("lines").open('[');
    for (const auto& line : plan.difference_of(write, shows_secrets)) json.value(line);
    json.close(']').close('}');
  }
  json.close(']').key("changed_again").open('[');
  for (const auto& [key, revision] : plan.changed_again)
    json.open('{').field("key", key).field("revision", revision).close('}');
  json.close(']');
}

// `written`: nullptr in a dry run.
std::string revert_json(const Reversion& reversion, const recovery::WrittenKeys* written,
                        const Printer& printer) {
  const auto& plan = reversion.plan;
  std::string out;
  GoJsonWriter json(out);
  json.open('{').field("dry_run", written == nullptr).field("revision", reversion.revision);
  for (const bool deletes : {false, true}) {
    json.key(deletes ? "deleted" : "keys").open('[');
    for (const auto& write : plan.writes) {
      const bool is_done =
          written == nullptr || std::ranges::binary_search(written->written, write.entry.key);
      if (is_done && deletes == (write.action == recovery::PlannedWrite::Action::kDelete))
        json.value(write.entry.key);
    }
    json.close(']');
  }
  append_changes(json, reversion, printer.shows_secrets());
  json.field("unchanged", plan.unchanged).list("newer", plan.newer).key("left_out").open('[');
  for (const auto& each : plan.left_out) {
    json.open('{').field("key", each.key).field("reason", each.reason);
    if (!each.command.empty()) json.field("command", each.command);
    json.close('}');
  }
  json.close(']').key("objects").open('[');
  for (const auto& each : plan.objects) {
    json.open('{').field("key", each.old.key).field("command", each.command);
    append_patch_summary(json, each.patch);
    json.key("manifest");
    out += each.is_secret && !printer.shows_secrets() ? "null" : each.manifest;
    json.resume().close('}');
  }
  json.close(']').key("undo_command");
  if (!reversion.undo.empty()) {
    json.value(reversion.undo);
  } else {
    json.null();
  }
  json.list("notes", reversion.notes).close('}');
  return out;
}

Exit report_revert(const Request& request, Reversion& reversion, recovery::WrittenKeys& written,
                   Printer& printer) {
  auto& plan = reversion.plan;
  const auto leave_out = [&plan](std::string_view key, const char* reason) {
    plan.left_out.push_back({key, recovery::LeftOutKey::Kind::kBlocked, reason});
    Terminal::note(fmt::format("{}: {}.", go_quoted(key), reason));
  };
  for (const auto& each : written.changed)
    leave_out(each.key, "Another client has changed the key since the plan, so it was left alone");
  for (const auto key : written.too_large) leave_out(key, recovery::kExceedsRequestLimit);
  std::ranges::sort(written.written);
  if (request.flags.text("write-out") == "json") {
    printer.line(revert_json(reversion, &written, printer));
  } else if (written.written.empty()) {
    printer.line("Nothing was written.");
  } else {
    printer.line(fmt::format("Reverted {}. The cluster is at revision {}.{}{}",
                             recovery::key_count(written.written.size()), written.revision,
                             reversion.undo.empty() ? "" : " This command undoes the revert:\n  ",
                             reversion.undo));
  }
  if (!plan.changed_again.empty() && request.flags.text("write-out") != "json") {
    printer.line(fmt::format("Kept {} that changed again after {}, listed above.",
                             recovery::key_count(plan.changed_again.size()), plan.undone));
  }
  if (plan.unreverted() == 0)
    return reversion.is_unproven ? Exit{ExitCode::kError, kUnprovenValues} : Exit{};
  return {ExitCode::kError,
          fmt::format("not reverted: {}, listed above", recovery::key_count(plan.unreverted()))};
}

ChangePlan change_of_revert(const Reversion& reversion, const RoomCheck& checked,
                            const FlagValues& flags) {
  const bool is_dry_run = flags.on("dry-run");
  const auto& plan = reversion.plan;
  const auto max_keys = is_dry_run ? std::numeric_limits<std::size_t>::max() : kListedRevertKeys;
  // The plan may reach a terminal or a log even if standard output is a pipe.
  const bool shows_secrets = flags.on("show-secrets");
  ChangePlan change{
      .lines = recovery::describe(plan, reversion.target.word, max_keys, shows_secrets),
      .question = fmt::format("Change {}?", recovery::key_count(plan.writes.size())),
      .danger = checked.room.danger};
  for (auto& line : describe_objects(plan, max_keys, shows_secrets))
    change.lines.push_back(std::move(line));
  change.lines.insert(change.lines.end(), reversion.notes.begin(), reversion.notes.end());
  if (!plan.writes.empty() && !is_dry_run)
    change.lines.push_back("If this run is interrupted, finish it with: " + reversion.again);
  const auto add_danger = [&change](const std::string& danger) {
    change.danger += (change.danger.empty() ? "" : "; ") + danger;
  };
  if (!plan.replaced.empty()) {
    add_danger("this replaces or deletes the present value of " +
               recovery::key_count(plan.replaced.size()));
  }
  if (reversion.is_unproven) add_danger(kUnprovenValues);
  return change;
}

Task<> save_before_writing(recovery::HistoryReader& reader, const Reversion& reversion) {
  if (reversion.undone) co_return co_await recovery::keep_undone_record(reader, *reversion.undone);
  co_await recovery::keep_reverted_keys(reader, reversion.target, reversion.plan);
}

// Sets the command that undoes the writes, and keeps only the values that it needs.
Task<Result<void>> prepare_undo(recovery::HistoryReader& reader, Reversion& reversion,
                                const recovery::WrittenKeys& written) {
  const auto held = reader.history();
  const auto& history = *held;
  const auto record = recovery::RevertRecord::of(written.confirmed, history.newest());
  if (!record) co_return record.error();
  if (!record->writes.empty())
    reversion.undo = undo_command(history.commands, reversion.target, record->id());
  const auto unconfirmed = written.written.size() - written.confirmed.size();
  if (unconfirmed > 0) {
    Terminal::note(reversion.notes.emplace_back(fmt::format(
        "The undo leaves out {} that another client may have reverted. To undo one of them, run "
        "revert for it with --to=r{}.",
        recovery::key_count(unconfirmed), history.newest().revision())));
  }
  const auto& plan = reversion.plan;
  // The record of a revert has the only copy of the values that its undo has skipped.
  const bool has_skipped = reversion.undone && written.confirmed.size() + plan.unchanged <
                                                   reversion.undone->writes.size();
  const bool is_complete = unconfirmed == 0 && written.too_large.empty() && !has_skipped;
  co_await recovery::keep_only_record(reader, *record, is_complete);
  co_return Result<void>{};
}

Task<Exit> apply_reversion(CommandContext& context, const Request& request,
                           recovery::HistoryReader& reader, Reversion& reversion,
                           Printer& printer) {
  const auto& writes = reversion.plan.writes;
  const bool is_dry_run = request.flags.on("dry-run");
  const auto checked = co_await check_room(context, writes);
  if (!checked) co_return failed(checked.error());
  auto& notes = reversion.notes;
  notes.insert(notes.end(), checked->room.unknown.begin(), checked->room.unknown.end());
  if (const auto& shortage = checked->room.shortage; !shortage.empty()) {
    co_await save_before_writing(reader, reversion);
    const auto history = reader.history();
    const auto& saved = history->newest();
    const bool may_compact =
        !history->saved.has_failed && saved.revision() > saved.compact_revision();
    notes.push_back(fmt::format("Nothing can be written yet: {}.", shortage));
    for (auto& line : recovery::steps_to_make_room(checked->state, checked->room, history->commands,
                                                   may_compact ? saved.revision() : 0))
      notes.push_back(std::move(line));
    if (!is_dry_run) {
      for (const auto& line : notes) Terminal::note(line);
      co_return Exit{ExitCode::kError, "nothing was written: " + shortage};
    }
  }
  if (is_dry_run && request.flags.text("write-out") == "json") {
    printer.line(revert_json(reversion, nullptr, printer));
    co_return Exit{};
  }
  auto change = change_of_revert(reversion, *checked, request.flags);
  recovery::WrittenKeys written;
  if (writes.empty() && !is_dry_run) {
    for (const auto& line : change.lines) Terminal::note(line);
    co_return report_revert(request, reversion, written, printer);
  }
  auto stop = co_await confirm_change(context, request.flags, std::move(change));
  if (stop) co_return *std::move(stop);
  co_await save_before_writing(reader, reversion);
  const auto progress = key_progress();
  auto done = co_await recovery::write_guarded(context, writes, progress, written);
  if (done) done = co_await prepare_undo(reader, reversion, written);
  if (done) co_return report_revert(request, reversion, written, printer);
  Terminal::note(
      fmt::format("At least {} of {} were changed. This command finishes the rest:\n  {}",
                  written.written.size(), recovery::key_count(writes.size()), reversion.again));
  co_return failed(done.error());
}

Task<Exit> undo_revert(CommandContext& context, const Request& request, Printer& printer) {
  const auto text = request.flags.text("undo");
  const auto id = recovery::RevertId::parse(text);
  if (!id)
    co_return bad_arguments(
        fmt::format("--undo: {} is not a value that revert has printed", go_quoted(text)));
  recovery::HistoryReader reader(*request.monitor, context, reader_options(request));
  recovery::Need need{.kind = recovery::Need::Kind::kRevert,
                      .revisions = {id->first(), id->last()},
                      .revert_id = id->checksum};
  const auto read = co_await reader.read(std::move(need));
  if (!read) co_return reading_failed(context, read.error());
  const auto& history = *read->history;
  const auto& file = read->revert_record;
  auto places = KeyPlaces::of(history);
  if (file) places.files.push_back(file);
  auto target = co_await find_target(context, "revert", request, std::move(places));
  if (!target) co_return target.error();
  auto record =
      file ? recovery::RevertRecord::find(*id, recovery::KeyHistory::of(file), target->keys())
           : recovery::RevertRecord::find(*id, history, target->keys());
  if (!record) co_return failed(record.error());
  if (!*record) {
    const bool is_compacted = !file && id->first() <= history.newest().compact_revision();
    const auto reason =
        is_compacted ? "etcd has compacted that revert, and no saved file has it: " +
                           reader.advice_for_older(id->last())
                     : fmt::format(
                           "the history of {} does not have that revert. Run the command as it was "
                           "printed; it does not work after a restore",
                           go_quoted(target->word));
    co_return Exit{ExitCode::kError, "nothing was written: " + reason};
  }
  auto plan = recovery::plan_undo(**record, history.newest(), target->roots);
  if (!plan) co_return failed(plan.error());
  Reversion reversion{.plan = *std::move(plan),
                      .target = *target,
                      .revision = id->first() - 1,
                      .end_revision = id->last(),
                      .again = undo_command(history.commands, *target, *id),
                      .undone = *std::move(record),
                      .notes = reader.doubts(),
                      .is_unproven = !reader.doubts().empty()};
  co_return co_await apply_reversion(context, request, reader, reversion, printer);
}

}  // namespace

Task<Exit> run_revert(CommandContext& context, const Request& request, Printer& printer) {
  if (auto wrong = check_revert_request(request)) co_return *std::move(wrong);
  if (request.flags.is_set("undo")) co_return co_await undo_revert(context, request, printer);
  const auto period = parse_reverted_period(request.flags);
  if (!period) co_return period.error();
  for (const auto& [name, point] : {std::pair("from", period->from), std::pair("to", period->to)}) {
    if (!point || !point->time) continue;
    Terminal::note(
        fmt::format("--{} is {}.", name,
                    explain_time(*point->time, SystemClock{}.now().wall, TimeZone::local())));
  }
  auto options = reader_options(request);
  // Autoscalers and the encryption keys in use decide what can be reverted.
  options.scope.needs_all_objects = true;
  recovery::HistoryReader reader(*request.monitor, context, std::move(options));
  recovery::Need present{.kind = recovery::Need::Kind::kPresent};
  // A time also needs the changes around it, and --history has revisions of its own.
  if (!request.flags.is_set("history") && !(period->to && period->to->time))
    present.revisions.first = (period->from ? period->before() : *period->to).revision;
  const auto read = co_await reader.read(std::move(present));
  if (!read) co_return reading_failed(context, read.error());
  const auto states = co_await read_earlier_states(context, request, reader, *period);
  if (!states) co_return states.error();
  const auto history = reader.history();
  auto target = co_await find_reverted_keys(context, request, *history, *states);
  if (!target) co_return target.error();
  auto reversion = plan_reversion(request.flags, reader, *states, *std::move(target));
  if (!reversion) co_return reading_failed(context, reversion.error());
  if (auto none = check_match(request, *reader.history(), *reversion)) co_return *std::move(none);
  auto compared = note_cut_burst(context, request, reader, *states, false, *reversion);
  if (compared && states->end)
    compared = note_cut_burst(context, request, reader, *states, true, *reversion);
  if (!compared) co_return reading_failed(context, compared.error());
  if (const auto files = recovery::save_patches(reversion->plan); !files)
    co_return failed(files.error());
  co_return co_await apply_reversion(context, request, reader, *reversion, printer);
}

}  // namespace etcdmon::ctl
