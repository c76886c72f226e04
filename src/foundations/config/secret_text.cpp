#include "config/secret_text.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "base/printable_text.hpp"
#include "base/trim.hpp"
#include "config/encoding.hpp"

namespace etcdmon::config {

namespace {

constexpr std::string_view kLineBreaks = "\r\n";

bool is_plain_text(std::string bytes) {
  std::ranges::replace_if(bytes, [](char c) { return c == '\r' || c == '\n' || c == '\t'; }, ' ');
  return printable_line(bytes) == bytes;
}

std::string_view without_outer_blank_lines(std::string_view text) {
  const auto content = trim(text);
  if (content.empty()) return {};
  const auto first = static_cast<std::size_t>(content.data() - text.data());
  text = text.substr(0, text.find_first_of(kLineBreaks, first + content.size()));
  const auto previous_break = text.find_last_of(kLineBreaks, first);
  return previous_break == std::string_view::npos ? text : text.substr(previous_break + 1);
}

}  // namespace

Secret decode_secret(std::string_view bytes) {
  auto text = decode_marked(bytes);
  if (is_plain_text(text)) return Secret(std::string(without_outer_blank_lines(text)));
  if (text.ends_with('\n')) text.pop_back();
  if (text.ends_with('\r')) text.pop_back();
  return Secret(std::move(text));
}

std::string_view unquoted(std::string_view text) {
  text = trim(text);
  const bool is_quoted = text.size() >= 2 && text.front() == text.back() &&
                         (text.front() == '"' || text.front() == '\'');
  return is_quoted ? trim(text.substr(1, text.size() - 2)) : text;
}

}  // namespace etcdmon::config
