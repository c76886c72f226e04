// ctl/shell/shell_line.hpp: prepares the lines of `ctl shell`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace etcdmon::ctl {

/// Removes a leading `etcd-monitor`, `ctl` or `etcdctl`, which pasted lines often have.
std::vector<std::string> without_program(std::vector<std::string> words);

/// Those of the shell's own `flags` (as --name=value) that also apply to a line: not the flags that
/// the line sets itself, nor flags that would change the cluster or user that it selects.
std::vector<std::string> flags_for_line(std::vector<std::string> flags,
                                        const std::vector<std::string>& line);

/// Whether the command may read standard input: txn, put without a value, and commands with
/// --interactive.
bool may_read_input(const std::vector<std::string>& line);

/// False for lines that may contain a password.
bool belongs_in_history(std::string_view line);

}  // namespace etcdmon::ctl
