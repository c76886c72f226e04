// config/option_access.hpp: reads and writes options in structs without their C++ types, so that
// most code about options is compiled once.
#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "config/codec.hpp"
#include "config/node.hpp"

namespace etcdmon::config {

class Schema;
template <class T>
struct SchemaOf;
template <class T>
const Schema& schema_of();

/// A struct that declares its own options.
template <class T>
concept HasSchema = requires { T::schema(); } || requires { SchemaOf<T>::schema(); };

/// Why a value is invalid and how to correct it; nullopt: it is valid.
using ValueError = std::optional<std::string>;
/// A check of one value, without the type of the value.
using Rule = std::function<ValueError(const void* value)>;

/// How to read and write an option without its C++ type; `option` points to it in its struct. All
/// options of one type share one of these.
struct OptionAccess {
  Result<void> (*store)(void* option, const Node& value, const std::vector<Rule>& rules) = nullptr;
  Node (*to_node)(const void* option) = nullptr;
  void* (*section)(void* option, std::size_t index) = nullptr;
  std::size_t (*count)(const void* option) = nullptr;
  void (*append)(void* option) = nullptr;
  void (*clear)(void* option) = nullptr;
};

namespace detail {

template <class M>
struct Element {
  using type = M;
  static constexpr bool kList = false;
  static constexpr bool kOptional = false;
};
template <class T>
struct Element<std::vector<T>> : Element<T> {
  static constexpr bool kList = true;
};
template <class T>
struct Element<std::optional<T>> : Element<T> {
  static constexpr bool kOptional = true;
};

/// The first error of a rule, as an error of the option.
Result<void> check_rules(const std::vector<Rule>& rules, const void* value);

template <class M>
Result<void> store_value(void* option, const Node& node, const std::vector<Rule>& rules) {
  using Kind = Element<M>;
  auto& stored = *static_cast<M*>(option);
  if constexpr (Kind::kOptional) {
    if (node.kind == Node::Kind::kNull) {
      stored.reset();
      return {};
    }
  }
  auto value = Codec<typename Kind::type>::parse(node);
  if (!value) return std::move(value).error();
  if (auto checked = check_rules(rules, &*value); !checked) return checked;
  if constexpr (Kind::kList) {
    stored.push_back(*std::move(value));
  } else {
    stored = *std::move(value);
  }
  return {};
}

template <class M>
Node node_of(const void* option) {
  using Kind = Element<M>;
  using ValueCodec = Codec<typename Kind::type>;
  const auto& stored = *static_cast<const M*>(option);
  if constexpr (Kind::kList) {
    Node list = Node::list();
    for (const auto& value : stored) list.add(ValueCodec::to_node(value));
    return list;
  } else if constexpr (Kind::kOptional) {
    return stored ? ValueCodec::to_node(*stored) : Node::null();
  } else {
    return ValueCodec::to_node(stored);
  }
}

template <class M>
constexpr OptionAccess option_access() {
  OptionAccess type;
  constexpr bool kList = Element<M>::kList;
  if constexpr (!HasSchema<typename Element<M>::type>) {
    type.store = &store_value<M>;
    type.to_node = &node_of<M>;
  } else if constexpr (kList) {
    type.section = [](void* option, std::size_t index) -> void* {
      return &(*static_cast<M*>(option))[index];
    };
    type.count = [](const void* option) { return static_cast<const M*>(option)->size(); };
    type.append = [](void* option) { static_cast<M*>(option)->emplace_back(); };
  } else {
    type.section = [](void* option, std::size_t) { return option; };
  }
  if constexpr (kList) type.clear = [](void* option) { static_cast<M*>(option)->clear(); };
  return type;
}

template <class M>
inline constexpr OptionAccess kOptionAccess = option_access<M>();

/// Calls `part_of` with the address that an Owner could have, and returns how far into it the
/// result points. No Owner is made.
template <class Owner, class PartOf>
std::size_t offset_in(PartOf part_of) {
  alignas(Owner) std::array<std::byte, sizeof(Owner)> memory;
  const auto* part = part_of(reinterpret_cast<const Owner*>(memory.data()));
  return static_cast<std::size_t>(reinterpret_cast<const std::byte*>(part) - memory.data());
}

}  // namespace detail

}  // namespace etcdmon::config
