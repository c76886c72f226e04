#include "top/screen.hpp"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string>

// Its macros have names such as `erase` and `timeout`.
#define NCURSES_NOMACROS 1  // NOLINT(readability-identifier-naming)
#include <curses.h>

#include "base/base64.hpp"
#include "os/posix/interactive.hpp"
#include "os/signals.hpp"
#include "os/terminal.hpp"

namespace etcdmon::top {

namespace {

constexpr int kEscapeDelayMs = 25;
constexpr std::size_t kLargestCopy = 70'000;  // what terminals accept

// The second signal ends the process at once, since writing to the terminal may block.
void on_end_signal(int signal, int count) {
  if (count == 1) return;
  os::posix::restore_terminal_mode();
  std::_Exit(128 + signal);
}

// Null if the terminal does not have it.
const char* capability(const char* name) {
  const char* const text = ::tigetstr(name);
  return reinterpret_cast<std::intptr_t>(text) == -1 ? nullptr : text;
}

// Prepared here, since reading terminfo in a signal handler is not safe.
std::string restore_sequence() {
  std::string sequence;
  for (const char* name : {"sgr0", "op", "cnorm", "rmkx", "rmcup"}) {
    if (const char* const text = capability(name)) sequence += text;
  }
  return sequence;
}

enum ColourPair : short { kGreen = 1, kYellow, kRed, kWhiteOnRed, kBlackOnYellow, kGrey };

void prepare_colours() {
  ::start_color();
  ::use_default_colors();
  constexpr short kDefault = -1;
  ::init_pair(kGreen, COLOR_GREEN, kDefault);
  ::init_pair(kYellow, COLOR_YELLOW, kDefault);
  ::init_pair(kRed, COLOR_RED, kDefault);
  ::init_pair(kWhiteOnRed, COLOR_WHITE, COLOR_RED);
  ::init_pair(kBlackOnYellow, COLOR_BLACK, COLOR_YELLOW);
  constexpr short kBrightBlack = 8;
  ::init_pair(kGrey, COLORS > kBrightBlack ? kBrightBlack : kDefault, kDefault);
}

attr_t attribute_of(ColourPair number) {
  return static_cast<attr_t>(COLOR_PAIR(number));
}

attr_t attributes_of(Style style, bool colours) {
  const auto coloured = [colours](ColourPair number, attr_t attributes, attr_t without) {
    return colours ? attribute_of(number) | attributes : without;
  };
  switch (style) {
    case Style::kPlain:
      break;
    case Style::kStrong:
      return A_BOLD;
    case Style::kLabel:
      return COLORS > 8 ? coloured(kGrey, 0, A_DIM) : A_DIM;
    case Style::kGood:
      return coloured(kGreen, 0, A_NORMAL);
    case Style::kWarning:
      return coloured(kYellow, 0, A_BOLD);
    case Style::kCritical:
      return coloured(kRed, 0, A_BOLD);
    case Style::kWarningBand:
      return coloured(kBlackOnYellow, 0, A_REVERSE | A_BOLD);
    case Style::kCriticalBand:
      return coloured(kWhiteOnRed, A_BOLD, A_REVERSE | A_BOLD);
    case Style::kStaleBand:
      return A_REVERSE | A_DIM;
  }
  return A_NORMAL;
}

// nullopt: nothing that this program uses.
std::optional<KeyPress> special_key(int code) {
  switch (code) {
    case KEY_UP:
      return KeyPress{Key::kUp};
    case KEY_DOWN:
      return KeyPress{Key::kDown};
    case KEY_PPAGE:
      return KeyPress{Key::kPageUp};
    case KEY_NPAGE:
      return KeyPress{Key::kPageDown};
    case KEY_ENTER:
    case '\r':
    case '\n':
      return KeyPress{Key::kEnter};
    case KEY_BACKSPACE:
    case 127:
    case '\b':
      return KeyPress{Key::kBackspace};
    case 27:
      return KeyPress{Key::kEscape};
    default:
      return std::nullopt;
  }
}

}  // namespace

struct Screen::Terminal {
  os::StopRequests stop_requests{
      {.handler = &on_end_signal, .interrupts_output = true, .ends_with_terminal = true}};
  std::shared_ptr<void> crash_handlers;
  bool colours = false;
};

Screen::Screen(std::unique_ptr<Terminal> terminal) : terminal_(std::move(terminal)) {}

std::unique_ptr<Screen> Screen::open() {
  os::use_terminal_locale();  // ncurses uses the locale of the process
  if (!os::posix::save_terminal_mode()) return nullptr;
  // Before ncurses, which installs its own handlers only for signals without one.
  auto state = std::make_unique<Terminal>();
  SCREEN* const terminal = ::newterm(nullptr, stdout, stdin);
  const bool moves_cursor = terminal != nullptr && capability("cup") != nullptr;
  if (!moves_cursor) {
    if (terminal != nullptr) ::endwin();
    return nullptr;
  }
  state->crash_handlers = os::posix::restore_terminal_on_crash(restore_sequence());
  const char* const no_color = std::getenv("NO_COLOR");
  state->colours = ::has_colors() && (no_color == nullptr || *no_color == '\0');
  if (state->colours) prepare_colours();
  ::set_escdelay(kEscapeDelayMs);
  ::cbreak();
  ::noecho();
  ::keypad(stdscr, true);
  ::nodelay(stdscr, true);
  ::curs_set(0);
  return std::unique_ptr<Screen>(new Screen(std::move(state)));
}

Screen::~Screen() {
  ::endwin();
}

Size Screen::size() const {
  return {.width = static_cast<std::size_t>(std::max(::getmaxx(stdscr), 1)),
          .height = static_cast<std::size_t>(std::max(::getmaxy(stdscr), 1))};
}

void Screen::draw(const std::vector<Row>& rows) {
  // ncurses compares this with what is on the terminal.
  ::erase();
  for (std::size_t y = 0; y < rows.size(); ++y) {
    ::move(static_cast<int>(y), 0);
    for (const auto& span : rows[y].spans()) {
      ::attrset(static_cast<int>(attributes_of(span.style, terminal_->colours)));
      ::addstr(span.text.c_str());
    }
  }
  ::refresh();
}

void Screen::copy(std::string_view text) {
  const char* const terminal = std::getenv("TERM");
  // The console of Linux would print it.
  if (text.size() > kLargestCopy || terminal == nullptr || std::string_view(terminal) == "linux")
    return;
  const auto sequence = "\033]52;c;" + encode_base64(text, Base64::kPadded) + "\a";
  std::fwrite(sequence.data(), 1, sequence.size(), stdout);
  std::fflush(stdout);
}

Screen::Input Screen::read(std::chrono::milliseconds timeout) {
  Input input;
  input.closed = !os::posix::wait_for_terminal(timeout);
  if (input.closed) return input;
  // Also without a key, since a changed size is reported here.
  for (int code = ::getch(); code != ERR; code = ::getch()) {
    if (const auto key = special_key(code)) {
      input.keys.push_back(*key);
    } else if (code >= 0x20 && code < 0x100) {
      // The bytes of one character in UTF-8.
      const bool continues = (code & 0xC0) == 0x80;
      if (!continues || input.keys.empty()) input.keys.push_back({Key::kCharacter, {}});
      input.keys.back().text += static_cast<char>(code);
    }
  }
  return input;
}

}  // namespace etcdmon::top
