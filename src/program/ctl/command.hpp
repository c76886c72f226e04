// ctl/command.hpp: what a ctl command is: its request, its result, and how it is run.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "async/task.hpp"
#include "base/error.hpp"
#include "ctl/command_line/flag.hpp"
#include "ctl/output/printer.hpp"

namespace etcdmon::recovery {
struct DatabaseFile;
class MonitorData;
}  // namespace etcdmon::recovery

namespace etcdmon::ctl {

class CommandContext;

/// etcdctl's exit codes.
enum class ExitCode : std::uint8_t {
  kOk = 0,
  kError = 1,
  kBadConnection = 2,
  kInvalidInput = 3,
  kBadFeature = 4,
  kInterrupted = 5,
  kIo = 6,
  kBadArguments = 128,
};

/// Shells report this plus the signal's number for a process that a signal ended.
inline constexpr int kEndedBySignal = 128;

/// The result of a command. `message` is printed to standard error after "Error: ".
struct Exit {
  ExitCode code = ExitCode::kOk;
  std::string message{};
  ErrorReason reason = ErrorReason::kNone;  ///< of the error that the message quotes
  Cause cause = Cause::kNone;               ///< likewise
};
Exit failed(const Error& error);
Exit bad_arguments(std::string message);
/// For a printer that could not flush.
Exit output_closed();
/// Fails if the printer does not support the last reply in the chosen format.
Exit printed(const Printer& printer);

/// The parsed command line of a command.
struct Request {
  FlagValues flags;  ///< of the command, and the global ones
  std::vector<std::string> arguments;
  std::optional<std::size_t> separator;                  ///< the number of arguments before "--"
  std::shared_ptr<const recovery::DatabaseFile> file{};  ///< of --file or --at; null: neither
  const recovery::MonitorData* monitor = nullptr;        ///< null in a line of `txn`
  /// A line for standard error after all other output, or before the error. Copies share it.
  std::shared_ptr<std::string> closing_note = std::make_shared<std::string>();
};
/// Whether the command reads --file instead of a cluster.
bool reads_only_file(std::string_view command, const Request& request);

/// A command that connects to a cluster. `run` is a coroutine that Ctrl-C cancels: it then removes
/// incomplete files, revokes its lease, and ends.
struct CtlCommand {
  std::string_view path;  ///< "lease grant"
  Task<Exit> (*run)(CommandContext& context, const Request& request, Printer& printer);
  bool ends_by_signal = false;  ///< Ctrl-C is the normal way to end it
};
/// Sorted by path.
std::span<const CtlCommand> commands();

/// A command that needs no cluster.
struct LocalCommand {
  std::string_view path;
  Exit (*run)(const Request& request, Printer& printer);
};
std::span<const LocalCommand> local_commands();

}  // namespace etcdmon::ctl
