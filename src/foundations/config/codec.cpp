#include "config/codec.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include <fmt/ranges.h>

#include "config/suggest.hpp"
#include "os/from_chars.hpp"

namespace etcdmon::config {

namespace {

bool is_scalar(const Node& node) {
  return node.kind == Node::Kind::kPlain || node.kind == Node::Kind::kText;
}

Error expected_value(const Node& node) {
  if (node.kind == Node::Kind::kNull) {
    return detail::bad_value("has no value; set one, or remove the line to use the default");
  }
  return detail::bad_value(fmt::format("must be a single value, not {}", name_of(node.kind)));
}

bool is_bare_number(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789.") == std::string_view::npos;
}

// "99,9" and "99.9 %" as "99.9". Empty: it is no number either way, or "1,000" may mean a thousand.
std::string meant_number(std::string_view text) {
  const auto comma = text.find(',');
  if (comma != std::string_view::npos && text.size() - comma == 4) return {};
  std::string out(text);
  std::ranges::replace(out, ',', '.');
  std::erase_if(out, [](char c) { return c == ' ' || c == '%'; });
  const bool has_one_point = std::ranges::count(out, '.') <= 1;
  return is_bare_number(out) && has_one_point && out != text ? out : std::string();
}

template <class T>
Result<T> parse_number(const Node& node, std::string_view expected) {
  ETCDMON_TRY(const auto text, detail::bare_text(node, expected));
  T value{};
  const auto* end = text.data() + text.size();
  const auto [stop, error] = os::from_chars(text.data(), end, value);
  if (error == std::errc::result_out_of_range)
    return Error{ErrorCode::kOutOfRange, fmt::format("{} is out of range", text), {}};
  if (error != std::errc{} || stop != end) {
    const auto meant = std::is_floating_point_v<T> ? meant_number(text) : std::string();
    return detail::bad_value(
        fmt::format("\"{}\" is not {}{}", text, expected, meant.empty() ? "" : "; use " + meant));
  }
  return value;
}

}  // namespace

namespace detail {

Error bad_value(std::string message) {
  return Error{ErrorCode::kInvalidArgument, std::move(message), {}};
}

Result<std::string_view> any_text(const Node& node) {
  if (!is_scalar(node)) return expected_value(node);
  return std::string_view(node.text);
}

Result<std::string_view> bare_text(const Node& node, std::string_view expected) {
  if (node.kind == Node::Kind::kText) {
    return bad_value(fmt::format("\"{}\" is quoted, so it is a string; write {} without quotes",
                                 node.text, expected));
  }
  return any_text(node);
}

Result<std::int64_t> parse_signed(const Node& node) {
  return parse_number<std::int64_t>(node, "a whole number");
}

Result<std::uint64_t> parse_unsigned(const Node& node) {
  return parse_number<std::uint64_t>(node, "a whole number of 0 or more");
}

Result<Duration> parse_duration_value(const Node& node) {
  ETCDMON_TRY(const auto text, any_text(node));
  if (text != "0" && is_bare_number(text)) {
    return bad_value(
        fmt::format("{0} has no unit; use {0}s for seconds, or {0}ms, {0}m, {0}h", text));
  }
  return parse_duration(text);
}

Error not_one_of(const Node& node, const std::vector<std::string>& choices) {
  const auto near = closest(node.text, choices);
  return bad_value(fmt::format("\"{}\" is not one of {}{}", node.text, fmt::join(choices, ", "),
                               near.empty() ? "" : fmt::format("; did you mean {}?", near)));
}

}  // namespace detail

Result<bool> Codec<bool>::parse(const Node& node) {
  ETCDMON_TRY(const auto text, detail::bare_text(node, "true or false"));
  constexpr std::array<std::string_view, 3> kTrue = {"true", "True", "TRUE"};
  constexpr std::array<std::string_view, 3> kFalse = {"false", "False", "FALSE"};
  if (std::ranges::find(kTrue, text) != kTrue.end()) return true;
  if (std::ranges::find(kFalse, text) != kFalse.end()) return false;
  return detail::bad_value(fmt::format("\"{}\" is not valid; use true or false", text));
}

Result<double> Codec<double>::parse(const Node& node) {
  auto value = parse_number<double>(node, "a number");
  if (value && !std::isfinite(*value))
    return detail::bad_value(fmt::format("\"{}\" is not a number", node.text));
  return value;
}

Result<Bytes> Codec<Bytes>::parse(const Node& node) {
  ETCDMON_TRY(const auto text, detail::any_text(node));
  if (text != "0" && is_bare_number(text)) {
    return detail::bad_value(
        fmt::format("{0} has no unit; use {0}B for bytes, or {0}KiB, {0}MiB, {0}GiB", text));
  }
  return parse_bytes(text);
}

Node Codec<Bytes>::to_node(Bytes value) {
  auto text = format_bytes(value);
  if (value.value != 0 && is_bare_number(text)) text += "B";
  return Node::plain(std::move(text));
}

Result<std::string> Codec<std::string>::parse(const Node& node) {
  ETCDMON_TRY(const auto text, detail::any_text(node));
  return std::string(text);
}

Result<Secret> Codec<Secret>::parse(const Node& node) {
  ETCDMON_TRY(const auto text, detail::any_text(node));
  return Secret(std::string(text));
}

Result<StringMap> Codec<StringMap>::parse(const Node& node) {
  StringMap out;
  if (node.kind == Node::Kind::kNull) return out;
  if (node.kind != Node::Kind::kMap)
    return detail::bad_value(
        fmt::format("must be a section with names and values, such as {{team: storage}}, not {}",
                    name_of(node.kind)));
  for (const auto& child : node.children) {
    const auto text = detail::any_text(child);
    if (!text) {
      return detail::bad_value(fmt::format("{}: {}", child.key, text.error().message));
    }
    if (!out.emplace(child.key, *text).second)
      return detail::bad_value(fmt::format("`{}` is set twice; remove one of them", child.key));
  }
  return out;
}

Node Codec<StringMap>::to_node(const StringMap& value) {
  Node map = Node::map();
  for (const auto& [name, text] : value) map.set(name, Node::text_of(text));
  return map;
}

}  // namespace etcdmon::config
