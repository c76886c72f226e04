// ctl/shell/prompt.hpp: the interactive part of `ctl shell`.
#pragma once

#include <functional>
#include <string>
#include <vector>

namespace etcdmon::ctl {

using Words = std::vector<std::string>;
using RunCommand = std::function<int(const Words&)>;

/// Runs one line with the shell's global `flags`. Returns false if the shell is to end.
bool run_line(const std::string& text, const Words& flags, const RunCommand& run, int& code);

/// Defined only where os::kShellPrompt is supported.
void run_prompt(const Words& flags);

/// The prompt runs each command in a new process with the shell's own arguments. This variable has
/// the words of that command, each in Go's quotes. As arguments, other users could read them.
inline constexpr const char* kTypedCommandVariable = "ETCDMON_TYPED_COMMAND";

}  // namespace etcdmon::ctl
