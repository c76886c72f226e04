#include "os/terminal.hpp"

#include <array>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <tuple>
#include <utility>

#include "os/process.hpp"
#include "os/windows/system.hpp"

namespace etcdmon::os {

using namespace windows;

namespace {

// ReadFile() on a console loses all letters outside ASCII.
Expected<std::string> read_console_line() {
  std::array<wchar_t, 4096> line;
  DWORD size = 0;
  // Ctrl-C ends the call without a character, which is not the end of the input.
  while (size == 0) {
    if (!::ReadConsoleW(handle_of(kStdin), line.data(), line.size(), &size, nullptr))
      return tl::unexpected(last_error());
  }
  auto text = to_utf8({line.data(), size});
  std::erase(text, '\r');
  return text.substr(0, text.find('\x1a'));  // Ctrl-Z
}

WORD character_type(DWORD kind, char32_t character) {
  const auto unit = static_cast<wchar_t>(character);
  WORD type = 0;
  if (character <= 0xFFFF) ::GetStringTypeW(kind, &unit, 1, &type);
  return type;
}

}  // namespace

// isatty() is also true for NUL.
bool is_terminal(int stream) {
  DWORD mode = 0;
  return ::GetConsoleMode(handle_of(stream), &mode);
}

bool shows_colours(int stream) {
  DWORD mode = 0;
  ::GetConsoleMode(handle_of(stream), &mode);
  return (mode & ENABLE_VIRTUAL_TERMINAL_PROCESSING) != 0 && variable("NO_COLOR").empty() &&
         variable("TERM") != "dumb";
}

std::optional<std::size_t> terminal_width(int stream) {
  CONSOLE_SCREEN_BUFFER_INFO screen{};
  if (!::GetConsoleScreenBufferInfo(handle_of(stream), &screen)) return std::nullopt;
  return screen.srWindow.Right - screen.srWindow.Left + 1;
}

// All processes of a console receive its Ctrl-C.
bool is_in_foreground() {
  return ::GetConsoleCP() != 0;
}

Expected<std::size_t> read_input(std::span<char> into) {
  if (!is_terminal(kStdin)) return read_handle(handle_of(kStdin), into);
  static std::string unread;
  if (unread.empty()) {
    auto line = read_console_line();
    if (!line) return tl::unexpected(line.error());
    unread = std::move(*line);
  }
  const auto size = unread.copy(into.data(), into.size());
  unread.erase(0, size);
  return size;
}

std::shared_ptr<void> hide_input() {
  DWORD before = 0;
  if (!::GetConsoleMode(handle_of(kStdin), &before)) return nullptr;
  ::SetConsoleMode(handle_of(kStdin), before & ~DWORD{ENABLE_ECHO_INPUT});
  return {nullptr, [before](void*) {
            ::SetConsoleMode(handle_of(kStdin), before);
            std::ignore = write_output(kStderr, "\n");
          }};
}

std::error_code write_output(int stream, std::string_view text) {
  const auto error = write_handle(handle_of(stream), text);
  return error == std::errc::operation_canceled ? make_error_code(std::errc::interrupted) : error;
}

bool is_closed_by_reader(int stream) {
  DWORD size = 0;
  return error_unless(::WriteFile(handle_of(stream), "", 0, &size, nullptr)) ==
         std::errc::broken_pipe;
}

// PowerShell decodes redirected output with the code page of the console.
bool use_terminal_locale() {
  return is_terminal(kStdout);
}

// Windows has no wcwidth(). These are the East Asian blocks of Unicode, and its emoji.
std::size_t character_width(char32_t character) {
  constexpr std::pair<char32_t, char32_t> kWide[] = {
      {0x1100, 0x115F}, {0x2E80, 0xA4CF}, {0xAC00, 0xD7A3},   {0xF900, 0xFAFF},  {0xFE30, 0xFE6F},
      {0xFF01, 0xFF60}, {0xFFE0, 0xFFE6}, {0x1F300, 0x1FAFF}, {0x20000, 0x3FFFD}};
  if (character < 0x300) return character >= 0xA0 || (character >= ' ' && character <= '~') ? 1 : 0;
  const bool is_mark =
      (character_type(CT_CTYPE3, character) & (C3_NONSPACING | C3_ALPHA)) == C3_NONSPACING;
  if (is_mark || !is_printable(character) || (character >= 0x200B && character <= 0x200F)) return 0;
  for (const auto& [first, last] : kWide) {
    if (character >= first && character <= last) return 2;
  }
  return 1;
}

bool is_printable(char32_t character) {
  const auto type = character_type(CT_CTYPE1, character);
  return character > 0xFFFF ? character < 0x40000 : type != 0 && (type & C1_CNTRL) == 0;
}

}  // namespace etcdmon::os
