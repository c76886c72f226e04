// `ctl undelete`: writes deleted keys back, from the history of the cluster or from a file.
#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/shell_word.hpp"
#include "base/units.hpp"
#include "ctl/changes/confirmation.hpp"
#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/commands/object_names.hpp"
#include "ctl/text/go_json_writer.hpp"
#include "ctl/undelete/cluster_checks.hpp"
#include "ctl/undelete/history_snapshots.hpp"
#include "ctl/undelete/missing_key_writer.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

constexpr std::size_t kListedUndeleteKeys = 30;

struct UndeleteSource {
  KeyHistory history{};
  std::string title{};
  Parsed<Selection> selection{};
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

// Names of objects are looked up in the files, since the cluster may have none of that resource.
Task<Parsed<Selection>> select_in_history(CommandContext& context, Request request,
                                          const KeyHistory& history) {
  using Match = UndeleteTarget::Match;
  const bool from_history = !request.file;
  std::optional<Exit> wrong;
  for (auto part = history.parts.rbegin(); part != history.parts.rend(); ++part) {
    request.file = part->file;
    wrong = co_await replace_object_names(context, "undelete", request);
    if (!wrong) break;
  }
  if (wrong) co_return tl::unexpected(*std::move(wrong));
  if (request.arguments.size() > 1) co_return misuse("undelete takes one object");
  const auto& flags = request.flags;
  const auto match = has_object_names(flags) ? Match::kKey : Match::kAny;
  auto selection = select_keys(history, {.word = request.arguments[0],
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

// The revision at which the history shows that a key is to be restored.
std::int64_t selected_at(const Candidate& candidate, const Selection& selection) {
  return candidate.deleted_at != 0 ? candidate.deleted_at : selection.revision;
}

std::set<std::string> needed_snapshots(const UndeleteSource& source) {
  std::set<std::string> paths;
  if (!source.selection) return paths;
  for (const auto& each : source.selection->keys) {
    paths.insert(source.history.part_at(selected_at(each, *source.selection)).path);
    if (!each.versions.empty()) paths.insert(source.history.part_of(each.versions.back()).path);
  }
  return paths;
}

// A saved snapshot may be days old, so the user must know what comes from it.
void note_saved_values(const UndeleteSource& source, UndeletePlan& plan) {
  const auto& history = source.history;
  const auto& keys = source.selection->keys;
  std::map<std::string, std::size_t> counts;
  bool may_be_stale = false;
  for (const auto& write : plan.writes) {
    const auto& part = history.part_of(write.entry);
    if (&part == &history.parts.back()) continue;
    ++counts[part.path];
    const auto selected = std::ranges::lower_bound(keys, write.entry.key, {}, &Candidate::key);
    if (selected != keys.end() && selected->key == write.entry.key)
      may_be_stale |= selected_at(*selected, *source.selection) <= history.end_of_gaps();
  }
  for (const auto& [path, count] : counts) {
    plan.notes.push_back(fmt::format("From the snapshot that was saved {} ago in {}: {}.",
                                     age_of_file(path), path, key_count(count)));
  }
  if (!may_be_stale) return;
  plan.notes.emplace_back(
      "Part of the history since then was compacted, so it is unknown whether these keys had newer "
      "values in between.");
}

// Without the password, which ctl asks for.
std::string ctl_for_same_cluster(const FlagValues& flags) {
  std::string command = "etcd-monitor ctl";
  for (const std::string_view name :
       {"endpoints", "discovery-srv", "discovery-srv-name", "cacert", "cert", "key",
        "tls-server-name", "insecure-transport", "insecure-skip-tls-verify", "user"}) {
    if (!flags.is_set(name)) continue;
    const auto value = flags.text(name);
    command += fmt::format(" --{}={}", name,
                           shell_word(name == "user" ? value.substr(0, value.find(':')) : value));
  }
  return command;
}

// Compacts only the history that the new snapshot has, if there is one.
std::vector<std::string> advice_for_room(const Request& request, const KeyHistory& history,
                                         const CheckedPlan& checked) {
  const auto& saved = history.newest();
  auto revision = saved.revision() > saved.compact_revision() ? saved.revision() : 0;
  if (request.file) revision = checked.revision;
  return steps_to_make_room(checked.state, ctl_for_same_cluster(request.flags), revision);
}

Exit refuse_for_room(const Request& request, const KeyHistory& history,
                     const CheckedPlan& checked) {
  for (const auto& line : advice_for_room(request, history, checked)) Terminal::note(line);
  return {ExitCode::kError, "nothing was written: " + checked.room.shortage};
}

// The user may have taken a long time to answer.
Task<std::optional<Exit>> check_plan_again(CommandContext& context, const Request& request,
                                           const UndeleteSource& source,
                                           const UndeletePlan& confirmed) {
  const auto now = co_await plan_undelete(context, source.history, *source.selection);
  if (!now) co_return failed(now.error());
  if (!now->room.shortage.empty()) co_return refuse_for_room(request, source.history, *now);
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
                          !request.file && source.selection->revision == 0 ? "deleted " : "",
                          go_quoted(request.arguments[0]));
  if (const auto compacted = source.history.newest().compact_revision(); compacted > 0)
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

Exit report_undelete(const Request& request, const KeyHistory& history, UndeletePlan& plan,
                     const WrittenKeys& written, Printer& printer) {
  plan.existing += written.existing.size();
  for (const auto& old : written.existing) {
    plan.different.push_back(DifferentKey::of(old, history));
    Terminal::note(fmt::format("{} was created in the meantime, and was kept. Its old value: {}",
                               go_quoted(old.key), plan.different.back().command));
  }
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
  const auto missing = plan.left_out.size() - plan.count(LeftOutKey::Kind::kIntended);
  if (missing == 0) return {};
  return {ExitCode::kError, key_count(missing) + " could not be restored"};
}

Task<Exit> undelete_from(CommandContext& context, const Request& request,
                         const UndeleteSource& source, Printer& printer) {
  if (!source.selection) co_return source.selection.error();
  const auto& history = source.history;
  auto checked = co_await plan_undelete(context, history, *source.selection);
  if (!checked) co_return failed(checked.error());
  if (source.selection->keys.empty()) co_return nothing_selected(request, source);
  auto& plan = checked->plan;
  note_saved_values(source, plan);
  std::error_code ignored;
  if (request.file && !plan.different.empty() && !std::filesystem::exists(source.title, ignored))
    plan.notes.emplace_back("To find the backup by its name, commands need the same --config.");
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
  const auto done = co_await write_missing_keys(context, plan.writes, written);
  if (done) co_return report_undelete(request, history, plan, written, printer);
  Terminal::note(fmt::format("At least {} of {} were written. Run the command again to finish.",
                             written.written.size(), key_count(plan.writes.size())));
  co_return failed(done.error());
}

}  // namespace

Task<Exit> run_undelete(CommandContext& context, const Request& request, Printer& printer) {
  if (auto wrong = check_undelete_request(request)) co_return *std::move(wrong);
  if (request.file) {
    UndeleteSource source{.history = KeyHistory::of(request.file), .title = request.file->name};
    source.selection = co_await select_in_history(context, request, source.history);
    co_return co_await undelete_from(context, request, source, printer);
  }
  // After a linearizable read, the member has applied the deletion.
  etcd::Kv kv(context.cluster());
  etcd::GetOptions any{.range = etcd::KeyRange::one("/"), .count_only = true};
  const auto now = co_await kv.get(std::move(any), context.deadline());
  if (!now && now.error().code != ErrorCode::kPermissionDenied) co_return failed(now.error());
  if (!now) co_return failed(snapshot_failure(now.error()));
  const HistorySnapshots snapshots(request.flags, now->header().cluster_id());
  auto history = co_await snapshots.save(context, now->header().revision());
  if (!history) {
    snapshots.print_location();
    co_return failed(history.error());
  }
  UndeleteSource source{.history = *std::move(history), .title = "the history of the cluster"};
  source.selection = co_await select_in_history(context, request, source.history);
  snapshots.limit_size(source.history.parts.back(), needed_snapshots(source));
  snapshots.print_location();
  co_return co_await undelete_from(context, request, source, printer);
}

}  // namespace etcdmon::ctl
