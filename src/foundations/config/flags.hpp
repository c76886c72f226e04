// config/flags.hpp: parses the command line, and maps flags and environment variables to options.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "config/issue.hpp"
#include "config/schema.hpp"

namespace etcdmon::config {

constexpr std::string_view kEnvironmentPrefix = "ETCD_MONITOR_";

/// A flag of a schema or of a single command.
struct FlagSpec {
  std::string name;   ///< without dashes
  std::string value;  ///< the type of its value, for the help: "duration"; empty: a switch
  std::string doc;
  std::string default_value;  ///< for the help; empty: not shown
  std::string environment;    ///< variable with its prefix; empty: none
  std::string group;          ///< heading in the help
};

/// Connects an option with the flag or variable that sets it.
struct Binding {
  std::vector<const Field*> chain;  ///< from the root to the option
  FlagSpec flag;                    ///< an empty name: only an environment variable
  bool reads_file = false;          ///< the value is the path of a file that contains a secret

  const Field& field() const { return *chain.back(); }
};

/// All flags and variables, in the order of the schema. Lifetime: the schema must outlive them.
std::vector<Binding> bindings_of(const Schema& schema);
std::vector<FlagSpec> flags_of(const Schema& schema);

struct FlagValue {
  std::string name;
  std::string value;  ///< of a switch: "true" or "false"
};

/// The parsed command line.
struct ParsedFlags {
  std::vector<FlagValue> values;       ///< in the order given; a flag may repeat
  std::vector<std::string> arguments;  ///< words that are not flags, and all words after "--"
  std::vector<Issue> issues;

  /// The last value given, or nullptr.
  const std::string* last(std::string_view name) const;
  /// True if the switch is set.
  bool is_on(std::string_view name) const;
};

/// Accepts `--flag=value`, `--flag value`, `--switch` and `--switch=false`, with one or two dashes.
/// Flags and arguments may be mixed.
ParsedFlags parse_flags(std::span<const FlagSpec> known, std::span<const std::string> arguments);

/// The help text: flags by group, with defaults and variables, at most `width` columns wide.
std::string flag_help(std::span<const FlagSpec> flags, std::size_t width = 100);

}  // namespace etcdmon::config
