#include "config/describe.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "config/flags.hpp"

namespace etcdmon::config {

namespace {

using Shape = Field::Shape;
using Kind = Node::Kind;

constexpr std::string_view kRedacted = "<secret>";

std::string dotted(const std::string& path, std::string_view key) {
  return path.empty() ? std::string(key) : fmt::format("{}.{}", path, key);
}

// A URL that is not a secret as a whole may still have a login: "https://user:password@host/".
std::string without_password(std::string text) {
  constexpr std::string_view kScheme = "://";
  const auto scheme = text.find(kScheme);
  if (scheme == std::string::npos) return text;
  const auto user = scheme + kScheme.size();
  const auto colon = text.find(':', user);
  const auto at = text.rfind('@', text.find_first_of("/?#", user));
  if (at != std::string::npos && colon < at) text.replace(colon + 1, at - colon - 1, kRedacted);
  return text;
}

Node redacted(const Field& field, Node node) {
  if (field.secret && !node.text.empty()) return Node::text_of(std::string(kRedacted));
  node.text = without_password(std::move(node.text));
  for (auto& child : node.children) child = redacted(field, std::move(child));
  return node;
}

std::string one_line(const Field& field, const Node& node) {
  if (node.kind == Kind::kNull) return "null";
  if (node.kind == Kind::kMap) {
    std::vector<std::string> items;
    for (const auto& item : node.children)
      items.push_back(fmt::format("{}: {}", item.key, item.text));
    return fmt::format("{{{}}}", fmt::join(items, ", "));
  }
  if (node.kind != Kind::kList) return redacted(field, node).text;
  std::vector<std::string> items;
  for (const auto& item : node.children) items.push_back(one_line(field, item));
  return fmt::format("[{}]", fmt::join(items, ", "));
}

// `defaults` come from the parent, which may give a section other defaults than its own type has.
Node non_default(const Schema& schema, const void* options, const void* defaults) {
  Node map = Node::map();
  for (const auto& field : schema.variant_of(options).fields()) {
    if (field.nested == nullptr) {
      auto value = field.to_node(options);
      if (value == field.to_node(defaults)) continue;
      map.set(field.name, redacted(field, std::move(value)));
    } else if (field.shape == Shape::kSection) {
      auto section =
          non_default(field.nested(), field.section(options, 0), field.section(defaults, 0));
      if (!section.children.empty()) map.set(field.name, std::move(section));
    } else if (field.count(options) > 0) {
      Node list = Node::list();
      for (std::size_t i = 0; i < field.count(options); ++i)
        list.add(dump_non_default(field.nested(), field.section(options, i)));
      map.set(field.name, std::move(list));
    }
  }
  return map;
}

// --- difference ---

class Comparison {
 public:
  std::vector<Difference> take() { return std::move(found_); }

  /// `live`: a reload applies all changes of the parent section.
  void compare(const Schema& schema, const void* before, const void* after, const std::string& path,
               bool live = false) {
    const auto& variant = schema.variant_of(before);
    for (const auto& field : (&variant == &schema.variant_of(after) ? variant : schema).fields()) {
      const auto here = dotted(path, field.name);
      const bool is_live = live || field.live;
      switch (field.shape) {
        case Shape::kValue:
        case Shape::kValues:
          compare_values(field, before, after, here, is_live);
          break;
        case Shape::kSection:
          compare(field.nested(), field.section(before, 0), field.section(after, 0), here, is_live);
          break;
        case Shape::kSections:
          compare_entries(field, before, after, here, live);
          break;
      }
    }
  }

 private:
  using Entries = std::vector<std::pair<std::string, const void*>>;

  void compare_values(const Field& field, const void* before, const void* after,
                      const std::string& path, bool live) {
    const Node was = field.to_node(before);
    const Node is = field.to_node(after);
    if (was == is) return;
    found_.push_back(Difference{path, one_line(field, was), one_line(field, is), live});
  }

  static Entries entries_of(const Field& list, const void* owner) {
    Entries entries;
    const auto& fields = list.nested().fields();
    std::map<std::string, int> seen;
    for (std::size_t i = 0; i < list.count(owner); ++i) {
      const void* entry = list.section(owner, i);
      auto name = list.identity_key.empty() ? fmt::format("{}", i) : std::string();
      for (const auto& key : {list.identity_key, list.fallback_identity_key}) {
        const auto field = std::ranges::find(fields, key, &Field::name);
        if (name.empty() && field != fields.end()) name = field->to_node(entry).text;
      }
      // Entries with the same name get a number, in their order.
      if (const int before = seen[name]++; before != 0) name += fmt::format("#{}", before + 1);
      entries.emplace_back(std::move(name), entry);
    }
    return entries;
  }

