#include "ctl/commands/history_flags.hpp"

#include <functional>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "base/shell_word.hpp"
#include "base/time_text.hpp"
#include "ctl/commands/object_names.hpp"
#include "ctl/context/member_metric.hpp"
#include "ctl/context/state_folder.hpp"
#include "ctl/terminal/transfer_progress.hpp"
#include "os/signals.hpp"
#include "os/terminal.hpp"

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
    commands.ctl += fmt::format(
        " --{}={}", name, shell_word(name == "user" ? value.substr(0, value.find(':')) : value));
  }
  for (const std::string_view name : {"file", "snapshot-dir"}) {
    if (flags.is_set(name))
      commands.source_flags += fmt::format(" --{}={}", name, shell_word(flags.text(name)));
  }
  return commands;
}

// `wrong`: gets the exit for wrong arguments.
Task<Result<recovery::NamedKeys>> resolve_in_file(CommandContext& context, std::string command,
                                                  Request request, std::optional<Exit>& wrong) {
  using Match = recovery::UndeleteTarget::Match;
  wrong = co_await replace_object_names(context, command, request);
  if (!wrong && request.arguments.size() > 1) wrong = bad_arguments(command + " takes one object");
  if (wrong) {
    const bool is_misuse = wrong->code == ExitCode::kBadArguments;
    co_return Error{is_misuse ? ErrorCode::kInvalidArgument : ErrorCode::kNotFound, wrong->message};
  }
  request.arguments.resize(1);
  auto match = has_object_names(request.flags) ? Match::kKey : Match::kAny;
  if (request.flags.on("prefix") || request.arguments[0].empty()) match = Match::kPrefix;
  co_return recovery::NamedKeys{request.arguments[0], match};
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
      .snapshot_directory = flags.is_set("snapshot-dir")
                                ? std::filesystem::path(flags.text("snapshot-dir"))
                                : state_folder(),
      .commands = printed_commands(request),
      .note = &Terminal::note};
  if (!os::is_terminal(os::kStderr)) return options;
  options.on_progress = [progress = std::make_shared<TransferProgress>()](std::uint64_t done,
                                                                          std::uint64_t total) {
    if (done == 0 && total == 0) return progress->clear();
    (*progress)(done, total);
  };
  return options;
}

Exit reading_failed(CommandContext& context, const Error& error) {
  if (error.code == ErrorCode::kCancelled && context.signal() == 0) context.set_signal(os::kSigInt);
  return failed(error);
}

Parsed<backup::PointInTime> parse_point_flag(const FlagValues& flags, std::string_view name) {
  const auto now = std::chrono::floor<std::chrono::milliseconds>(SystemClock{}.now().wall);
  const auto point = recovery::parse_point_in_time(flags.text(name), now);
  if (!point) return misuse(fmt::format("--{}: {}", name, point.error().message));
  return *point;
}

Task<Parsed<recovery::SharedDatabase>> read_state(CommandContext& context,
                                                  recovery::HistoryReader& reader,
                                                  backup::PointInTime point) {
  const auto state = co_await reader.state_at(context, context.files(), point);
  if (!state) co_return tl::unexpected(reading_failed(context, state.error()));
  auto named = **state;
  named.name = point.time ? fmt::format("the state of {}", exact_time(*point.time))
                          : std::string("the earlier state");
  Terminal::note(fmt::format("Source: revision {}{}, from {}{}.", named.log.revision(),
                             point.time ? ", the state of " + exact_time(*point.time) : "",
                             (*state)->name, named.log.has_changes() ? " and the change log" : ""));
  if (reader.is_from_other_cluster((*state)->name)) {
    co_return tl::unexpected(
        Exit{ExitCode::kError,
             "that state is from a cluster with another ID. Select the configuration of this "
             "cluster with --config and --cluster-name"});
  }
  co_return std::make_shared<const recovery::DatabaseFile>(std::move(named));
}

Task<std::optional<Exit>> apply_at_flag(CommandContext& context, Request& request) {
  for (const std::string_view other : {"file", "rev"}) {
    if (request.flags.is_set(other))
      co_return bad_arguments(
          fmt::format("--at and --{} cannot be set at the same time, choose one", other));
  }
  const auto point = parse_point_flag(request.flags, "at");
  if (!point) co_return point.error();
  recovery::HistoryReader reader(*request.monitor, reader_options(request));
  auto state = co_await read_state(context, reader, *point);
  if (!state) co_return state.error();
  request.file = *std::move(state);
  co_return std::nullopt;
}

Task<Parsed<recovery::FoundDeletions>> find_deletions(CommandContext& context,
                                                      const Request& request,
                                                      recovery::HistoryReader& reader,
                                                      bool* is_down) {
  using Purpose = recovery::DeletionQuestion::Purpose;
  const auto& flags = request.flags;
  const std::string command = is_down != nullptr ? "deletions" : "undelete";
  if (request.file && flags.is_set("snapshot-dir"))
    co_return misuse("--snapshot-dir has no effect with --file");
  if (const auto format = flags.text("write-out"); format != "simple" && format != "json")
    co_return bad_feature(command + " supports the output formats simple and json");
  Result<void> begun;
  if (request.file) reader.use_file(request.file);
  if (!request.file) begun = co_await reader.use_cluster(context, context.files());
  if (!begun && is_down != nullptr && recovery::is_cluster_down(begun.error())) {
    const auto stored = reader.use_newest_backup();
    if (!stored) co_return tl::unexpected(reading_failed(context, stored.error()));
    *is_down = *stored != nullptr;
    if (*is_down) Terminal::note("Warning: the cluster cannot be read: " + begun.error().message);
    if (*is_down) begun = {};
  }
  if (!begun && recovery::is_snapshot_failure(begun.error()))
    begun.error().message += "; --file uses a backup or a saved snapshot instead";
  if (!begun) co_return tl::unexpected(reading_failed(context, begun.error()));
  recovery::DeletionQuestion question;
  if (is_down == nullptr) {
    question = {.purpose = flags.on("yes") ? Purpose::kUndo : Purpose::kChoose,
                .revision = flags.number("rev"),
                .deletion = flags.number("deletion")};
  }
  std::optional<Exit> wrong;
  question.resolve = [&](recovery::SharedDatabase file) {
    auto in_file = request;
    in_file.file = std::move(file);
    return resolve_in_file(context, command, std::move(in_file), wrong);
  };
  auto found = co_await recovery::search_deletions(reader, std::move(question), &Terminal::note);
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
