#include "ctl/commands/history_flags.hpp"

#include <filesystem>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "base/moment.hpp"
#include "base/path_word.hpp"
#include "base/printable_text.hpp"
#include "base/shell_word.hpp"
#include "base/time_text.hpp"
#include "base/time_unit.hpp"
#include "ctl/commands/object_names.hpp"
#include "ctl/context/member_metric.hpp"
#include "ctl/context/state_folder.hpp"
#include "ctl/terminal/transfer_progress.hpp"
#include "os/signals.hpp"
#include "os/terminal.hpp"
#include "recovery/history/cluster_history.hpp"
#include "recovery/undo/kept_values.hpp"

namespace etcdmon::ctl {

namespace {

recovery::PrintedCommands printed_commands(const Request& request) {
  const auto& flags = request.flags;
  recovery::PrintedCommands commands{.ctl_for_files =
                                         "etcd-monitor ctl" + request.monitor->flags()};
  commands.ctl = commands.ctl_for_files;
  for (const std::string_view name :
       {"endpoints", "discovery-srv", "discovery-srv-name", "cacert", "cert", "key",
        "tls-server-name", "insecure-transport", "insecure-skip-tls-verify", "user"}) {
    if (!flags.is_set(name) || request.monitor->sets_flag(name)) continue;
    const auto value = flags.text(name);
    const bool is_path = name == "cacert" || name == "cert" || name == "key";
    const auto shown = name == "user" ? value.substr(0, value.find(':')) : value;
    commands.ctl += fmt::format(" --{}={}", name, is_path ? path_word(shown) : shell_word(shown));
  }
  if (flags.is_set("file")) {
    // It may also be the name of a backup.
    const auto file = flags.text("file");
    std::error_code unknown;
    commands.source_flags +=
        " --file=" + (std::filesystem::exists(file, unknown) ? path_word(file) : shell_word(file));
  }
  if (flags.is_set("snapshot-dir"))
    commands.source_flags += " --snapshot-dir=" + path_word(flags.text("snapshot-dir"));
  if (flags.is_set("cluster-id"))
    commands.cluster_flag = " --cluster-id=" + shell_word(flags.text("cluster-id"));
  return commands;
}

// `wrong`: gets the exit for wrong arguments.
Task<Result<recovery::KeyTarget>> resolve_in_history(CommandContext& context, std::string command,
                                                     const Request& request,
                                                     const recovery::KeyHistory& history,
                                                     std::optional<Exit>& wrong) {
  auto target = co_await find_target(context, std::move(command), request, KeyPlaces::of(history));
  if (target) co_return *std::move(target);
  wrong = target.error();
  const bool is_misuse = wrong->code == ExitCode::kBadArguments;
  co_return Error{is_misuse ? ErrorCode::kInvalidArgument : ErrorCode::kNotFound, wrong->message};
}

// It may include more keys than the command reads, but never fewer.
Task<std::optional<recovery::KeyTarget>> find_keys_in_question(
    CommandContext& context, std::string command, const Request& request,
    const recovery::KeyHistory& history) {
  const auto& flags = request.flags;
  if (flags.is_set("from-key")) co_return std::nullopt;
  if (command == "diff" && request.arguments.empty())
    co_return recovery::KeyTarget{.word = flags.text("prefix")};
  // For these commands a word is a key or a prefix as it stands, and `du` also takes a resource.
  if (command != "diff" && command != "revert" && !has_object_names(flags)) {
    if (request.arguments.size() != 1) co_return std::nullopt;
    const auto& word = request.arguments[0];
    if (command == "du" && !word.starts_with('/')) co_return std::nullopt;
    using Match = recovery::KeyTarget::Match;
    const bool is_prefix = command == "du" || flags.on("prefix");
    co_return recovery::KeyTarget{.word = word, .match = is_prefix ? Match::kPrefix : Match::kKey};
  }
  if (command == "du") co_return std::nullopt;
  auto target = co_await find_target(context, std::move(command), request, KeyPlaces::of(history));
  if (!target) co_return std::nullopt;
  co_return *std::move(target);
}

WallTime now_for_flags() {
  return std::chrono::floor<std::chrono::milliseconds>(SystemClock{}.now().wall);
}

// `start`: of the period that --to ends.
Parsed<backup::PointInTime> parse_end_flag(const FlagValues& flags, std::optional<WallTime> start) {
  const auto now = now_for_flags();
  const auto unit = last_unit_of(flags.text("to"));
  // The change log has microseconds.
  const Duration rest = unit == Duration() ? unit : unit - std::chrono::microseconds(1);
  if (start) {
    if (const auto end = parse_end_time(flags.text("to"), *start - rest, now))
      return backup::PointInTime{.time = std::min(*end + rest, now)};
  }
  auto point = parse_point_flag(flags, "to");
  if (point && point->time) point->time = std::min(*point->time + rest, now_for_flags());
  return point;
}

// Some releases of etcd tell only root the status or the member list, but /metrics needs no login.
Task<Result<etcd::ClusterState>> read_database_sizes(CommandContext& context) {
  auto state = co_await etcd::read_cluster_state(context);
  if (!state && state.error().code != ErrorCode::kPermissionDenied) co_return state;
  if (!state || state->voters_up() == 0) {
    state = etcd::ClusterState();
    for (const auto& endpoint : context.endpoints()) {
      const auto url = endpoint.url();
      const auto size =
          co_await read_member_metric(context, url, "etcd_mvcc_db_total_size_in_bytes");
      state->members.push_back({.name = url,
                                .up = size.has_value(),
                                .endpoint = url,
                                .db_size = static_cast<std::int64_t>(size.value_or(0))});
    }
  }
  co_await read_missing_quotas(context, *state);
  co_return state;
}

}  // namespace

recovery::HistoryReader::Options reader_options(const Request& request) {
  const auto& flags = request.flags;
  recovery::HistoryReader::Options options{
      .file = flags.is_set("file") ? request.file : nullptr,
      .saved_directory = flags.is_set("snapshot-dir")
                             ? std::filesystem::path(flags.text("snapshot-dir"))
                             : state_folder(),
      .scope = scope_of_arguments(request),
      .commands = printed_commands(request),
      .note = &Terminal::note,
      .closing_note = [kept = request.closing_note](std::string_view line) { *kept = line; }};
  // At a revision, the dependents of a namespace or definition may have owners that still exist.
  options.scope.needs_all_objects =
      flags.is_set("rev") && !options.scope.word.empty() && !options.scope.resource.empty();
  if (!os::is_terminal(os::kStderr)) return options;
  const auto progress = std::make_shared<TransferProgress>();
  options.note = [progress](std::string_view line) {
    progress->clear();
    Terminal::note(line);
  };
  options.on_progress = [progress](std::uint64_t done, std::uint64_t total) {
    if (done == 0 && total == 0) return progress->clear();
    (*progress)(done, total);
  };
  options.on_search = [progress](std::int64_t done, std::int64_t total) {
    progress->show_revisions(done, total);
  };
  return options;
}

recovery::HistoryReader::Options reader_options(const Request& request,
                                                const recovery::HistoryReader& present) {
  auto options = reader_options(request);
  options.commands.cluster_flag = present.history()->commands.cluster_flag;
  return options;
}

Exit reading_failed(CommandContext& context, const Error& error) {
  if (error.code == ErrorCode::kCancelled && context.signal() == 0) context.set_signal(os::kSigInt);
  return failed(error);
}

Parsed<backup::PointInTime> parse_point_flag(const FlagValues& flags, std::string_view name) {
  const auto point = recovery::parse_point_in_time(flags.text(name), now_for_flags());
  if (!point) return misuse(fmt::format("--{}: {}", name, point.error().message));
  return *point;
}

std::optional<Exit> apply_history_flag(const FlagValues& flags,
                                       recovery::HistoryReader::Options& options) {
  if (!flags.is_set("history")) return std::nullopt;
  if (flags.is_set("file"))
    return bad_arguments("--history and --file cannot be set at the same time, choose one");
  const auto time = parse_moment(flags.text("history"), now_for_flags());
  if (!time) return bad_arguments("--history: " + time.error().message);
  options.timeline = *time;
  return std::nullopt;
}

Parsed<recovery::Period> parse_period_flags(const FlagValues& flags) {
  recovery::Period period;
  for (const std::string_view name : {"from", "to"}) {
    if (!flags.is_set(name)) continue;
    const auto point = name == "from"
                           ? parse_point_flag(flags, name)
                           : parse_end_flag(flags, period.from ? period.from->time : std::nullopt);
    if (!point) return tl::unexpected(point.error());
    (name == "from" ? period.from : period.to) = *point;
  }
  const auto& [from, to] = period;
  if (!from || !to || from->time.has_value() != to->time.has_value()) return period;
  if (from->time ? *from->time <= *to->time : from->revision <= to->revision) return period;
  return misuse(fmt::format("--from={} is after --to={}", printable_line(flags.text("from")),
                            printable_line(flags.text("to"))));
}

Task<Parsed<recovery::PastState>> read_state(CommandContext& context, std::string command,
                                             const Request& request,
                                             recovery::HistoryReader& reader,
                                             backup::PointInTime point) {
  recovery::KeysInQuestion keys = [&] {
    return find_keys_in_question(context, command, request, *reader.history());
  };
  auto state = co_await reader.state_at(point, std::move(keys));
  if (!state) co_return tl::unexpected(reading_failed(context, state.error()));
  auto named = *state->file;
  named.name = point.time ? fmt::format("the state of {}", exact_time(*point.time))
                          : std::string("the earlier state");
  Terminal::note(fmt::format("Source: revision {}{}{}, from {}{}.", named.log.revision(),
                             state->is_before_restore ? " of the history before a restore" : "",
                             point.time ? ", the state of " + exact_time(*point.time) : "",
                             state->file->name,
                             named.log.has_changes() ? " and the change log" : ""));
  state->file = std::make_shared<const recovery::DatabaseFile>(std::move(named));
  co_return *std::move(state);
}

Task<std::optional<Exit>> apply_at_flag(CommandContext& context, std::string command,
                                        Request& request) {
  for (const std::string_view other : {"file", "rev"}) {
    if (request.flags.is_set(other))
      co_return bad_arguments(
          fmt::format("--at and --{} cannot be set at the same time, choose one", other));
  }
  const auto point = parse_point_flag(request.flags, "at");
  if (!point) co_return point.error();
  auto options = reader_options(request);
  if (command == "du") {
    options.scope.is_prefix = true;
    // It also takes a resource without -n and -A.
    if (!options.scope.word.starts_with('/')) options.scope = {};
  }
  if (auto wrong = apply_history_flag(request.flags, options)) co_return wrong;
  recovery::HistoryReader reader(*request.monitor, context, std::move(options));
  auto state = co_await read_state(context, std::move(command), request, reader, *point);
  if (!state) co_return state.error();
  request.file = std::move(state->file);
  co_return std::nullopt;
}

Task<Parsed<recovery::FoundDeletions>> find_deletions(CommandContext& context, std::string command,
                                                      const Request& request,
                                                      recovery::HistoryReader& reader) {
  using Purpose = recovery::DeletionNeed::Purpose;
  const auto& flags = request.flags;
  if (request.file && flags.is_set("snapshot-dir"))
    co_return misuse("--snapshot-dir has no effect with --file");
  if (const auto format = flags.text("write-out"); format != "simple" && format != "json")
    co_return bad_feature(command + " supports the output formats simple and json");
  const auto period = parse_period_flags(flags);
  if (!period) co_return tl::unexpected(period.error());
  recovery::DeletionNeed question{.since = period->from};
  // Scripts have always got the whole list.
  if (!period->from && flags.text("write-out") != "json") question.purpose = Purpose::kRecent;
  if (command == "undelete") {
    question = {.purpose = flags.on("yes") ? Purpose::kUndo : Purpose::kChoose,
                .revision = flags.number("rev"),
                .deletion = flags.number("deletion")};
  }
  std::optional<Exit> wrong;
  recovery::ResolveTarget resolve = [&](const recovery::KeyHistory& history) {
    return resolve_in_history(context, command, request, history, wrong);
  };
  auto found = co_await recovery::search_deletions(reader, std::move(question), std::move(resolve));
  if (!found && found.error().reason == ErrorReason::kHistoryUnreadable)
    found.error().message += "; --file uses a backup or a saved file instead";
  if (found && flags.is_set("rev")) {
    co_await recovery::keep_deleted_values(reader, found->target);
  } else if (found) {
    co_await recovery::keep_deleted_values(reader, found->target, found->deleted);
  }
  if (found) co_return *std::move(found);
  const bool is_about_arguments = wrong && wrong->message == found.error().message;
  co_return tl::unexpected(is_about_arguments ? *wrong : reading_failed(context, found.error()));
}

recovery::WriteProgress key_progress() {
  if (!os::is_terminal(os::kStderr)) return {};
  return [progress = std::make_shared<TransferProgress>()](std::int64_t done, std::int64_t total) {
    if (done == total) return progress->clear();
    progress->show_keys(done, total);
  };
}

Task<Result<RoomCheck>> check_room(CommandContext& context,
                                   std::span<const recovery::PlannedWrite> writes) {
  if (writes.empty()) co_return RoomCheck{};
  auto state = co_await read_database_sizes(context);
  if (!state) co_return state.error();
  auto room = recovery::judge_room(*state, recovery::database_growth(writes));
  co_return RoomCheck{*std::move(state), std::move(room)};
}

}  // namespace etcdmon::ctl
