#include "startup/yaml_facts.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "config/yaml.hpp"
#include "etcdlog/start/settings.hpp"

namespace etcdmon::startup {

namespace {

using config::Node;

Result<Node> parse_document(std::string_view yaml) {
  auto root = config::parse_yaml(yaml);
  if (root) return *std::move(root);
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("line {}: {}", root.error().line, root.error().message)};
}

// As in Go's parser, the last of several equal keys counts. A missing one is null.
const Node& child_of(const Node& map, std::string_view key) {
  static const Node kMissing;
  const auto found = std::find_if(map.children.rbegin(), map.children.rend(),
                                  [key](const Node& each) { return each.key == key; });
  return found == map.children.rend() ? kMissing : *found;
}

// A list has its items, separated by commas.
std::string line_of(const Node& value) {
  auto text = value.text;
  for (const auto& item : value.children) text += (text.empty() ? "" : ",") + item.text;
  std::ranges::replace(text, '\n', ' ');
  return text;
}

}  // namespace

Result<std::string> facts_of_manifest(std::string_view yaml) {
  ETCDMON_TRY(const auto pod, parse_document(yaml));
  const auto& spec = child_of(pod, "spec");
  const auto& all = child_of(spec, "containers").children;
  if (all.empty()) return Error{ErrorCode::kInvalidArgument, "it has no spec.containers"};
  const auto named = std::ranges::find_if(
      all, [](const Node& each) { return child_of(each, "name").text == "etcd"; });
  const auto& container = named == all.end() ? all.front() : *named;
  const auto field = [](const Node& item, std::string_view key) {
    return line_of(child_of(item, key));
  };
  std::string facts;
  for (const auto& each : child_of(container, "env").children)
    facts += fmt::format("env {}={}\n", field(each, "name"), field(each, "value"));
  for (const auto* const key : {"command", "args"})
    for (const auto& word : child_of(container, key).children)
      facts += fmt::format("arg {}\n", line_of(word));
  for (const auto& each : child_of(container, "volumeMounts").children)
    facts += fmt::format("mount {} {}\n", field(each, "name"), field(each, "mountPath"));
  for (const auto& each : child_of(spec, "volumes").children) {
    if (const auto path = field(child_of(each, "hostPath"), "path"); !path.empty())
      facts += fmt::format("volume {} {}\n", field(each, "name"), path);
  }
  return facts;
}

Result<std::string> facts_of_config_file(std::string_view yaml) {
  ETCDMON_TRY(const auto root, parse_document(yaml));
  std::string facts = fmt::format("log-outputs {}\n", line_of(child_of(root, "log-outputs")));
  for (const auto name : etcdlog::printable_settings()) {
    const bool is_of_peers = name.starts_with("peer-");
    const auto& section =
        !name.ends_with("-file")
            ? root
            : child_of(root, is_of_peers ? "peer-transport-security" : "client-transport-security");
    auto value = line_of(child_of(section, name.substr(is_of_peers ? 5 : 0)));
    // A long list may continue on the next line.
    if (!value.starts_with('/')) std::erase(value, ' ');
    if (!value.empty()) facts += fmt::format("{} {}\n", name, value);
  }
  return facts;
}

}  // namespace etcdmon::startup
