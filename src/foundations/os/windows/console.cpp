#include "os/windows/console.hpp"

#include <array>
#include <chrono>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "os/terminal.hpp"
#include "os/windows/system.hpp"

namespace etcdmon::os::windows {

namespace {

CONSOLE_SCREEN_BUFFER_INFO facts_of(HANDLE buffer) {
  CONSOLE_SCREEN_BUFFER_INFO facts{};
  ::GetConsoleScreenBufferInfo(buffer, &facts);
  return facts;
}

}  // namespace

std::unique_ptr<Console> Console::open() {
  auto buffer = own(::CreateConsoleScreenBuffer(GENERIC_READ | GENERIC_WRITE,
                                                FILE_SHARE_READ | FILE_SHARE_WRITE, nullptr,
                                                CONSOLE_TEXTMODE_BUFFER, nullptr));
  if (!buffer || !::SetConsoleActiveScreenBuffer(buffer.get())) return nullptr;
  return std::unique_ptr<Console>(new Console(buffer.release()));
}

Console::Console(void* buffer) : buffer_(buffer), default_colours_(facts_of(buffer).wAttributes) {
  ::SetConsoleMode(buffer_, 0);  // writing the last cell must not scroll
  const CONSOLE_CURSOR_INFO hidden{.dwSize = 1, .bVisible = FALSE};
  ::SetConsoleCursorInfo(buffer_, &hidden);
}

Console::~Console() {
  ::SetConsoleActiveScreenBuffer(handle_of(kStdout));
  ::CloseHandle(buffer_);
}

std::pair<std::size_t, std::size_t> Console::size() const {
  const auto window = facts_of(buffer_).srWindow;
  return {window.Right - window.Left + 1, window.Bottom - window.Top + 1};
}

void Console::draw(std::vector<Line> lines) {
  if (const auto now = size(); std::exchange(drawn_size_, now) != now) drawn_.clear();
  const auto width = static_cast<DWORD>(drawn_size_.first);
  lines.resize(drawn_size_.second);
  for (std::size_t y = 0; y < lines.size(); ++y) {
    if (y < drawn_.size() && lines[y] == drawn_[y]) continue;
    const COORD start{0, static_cast<SHORT>(y)};
    DWORD written = 0;
    ::FillConsoleOutputCharacterW(buffer_, ' ', width, start, &written);
    ::FillConsoleOutputAttribute(buffer_, default_colours_, width, start, &written);
    ::SetConsoleCursorPosition(buffer_, start);
    for (const auto& [text, colour, background] : lines[y]) {
      const int front = colour == kDefault ? default_colours_ & 0x0F : colour;
      const int back = background == kDefault ? default_colours_ & 0xF0 : background << 4;
      ::SetConsoleTextAttribute(buffer_, static_cast<WORD>(front | back));
      const auto wide = to_wide(text);
      ::WriteConsoleW(buffer_, wide.data(), static_cast<DWORD>(wide.size()), &written, nullptr);
    }
  }
  drawn_ = std::move(lines);
}

std::optional<std::vector<Console::KeyPress>> Console::read(std::chrono::milliseconds timeout) {
  const HANDLE input = handle_of(kStdin);
  ::WaitForSingleObject(input, static_cast<DWORD>(timeout.count()));
  std::array<INPUT_RECORD, 64> events;
  DWORD count = 0;
  if (!::PeekConsoleInputW(input, events.data(), events.size(), &count)) return std::nullopt;
  if (count > 0 && !::ReadConsoleInputW(input, events.data(), count, &count)) return std::nullopt;
  std::vector<KeyPress> keys;
  for (const auto& event : std::span(events).first(count)) {
    const auto& key = event.Event.KeyEvent;
    if (event.EventType != KEY_EVENT || !key.bKeyDown) continue;
    const wchar_t character = key.uChar.UnicodeChar;
    keys.push_back(
        {static_cast<Key>(key.wVirtualKeyCode), character < ' ' ? "" : to_utf8({&character, 1})});
  }
  return keys;
}

void copy_to_clipboard(std::string_view text) {
  if (!::OpenClipboard(::GetConsoleWindow())) return;
  const auto wide = to_wide(text);
  if (const HGLOBAL memory = ::GlobalAlloc(GHND, (wide.size() + 1) * sizeof(wchar_t))) {
    wide.copy(static_cast<wchar_t*>(::GlobalLock(memory)), wide.size());
    ::GlobalUnlock(memory);
    if (!::EmptyClipboard() || ::SetClipboardData(CF_UNICODETEXT, memory) == nullptr)
      ::GlobalFree(memory);
  }
  ::CloseClipboard();
}

}  // namespace etcdmon::os::windows
