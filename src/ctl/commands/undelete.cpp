// `ctl undelete`: writes deleted keys back, from the history of the cluster or from a file.
#include <limits>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/units.hpp"
#include "ctl/changes/confirmation.hpp"
#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/commands/object_names.hpp"
#include "ctl/context/state_folder.hpp"
#include "ctl/text/go_json_writer.hpp"
#include "ctl/undelete/cluster_checks.hpp"
#include "ctl/undelete/history_snapshots.hpp"
#include "ctl/undelete/missing_key_writer.hpp"

namespace etcdmon::ctl {

namespace {

constexpr std::size_t kListedUndeleteKeys = 30;

struct UndeleteSource {
  SharedDatabase file{};
  std::string title{};
  Parsed<Selection> selection{};
  std::optional<HistorySnapshots> snapshots{};  ///< nullopt: the user named the file
};

struct UndeleteEnd {
  Exit exit{};
  bool is_finished = false;  ///< another run has no use for the snapshot
};

std::optional<Exit> check_undelete_request(const Request& request) {
  const auto& flags = request.flags;
  const auto& words = request.arguments;
  if (words.empty() || words.size() > (has_object_names(flags) ? 2U : 1U))
    return bad_arguments("undelete needs one key, prefix or object, or namespace/NAME");
  if (words[0].empty() && !flags.on("prefix"))
    return bad_arguments("the key is empty: add --prefix to undelete all keys");
  if (flags.number("rev") < 0) return bad_arguments("--rev must be 0 or more");
  if (request.file && flags.is_set("snapshot-dir"))
    return bad_arguments("--snapshot-dir has no effect with --file");
  const auto format = flags.text("write-out");
  if (format != "simple" && format != "json")
    return Exit{ExitCode::kBadFeature, "undelete supports the output formats simple and json"};
  return std::nullopt;
}

// Names of objects are looked up in the file, since the cluster may have none of that resource.
Task<Parsed<Selection>> select_in_file(CommandContext& context, Request request,
                                       SharedDatabase file) {
  using Match = UndeleteTarget::Match;
  const bool from_history = !request.file;
  request.file = std::move(file);
  auto wrong = co_await replace_object_names(context, "undelete", request);
  if (wrong) co_return tl::unexpected(*std::move(wrong));
  if (request.arguments.size() > 1) co_return misuse("undelete takes one object");
  const auto& flags = request.flags;
  const auto match = has_object_names(flags) ? Match::kKey : Match::kAny;
  auto selection =
      select_keys(request.file->log, {.word = request.arguments[0],
                                      .match = flags.on("prefix") ? Match::kPrefix : match,
                                      .revision = flags.number("rev"),
                                      .from_history = from_history});
  if (!selection) co_return tl::unexpected(failed(selection.error()));
  co_return *std::move(selection);
}

std::string age_of_file(const std::string& path) {
  std::error_code error;
  const auto written = std::filesystem::last_write_time(path, error);
  if (error) return "an unknown time";
  return human_duration(std::filesystem::file_time_type::clock::now() - written);
}

// Whether the new snapshot has an accident that the `earlier` one cannot undo. Controllers delete
// objects all the time, so only another deletion of a namespace replaces that of a namespace.
bool has_later_deletion(const Parsed<Selection>& fresh, const Parsed<Selection>& earlier,
                        std::int64_t earlier_revision) {
  if (!fresh || !earlier) return fresh.has_value();
  if (earlier->revision != 0 && fresh->revision == 0) return false;
  return fresh->last_deletion > earlier_revision;
}

// An unfinished job continues with its snapshot. If it has not written anything, such as a dry run,
// a later deletion replaces it.
Task<Result<UndeleteSource>> source_from_history(CommandContext& context, const Request& request) {
  const auto& flags = request.flags;
  auto directory = flags.is_set("snapshot-dir") ? std::filesystem::path(flags.text("snapshot-dir"))
                                                : state_folder();
  if (directory.empty())
    co_return Error{ErrorCode::kNotFound,
                    "there is no directory for the snapshot: set --snapshot-dir"};
  auto job = flags.text("namespace");
  for (const auto& word : request.arguments) (job += '\0') += word;
  auto snapshots = co_await HistorySnapshots::save(context, std::move(directory), std::move(job));
  if (!snapshots) co_return std::move(snapshots).error();
  UndeleteSource source{.file = snapshots->fresh(), .title = "the history of the cluster"};
  source.selection = co_await select_in_file(context, request, source.file);
  if (const auto& earlier = snapshots->earlier()) {
    auto selection = co_await select_in_file(context, request, earlier);
    const bool has_later = has_later_deletion(source.selection, selection, earlier->log.revision());
    if (!has_later || (selection && snapshots->is_half_written())) {
      if (has_later && selection)
        selection->notes.emplace_back(
            "More keys have been deleted since then: run the command again to restore them.");
      source.file = earlier;
      source.title = fmt::format("the snapshot that an unfinished run saved {} ago",
                                 age_of_file(snapshots->path()));
      source.selection = std::move(selection);
    }
  }
  const auto moved = snapshots->keep(source.file);
  if (!moved) co_return moved.error();
  if (!moved->empty()) {
    Terminal::note(fmt::format(
        "An unfinished run was for an earlier deletion. To finish it, use --file={} with --rev.",
        *moved));
  }
  source.snapshots = *std::move(snapshots);
  co_return source;
}

Exit nothing_selected(const Request& request, const UndeleteSource& source) {
  auto text = fmt::format("{} has no {}keys for {}", source.title,
                          source.snapshots && source.selection->revision == 0 ? "deleted " : "",
                          go_quoted(request.arguments[0]));
  if (const auto compacted = source.file->log.compact_revision(); compacted > 0)
    text +=
        fmt::format(". It begins at revision {}: specify an earlier backup with --file", compacted);
  for (const auto& note : source.selection->notes) Terminal::note(note);
  return {ExitCode::kError, std::move(text)};
}

ChangePlan change_of_undelete(const UndeleteSource& source, const UndeletePlan& plan,
                              bool lists_all) {
  ChangePlan change{.lines = describe(plan, lists_all ? std::numeric_limits<std::size_t>::max()
                                                      : kListedUndeleteKeys),
                    .question = fmt::format("Write {}?", key_count(plan.writes.size()))};
  const auto revision = source.selection->revision;
  change.lines.insert(change.lines.begin(),
                      revision == 0
                          ? fmt::format("Source: the last values in {}.", source.title)
                          : fmt::format("Source: revision {} in {}.", revision, source.title));
  if (plan.has_kubernetes_objects())
    change.danger =
        "writing to etcd bypasses the admission control, quotas and audit log of Kubernetes";
  return change;
}

// `written`: nullptr in a dry run.
std::string undelete_json(const UndeletePlan& plan, const WrittenKeys* written) {
  std::string out;
  GoJsonWriter json(out);
  json.open('{').field("dry_run", written == nullptr).key("keys").open('[');
  if (written == nullptr) {
    for (const auto& write : plan.writes) json.value(write.entry.key);
  } else {
    for (const auto key : written->written) json.value(key);
  }
  json.close(']').field("existing", plan.existing).key("left_out").open('[');
  for (const auto& each : plan.left_out)
    json.open('{').field("key", each.key).field("reason", each.reason).close('}');
  json.close(']').key("notes").open('[');
  for (const auto& note : plan.notes) json.value(note);
  json.close(']').close('}');
  return out;
}

UndeleteEnd report_undelete(const Request& request, UndeletePlan& plan, const WrittenKeys& written,
                            Printer& printer) {
  plan.existing += written.existing.size();
  for (const auto key : written.existing)
    Terminal::note(fmt::format("{} was created in the meantime, and was kept.", go_quoted(key)));
  for (const auto key : written.too_large) {
    plan.left_out.push_back(
        {key, LeftOutKey::Kind::kBlocked,
         "The value exceeds the --max-request-bytes limit of etcd or of this command"});
    Terminal::note(fmt::format("{}: {}.", go_quoted(key), plan.left_out.back().reason));
  }
  if (request.flags.text("write-out") == "json") {
    printer.line(undelete_json(plan, &written));
  } else if (written.written.empty()) {
    printer.line("Nothing was written.");
  } else {
    printer.line(fmt::format("Restored {}. The cluster is at revision {}.",
                             key_count(written.written.size()), written.revision));
  }
  const auto blocked = plan.count(LeftOutKey::Kind::kBlocked);
  const auto missing = blocked + plan.count(LeftOutKey::Kind::kLost);
  if (missing == 0) return {.is_finished = true};
  return {{ExitCode::kError, key_count(missing) + " could not be restored"}, blocked == 0};
}

Task<UndeleteEnd> undelete_from(CommandContext& context, const Request& request,
                                const UndeleteSource& source, Printer& printer) {
  const auto& selection = source.selection;
  auto checked = co_await plan_undelete(context, source.file->log, *selection);
  if (!checked) co_return UndeleteEnd{failed(checked.error())};
  if (selection->keys.empty() && selection->recreated == 0)
    co_return UndeleteEnd{nothing_selected(request, source), request.flags.number("rev") == 0};
  auto& plan = checked->plan;
  const bool is_dry_run = request.flags.on("dry-run");
  if (is_dry_run && request.flags.text("write-out") == "json") {
    printer.line(undelete_json(plan, nullptr));
    co_return UndeleteEnd{};
  }
  auto change = change_of_undelete(source, plan, is_dry_run);
  WrittenKeys written;
  if (plan.writes.empty() && !is_dry_run) {
    for (const auto& line : change.lines) Terminal::note(line);
    co_return report_undelete(request, plan, written, printer);
  }
  auto stop = co_await confirm_change(context, request.flags, std::move(change));
  if (stop) co_return UndeleteEnd{*std::move(stop)};
  // The user may have taken a long time to answer.
  auto done = co_await check_parents(context, checked->parents);
  if (!done) co_return UndeleteEnd{failed(done.error())};
  if (source.snapshots) source.snapshots->set_half_written(true);
  done = co_await write_missing_keys(context, plan.writes, written);
  if (source.snapshots) source.snapshots->set_half_written(!done);
  if (done) co_return report_undelete(request, plan, written, printer);
  Terminal::note(fmt::format("At least {} of {} were written. Run the command again to finish.",
                             written.written.size(), key_count(plan.writes.size())));
  co_return UndeleteEnd{failed(done.error())};
}

}  // namespace

Task<Exit> run_undelete(CommandContext& context, const Request& request, Printer& printer) {
  if (auto wrong = check_undelete_request(request)) co_return *std::move(wrong);
  if (request.file) {
    UndeleteSource source{.file = request.file, .title = request.file->name};
    source.selection = co_await select_in_file(context, request, request.file);
    if (!source.selection) co_return source.selection.error();
    auto end = co_await undelete_from(context, request, source, printer);
    co_return std::move(end.exit);
  }
  const auto source = co_await source_from_history(context, request);
  if (!source) co_return failed(source.error());
  const auto& snapshots = *source->snapshots;
  // An earlier snapshot may be the only copy of the history, whatever is wrong with this run.
  UndeleteEnd end{.is_finished = !snapshots.earlier()};
  if (source->selection) {
    end = co_await undelete_from(context, request, *source, printer);
  } else {
    end.exit = source->selection.error();
  }
  if (end.is_finished) {
    snapshots.remove();
  } else {
    Terminal::note(fmt::format(
        "The next run can use the snapshot {}, even if etcd compacts its history in the meantime.",
        snapshots.path()));
  }
  co_return std::move(end.exit);
}

}  // namespace etcdmon::ctl