  void compare_entries(const Field& list, const void* before, const void* after,
                       const std::string& path, bool live) {
    const auto were = entries_of(list, before);
    const auto are = entries_of(list, after);
    for (const auto& [name, entry] : were) {
      const auto same = std::ranges::find(are, name, &Entries::value_type::first);
      const auto here = fmt::format("{}[{}]", path, name);
      if (same == are.end()) {
        found_.push_back(Difference{here, name, {}, live || list.live});
      } else {
        compare(list.nested(), entry, same->second, here, live);
      }
    }
    for (const auto& [name, entry] : are) {
      if (std::ranges::find(were, name, &Entries::value_type::first) != were.end()) continue;
      found_.push_back(Difference{fmt::format("{}[{}]", path, name), {}, name, live || list.live});
    }
  }

  std::vector<Difference> found_;
};

// --- documentation ---

std::string bounds_of(const Field& field) {
  std::vector<std::string> parts;
  if (!field.min_text.empty())
    parts.push_back(fmt::format("{}≥ {}", field.zero_is_off ? "0 or " : "", field.min_text));
  if (!field.max_text.empty()) parts.push_back("≤ " + field.max_text);
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::string type_text(const Field& field) {
  std::string text = field.type.choices.empty()
                         ? field.type.name
                         : fmt::format("`{}`", fmt::join(field.type.choices, "`, `"));
  if (field.shape == Shape::kValues) text = "list of " + text;
  if (const auto bounds = bounds_of(field); !bounds.empty()) text += ", " + bounds;
  return text;
}

std::string cell(std::string text) {
  for (std::size_t at = 0; (at = text.find('|', at)) != std::string::npos; at += 2)
    text.insert(at, 1, '\\');
  return text;
}

class Reference {
 public:
  explicit Reference(const Schema& root) {
    for (const auto& binding : bindings_of(root)) bindings_[&binding.field()].push_back(binding);
  }

  std::string take() { return std::move(out_); }

  void section(const Schema& schema, const std::string& path, const std::string& doc,
               bool live = false) {
    if (!path.empty()) out_ += fmt::format("## `{}`\n\n{}\n\n", path, doc);
    const auto is_row = [](const Field& field) { return field.nested == nullptr; };
    if (std::ranges::any_of(schema.fields(), is_row)) {
      out_ +=
          "| key | value | default | meaning | flag | environment | on change "
          "|\n|---|---|---|---|---|---|---|\n";
      const auto defaults = schema.make_default();
      for (const auto& field : schema.fields()) {
        if (is_row(field)) row(field, defaults.get(), live || field.live);
      }
      out_ += "\n";
    }
    for (const auto& field : schema.fields()) {
      if (is_row(field)) continue;
      const auto here = dotted(path, field.name) + (field.shape == Shape::kSections ? "[]" : "");
      auto text = field.doc;
      if (!field.single_key.empty())
        text += fmt::format(" A single entry can also be written as a section `{}:`.",
                            field.single_key);
      section(field.nested(), here, text, live || (field.live && field.shape == Shape::kSection));
    }
  }

 private:
  void row(const Field& field, const void* defaults, bool live) {
    std::vector<std::string> flags;
    std::vector<std::string> variables;
    if (const auto it = bindings_.find(&field); it != bindings_.end()) {
      for (const auto& binding : it->second) {
        if (!binding.flag.name.empty()) flags.push_back(fmt::format("`--{}`", binding.flag.name));
        variables.push_back(fmt::format("`{}`", binding.flag.environment));
      }
    }
    const auto value = one_line(field, field.to_node(defaults));
    const auto keys = field.secret ? fmt::format("`{0}`, `{0}_file`", field.name)
                                   : fmt::format("`{}`", field.name);
    out_ += fmt::format("| {} | {} | {} | {} | {} | {} | {} |\n", keys, cell(type_text(field)),
                        value.empty() ? std::string() : fmt::format("`{}`", cell(value)),
                        cell(field.doc), fmt::join(flags, ", "), fmt::join(variables, ", "),
                        live ? "live" : "restart");
  }

  std::string out_;
  std::map<const Field*, std::vector<Binding>> bindings_;
};

// --- JSON Schema ---

Node schema_node(const Schema& schema);

Node value_node(const Field& field) {
  Node node = Node::map();
  if (field.optional) {
    node.set("type", Node::list().add(Node::text_of(field.type.json)).add(Node::text_of("null")));
  } else {
    node.set("type", Node::text_of(field.type.json));
  }
  if (!field.type.pattern.empty()) node.set("pattern", Node::text_of(field.type.pattern));
  if (!field.type.choices.empty()) {
    Node choices = Node::list();
    for (const auto& choice : field.type.choices) choices.add(Node::text_of(choice));
    node.set("enum", std::move(choices));
  }
  const bool is_number = field.type.json == "integer" || field.type.json == "number";
  if (is_number && !field.min_text.empty() && !field.zero_is_off)
    node.set("minimum", Node::number(field.min_text));
  if (is_number && !field.max_text.empty()) node.set("maximum", Node::number(field.max_text));
  return node;
}

Node list_node(Node items) {
  Node node = Node::map();
  node.set("type", Node::text_of("array"));
  node.set("items", std::move(items));
  return node;
}

// Unquoted YAML values are strings in JSON.
Node field_node(const Field& field, const void* defaults) {
  Node node;
  switch (field.shape) {
    case Shape::kValue:
      node = value_node(field);
      break;
    case Shape::kValues:
      node = list_node(value_node(field));
      break;
    case Shape::kSection:
      node = schema_node(field.nested());
      break;
    case Shape::kSections:
      node = list_node(schema_node(field.nested()));
      break;
  }
  auto doc = field.doc;
  if (const auto bounds = bounds_of(field); !bounds.empty()) doc += fmt::format(" ({})", bounds);
  node.set("description", Node::text_of(std::move(doc)));
  if (field.nested == nullptr && !field.secret) node.set("default", field.to_node(defaults));
  return node;
}

Node variant_nodes(const Schema& schema) {
  const auto map_with = [](std::string_view key, Node value) {
    return Node::map().set(std::string(key), std::move(value));
  };
  Node all = Node::list();
  for (const auto& variant : schema.variants()) {
    auto has_type = map_with(kTypeKey, map_with("const", Node::text_of(variant.title())));
    all.add(map_with("if", map_with("properties", std::move(has_type)))
                .set("then", schema_node(variant)));
  }
  return all;
}

Node schema_node(const Schema& schema) {
  const auto defaults = schema.make_default();
  Node properties = Node::map();
  for (const auto& field : schema.fields()) {
    properties.set(field.name, field_node(field, defaults.get()));
    if (field.secret) {
      Node twin = Node::map();
      twin.set("type", Node::text_of("string"));
      twin.set("description", Node::text_of(fmt::format("A file that contains `{}`.", field.name)));
      properties.set(field.name + "_file", std::move(twin));
    }
    if (!field.single_key.empty()) {
      Node single = schema_node(field.nested());
      single.set("description", Node::text_of(fmt::format("A single entry of `{}`.", field.name)));
      properties.set(field.single_key, std::move(single));
    }
  }
  Node node = Node::map();
  // A section without content is null in YAML and has the defaults.
  node.set("type", Node::list().add(Node::text_of("object")).add(Node::text_of("null")));
  node.set("additionalProperties", Node::boolean(!schema.variants().empty()));
  node.set("properties", std::move(properties));
  if (!schema.variants().empty()) {
    node.set("required", Node::list().add(Node::text_of(std::string(kTypeKey))));
    node.set("allOf", variant_nodes(schema));
  }
  return node;
}

}  // namespace

Node dump(const Schema& schema, const void* options, Secrets secrets) {
  Node map = Node::map();
  for (const auto& field : schema.variant_of(options).fields()) {
    switch (field.shape) {
      case Shape::kValue:
      case Shape::kValues:
        map.set(field.name, secrets == Secrets::kHidden ? redacted(field, field.to_node(options))
                                                        : field.to_node(options));
        break;
      case Shape::kSection:
        map.set(field.name, dump(field.nested(), field.section(options, 0), secrets));
        break;
      case Shape::kSections: {
        Node list = Node::list();
        for (std::size_t i = 0; i < field.count(options); ++i) {
          list.add(dump(field.nested(), field.section(options, i), secrets));
        }
        map.set(field.name, std::move(list));
        break;
      }
    }
  }
  return map;
}

Node dump_non_default(const Schema& schema, const void* options) {
  return non_default(schema, options, schema.make_default().get());
}

std::vector<Difference> diff(const Schema& schema, const void* before, const void* after) {
  Comparison comparison;
  comparison.compare(schema, before, after, {});
  return comparison.take();
}

std::string markdown(const Schema& schema) {
  Reference reference(schema);
  reference.section(schema, {}, {});
  return reference.take();
}

std::string json_schema(const Schema& schema, std::string_view title) {
  Node node = Node::map();
  node.set("$schema", Node::text_of("https://json-schema.org/draft/2020-12/schema"));
  node.set("title", Node::text_of(std::string(title)));
  for (auto& child : schema_node(schema).children) node.children.push_back(std::move(child));
  return to_json(node);
}

}  // namespace etcdmon::config
