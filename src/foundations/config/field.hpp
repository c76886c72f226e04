// config/field.hpp: the declaration of one option.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "config/codec.hpp"
#include "config/node.hpp"
#include "config/option_access.hpp"

namespace etcdmon::config {

/// One option of a struct, without its C++ type. `owner` always points to such a struct.
struct Field {
  enum class Shape : std::uint8_t {
    kValue,     ///< a value
    kValues,    ///< a list of values
    kSection,   ///< a struct
    kSections,  ///< a list of structs
  };

  std::string name;  ///< its key
  std::string doc;   ///< one or more sentences
  Shape shape = Shape::kValue;
  TypeDoc type;           ///< of the value, or of each one in a list
  bool optional = false;  ///< null, the default, means "not set"
  bool secret = false;    ///< always redacted; `<name>_file` is the path of a file that contains it
  bool live = false;      ///< a reload applies changes; otherwise they need a restart
  std::string min_text;   ///< bounds as text, for the docs; empty: none
  std::string max_text;
  bool zero_is_off = false;  ///< 0 is allowed below `min_text`

  std::string flag;        ///< without dashes; also names the environment variable; empty: none
  std::string flag_unit;   ///< the flag and the variable take a bare number of this unit: "ms"
  std::string env;         ///< environment variable without its prefix, for options without a flag
  std::string single_key;  ///< kSections: a key that can hold a single section instead of the list
  std::string identity_key;           ///< kSections: the key whose value names an entry
  std::string fallback_identity_key;  ///< used for entries without that key

  const Schema& (*nested)() = nullptr;  ///< kSection, kSections
  std::size_t offset = 0;               ///< in bytes from the start of its owner
  const OptionAccess* access = nullptr;
  std::vector<Rule> rules;

  /// kValue: sets the value; kValues: appends to the list. An error changes nothing.
  Result<void> store(void* owner, const Node& value) const;
  /// kValue, kValues: the stored value. Secrets are not redacted.
  Node to_node(const void* owner) const;
  /// kSection, kSections: the struct, or the one at `index`.
  void* section(void* owner, std::size_t index) const;
  const void* section(const void* owner, std::size_t index) const;
  std::size_t count(const void* owner) const;  ///< kSections
  void append(void* owner) const;              ///< kSections: adds an entry with defaults
  void clear(void* owner) const;               ///< kValues, kSections
};

namespace detail {

ValueError too_small(const std::string& bound, const Node& value, bool zero_is_off);
ValueError too_large(const std::string& bound, const Node& value);

/// The type of value of all options that are sections.
struct Section {};

}  // namespace detail

/// Builds a Field whose values have the type `Value`. Converts to Field.
template <class Value>
class FieldOf {
 public:
  explicit FieldOf(Field field) : field_(std::move(field)) {}

  operator Field() && { return std::move(field_); }  // NOLINT(google-explicit-constructor)
  operator Field() const& { return field_; }         // NOLINT(google-explicit-constructor)

  /// A reload applies changes, without a restart.
  FieldOf& applies_live() { return field_.live = true, *this; }
  /// Adds the flag --<text> and the variable ETCD_MONITOR_<TEXT>. With a `unit`, both take a number
  /// without a unit.
  FieldOf& flag_named(std::string text, std::string unit = {}) {
    field_.flag = std::move(text);
    field_.flag_unit = std::move(unit);
    return *this;
  }
  /// Adds the variable ETCD_MONITOR_<text>, without a flag.
  FieldOf& env_named(std::string text) { return field_.env = std::move(text), *this; }

  FieldOf& min(Value bound) { return at_least(std::move(bound), false); }
  /// 0 disables the feature; any other value must be at least `bound`.
  FieldOf& off_or_min(Value bound) { return at_least(std::move(bound), true); }
  FieldOf& max(Value bound) {
    field_.max_text = Codec<Value>::to_node(bound).text;
    return rule([bound, text = field_.max_text](const Value& value) {
      return bound < value ? detail::too_large(text, Codec<Value>::to_node(value)) : ValueError();
    });
  }
  /// Adds a check of each value. For a Secret, the error text must not contain it.
  template <class FindError>
    requires std::is_invocable_r_v<ValueError, FindError, const Value&>
  FieldOf& rule(FindError find_error) {
    field_.rules.emplace_back([find_error = std::move(find_error)](const void* value) {
      return find_error(*static_cast<const Value*>(value));
    });
    return *this;
  }

  /// For a list of sections: `key` can hold a single section instead of the list.
  FieldOf& allow_single_as(std::string key) { return field_.single_key = std::move(key), *this; }
  /// For a list of sections: the value of `key` identifies an entry; `other` if `key` is empty.
  FieldOf& identified_by_key(std::string key, std::string other = {}) {
    field_.identity_key = std::move(key);
    field_.fallback_identity_key = std::move(other);
    return *this;
  }

 private:
  FieldOf& at_least(Value bound, bool zero_is_off) {
    field_.min_text = Codec<Value>::to_node(bound).text;
    field_.zero_is_off = zero_is_off;
    return rule([bound, zero_is_off, text = field_.min_text](const Value& value) {
      const bool is_valid = !(value < bound) || (zero_is_off && value == Value{});
      return is_valid ? ValueError()
                      : detail::too_small(text, Codec<Value>::to_node(value), zero_is_off);
    });
  }

  Field field_;
};

/// `doc` is one or more sentences: the meaning of the option, its unit and special values.
template <class Owner, class M>
auto field(std::string name, M Owner::* option, std::string doc) {
  using Kind = detail::Element<M>;
  using Value = typename Kind::type;
  Field field;
  field.name = std::move(name);
  field.doc = std::move(doc);
  field.offset = detail::offset_in<Owner>([=](const Owner* owner) { return &(owner->*option); });
  field.access = &detail::kOptionAccess<M>;
  if constexpr (HasSchema<Value>) {
    field.shape = Kind::kList ? Field::Shape::kSections : Field::Shape::kSection;
    field.nested = &schema_of<Value>;
    return FieldOf<detail::Section>(std::move(field));
  } else {
    field.shape = Kind::kList ? Field::Shape::kValues : Field::Shape::kValue;
    field.type = Codec<Value>::type();
    field.optional = Kind::kOptional;
    field.secret = std::is_same_v<Value, Secret>;
    return FieldOf<Value>(std::move(field));
  }
}

/// Fields of `Base`, as those of a struct that derives from it.
template <class Derived, class Base>
std::vector<Field> inherited(std::vector<Field> fields) {
  const auto offset = detail::offset_in<Derived>(
      [](const Derived* owner) { return static_cast<const Base*>(owner); });
  for (auto& field : fields) field.offset += offset;
  return fields;
}

}  // namespace etcdmon::config
