// `ctl revert`: gives keys the values that they had at an earlier time.
#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/key_argument.hpp"
#include "base/shell_word.hpp"
#include "base/time_text.hpp"
#include "ctl/changes/confirmation.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/commands/history_flags.hpp"
#include "ctl/commands/object_names.hpp"
#include "ctl/text/go_json_writer.hpp"
#include "os/temporary_file.hpp"
#include "recovery/undo/guarded_writes.hpp"
#include "recovery/undo/revert_plan.hpp"

namespace etcdmon::ctl {

namespace {

constexpr std::size_t kListedRevertKeys = 30;

struct Reversion {
  recovery::RevertPlan plan{};
  std::string word{};  ///< the key or prefix
  etcd::KeyRange range{};
  std::int64_t revision = 0;  ///< of the earlier state
  std::string again{};        ///< the same command
  std::string undo{};         ///< returns to the state that the plan saw
  std::vector<std::string> notes{};
};

std::optional<Exit> check_revert_request(const Request& request) {
  const auto& flags = request.flags;
  const auto& words = request.arguments;
  if (words.empty() || words.size() > (has_object_names(flags) ? 2U : 1U))
    return bad_arguments("revert needs one key, prefix or object");
  if (words[0].empty() && !flags.on("prefix"))
    return bad_arguments("the key is empty: add --prefix to revert all keys");
  if (!flags.is_set("to"))
    return bad_arguments("revert needs --to with a time, such as 03:12 (UTC) or 10m");
  if (const auto format = flags.text("write-out"); format != "simple" && format != "json")
    return Exit{ExitCode::kBadFeature, "revert supports the output formats simple and json"};
  return std::nullopt;
}

// As for `undelete`, a word that is a key stands only for that key.
Result<bool> names_one_key(const Request& request, const recovery::JoinedLog& now,
                           const recovery::RevertOptions& options) {
  const auto& word = request.arguments[0];
  if (request.flags.on("prefix")) return false;
  ETCDMON_TRY(const auto old, request.file->log.keys_at(etcd::KeyRange::one(word), 0));
  ETCDMON_TRY(const auto present, now.keys_at(etcd::KeyRange::one(word), 0));
  return recovery::is_single_key(
      word, has_object_names(request.flags) || !old.empty() || !present.empty(), options);
}

// `request.file` is the earlier state.
Result<Reversion> plan_reversion(const Request& request, recovery::HistoryReader& reader,
                                 const backup::PointInTime& point) {
  const auto& history = reader.history();
  const auto& word = request.arguments[0];
  const auto& now = history.newest();
  const auto& commands = history.commands;
  ETCDMON_TRY(const auto roots, recovery::KubernetesRoots::in(history));
  recovery::RevertOptions options{.revision = request.file->log.revision(),
                                  .deletes_newer = request.flags.on("delete-newer"),
                                  .ctl = commands.ctl,
                                  .source_flags = commands.source_flags};
  // kubectl may be run in another directory.
  std::error_code ignored;
  options.patch_directory =
      std::filesystem::absolute(history.parts.back().path, ignored).parent_path();
  if (point.time) {
    ETCDMON_TRY(const auto* const log, reader.change_log());
    if (log != nullptr && log->is_before_restore(*point.time))
      options.time_before_restore = exact_time(*point.time);
  }
  ETCDMON_TRY(const bool is_key, names_one_key(request, now, options));
  Reversion reversion{.word = word,
                      .range = is_key ? etcd::KeyRange::one(word) : etcd::KeyRange::prefix(word),
                      .revision = options.revision};
  ETCDMON_TRY(reversion.plan,
              recovery::plan_revert(request.file->log, now, reversion.range, roots, options));
  const auto command = [&](const std::string& to, bool deletes_newer) {
    return fmt::format("{} revert --to={}{}{}{} {}", commands.ctl, shell_word(to),
                       deletes_newer ? " --delete-newer" : "",
                       is_key || word.ends_with('/') ? "" : " --prefix", commands.source_flags,
                       key_argument(word));
  };
  // Not as the user wrote it, since "10m" would name another time.
  reversion.again =
      command(point.time ? exact_time(*point.time) : fmt::format("r{}", point.revision),
              options.deletes_newer);
  const auto& writes = reversion.plan.writes;
  reversion.undo =
      command(fmt::format("r{}", now.revision()), reversion.plan.replacing() < writes.size());
  return reversion;
}

// nullopt: the request matches keys, or those that it would delete are already gone.
std::optional<Exit> check_match(const Request& request, const recovery::KeyHistory& history,
                                const Reversion& reversion) {
  const auto& plan = reversion.plan;
  if (!plan.writes.empty() || !plan.left_out.empty() || !plan.objects.empty() ||
      !plan.newer.empty() || plan.unchanged > 0)
    return std::nullopt;
  auto text =
      fmt::format("no key matches {}, neither then nor now", go_quoted(request.arguments[0]));
  if (request.flags.on("delete-newer")) {
    bool had_newer = false;
    const auto done = history.visit(reversion.range, [&](const snapshot::KeyEntry& entry) {
      had_newer = had_newer || entry.revision > reversion.revision;
    });
    if (!done) return failed(done.error());
    if (had_newer) return std::nullopt;
    if (reversion.range.end.empty())
      text += ". With --delete-newer, a prefix needs a trailing slash or --prefix";
  }
  return Exit{ExitCode::kError, std::move(text)};
}

Result<void> save_patches(const recovery::RevertPlan& plan) {
  for (const auto& object : plan.objects) {
    for (const auto& [path, text] : object.files) {
      if (const auto error = os::write_atomically(path, text)) {
        return Error{ErrorCode::kUnavailable,
                     fmt::format("cannot write {}: {}; --snapshot-dir selects another directory",
                                 path.string(), error.message())};
      }
    }
  }
  return {};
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
  json.close(']').key("notes").open('[');
  for (const auto& note : patch.notes) json.value(note);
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
  json.field("unchanged", plan.unchanged).key("newer").open('[');
  for (const auto key : plan.newer) json.value(key);
  json.close(']').key("left_out").open('[');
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
  if (written != nullptr && !written->written.empty()) {
    json.value(reversion.undo);
  } else {
    json.null();
  }
  json.key("notes").open('[');
  for (const auto& note : reversion.notes) json.value(note);
  json.close(']').close('}');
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
    printer.line(fmt::format(
        "Reverted {}. The cluster is at revision {}. This command undoes the revert:\n  {}",
        recovery::key_count(written.written.size()), written.revision, reversion.undo));
  }
  if (plan.unreverted() == 0) return {};
  return {ExitCode::kError,
          fmt::format("not reverted: {}, listed above", recovery::key_count(plan.unreverted()))};
}

ChangePlan change_of_revert(const Reversion& reversion, const RoomCheck& checked,
                            const FlagValues& flags) {
  const bool is_dry_run = flags.on("dry-run");
  const auto& plan = reversion.plan;
  const auto max_keys = is_dry_run ? std::numeric_limits<std::size_t>::max() : kListedRevertKeys;
  ChangePlan change{.lines = recovery::describe(plan, reversion.word, max_keys),
                    .question = fmt::format("Change {}?", recovery::key_count(plan.writes.size())),
                    .danger = checked.room.danger};
  // The plan may reach a terminal or a log even if standard output is a pipe.
  for (auto& line : describe_objects(plan, max_keys, flags.on("show-secrets")))
    change.lines.push_back(std::move(line));
  change.lines.insert(change.lines.end(), reversion.notes.begin(), reversion.notes.end());
  if (!plan.writes.empty() && !is_dry_run)
    change.lines.push_back("If this run is interrupted, finish it with: " + reversion.again);
  if (plan.replacing() > 0) {
    change.danger +=
        fmt::format("{}this replaces or deletes the present value of {}",
                    change.danger.empty() ? "" : "; ", recovery::key_count(plan.replacing()));
  }
  return change;
}

Task<Exit> apply_reversion(CommandContext& context, const Request& request,
                           const recovery::KeyHistory& history, Reversion& reversion,
                           Printer& printer) {
  const auto& writes = reversion.plan.writes;
  const bool is_dry_run = request.flags.on("dry-run");
  const auto checked = co_await check_room(context, writes);
  if (!checked) co_return failed(checked.error());
  auto& notes = reversion.notes = checked->room.unknown;
  if (const auto& shortage = checked->room.shortage; !shortage.empty()) {
    const auto& saved = history.newest();
    notes.push_back(fmt::format("Nothing can be written yet: {}.", shortage));
    for (auto& line : recovery::steps_to_make_room(
             checked->state, history.commands.ctl,
             saved.revision() > saved.compact_revision() ? saved.revision() : 0))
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
  const auto progress = key_progress();
  const auto done = co_await recovery::write_guarded(context, writes, progress, written);
  if (done) co_return report_revert(request, reversion, written, printer);
  Terminal::note(
      fmt::format("At least {} of {} were changed. This command finishes the rest:\n  {}",
                  written.written.size(), recovery::key_count(writes.size()), reversion.again));
  co_return failed(done.error());
}

}  // namespace

Task<Exit> run_revert(CommandContext& context, const Request& request, Printer& printer) {
  if (auto wrong = check_revert_request(request)) co_return *std::move(wrong);
  const auto point = parse_point_flag(request.flags, "to");
  if (!point) co_return point.error();
  if (const auto& time = point->time) {
    Terminal::note(fmt::format("--to is {}.",
                               explain_time(*time, SystemClock{}.now().wall, TimeZone::local())));
  }
  // The snapshot is both the present state for the plan, and a copy of what will be replaced.
  recovery::HistoryReader reader(*request.monitor, reader_options(request));
  const auto saved = co_await reader.use_cluster(context, context.files());
  if (!saved) co_return reading_failed(context, saved.error());
  reader.keep_snapshots({reader.history().parts.back().path});
  auto then = co_await read_state(context, reader, *point);
  if (!then) co_return then.error();
  auto named = request;
  named.file = *std::move(then);
  auto wrong = co_await replace_object_names(context, "revert", named);
  if (wrong) co_return *std::move(wrong);
  if (named.arguments.size() > 1) co_return bad_arguments("revert takes one object");
  auto reversion = plan_reversion(named, reader, *point);
  if (!reversion) co_return failed(reversion.error());
  if (auto none = check_match(named, reader.history(), *reversion)) co_return *std::move(none);
  if (const auto files = save_patches(reversion->plan); !files) co_return failed(files.error());
  co_return co_await apply_reversion(context, named, reader.history(), *reversion, printer);
}

}  // namespace etcdmon::ctl
