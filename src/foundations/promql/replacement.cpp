#include "promql/replacement.hpp"

#include <algorithm>
#include <charconv>

#include "base/digits.hpp"

namespace etcdmon::promql {

namespace {

bool is_in_group_name(char c) {
  return is_letter_or_digit(c) || c == '_' || static_cast<unsigned char>(c) >= 0x80;
}

std::string_view group_named(std::string_view name, std::span<const std::string_view> groups,
                             const std::map<std::string, int>& names) {
  std::size_t index = groups.size();
  const auto read = std::from_chars(name.data(), name.data() + name.size(), index);
  if (read.ec != std::errc{} || read.ptr != name.data() + name.size()) {
    const auto named = names.find(std::string(name));
    if (named == names.end()) return {};
    index = static_cast<std::size_t>(named->second);
  }
  return index < groups.size() ? groups[index] : std::string_view();
}

}  // namespace

std::string insert_groups(std::string_view replacement, std::span<const std::string_view> groups,
                          const std::map<std::string, int>& names) {
  std::string out;
  while (true) {
    const auto dollar = std::min(replacement.find('$'), replacement.size());
    out += replacement.substr(0, dollar);
    replacement.remove_prefix(dollar);
    if (replacement.empty()) return out;
    replacement.remove_prefix(1);
    if (replacement.starts_with('$')) {
      out += '$';
      replacement.remove_prefix(1);
      continue;
    }
    const bool braces = replacement.starts_with('{');
    const auto rest = replacement.substr(braces ? 1 : 0);
    std::size_t length = 0;
    while (length < rest.size() && is_in_group_name(rest[length])) ++length;
    const bool closed = !braces || rest.substr(length).starts_with('}');
    if (length == 0 || !closed) {
      out += '$';
      continue;
    }
    out += group_named(rest.substr(0, length), groups, names);
    replacement.remove_prefix(length + (braces ? 2 : 0));
  }
}

}  // namespace etcdmon::promql
