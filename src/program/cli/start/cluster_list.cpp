#include "cli/start/cluster_list.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/settings.hpp"
#include "base/trim.hpp"
#include "config/encoding.hpp"
#include "config/yaml.hpp"

namespace etcdmon::cli {

namespace {

constexpr std::string_view kClusterListKey = "clusters";
constexpr std::string_view kOnlyClusterKey = "etcd";

// Each with its line ending.
using YamlLines = std::vector<std::string>;

YamlLines yaml_lines_of(std::string_view text) {
  YamlLines lines;
  while (!text.empty()) {
    auto length = std::min(text.find_first_of("\r\n"), text.size() - 1) + 1;
    if (text.substr(length - 1).starts_with("\r\n")) ++length;
    lines.emplace_back(text.substr(0, length));
    text.remove_prefix(length);
  }
  return lines;
}

std::size_t yaml_indent_of(std::string_view line) {
  return std::min(line.find_first_not_of(' '), line.size());
}

bool has_yaml_content(const std::string& line) {
  const auto text = trim(line);
  return !text.empty() && !text.starts_with('#');
}

// The line after the value of the key in line `key`. A comment that is not indented describes the
// next key.
std::size_t end_of_yaml_block(const YamlLines& lines, std::size_t key) {
  const auto indent = yaml_indent_of(lines[key]);
  auto end = key + 1;
  for (auto i = end; i < lines.size(); ++i) {
    const auto text = trim(lines[i]);
    if (text.empty()) continue;
    if (yaml_indent_of(lines[i]) > indent || text == "-" || text.starts_with("- "))
      end = i + 1;
    else if (!text.starts_with('#'))
      break;
  }
  return end;
}

// Empty: the value is not on the lines below its key.
std::string with_block_entry(std::string_view text, const config::Node& present,
                             const config::Node& cluster) {
  auto lines = yaml_lines_of(text);
  const auto key = static_cast<std::size_t>(present.line - 1);
  if (key >= lines.size()) return {};
  const auto begin = lines.begin() + present.line;
  const auto end = lines.begin() + static_cast<std::ptrdiff_t>(end_of_yaml_block(lines, key));
  const auto first = std::find_if(begin, end, has_yaml_content);
  if (first == end) return {};
  const auto indent = yaml_indent_of(*first);
  if (present.key == kOnlyClusterKey) {
    const auto name = lines[key].find(kOnlyClusterKey);
    if (name == std::string::npos) return {};
    lines[key].replace(name, kOnlyClusterKey.size(), kClusterListKey);
    first->insert(indent, "- ");
    for (auto line = std::next(first); line != end; ++line)
      if (line->starts_with(' ')) line->insert(0, "  ");
  }
  const auto newline = lines[key].substr(lines[key].find_first_of("\r\n"));
  auto& last = *std::prev(end);
  if (!last.ends_with('\n') && !last.ends_with('\r')) last += newline;
  auto entry = config::Node::list();
  entry.add(cluster);
  for (auto& line : yaml_lines_of(config::to_yaml(entry))) {
    line.pop_back();
    last += fmt::format("{:{}}{}{}", "", indent, line, newline);
  }
  return fmt::to_string(fmt::join(lines, ""));
}

// JSON, which is also valid inside a list in brackets.
std::string flow_entry_of(const config::Node& cluster) {
  std::string entry;
  for (const auto& line : yaml_lines_of(config::to_json(cluster))) {
    if (entry.ends_with(',')) entry += ' ';
    entry += trim(line);
  }
  return entry;
}

// Unlike operator==, it ignores whether a value was parsed or created.
bool has_same_values(const config::Node& a, const config::Node& b) {
  return a.key == b.key && a.text == b.text &&
         std::ranges::equal(a.children, b.children, has_same_values);
}

// Turns `etcd` into a list. Returns nullptr if there is no list then.
config::Node* normalise_cluster_list(config::Node& root) {
  for (auto& section : root.children) {
    if (section.key == kOnlyClusterKey) {
      auto only = std::exchange(section, config::Node::list());
      only.key.clear();
      section.key = kClusterListKey;
      section.add(std::move(only));
    }
    if (section.key == kClusterListKey && section.kind == config::Node::Kind::kList)
      return &section;
  }
  return nullptr;
}

std::optional<std::string> with_cluster_in_utf8(const std::string& text,
                                                const config::Node& cluster) {
  const auto root = config::parse_yaml(text);
  if (!root) return std::nullopt;
  auto expected = *root;
  auto* const list = normalise_cluster_list(expected);
  if (list == nullptr) return std::nullopt;
  list->add(cluster);
  const auto is_right = [&expected](const std::string& candidate) {
    const auto parsed = config::parse_yaml(candidate);
    return parsed && has_same_values(*parsed, expected);
  };
  const auto* present = root->find(kClusterListKey);
  if (present == nullptr) present = root->find(kOnlyClusterKey);
  if (auto block = with_block_entry(text, *present, cluster); is_right(block)) return block;
  // The parser does not say where a list ends, but it can tell which bracket is the right one.
  const auto entry = flow_entry_of(cluster);
  for (auto at = text.find(']'); at != std::string::npos; at = text.find(']', at + 1)) {
    for (const auto* const separator : {"", ", "}) {
      auto flow = text;
      flow.insert(at, separator + entry);
      if (is_right(flow)) return flow;
    }
  }
  return std::nullopt;
}

std::string name_in_entry(const config::Node& cluster) {
  const auto* const name = cluster.find("name");
  return name == nullptr ? app::ClusterSettings().name : name->text;
}

std::optional<std::string> with_setting_in_utf8(const std::string& text, std::string_view name,
                                                const config::Node& setting) {
  auto expected = config::parse_yaml(text);
  auto* const list = expected ? normalise_cluster_list(*expected) : nullptr;
  if (list == nullptr) return std::nullopt;
  const auto entry = std::ranges::find(list->children, name, name_in_entry);
  if (entry == list->children.end() || entry->children.empty()) return std::nullopt;
  const auto last_key = static_cast<std::size_t>(entry->children.back().line - 1);
  entry->set(setting.key, setting);
  const auto is_right = [&expected](const std::string& candidate) {
    auto parsed = config::parse_yaml(candidate);
    return parsed && normalise_cluster_list(*parsed) != nullptr &&
           has_same_values(*parsed, *expected);
  };
  const auto lines = yaml_lines_of(text);
  if (last_key >= lines.size()) return std::nullopt;
  const auto value = flow_entry_of(setting);
  const auto column = lines[last_key].find_first_not_of(" -");
  const auto newline =
      lines.front().substr(std::min(lines.front().find_first_of("\r\n"), lines.front().size()));
  std::size_t start = 0;
  for (std::size_t i = 0; i < last_key; ++i) start += lines[i].size();
  // The parser does not say where the last value ends, but it can tell which place is right.
  for (auto i = last_key, at = start; i < lines.size(); ++i) {
    if (i > last_key && has_yaml_content(lines[i]) && yaml_indent_of(lines[i]) < column) break;
    at += lines[i].size();
    auto block = text;
    block.insert(at, fmt::format("{}{:{}}{}: {}{}", lines[i].ends_with(newline) ? "" : newline, "",
                                 column, setting.key, value, newline));
    if (is_right(block)) return block;
  }
  for (auto at = text.find('}', start); at != std::string::npos; at = text.find('}', at + 1)) {
    for (const auto* const separator : {", ", ""}) {
      auto flow = text;
      flow.insert(at, fmt::format("{}\"{}\": {}", separator, setting.key, value));
      if (is_right(flow)) return flow;
    }
  }
  return std::nullopt;
}

// `edit` gets and returns UTF-8.
template <class Edit>
std::optional<std::string> edit_marked(std::string_view file, const Edit& edit) {
  const auto text = config::decode_marked(file);
  auto edited = edit(text);
  // Windows PowerShell needs the byte-order mark to read UTF-8.
  if (edited && text != file) edited->insert(0, "\xEF\xBB\xBF");
  return edited;
}

}  // namespace

std::vector<std::string> cluster_names_in(std::string_view file) {
  std::vector<std::string> names;
  auto root = config::parse_yaml(file);
  const auto* const list = root ? normalise_cluster_list(*root) : nullptr;
  if (list == nullptr) return names;
  for (const auto& cluster : list->children) names.push_back(name_in_entry(cluster));
  return names;
}

std::optional<std::string> with_added_cluster(std::string_view file, const config::Node& cluster) {
  return edit_marked(file,
                     [&](const std::string& text) { return with_cluster_in_utf8(text, cluster); });
}

std::optional<std::string> with_cluster_setting(std::string_view file, std::string_view name,
                                                const config::Node& setting) {
  return edit_marked(
      file, [&](const std::string& text) { return with_setting_in_utf8(text, name, setting); });
}

}  // namespace etcdmon::cli
