// os/posix/interactive.hpp: signal handling for libedit and curses, which Windows does not use.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string_view>

#include "os/error.hpp"

namespace etcdmon::os::posix {

/// Ctrl-C no longer ends this process, and other users cannot read its new files.
void become_shell();
/// Runs `work` in a copy of this process, which Ctrl-C ends. Returns its exit code.
Expected<int> run_in_fork(const std::function<int()>& work);
/// Delays SIGINT and SIGTERM until the result is destroyed, and then restores their handlers.
[[nodiscard]] std::shared_ptr<void> hold_stop_signals();

/// False: standard input is not a terminal.
bool save_terminal_mode();
/// Async-signal-safe.
void restore_terminal_mode();
/// Until the result is destroyed, a crash prints `sequence` and restores the mode.
[[nodiscard]] std::shared_ptr<void> restore_terminal_on_crash(std::string_view sequence);
/// Waits for input, a signal or the timeout. False: the terminal is gone.
bool wait_for_terminal(std::chrono::milliseconds timeout);

}  // namespace etcdmon::os::posix
