#include "ctl/output/object_text.hpp"

#include <nlohmann/json.hpp>

#include "config/node.hpp"

namespace etcdmon::ctl {

namespace {

using Json = nlohmann::ordered_json;

// NOLINTNEXTLINE(misc-no-recursion): limited by kMaxObjectDepth
config::Node to_node(const Json& value) {
  if (value.is_string()) return config::Node::text_of(value.get<std::string>());
  if (!value.is_structured()) return config::Node::plain(value.dump());
  auto node = value.is_array() ? config::Node::list() : config::Node::map();
  for (const auto& item : value.items()) {
    if (value.is_array())
      node.add(to_node(item.value()));
    else
      node.set(item.key(), to_node(item.value()));
  }
  return node;
}

}  // namespace

std::optional<std::string> indented_object(const std::string& json, bool as_yaml) {
  bool is_too_deep = false;
  const auto object =
      Json::parse(json, [&is_too_deep](int depth, Json::parse_event_t, const Json&) {
        is_too_deep = is_too_deep || depth > kMaxObjectDepth;
        return !is_too_deep;
      });
  if (is_too_deep) return std::nullopt;
  if (!as_yaml) return object.dump(2);
  auto yaml = config::to_yaml(to_node(object));
  yaml.pop_back();
  return yaml;
}

}  // namespace etcdmon::ctl
