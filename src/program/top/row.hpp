// top/row.hpp: one row of the screen: characters with their styles.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace etcdmon::top {

enum class Style : std::uint8_t {
  kPlain,
  kStrong,  ///< names and latest values
  kLabel,   ///< headings and less important text
  kGood,
  kWarning,
  kCritical,
  kWarningBand,  ///< of the first row
  kCriticalBand,
  kStaleBand,
};

class Row {
 public:
  struct Span {
    std::string text;
    Style style = Style::kPlain;
  };

  explicit Row(std::size_t width) : cells_(width) {}

  std::size_t width() const { return cells_.size(); }

  /// Overwrites what is there; text beyond the row's end is cut. Returns the column after the text.
  std::size_t put(std::size_t column, std::string_view text, Style style = Style::kPlain);
  /// The text ends before column `end`.
  void put_right(std::size_t end, std::string_view text, Style style = Style::kPlain);
  /// Gives all characters this style.
  void restyle(Style style);
  /// Replaces all other characters, each by one of the same width.
  void to_ascii();

  std::vector<Span> spans() const;
  /// Without trailing spaces.
  std::string text() const;

 private:
  struct Cell {
    std::string text = " ";  ///< empty: the second half of a wide character
    Style style = Style::kPlain;
  };
  std::vector<Cell> cells_;
};

/// The longest part of `text` from its start that fits in `width` columns.
std::string_view prefix_of_width(std::string_view text, std::size_t width);
/// Ends with "…" if `text` is wider than `width`.
std::string shorten(std::string_view text, std::size_t width);
/// Lines of at most `width` columns, broken at spaces where possible.
std::vector<std::string> wrap(std::string_view text, std::size_t width);

}  // namespace etcdmon::top
