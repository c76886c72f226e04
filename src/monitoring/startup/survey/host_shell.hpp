// startup/survey/host_shell.hpp: how a line of the shell reaches a member's host.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace etcdmon::startup {

/// It must not ask for anything: it has no terminal, and several may run at once.
inline constexpr std::string_view kSsh = "ssh -o BatchMode=yes -o ConnectTimeout=8";

/// The program and its arguments that run `line` as root, with sudo if that is needed. `run_with`
/// takes the host and a line, as ssh does; empty: ssh.
std::vector<std::string> root_shell(const std::string& host, bool is_local,
                                    const std::string& run_with, const std::string& line);

}  // namespace etcdmon::startup
