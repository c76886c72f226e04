// cli/command/help_layout.hpp: paragraphs and lists of help texts, at most 100 columns wide.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace etcdmon::cli {

/// Breaks `text` into lines anew, and ends it with a newline. Empty lines and the line breaks after
/// a full stop are kept.
std::string help_prose(std::string_view text);

struct HelpRow {
  std::string term;
  std::string text;
};
/// Two indented columns. A long text continues in its column.
std::string help_list(std::span<const HelpRow> rows);

}  // namespace etcdmon::cli
