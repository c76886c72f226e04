#include "alert/node_reader.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "config/lookalikes.hpp"
#include "config/suggest.hpp"
#include "config/yaml.hpp"
#include "promql/lexer.hpp"

namespace etcdmon::alert {

using config::Node;

Node NodeReader::document(std::string_view text) {
  auto root = config::parse_yaml(text);
  if (root) return *std::move(root);
  refuse(root.error().line, {}, root.error().message);
  return Node::map();
}

void NodeReader::refuse(int line, const std::string& path, std::string message) {
  issues_.push_back({{source_, line}, path, std::move(message)});
}

void NodeReader::refuse_repeated(const Node& section, const std::string& path) {
  std::map<std::string_view, int> lines;
  for (const auto& child : section.children) {
    const auto [first, is_new] = lines.emplace(child.key, child.line);
    if (is_new) continue;
    refuse(child.line, path.empty() ? child.key : path + "." + child.key,
           fmt::format("is already set on line {}; remove one of them", first->second));
  }
}

bool NodeReader::is_section(const Node& node, const std::string& path, const Keys& keys) {
  if (node.kind != Node::Kind::kMap) {
    refuse(node.line, path,
           fmt::format("must be a section with keys and values, not {}", name_of(node.kind)));
    return false;
  }
  for (const auto& child : node.children) {
    if (std::ranges::find(keys, child.key) != keys.end()) continue;
    refuse(child.line, path.empty() ? child.key : path + "." + child.key,
           config::unknown_key(child.key, keys));
  }
  refuse_repeated(node, path);
  return true;
}

std::vector<const Node*> NodeReader::entries(const Node* list, const std::string& path) {
  std::vector<const Node*> out;
  if (list == nullptr || list->kind == Node::Kind::kNull) return out;
  if (list->kind != Node::Kind::kList) {
    refuse(list->line, path, fmt::format("must be a list, not {}", name_of(list->kind)));
    return out;
  }
  for (const auto& child : list->children) out.push_back(&child);
  return out;
}

std::string NodeReader::text_of(const Node* node, const std::string& path) {
  if (node == nullptr || node->kind == Node::Kind::kNull) return {};
  if (node->kind == Node::Kind::kPlain || node->kind == Node::Kind::kText) return node->text;
  refuse(node->line, path, fmt::format("must be a string, not {}", name_of(node->kind)));
  return {};
}

std::chrono::milliseconds NodeReader::span_of(const Node* node, const std::string& path) {
  const auto text = text_of(node, path);
  if (text.empty() || text == "0") return {};
  const auto millis = promql::parse_millis(text);
  if (!millis)
    refuse(node->line, path,
           fmt::format("\"{}\" is not a duration{}; use a value such as 5m", text,
                       config::lookalike_hint(text)));
  return std::chrono::milliseconds(millis.value_or(0));
}

NodeReader::Texts NodeReader::texts_of(const Node* node, const std::string& path) {
  Texts out;
  if (node == nullptr || node->kind == Node::Kind::kNull) return out;
  if (node->kind != Node::Kind::kMap) {
    refuse(node->line, path,
           fmt::format("must be a section with names and values, not {}", name_of(node->kind)));
    return out;
  }
  refuse_repeated(*node, path);
  for (const auto& child : node->children) out[child.key] = text_of(&child, path + "." + child.key);
  return out;
}

}  // namespace etcdmon::alert
