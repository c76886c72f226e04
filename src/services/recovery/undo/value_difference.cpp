#include "recovery/undo/value_difference.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "base/printable_text.hpp"
#include "recovery/detail/managed_fields.hpp"
#include "recovery/history/stored_object.hpp"
#include "snapshot/kubernetes.hpp"

namespace etcdmon::recovery {

namespace {

using Differences = std::vector<std::string>;

constexpr std::size_t kShownDifferences = 6;
constexpr std::size_t kExcerptBytes = 60;
constexpr std::size_t kBytesBeforeDifference = 15;
constexpr int kDeepestComparedField = 50;

std::string excerpt_of(std::string_view value, std::size_t start, bool quotes) {
  const auto shown = value.substr(start, kExcerptBytes);
  return fmt::format("{}{}{}", start > 0 ? "..." : "",
                     quotes ? go_quoted(shown) : std::string(shown),
                     start + shown.size() < value.size() ? "..." : "");
}

// `quotes`: false for JSON, which is printable as it is.
std::string from_to(std::optional<std::string_view> from, std::optional<std::string_view> to,
                    bool quotes) {
  std::size_t start = 0;
  if (from && to && std::max(from->size(), to->size()) > kExcerptBytes) {
    start = static_cast<std::size_t>(std::ranges::mismatch(*from, *to).in1 - from->begin());
    start -= std::min(start, kBytesBeforeDifference);
  }
  return fmt::format("{} -> {}", from ? excerpt_of(*from, start, quotes) : "not set",
                     to ? excerpt_of(*to, start, quotes) : "not set");
}

// Not an object if it is nested too deeply for the recursive comparison.
nlohmann::json parse_compared(std::string_view value) {
  if (!value.starts_with('{')) return nullptr;
  bool is_shallow = true;
  const auto check = [&is_shallow](int depth, nlohmann::json::parse_event_t, nlohmann::json&) {
    is_shallow = is_shallow && depth <= kDeepestComparedField;
    return is_shallow;
  };
  auto parsed = nlohmann::json::parse(value, check, false);
  return is_shallow ? parsed : nlohmann::json();
}

// NOLINTNEXTLINE(misc-no-recursion): parse_compared() limits the depth
void add_different_fields(const std::string& name, const nlohmann::json& from,
                          const nlohmann::json& to, Differences& found) {
  if (from == to) return;
  if (from.is_object() && to.is_object()) {
    std::set<std::string> members;
    for (const auto* const object : {&from, &to})
      for (const auto& item : object->items()) members.insert(item.key());
    for (const auto& each : members)
      add_different_fields(name_of_member(name, each), member_of(from, each), member_of(to, each),
                           found);
    return;
  }
  const auto text = [](const nlohmann::json& value) -> std::optional<std::string> {
    if (value.is_null()) return std::nullopt;
    return value.dump(-1, ' ', true);
  };
  found.push_back(fmt::format("{}: {}", excerpt_of(printable_line(name), 0, false),
                              from_to(text(from), text(to), false)));
}

// NOLINTNEXTLINE(misc-no-recursion): parse_compared() limits the depth
void add_changed_names(const std::string& name, const nlohmann::json& from,
                       const nlohmann::json& to, Differences& found) {
  if (from == to) return;
  const auto has_members = [](const nlohmann::json& each) {
    return each.is_object() || each.is_null();
  };
  const auto before = found.size();
  if (has_members(from) && has_members(to)) {
    std::set<std::string> members;
    for (const auto* const object : {&from, &to})
      for (const auto& item : object->items()) members.insert(item.key());
    for (const auto& each : members)
      add_changed_names(name_of_member(name, each), member_of(from, each), member_of(to, each),
                        found);
  } else if (from.is_array() && to.is_array() && from.size() == to.size()) {
    for (std::size_t i = 0; i < from.size(); ++i)
      add_changed_names(name_of_item(name, i), from[i], to[i], found);
  }
  if (found.size() == before) found.push_back(name);
}

// Null: not an object of Kubernetes.
nlohmann::json fields_to_compare(std::string_view value) {
  auto object = parse_compared(snapshot::kubernetes_json(value).value_or(""));
  if (!member_of(object, "metadata").is_object()) return nullptr;
  auto& metadata = object["metadata"];
  for (const auto* const name : {"managedFields", "resourceVersion", "generation"})
    metadata.erase(name);
  if (member_of(metadata, "annotations").is_object()) {
    metadata["annotations"].erase(std::string(kLastAppliedAnnotation));
    if (metadata["annotations"].empty()) metadata.erase("annotations");
  }
  return object;
}

std::vector<std::string_view> lines_in(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    lines.push_back(text.substr(0, text.find('\n')));
    text.remove_prefix(std::min(text.size(), lines.back().size() + 1));
  }
  return lines;
}

// The lines of `text` that `other` lacks, each with its number.
std::vector<std::pair<std::size_t, std::string_view>> own_lines(std::string_view text,
                                                                std::string_view other) {
  std::map<std::string_view, std::ptrdiff_t> unmatched;
  for (const auto line : lines_in(other)) ++unmatched[line];
  std::vector<std::pair<std::size_t, std::string_view>> own;
  std::size_t number = 0;
  for (const auto line : lines_in(text)) {
    ++number;
    if (--unmatched[line] < 0) own.emplace_back(number, line);
  }
  return own;
}

Differences different_lines(std::string_view from, std::string_view to) {
  using Line = std::optional<std::string_view>;
  std::map<std::size_t, std::pair<Line, Line>> by_number;
  for (const auto& [number, line] : own_lines(from, to)) by_number[number].first = line;
  for (const auto& [number, line] : own_lines(to, from)) by_number[number].second = line;
  Differences found;
  for (const auto& [number, lines] : by_number)
    found.push_back(fmt::format("line {}: {}", number, from_to(lines.first, lines.second, true)));
  return found;
}

bool has_several_lines(std::string_view value) {
  return value.find('\0') == std::string_view::npos && value.find('\n') < value.size() - 1;
}

}  // namespace

std::vector<std::string> changed_fields(std::string_view from, std::string_view to) {
  Differences found;
  const auto first = fields_to_compare(from);
  const auto second = first.is_object() ? fields_to_compare(to) : nlohmann::json();
  if (second.is_object()) add_changed_names("", first, second, found);
  return found;
}

std::vector<std::string> describe_value_change(std::optional<std::string_view> from,
                                               std::optional<std::string_view> to) {
  Differences found;
  if (from && to) {
    if (*from == *to) return found;
    const auto first = parse_compared(*from);
    const auto second = parse_compared(*to);
    if (first.is_object() && second.is_object()) {
      add_different_fields("", first, second, found);
    } else if (has_several_lines(*from) && has_several_lines(*to)) {
      found = different_lines(*from, *to);
    }
  }
  // Values may differ only in their order or their white space.
  if (found.empty()) return {from_to(from, to, true)};
  if (const auto count = found.size(); count > kShownDifferences) {
    found.resize(kShownDifferences - 1);
    found.push_back(fmt::format("and {} more differences", count - found.size()));
  }
  return found;
}

}  // namespace etcdmon::recovery
