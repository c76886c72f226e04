// config/node.hpp: a configuration as a tree of keys and values.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace etcdmon::config {

/// One value: parsed from a file, or created for output.
struct Node {
  enum class Kind : std::uint8_t {
    kNull,
    kPlain,   ///< without quotes: the option determines the type
    kText,    ///< with quotes, or text for output
    kNumber,  ///< only for output
    kBool,    ///< only for output
    kList,
    kMap,
  };

  Kind kind = Kind::kNull;
  std::string key;             ///< for values of a map
  std::string text;            ///< of a single value
  std::vector<Node> children;  ///< of a list or a map, in the order of the file; keys may repeat
  int line = 0;                ///< of its key or list entry; 0 if it was not parsed

  static Node null() { return {}; }
  static Node plain(std::string text) { return scalar(Kind::kPlain, std::move(text)); }
  static Node text_of(std::string text) { return scalar(Kind::kText, std::move(text)); }
  static Node number(std::string text) { return scalar(Kind::kNumber, std::move(text)); }
  static Node boolean(bool value) { return scalar(Kind::kBool, value ? "true" : "false"); }
  static Node list() { return scalar(Kind::kList, {}); }
  static Node map() { return scalar(Kind::kMap, {}); }

  /// Appends to a map.
  Node& set(std::string name, Node value);
  /// Appends to a list.
  Node& add(Node value);
  /// The first child with this key, or nullptr.
  const Node* find(std::string_view name) const;

  /// Ignores line numbers.
  bool operator==(const Node& other) const;

 private:
  static Node scalar(Kind kind, std::string text);
};

/// "a list", "a section": for messages.
std::string_view name_of(Node::Kind kind);

/// Block style, indented by two spaces, with a newline at the end.
std::string to_yaml(const Node& node);
/// Indented by two spaces, without a newline at the end.
std::string to_json(const Node& node);

}  // namespace etcdmon::config
