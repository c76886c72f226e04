#include "promql/label_matcher.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <iterator>
#include <utility>

#include <fmt/format.h>
#include <re2/re2.h>

#include "base/digits.hpp"
#include "base/trim.hpp"
#include "config/suggest.hpp"

namespace etcdmon::promql {

namespace {

using MatchOp = LabelMatcher::Op;

struct Spelling {
  std::string_view text;
  MatchOp op;
};
// Longer operators first: "=~" begins with "=".
constexpr std::array kSpellings{Spelling{"=~", MatchOp::kMatches},
                                Spelling{"!~", MatchOp::kMatchesNot},
                                Spelling{"!=", MatchOp::kNotEqual}, Spelling{"=", MatchOp::kEqual}};

// RE2 memory for about ten thousand characters. Silences come over the network, and a short pattern
// could expand to megabytes and block the loop.
constexpr std::int64_t kMostPattern = 256 << 10;
constexpr std::size_t kMostMatchers = 64;

Error wrong(std::string message) {
  return Error{ErrorCode::kInvalidArgument, std::move(message)};
}

bool is_in_label_name(char c) {
  return is_letter_or_digit(c) || c == '_';
}

bool is_label_name(std::string_view name) {
  return !name.empty() && !is_digit(name[0]) && std::ranges::all_of(name, is_in_label_name);
}

bool is_quote(char c) {
  return c == '"' || c == '\'';
}

Result<std::string> unquote(std::string_view text) {
  if (text.empty() || !is_quote(text.front())) {
    if (text.starts_with('=')) return wrong("write = once");
    return std::string(text);
  }
  const char quote = text.front();
  std::string value;
  for (std::size_t i = 1; i < text.size(); ++i) {
    if (text[i] == quote) {
      if (i + 1 != text.size()) return wrong("unexpected text after the closing quote");
      return value;
    }
    if (text[i] == '\\' && i + 1 < text.size()) {
      const char escaped = text[++i];
      // Removes only the escapes of the quotes; all others belong to the pattern.
      if (escaped == 'n') {
        value += '\n';
        continue;
      }
      if (escaped != quote && escaped != '\\') value += '\\';
      value += escaped;
      continue;
    }
    value += text[i];
  }
  return wrong("the closing quote is missing");
}

// Whether a matcher begins here: a label name and an operator. Otherwise the text belongs to the
// value before it, as in `rule=~a{1,2}`. Reads only the name, because a text may have many commas.
bool begins_matcher(std::string_view text) {
  const auto name_end = std::ranges::find_if_not(text, is_in_label_name) - text.begin();
  const auto name = text.substr(0, static_cast<std::size_t>(name_end));
  const auto rest = trim(text.substr(name.size()));
  return is_label_name(name) &&
         (rest.starts_with('=') || rest.starts_with("!=") || rest.starts_with("!~"));
}

// Position of the comma that ends the first matcher; npos: there is only one.
std::size_t end_of_matcher(std::string_view text) {
  char quote = '\0';
  int depth = 0;
  bool at_value = false;  // a quote counts only at the start of a value
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (quote != '\0') {
      if (c == '\\')
        ++i;
      else if (c == quote)
        quote = '\0';
      continue;
    }
    if (at_value && is_quote(c)) quote = c;
    if (c == '(' || c == '[' || c == '{') ++depth;
    if (c == ')' || c == ']' || c == '}') --depth;
    const auto rest = c == ',' && depth <= 0 ? trim(text.substr(i + 1)) : std::string_view("-");
    if (rest.empty() || begins_matcher(rest)) return i;
    at_value = c == '=' || c == '~' || (at_value && c == ' ');
  }
  return std::string_view::npos;
}

}  // namespace

