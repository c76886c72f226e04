#include "alert/rules/user/rule_file.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "config/suggest.hpp"
#include "config/yaml.hpp"
#include "promql/lexer.hpp"

namespace etcdmon::alert {

using config::Node;

namespace {

class RuleFileReader : private NodeReader {
 public:
  RuleFileReader(std::string source, promql::Retention retention)
      : NodeReader(std::move(source)), retention_(retention) {}

  RuleFile run(std::string_view text) {
    const auto document_root = document(text);
    const auto* const spec = operator_spec(document_root);
    if (spec != nullptr) refuse_repeated(document_root, {});
    const auto& root = spec != nullptr ? *spec : document_root;
    if (lacks_groups(root)) {
      refuse(root.line, {},
             "has no `groups`; begin with `groups: [{name: NAME, rules: [...]}]`, and put the "
             "rules there");
    } else if (is_section(root, "", {"groups"})) {
      std::size_t place = 0;
      for (const auto* group : entries(root.find("groups"), "groups"))
        take_group(*group, fmt::format("groups[{}]", place++));
    }
    file_.issues = std::move(issues());
    return std::move(file_);
  }

 private:
  // The Prometheus operator for Kubernetes has the groups under `spec`.
  static const Node* operator_spec(const Node& root) {
    const auto* const kind = root.find("kind");
    return kind != nullptr && kind->text == "PrometheusRule" ? root.find("spec") : nullptr;
  }

  // Pages about Prometheus often show only a rule, a list of rules, or one group.
  static bool lacks_groups(const Node& root) {
    return root.kind == Node::Kind::kList ||
           (root.find("groups") == nullptr &&
            (root.find("alert") != nullptr || root.find("rules") != nullptr));
  }

  void take_group(const Node& group, const std::string& path) {
    if (!is_section(group, path,
                    {"name", "interval", "limit", "rules", "labels", "query_offset",
                     "partial_response_strategy", "source_tenants"}))
      return;
    const auto name = text_of(group.find("name"), path + ".name");
    std::size_t place = 0;
    for (const auto* rule : entries(group.find("rules"), path + ".rules"))
      take(*rule, name, fmt::format("{}.rules[{}]", path, place++));
  }

  void take(const Node& node, const std::string& group, const std::string& path) {
    if (!is_section(node, path,
                    {"alert", "record", "expr", "for", "keep_firing_for", "labels", "annotations"}))
      return;
    if (const auto* record = node.find("record")) {
      refuse(record->line, path + ".record",
             "recording rules are not supported; use their expression directly in the alert");
      return;
    }
    UserRuleText rule{.alert = text_of(node.find("alert"), path + ".alert"),
                      .expr = text_of(node.find("expr"), path + ".expr"),
                      .wait = span_of(node.find("for"), path + ".for"),
                      .keep = span_of(node.find("keep_firing_for"), path + ".keep_firing_for"),
                      .labels = texts_of(node.find("labels"), path + ".labels"),
                      .annotations = texts_of(node.find("annotations"), path + ".annotations"),
                      .origin = fmt::format("{}, group {}", source(), group)};
    std::vector<UserRuleFault> faults;
    (void)UserRule::make(rule, faults, retention_);
    for (auto& fault : faults) {
      const auto* at = node.find(fault.key);
      refuse(at != nullptr ? at->line : node.line, path + "." + fault.key,
             rule.alert.empty() ? fault.message : fmt::format("{}: {}", rule.alert, fault.message));
    }
    file_.rules.push_back(std::move(rule));
  }

  promql::Retention retention_;
  RuleFile file_;
};

}  // namespace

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
                       config::bytes_hint(text)));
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

RuleFile parse_rule_file(std::string_view text, const std::string& source,
                         promql::Retention retention) {
  return RuleFileReader(source, retention).run(text);
}

}  // namespace etcdmon::alert
