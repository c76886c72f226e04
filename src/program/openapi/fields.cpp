#include "openapi/fields.hpp"

#include <cmath>

#include "base/printable_text.hpp"
#include "base/rfc3339.hpp"

namespace etcdmon::openapi {

using nlohmann::json;

namespace {

// nullptr if the value is missing or has another type.
template <class T>
const T* value_as(const Node& node) {
  return node.value == nullptr ? nullptr : node.value->get_ptr<const T*>();
}

template <class T>
bool read_integer(const Node& from, T& to) {
  const auto assign = [&to](auto number) {
    if (!std::in_range<T>(number)) return false;
    to = static_cast<T>(number);
    return true;
  };
  if (const auto* const number = value_as<std::uint64_t>(from)) return assign(*number);
  if (const auto* const number = value_as<std::int64_t>(from)) return assign(*number);
  // In JSON Schema, 3.0 and 1e6 are integers too.
  const auto* const number = value_as<double>(from);
  return number != nullptr && std::trunc(*number) == *number && std::abs(*number) < 0x1p63 &&
         assign(static_cast<std::int64_t>(*number));
}

}  // namespace

const json& Object::document() const {
  static const json kNull;
  return original ? *original : kNull;
}

Node Node::field(const char* name) const {
  if (!is_object()) return {answer, nullptr};
  const auto found = value->find(name);
  return {answer, found == value->end() ? nullptr : &*found, is_verbatim};
}

Node Node::entry(std::size_t index) const {
  return {answer, is_list() && index < value->size() ? &(*value)[index] : nullptr, is_verbatim};
}

bool Node::is_list() const {
  return value != nullptr && value->is_array();
}

bool Node::is_object() const {
  return value != nullptr && value->is_object();
}

bool read_value(const Node& from, std::string& to) {
  const auto* const text = value_as<std::string>(from);
  if (text != nullptr) to = from.is_verbatim ? *text : printable_line(*text);
  return text != nullptr;
}

bool read_value(const Node& from, bool& to) {
  const auto* const flag = value_as<bool>(from);
  if (flag != nullptr) to = *flag;
  return flag != nullptr;
}

bool read_value(const Node& from, std::int64_t& to) {
  return read_integer(from, to);
}

bool read_value(const Node& from, std::uint64_t& to) {
  return read_integer(from, to);
}

bool read_value(const Node& from, double& to) {
  if (from.value == nullptr || !from.value->is_number()) return false;
  to = from.value->get<double>();
  return true;
}

bool read_value(const Node& from, WallTime& to) {
  const auto* const text = value_as<std::string>(from);
  if (text == nullptr) return false;
  const auto time = parse_rfc3339(*text);
  if (time) to = *time;
  return time.has_value();
}

bool read_value(const Node& from, Object& to) {
  if (from.is_object()) to.original = {*from.answer, from.value};
  return from.is_object();
}

}  // namespace etcdmon::openapi
