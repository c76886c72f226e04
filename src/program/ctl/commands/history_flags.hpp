// ctl/commands/history_flags.hpp: connects the flags of the commands that look into the past to
// recovery::HistoryReader.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "ctl/commands/arguments.hpp"
#include "ctl/context/command_context.hpp"
#include "recovery/undo/burst_search.hpp"
#include "recovery/undo/database_room.hpp"
#include "recovery/undo/deletion_search.hpp"
#include "recovery/undo/guarded_writes.hpp"

namespace etcdmon::ctl {

/// Its printed commands have the connection flags, but not the password, which ctl asks for.
recovery::HistoryReader::Options reader_options(const Request& request);
/// For an earlier timeline, whose printed commands are for the cluster that `present` has read.
recovery::HistoryReader::Options reader_options(const Request& request,
                                                const recovery::HistoryReader& present);

/// As failed(), but Ctrl-C while a file was being read ends the command like any other signal.
Exit reading_failed(CommandContext& context, const Error& error);

/// Of --from and --to, as far as they are set. The period includes the whole second, minute or day
/// that --to names.
Parsed<recovery::Period> parse_period_flags(const FlagValues& flags);
/// Of a flag that names one moment.
Parsed<backup::PointInTime> parse_point_flag(const FlagValues& flags, std::string_view name);
/// Selects the timeline that --history names.
std::optional<Exit> apply_history_flag(const FlagValues& flags,
                                       recovery::HistoryReader::Options& options);
/// Says on standard error which revision the state has, and where it comes from. `request` names
/// the keys that matter.
Task<Parsed<recovery::PastState>> read_state(CommandContext& context, std::string command,
                                             const Request& request,
                                             recovery::HistoryReader& reader,
                                             backup::PointInTime point);
/// For --at: sets `request.file` to that state.
Task<std::optional<Exit>> apply_at_flag(CommandContext& context, std::string command,
                                        Request& request);

/// `command`: "undelete" or "deletions". It saves the deleted values that only the cluster has. If
/// the cluster is down, a list is made from the monitor's files alone.
Task<Parsed<recovery::FoundDeletions>> find_deletions(CommandContext& context, std::string command,
                                                      const Request& request,
                                                      recovery::HistoryReader& reader);

/// The danger, and then the error, of a command that writes what HistoryReader::doubts() is about.
inline constexpr const char* kUnprovenValues =
    "the values may be wrong, because the change log has failed its proof";

/// The error of a command that lists changes.
inline constexpr const char* kIncompleteList =
    "the list may be incomplete, because a backup or a segment could not be read";

/// Shows the progress of writes on a terminal.
recovery::WriteProgress key_progress();

/// Whether writes fit below the quotas of the members.
struct RoomCheck {
  etcd::ClusterState state{};  ///< empty if there is nothing to write
  recovery::DatabaseRoom room{};
};
/// Cost: the status of each member.
Task<Result<RoomCheck>> check_room(CommandContext& context,
                                   std::span<const recovery::PlannedWrite> writes);

}  // namespace etcdmon::ctl
