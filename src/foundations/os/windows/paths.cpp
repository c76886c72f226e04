#include "os/paths.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "os/windows/system.hpp"

namespace etcdmon::os {

namespace {

// `set` is the text between the brackets.
bool is_in_set(std::wstring_view set, wchar_t character) {
  const bool is_negated = set.starts_with('!') || set.starts_with('^');
  for (std::size_t i = is_negated ? 1 : 0; i < set.size(); ++i) {
    const wchar_t first = set[i];
    if (i + 2 < set.size() && set[i + 1] == '-') i += 2;
    if (character >= first && character <= set[i]) return !is_negated;
  }
  return is_negated;
}

// Windows' own patterns have no sets, and *.yml also matches a.ymlx by its short name.
bool matches(std::wstring_view pattern, std::wstring_view name) {
  std::optional<std::pair<std::wstring_view, std::wstring_view>> after_star;
  while (!name.empty()) {
    const auto set_end = pattern.starts_with('[') ? pattern.find(']', 2) : pattern.npos;
    const bool is_set = set_end != pattern.npos;
    if (pattern.starts_with('*')) {
      pattern.remove_prefix(1);
      after_star = {pattern, name};
    } else if (is_set ? is_in_set(pattern.substr(1, set_end - 1), name[0])
                      : pattern.starts_with('?') || pattern.starts_with(name[0])) {
      pattern.remove_prefix(is_set ? set_end + 1 : 1);
      name.remove_prefix(1);
    } else if (after_star) {
      after_star->second.remove_prefix(1);
      std::tie(pattern, name) = *after_star;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*') == pattern.npos;
}

std::wstring in_lower_case(std::wstring name) {
  ::CharLowerW(name.data());
  return name;
}

void add_matches(const Path& parent, const std::wstring& pattern, std::vector<Path>& into) {
  if (pattern.find_first_of(L"*?[") == pattern.npos) {
    if (file_status(parent / pattern)) into.push_back(parent / pattern);
    return;
  }
  std::error_code error;
  for (std::filesystem::directory_iterator entry(parent / ".", error), end; !error && entry != end;
       entry.increment(error)) {
    const auto name = entry->path().filename().native();
    if (name.starts_with('.') && !pattern.starts_with('.')) continue;
    if (matches(in_lower_case(pattern), in_lower_case(name))) into.push_back(parent / name);
  }
}

}  // namespace

std::vector<std::string> expand_pattern(const std::string& pattern) {
  const auto literal = pattern.find_last_of("/\\", pattern.find_first_of("*?[")) + 1;
  std::vector<Path> found{pattern.substr(0, literal)};
  for (const auto& part : Path(pattern.substr(literal))) {
    for (const auto& parent : std::exchange(found, {})) add_matches(parent, part.native(), found);
  }
  std::vector<std::string> names;
  for (const auto& path : found) names.push_back(path.string());
  std::ranges::sort(names);
  return names;
}

bool is_on_network_disk(const Path& directory) {
  std::array<wchar_t, MAX_PATH> root{};
  return ::GetVolumePathNameW(directory.c_str(), root.data(), MAX_PATH) &&
         ::GetDriveTypeW(root.data()) == DRIVE_REMOTE;
}

}  // namespace etcdmon::os
