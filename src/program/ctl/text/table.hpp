// ctl/text/table.hpp: formats tables like etcdctl.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace etcdmon::ctl {

struct Table {
  /// kAscii is the frame of etcdctl up to 3.6, kBoxes that of 3.7.
  enum class Frame : unsigned char { kAscii, kBoxes };

  std::vector<std::string> header;             ///< printed in capitals, centred
  std::vector<std::vector<std::string>> rows;  ///< aligned to the right
};

/// Ends with a newline. Each column is as wide as its widest cell in a terminal.
std::string to_text(Table table, Table::Frame frame);

/// The number of columns that `text` takes in a terminal: two for East Asian wide characters, none
/// for combining accents.
std::size_t display_width(std::string_view text);

}  // namespace etcdmon::ctl
