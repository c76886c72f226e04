#include "etcdlog/line_splitter.hpp"

#include <algorithm>

namespace etcdmon::etcdlog {

void LineSplitter::add(std::string_view bytes) {
  if (bytes.empty()) return;
  if (!begun_) {
    begun_ = true;
    utf16_ = bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF");
    if (utf16_) bytes.remove_prefix(2);
  }
  if (!utf16_) {
    add_text(bytes);
    return;
  }
  narrow_.clear();
  std::ranges::copy_if(bytes, std::back_inserter(narrow_), [](char c) { return c != '\0'; });
  add_text(narrow_);
}

void LineSplitter::add_text(std::string_view text) {
  const auto is_end = [](char c) { return c == '\n' || c == '\r' || c == '\0'; };
  while (!text.empty()) {
    const std::string_view part(text.begin(), std::ranges::find_if(text, is_end));
    const bool is_complete = part.size() < text.size();
    // One byte more than the limit shows that the line is cut.
    if (!is_complete || !rest_.empty()) rest_ += part.substr(0, kLongest + 1 - rest_.size());
    if (!is_complete) return;
    pass_on(rest_.empty() ? part : std::string_view(rest_));
    rest_.clear();
    text.remove_prefix(part.size());
    text = {std::ranges::find_if_not(text, is_end), text.end()};
  }
}

void LineSplitter::pass_on(std::string_view line) {
  if (line.size() > kLongest) ++cut_lines_;
  line = line.substr(0, kLongest);
  // Concatenated files have several.
  if (line.starts_with("\xEF\xBB\xBF")) line.remove_prefix(3);
  if (line.find_first_not_of(" \t") != std::string_view::npos) on_line_(line);
}

void LineSplitter::finish() {
  pass_on(rest_);
  rest_.clear();
}

}  // namespace etcdmon::etcdlog
