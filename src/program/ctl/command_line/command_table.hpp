// ctl/command_line/command_table.hpp: all commands of `etcd-monitor ctl` with their flags and help.
#pragma once

#include <span>
#include <string_view>

#include "ctl/command_line/flag.hpp"

namespace etcdmon::ctl {

struct CommandSpec {
  std::string_view path;       ///< "lease grant"
  std::string_view arguments;  ///< "<ttl>"
  std::string_view summary;    ///< one line in the list of commands
  std::string_view details{};  ///< paragraphs and examples in the command's own help
  std::span<const Flag> flags{};
};

/// Sorted by path.
std::span<const CommandSpec> command_specs();
/// nullptr: there is no such command.
const CommandSpec* find_command_spec(std::string_view path);
/// The flags of all commands. They can also be set with ETCDCTL_* variables.
std::span<const Flag> global_flags();

}  // namespace etcdmon::ctl
