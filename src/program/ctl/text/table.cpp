#include "ctl/text/table.hpp"

#include <algorithm>
#include <array>
#include <limits>

#include "base/go_text.hpp"
#include "base/split.hpp"
#include "ctl/text/words.hpp"
#include "os/terminal.hpp"

namespace etcdmon::ctl {

namespace {

/// The characters of a horizontal line.
struct Rule {
  std::string_view left, middle, right, fill;
};

struct Lines {
  Rule top, below_header, bottom;
  std::string_view bar;
};

constexpr Rule kDashes{"+", "+", "+", "-"};
constexpr Lines kAsciiLines{kDashes, kDashes, kDashes, "|"};
constexpr Lines kBoxLines{{"┌", "┬", "┐", "─"}, {"├", "┼", "┤", "─"}, {"└", "┴", "┘", "─"}, "│"};

// Cells of one row or of the header.
struct Cells {
  const std::vector<std::string>* cells = nullptr;
  bool centred = false;
  bool wraps = false;
};

std::string header_title(std::string_view name) {
  auto title = upper_case(name);
  std::ranges::replace(title, '_', ' ');
  return title;
}

// etcdctl wraps cells at this width, but never splits words.
constexpr std::size_t kWrapWidth = 30;

// Wraps a paragraph like etcdctl's table library: minimises the sum of the squares of the unused
// widths of all lines but the last one.
std::vector<std::string_view> wrapped(std::string_view cell) {
  const auto words = split_at(cell, " ");
  std::size_t limit = kWrapWidth;
  std::vector<std::size_t> widths;
  for (const auto word : words) {
    widths.push_back(display_width(word));
    limit = std::max(limit, widths.back());
  }
  const std::size_t count = words.size();
  std::vector<std::size_t> cost(count + 1, std::numeric_limits<std::size_t>::max());
  std::vector<std::size_t> next(count + 1, count);
  cost[count] = 0;
  for (std::size_t first = count; first-- > 0;) {
    std::size_t width = 0;
    for (std::size_t end = first + 1; end <= count; ++end) {
      width += widths[end - 1] + (end - 1 > first ? 1 : 0);
      if (width > limit) break;
      const std::size_t free = end == count ? 0 : limit - width;
      if (end == count || free * free + cost[end] < cost[first]) {
        cost[first] = free * free + cost[end];
        next[first] = end;
      }
    }
  }
  std::vector<std::string_view> lines;
  for (std::size_t first = 0; first < count; first = next[first]) {
    const auto& last = words[next[first] - 1];
    const char* const begin = words[first].data();
    lines.emplace_back(begin, static_cast<std::size_t>(last.data() + last.size() - begin));
  }
  return lines;
}

std::vector<std::string_view> lines_of(std::string_view cell, bool wraps) {
  return wraps ? wrapped(cell) : split_at(cell, "\n");
}

void append_rule(std::string& out, const std::vector<std::size_t>& widths, const Rule& rule) {
  for (std::size_t i = 0; i < widths.size(); ++i) {
    out += i == 0 ? rule.left : rule.middle;
    for (std::size_t n = 0; n < widths[i] + 2; ++n) out += rule.fill;
  }
  out += rule.right;
  out += '\n';
}

void append_row(std::string& out, const std::vector<std::size_t>& widths, const Cells& row,
                std::string_view bar) {
  std::vector<std::vector<std::string_view>> lines;
  std::size_t height = 1;
  for (std::size_t i = 0; i < widths.size(); ++i) {
    const auto& cells = *row.cells;
    const auto cell = i < cells.size() ? std::string_view(cells[i]) : std::string_view();
    lines.push_back(lines_of(cell, row.wraps));
    height = std::max(height, lines.back().size());
  }
  for (std::size_t line = 0; line < height; ++line) {
    for (std::size_t i = 0; i < widths.size(); ++i) {
      const auto text = line < lines[i].size() ? lines[i][line] : std::string_view();
      const auto room = widths[i] - display_width(text);
      const auto left = row.centred ? room / 2 : room;
      out += bar;
      out.append(left + 1, ' ');
      out += text;
      out.append(room - left + 1, ' ');
    }
    out += bar;
    out += '\n';
  }
}

}  // namespace

std::size_t display_width(std::string_view text) {
  std::size_t width = 0;
  while (!text.empty()) {
    char32_t rune = 0;
    const auto length = decode_rune(text, rune);
    width += length == 0 ? 1 : os::character_width(rune);
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return width;
}

std::string to_text(Table table, Table::Frame frame) {
  const bool wraps = frame == Table::Frame::kAscii;
  for (auto& row : table.rows) {
    // Wrapping joins the lines of a cell to one paragraph.
    for (auto& cell : row) {
      if (wraps) std::ranges::replace(cell, '\n', ' ');
    }
  }
  const Lines& lines = wraps ? kAsciiLines : kBoxLines;
  std::vector<std::string> header;
  for (const auto& name : table.header) header.push_back(header_title(name));
  std::vector<std::size_t> widths(header.size());
  const auto widen = [&widths, wraps](const std::vector<std::string>& cells) {
    for (std::size_t i = 0; i < std::min(cells.size(), widths.size()); ++i) {
      for (const auto line : lines_of(cells[i], wraps)) {
        widths[i] = std::max(widths[i], display_width(line));
      }
    }
  };
  widen(header);
  for (const auto& row : table.rows) widen(row);

  std::string out;
  append_rule(out, widths, lines.top);
  append_row(out, widths, {&header, true, wraps}, lines.bar);
  append_rule(out, widths, lines.below_header);
  for (const auto& row : table.rows) append_row(out, widths, {&row, false, wraps}, lines.bar);
  append_rule(out, widths, lines.bottom);
  return out;
}

}  // namespace etcdmon::ctl
