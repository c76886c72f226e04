// os/terminal.hpp: the standard streams, which may be a terminal.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <system_error>

#include "os/error.hpp"

namespace etcdmon::os {

inline constexpr int kStdin = 0;
inline constexpr int kStdout = 1;
inline constexpr int kStderr = 2;

bool is_terminal(int stream);
/// True for a terminal, unless NO_COLOR is set or TERM is `dumb`.
bool shows_colours(int stream);
std::optional<std::size_t> terminal_width(int stream);
/// Whether this process and its children receive the Ctrl-C of a terminal, wherever the standard
/// streams are redirected to.
bool is_in_foreground();

/// Reads standard input without a buffer. 0: its end.
Expected<std::size_t> read_input(std::span<char> into);
/// The terminal does not show what is typed until the result is destroyed.
[[nodiscard]] std::shared_ptr<void> hide_input();

/// Blocks until everything is written. Errors: broken_pipe: the reader is gone; interrupted: there
/// is a request to stop (see StopRequests), and the reader does not read.
std::error_code write_output(int stream, std::string_view text);
bool is_closed_by_reader(int stream);

/// Adopts the character set of the environment. True if it is UTF-8.
bool use_terminal_locale();
/// The number of cells: 0, 1 or 2.
std::size_t character_width(char32_t character);
/// False for control characters and unassigned code points.
bool is_printable(char32_t character);

}  // namespace etcdmon::os
