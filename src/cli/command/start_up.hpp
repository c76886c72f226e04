// cli/command/start_up.hpp: reads the settings for a command, and handles --help and --version.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "app/load_settings.hpp"
#include "base/log.hpp"
#include "cli/command/command.hpp"

namespace etcdmon::cli {

/// The texts of a command's --help.
struct Usage {
  std::string line;      ///< "etcd-monitor check [flags]"
  std::string about;     ///< a paragraph
  std::string examples;  ///< lines, indented by two spaces
  /// The arguments of the command, for completion: "silence add".
  std::vector<std::string> words{};
  /// Names or groups of the settings' flags that the command uses; it refuses the others. Empty:
  /// all.
  std::vector<std::string> settings{};
  bool reads_configuration = true;  ///< false: the command has no --config
};

struct StartUp {
  app::LoadRequest request;
  app::Loaded loaded;
};

/// Loads the settings, or prints help, the version or all issues. If `exit` is set, the command
/// must end with that code.
struct StartUpResult {
  std::optional<StartUp> start_up;
  int exit = 0;
};
/// Errors in a command's own flags and arguments.
using CheckFlags = std::function<std::vector<config::Issue>(const config::ParsedFlags&)>;
StartUpResult start_up(const std::vector<std::string>& arguments, const Usage& usage,
                       std::vector<config::FlagSpec> extra_flags = {}, bool takes_arguments = false,
                       CheckFlags check_flags = {});

/// As start_up(), for a command that must work whatever the configuration is.
struct OwnFlagsResult {
  std::optional<config::ParsedFlags> flags;
  int exit = 0;
};
OwnFlagsResult start_without_settings(const std::vector<std::string>& arguments, const Usage& usage,
                                      std::vector<config::FlagSpec> flags,
                                      bool takes_arguments = false,
                                      const CheckFlags& check_flags = {});

bool asks_for_help(const std::vector<std::string>& arguments);

/// Prints the issues, with flags named as in `arguments`. Returns kUsage.
int report_flag_issues(std::vector<config::Issue> issues, std::span<const std::string> arguments);

/// A flag of a command that only some of its subcommands use.
struct SubcommandFlag {
  std::string_view flag;
  std::string_view subcommands;  ///< "ack, silence add"
};
/// An issue for each given flag that `subcommand` would ignore.
std::vector<config::Issue> ignored_flags(const config::ParsedFlags& flags,
                                         std::string_view subcommand,
                                         std::span<const SubcommandFlag> table);

/// The flags and arguments of a command, for completion.
struct KnownWords {
  std::vector<std::string> paths{};
  std::vector<config::FlagSpec> flags{};
};
/// Calls the command, whose start_up() then only records them.
KnownWords known_words(const Command& command);

Logger make_logger(const app::LoggingSettings& settings);

}  // namespace etcdmon::cli
