// cli/command/command.hpp: the declaration of a command, and how it is run.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "cli/command/options.hpp"

namespace etcdmon::cli {

/// The function of a command. The type of its parameter declares the flags.
struct Action {
  Action() = default;
  template <class Own>
  Action(Result<Exit> (*function)(Own&))  // NOLINT(google-explicit-constructor)
      : Action(std::type_identity<std::remove_const_t<Own>>(), function) {}
  template <class Own, class Function>
  Action(std::type_identity<Own>, Function function)
      : make_options([] { return std::unique_ptr<Options>(new Own); }),
        run([function](Options& options) { return function(static_cast<Own&>(options)); }) {}

  std::unique_ptr<Options> (*make_options)() = [] { return std::make_unique<Options>(); };
  std::function<Result<Exit>(Options&)> run;  ///< empty: a subcommand is required
};

struct Command {
  std::string name;
  /// Their number is checked: "NAME" is one, "[NAME]" is optional, "NAME..." may be repeated.
  std::string arguments{};
  std::string summary{};  ///< one line for lists; empty: not listed
  Action action{};
  Words aliases{};
  std::string about{};    ///< for its help, instead of the summary
  std::string notes{};    ///< also for subcommands without their own
  std::string details{};  ///< follows the notes, but only in the full help
  /// Indented lines, the most useful first. A subcommand shows those that name it.
  std::string examples{};
  std::vector<Command> subcommands{};
  /// Another command to run instead, if these flags ask for it.
  std::optional<Command> (*variant)(const config::ParsedFlags& given) = nullptr;
  Exit on_error = Exit::kFailed;   ///< see exit_of()
  bool takes_rest = false;         ///< all words after its name are arguments, flags too
  bool skips_destructors = false;  ///< it leaves threads or calls running, so it ends the process
  /// "silence add": this is only another released spelling of that command. It works, but the
  /// short help and messages use the other one.
  std::string same_as{};
  bool is_minor = false;            ///< the short help of its parent lists only its name
  bool is_for_programs = false;     ///< people do not type it, so the first help leaves it out
  bool has_only_full_help = false;  ///< --help is the same as --help-all
  /// Of a command that parses its own flags, instead of the help from this declaration.
  std::string (*full_help)() = nullptr;
};

/// `command`, to be added below another parent. `usual`: "incident list".
Command other_spelling(Command command, std::string name, const std::string& usual);

/// By name or alias; null if there is none.
const Command* find_command(const std::vector<Command>& commands, std::string_view word);

/// A command, followed by the subcommands that a command line names.
using CommandPath = std::vector<const Command*>;
CommandPath find_path(const Command& command, const Words& words);
/// "etcd-monitor silence add".
std::string full_name(const CommandPath& path);
/// "add NAME".
std::string form_of(const Command& command);

struct Runnable {
  std::string parents;  ///< "silence ", for `add` below `alerts`
  const Command* command;
};
/// All subcommands that have an action, at any depth.
std::vector<Runnable> runnable_below(const Command& command);

/// Parses the words after the command's name, runs it, and prints its help or its errors.
Exit execute(const Command& command, Words words);

}  // namespace etcdmon::cli
