#include "ctl/text/words.hpp"

#include <algorithm>

#include "base/go_text.hpp"
#include "base/split.hpp"

namespace etcdmon::ctl {

namespace {

constexpr std::string_view kSpaces = " \t\n\f\r";

// Length of the double-quoted word at the front, with its quotes; 0: there is no closing quote.
std::size_t quoted_length(std::string_view text) {
  for (std::size_t i = 1; i < text.size(); ++i) {
    if (text[i] == '"') return i + 1;
    if (text[i] == '\\') ++i;
  }
  return 0;
}

}  // namespace

std::string upper_case(std::string_view text) {
  std::string out(text);
  for (char& c : out) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  }
  return out;
}

std::vector<std::string> split_list(std::string_view text) {
  return split_at<std::string>(text, ",");
}

Result<std::vector<std::string>> split_words(std::string_view line) {
  std::vector<std::string> words;
  while (!line.empty()) {
    std::size_t length = 1;  // of white space or an unclosed quote
    if (line.front() == '"') {
      if (const auto whole = quoted_length(line); whole != 0) {
        auto text = line.substr(0, whole);
        auto word = take_quoted(text);
        if (!word) return Error{ErrorCode::kInvalidArgument, "invalid syntax"};
        words.push_back(*std::move(word));
        length = whole;
      }
    } else if (line.front() == '\'') {
      if (const auto end = line.find('\'', 1); end != std::string_view::npos) {
        words.emplace_back(line.substr(1, end - 1));
        length = end + 1;
      }
    } else if (kSpaces.find(line.front()) == std::string_view::npos) {
      length = std::min(line.find_first_of(kSpaces), line.size());
      words.emplace_back(line.substr(0, length));
    }
    line.remove_prefix(length);
  }
  return words;
}

}  // namespace etcdmon::ctl
