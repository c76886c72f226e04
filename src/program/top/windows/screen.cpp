#include "top/screen.hpp"

#include <chrono>
#include <cstdlib>
#include <memory>
#include <string_view>
#include <vector>

#include "os/process.hpp"
#include "os/signals.hpp"
#include "os/windows/console.hpp"

namespace etcdmon::top {

namespace {

using os::windows::Console;

Console::Text coloured(const Row::Span& span) {
  switch (span.style) {
    case Style::kPlain:
    case Style::kStrong:
      break;  // the console has no bold text
    case Style::kLabel:
      return {span.text, Console::kGrey};
    case Style::kGood:
      return {span.text, Console::kGreen};
    case Style::kWarning:
      return {span.text, Console::kYellow};
    case Style::kCritical:
      return {span.text, Console::kRed};
    case Style::kWarningBand:
      return {span.text, Console::kBlack, Console::kYellow};
    case Style::kCriticalBand:
      return {span.text, Console::kWhite, Console::kDarkRed};
    case Style::kStaleBand:
      return {span.text, Console::kBlack, Console::kLightGrey};
  }
  return {span.text};
}

Console::Text without_colours(const Row::Span& span) {
  if (coloured(span).background == Console::kDefault) return {span.text};
  return {span.text, Console::kBlack, Console::kLightGrey};
}

Key key_of(Console::Key key) {
  switch (key) {
    case Console::Key::kUp:
      return Key::kUp;
    case Console::Key::kDown:
      return Key::kDown;
    case Console::Key::kPageUp:
      return Key::kPageUp;
    case Console::Key::kPageDown:
      return Key::kPageDown;
    case Console::Key::kEnter:
      return Key::kEnter;
    case Console::Key::kEscape:
      return Key::kEscape;
    case Console::Key::kBackspace:
      return Key::kBackspace;
  }
  return Key::kCharacter;
}

void on_end_signal(int signal, int count) {
  if (count > 1) std::_Exit(128 + signal);
}

}  // namespace

struct Screen::Terminal {
  os::StopRequests stop_requests{{.handler = &on_end_signal}};
  std::unique_ptr<Console> console = Console::open();
  bool colours = os::variable("NO_COLOR").empty();
};

Screen::Screen(std::unique_ptr<Terminal> terminal) : terminal_(std::move(terminal)) {}
Screen::~Screen() = default;

std::unique_ptr<Screen> Screen::open() {
  auto terminal = std::make_unique<Terminal>();
  return std::unique_ptr<Screen>(terminal->console ? new Screen(std::move(terminal)) : nullptr);
}

Size Screen::size() const {
  const auto [width, height] = terminal_->console->size();
  return {.width = width, .height = height};
}

void Screen::draw(const std::vector<Row>& rows) {
  std::vector<Console::Line> lines;
  for (const auto& row : rows) {
    auto& line = lines.emplace_back();
    for (const auto& span : row.spans())
      line.push_back(terminal_->colours ? coloured(span) : without_colours(span));
  }
  terminal_->console->draw(std::move(lines));
}

void Screen::copy(std::string_view text) {
  os::windows::copy_to_clipboard(text);
}

Screen::Input Screen::read(std::chrono::milliseconds timeout) {
  const auto pressed = terminal_->console->read(timeout);
  if (!pressed) return {.closed = true};
  Input input;
  for (const auto& [key, text] : *pressed) {
    if (key_of(key) != Key::kCharacter || !text.empty()) input.keys.push_back({key_of(key), text});
  }
  return input;
}

}  // namespace etcdmon::top
