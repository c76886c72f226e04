// os/user_terminal.hpp: the terminal of the user, wherever the standard streams are redirected to.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace etcdmon::os {

/// Restores the terminal's settings when the result is destroyed. A child that is killed at a
/// password prompt leaves the echo off.
[[nodiscard]] std::shared_ptr<void> keep_terminal_settings();

/// Shows `prompt`, and reads a line without echo. nullopt: `stop` was set, the input has ended, or
/// there is no terminal, as always on Windows. Call it only if is_in_foreground().
std::optional<std::string> ask_hidden(std::string_view prompt, const std::atomic<bool>& stop);

}  // namespace etcdmon::os
