// ctl/command_line/flag.hpp: parses the flags of ctl commands, and their ETCDCTL_* variables.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"

namespace etcdmon::ctl {

struct Flag {
  enum class Type : std::uint8_t { kSwitch, kNumber, kCount, kText, kDuration, kList };

  std::string_view name;  ///< without dashes
  Type type = Type::kText;
  std::string_view default_value{};  ///< as a user would write it
  std::string_view help{};
  char shorthand = 0;  ///< 'w' for -w; 0: none
};

/// The flags of a command and their values. Callers may only read flags that the command has.
class FlagValues {
 public:
  FlagValues() = default;
  explicit FlagValues(std::vector<Flag> flags) : flags_(std::move(flags)) {}

  std::span<const Flag> flags() const { return flags_; }
  const Flag* find(std::string_view name) const;
  const Flag* find(char shorthand) const;

  /// Sets a flag; for a list, appends to it. The error message describes the wrong value, without
  /// the name of the flag.
  Result<void> set(const Flag& flag, std::string value);
  void unset(std::string_view name) { values_.erase(std::string(name)); }
  /// Whether the user set the flag, even to its default value.
  bool is_set(std::string_view name) const { return values_.contains(std::string(name)); }

  bool on(std::string_view name) const;
  std::int64_t number(std::string_view name) const;
  std::string text(std::string_view name) const;
  std::chrono::nanoseconds duration(std::string_view name) const;
  /// Without empty items and white space around them.
  std::vector<std::string> list(std::string_view name) const;

 private:
  std::vector<Flag> flags_;
  std::map<std::string, std::string, std::less<>> values_;
};

/// The words of a command line that are not flags.
struct Arguments {
  std::vector<std::string> words{};
  std::optional<std::size_t> separator{};  ///< the number of arguments before "--"
  bool wants_help = false;                 ///< -h or --help was given; all other flags are ignored
};

/// Sets `values` from the flags in `words`, which may be anywhere before "--". Errors have
/// etcdctl's messages: "unknown flag: --bogus".
Result<Arguments> parse_flags(FlagValues& values, std::span<const std::string> words);

using Environment = std::span<const std::pair<std::string, std::string>>;
/// Sets those of `flags` that the command line did not set from ETCDCTL_* variables, such as
/// ETCDCTL_WRITE_OUT for --write-out. Returns warnings about variables that are ignored.
Result<std::vector<std::string>> read_environment(FlagValues& values, std::span<const Flag> flags,
                                                  Environment environment);

}  // namespace etcdmon::ctl