Result<LabelMatcher> LabelMatcher::parse(std::string_view text) {
  const auto whole = trim(text);
  const auto at = whole.find_first_of("=!");
  if (at == std::string_view::npos) {
    return wrong(fmt::format("\"{}\" is not a matcher{}: use label=value, !=, =~ or !~", whole,
                             config::bytes_hint(whole)));
  }
  const auto rest = whole.substr(at);
  const auto* const found = std::ranges::find_if(
      kSpellings, [rest](const Spelling& spelling) { return rest.starts_with(spelling.text); });
  if (found == kSpellings.end()) {
    return wrong(fmt::format("\"{}\": expected =, !=, =~ or !~ after the label", whole));
  }
  auto value = unquote(trim(rest.substr(found->text.size())));
  if (!value) return wrong(fmt::format("\"{}\": {}", whole, value.error().message));
  const auto name = trim(whole.substr(0, at));
  // It would never match, so the route or silence would have no effect.
  if (const auto hint = config::bytes_hint(*value); name == "severity" && !hint.empty())
    return wrong(fmt::format("\"{}\" is not a severity{}", *value, hint));
  return make(std::string(name == "rule" ? "alertname" : name), found->op, *std::move(value));
}

Result<LabelMatcher> LabelMatcher::make(std::string name, MatchOp op, std::string value) {
  if (!is_label_name(name)) {
    return wrong(fmt::format("\"{}\" is not a valid label name{}", name, config::bytes_hint(name)));
  }
  LabelMatcher matcher;
  matcher.name_ = std::move(name);
  matcher.op_ = op;
  matcher.value_ = std::move(value);
  if (op == MatchOp::kMatches || op == MatchOp::kMatchesNot) {
    re2::RE2::Options options;
    options.set_log_errors(false);
    options.set_max_mem(kMostPattern);
    auto pattern = std::make_shared<const re2::RE2>(matcher.value_, options);
    if (pattern->error_code() == re2::RE2::ErrorPatternTooLarge) {
      return wrong(fmt::format("\"{}\": pattern too large: it needs more than {} KiB",
                               matcher.value_, kMostPattern >> 10));
    }
    if (!pattern->ok()) {
      return wrong(
          fmt::format("\"{}\" is not a valid pattern: {}", matcher.value_, pattern->error()));
    }
    matcher.pattern_ = std::move(pattern);
  }
  return matcher;
}

bool LabelMatcher::matches(const Labels& labels) const {
  const auto found = labels.find(name_);
  const std::string_view value = found == labels.end() ? std::string_view() : found->second;
  switch (op_) {
    case MatchOp::kEqual:
      return value == value_;
    case MatchOp::kNotEqual:
      return value != value_;
    case MatchOp::kMatches:
      return re2::RE2::FullMatch({value.data(), value.size()}, *pattern_);
    case MatchOp::kMatchesNot:
      return !re2::RE2::FullMatch({value.data(), value.size()}, *pattern_);
  }
  return false;
}

std::string LabelMatcher::text() const {
  const auto* const spelling = std::ranges::find(kSpellings, op_, &Spelling::op);
  std::string quoted;
  for (const char c : value_) {
    if (c == '"' || c == '\\') quoted += '\\';
    quoted += c;
  }
  return fmt::format("{}{}\"{}\"", name_, spelling->text, quoted);
}

bool all_match(const std::vector<LabelMatcher>& matchers, const Labels& labels) {
  return std::ranges::all_of(matchers,
                             [&](const LabelMatcher& matcher) { return matcher.matches(labels); });
}

Result<std::vector<LabelMatcher>> parse_matcher_list(std::string_view text) {
  auto rest = trim(text);
  if (rest.starts_with('{') && rest.ends_with('}')) rest = trim(rest.substr(1, rest.size() - 2));
  std::vector<LabelMatcher> matchers;
  while (true) {
    if (matchers.size() == kMostMatchers)
      return wrong(fmt::format("more than {} matchers in one string", kMostMatchers));
    const auto end = end_of_matcher(rest);
    ETCDMON_TRY(auto matcher, LabelMatcher::parse(rest.substr(0, end)));
    matchers.push_back(std::move(matcher));
    if (end == std::string_view::npos) return matchers;
    rest = trim(rest.substr(end + 1));
    if (rest.empty()) return matchers;  // a comma at the end
  }
}

Result<std::vector<LabelMatcher>> parse_matchers(const std::vector<std::string>& texts) {
  std::vector<LabelMatcher> matchers;
  for (const auto& text : texts) {
    ETCDMON_TRY(auto found, parse_matcher_list(text));
    std::ranges::move(found, std::back_inserter(matchers));
  }
  return matchers;
}

}  // namespace etcdmon::promql
