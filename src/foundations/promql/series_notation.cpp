#include "promql/series_notation.hpp"

#include <charconv>

#include <fmt/format.h>

#include "config/suggest.hpp"
#include "os/from_chars.hpp"
#include "promql/parser.hpp"

namespace etcdmon::promql {

namespace {

constexpr std::size_t kMostSteps = 1'000'000;
constexpr std::string_view kTooLong = "a series can have at most 1,000,000 values";

Error wrong(std::string_view word, std::string_view message) {
  return {ErrorCode::kInvalidArgument, fmt::format("\"{}\": {}", word, message)};
}

// Reads a number at the start of `text` and removes it.
std::optional<double> take_number(std::string_view& text) {
  auto rest = text;
  const bool minus = rest.starts_with('-');
  if (minus || rest.starts_with('+')) rest.remove_prefix(1);
  double value = 0;
  const auto read = os::from_chars(rest.data(), rest.data() + rest.size(), value);
  if (read.ec != std::errc{}) return std::nullopt;
  text = rest.substr(static_cast<std::size_t>(read.ptr - rest.data()));
  return minus ? -value : value;
}

// The count in `x5`.
Result<std::size_t> times_in(std::string_view word, std::string_view text) {
  std::size_t times = 0;
  const auto* const end = text.data() + text.size();
  if (!text.starts_with('x')) return wrong(word, "a sequence must end with x and a count");
  const auto read = std::from_chars(text.data() + 1, end, times);
  if (read.ec == std::errc::result_out_of_range || times >= kMostSteps)
    return wrong(word, kTooLong);
  if (read.ec != std::errc{} || read.ptr != end)
    return wrong(word, "a sequence must end with x and a count");
  return times;
}

Result<void> append(std::string_view word, std::vector<Step>& out) {
  if (word == "stale") {
    out.push_back({Step::What::kEnded, 0});
    return {};
  }
  if (word.starts_with('_')) {
    std::size_t times = 1;
    if (word != "_") {
      ETCDMON_TRY(times, times_in(word, word.substr(1)));
    }
    out.insert(out.end(), times, Step{});
    return {};
  }
  auto rest = word;
  const auto first = take_number(rest);
  if (!first) {
    return wrong(word, "expected a number, _, stale, or a sequence such as 0+10x5" +
                           config::bytes_hint(word));
  }
  double step = 0;
  if (!rest.empty() && rest.front() != 'x') {
    const auto by = take_number(rest);
    if (!by) return wrong(word, "expected a sequence such as 0+10x5");
    step = *by;
  }
  std::size_t times = 0;
  if (!rest.empty() || step != 0) {
    ETCDMON_TRY(times, times_in(word, rest));
  }
  for (std::size_t i = 0; i <= times; ++i)
    out.push_back({Step::What::kValue, *first + step * static_cast<double>(i)});
  return {};
}

}  // namespace

Result<std::vector<Step>> parse_steps(std::string_view text) {
  std::vector<Step> out;
  constexpr std::string_view kBlanks = " \t\n\r";
  while (true) {
    const auto start = text.find_first_not_of(kBlanks);
    if (start == std::string_view::npos) return out;
    text.remove_prefix(start);
    const auto word = text.substr(0, text.find_first_of(kBlanks));
    text.remove_prefix(word.size());
    if (auto added = append(word, out); !added) return std::move(added).error();
    if (out.size() > kMostSteps) return wrong(word, kTooLong);
  }
}

Result<SeriesName> parse_series_name(std::string_view text) {
  // A series has the syntax of the selector that matches only it.
  SeriesName out;
  std::string named(text);
  const bool only_labels = text.starts_with('{');
  if (only_labels) named = "nameless" + named;
  ETCDMON_TRY(auto node, parse(named));
  if (node->kind != Node::Kind::kSelector || node->type != Type::kVector)
    return wrong(text, "expected a series: metric{label=\"value\"}");
  if (!only_labels) out.metric = node->selector.metric;
  for (const auto& matcher : node->selector.matchers) {
    if (matcher.op() != LabelMatcher::Op::kEqual)
      return wrong(text, "the labels of a series must use =");
    if (!matcher.value().empty()) out.labels[matcher.name()] = matcher.value();
  }
  return out;
}

std::string text_of(std::string_view metric, const Labels& labels) {
  std::string out(metric);
  if (labels.empty() && !out.empty()) return out;
  out += '{';
  bool first = true;
  for (const auto& [name, value] : labels) {
    if (!first) out += ", ";
    first = false;
    out += name + "=\"";
    for (const char c : value) {
      if (c == '"' || c == '\\') out += '\\';
      if (c == '\n')
        out += "\\n";
      else
        out += c;
    }
    out += '"';
  }
  return out + '}';
}

}  // namespace etcdmon::promql
