// os/windows/console.hpp: a full screen in the console.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace etcdmon::os::windows {

/// A second screen buffer. The console shows the first one again when the process ends in any way.
class Console {
 public:
  /// Those of the console API.
  enum Colour : std::uint8_t {
    kBlack = 0,
    kDarkRed = 4,
    kLightGrey = 7,
    kGrey = 8,
    kGreen = 10,
    kRed = 12,
    kYellow = 14,
    kWhite = 15,
    kDefault
  };
  enum class Key : std::uint8_t {
    kPageUp = 0x21,
    kPageDown = 0x22,
    kUp = 0x26,
    kDown = 0x28,
    kBackspace = 8,
    kEnter = 13,
    kEscape = 27
  };

  struct Text {
    std::string text;
    Colour colour = kDefault;
    Colour background = kDefault;
    bool operator==(const Text&) const = default;
  };
  using Line = std::vector<Text>;
  struct KeyPress {
    Key key;           ///< may be any virtual-key code
    std::string text;  ///< empty: it is not a printable character
  };

  /// Null: there is no console.
  static std::unique_ptr<Console> open();
  ~Console();
  Console(const Console&) = delete;
  Console& operator=(const Console&) = delete;

  /// Columns and rows.
  std::pair<std::size_t, std::size_t> size() const;
  /// Writes the lines that have changed.
  void draw(std::vector<Line> lines);
  /// nullopt: the console is gone.
  std::optional<std::vector<KeyPress>> read(std::chrono::milliseconds timeout);

 private:
  explicit Console(void* buffer);

  void* buffer_;
  std::uint16_t default_colours_;
  std::pair<std::size_t, std::size_t> drawn_size_;
  std::vector<Line> drawn_;
};

void copy_to_clipboard(std::string_view text);

}  // namespace etcdmon::os::windows
