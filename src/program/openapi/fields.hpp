// openapi/fields.hpp: the types of the fields in openapi/answers.hpp, which the build generates
// from api/openapi.json, and how they are read.
//
// The monitor may be older or newer than the command, so reading never fails. A field that is
// missing, null or of another type is unknown: nullopt, an empty text or list, or an Object that is
// false. A list omits entries of another type.
//
// Texts are safe to print: they have passed printable_line(), unless the generator lists them as
// verbatim.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

// lint: allow(heavy-header): the module exists to read JSON documents
#include <nlohmann/json.hpp>

#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::openapi {

using Boolean = std::optional<bool>;
using Integer = std::optional<std::int64_t>;
using Number = std::optional<double>;
using Time = std::optional<WallTime>;

/// An object whose keys are data, such as labels or the names of metrics.
template <class T>
struct Map {
  std::map<std::string, T> entries;

  /// Unknown if the key is missing.
  T operator[](const std::string& key) const {
    const auto found = entries.find(key);
    return found == entries.end() ? T() : found->second;
  }
};

/// The base of all generated structs.
struct Object {
  std::shared_ptr<const nlohmann::json> original;  ///< keeps the whole answer alive

  explicit operator bool() const { return original != nullptr; }
  /// As the monitor sent it, with the fields that this version does not know; null if unknown.
  const nlohmann::json& document() const;
};

/// A place in an answer that is being read.
struct Node {
  const std::shared_ptr<const nlohmann::json>* answer;
  const nlohmann::json* value;  ///< nullptr: missing
  bool is_verbatim = false;

  Node field(const char* name) const;
  Node entry(std::size_t index) const;
  Node verbatim() const { return {answer, value, true}; }
  bool is_list() const;
  bool is_object() const;
};

// Each returns whether `from` has the type of `to`. For an optional, null has that type too.
bool read_value(const Node& from, std::string& to);
bool read_value(const Node& from, bool& to);
bool read_value(const Node& from, std::int64_t& to);
bool read_value(const Node& from, std::uint64_t& to);
bool read_value(const Node& from, double& to);
bool read_value(const Node& from, WallTime& to);
bool read_value(const Node& from, Object& to);

template <class T>
bool read_value(const Node& from, std::optional<T>& to) {
  if (read_value(from, to.emplace())) return true;
  to.reset();
  return from.value != nullptr && from.value->is_null();
}

template <class T>
bool read_value(const Node& from, std::vector<T>& to) {
  if (!from.is_list()) return false;
  for (std::size_t i = 0; i < from.value->size(); ++i)
    if (!read_value(from.entry(i), to.emplace_back())) to.pop_back();
  return true;
}

template <class... T>
bool read_value(const Node& from, std::tuple<T...>& to) {
  std::size_t index = 0;
  std::apply([&](auto&... each) { (read_value(from.entry(index++), each), ...); }, to);
  return from.is_list();
}

template <class T>
bool read_value(const Node& from, Map<T>& to) {
  if (!from.is_object()) return false;
  for (auto each = from.value->begin(); each != from.value->end(); ++each)
    read_value(Node{from.answer, &*each, from.is_verbatim}, to.entries[each.key()]);
  return true;
}

/// `Answer`: a struct of openapi/answers.hpp.
template <class Answer>
Answer read(nlohmann::json document) {
  const auto answer = std::make_shared<const nlohmann::json>(std::move(document));
  Answer out;
  read_value(Node{&answer, answer.get()}, out);
  return out;
}

template <class Answer>
Result<Answer> read_result(Result<nlohmann::json> document) {
  if (!document) return std::move(document).error();
  return read<Answer>(*std::move(document));
}

/// A JSON list of the documents of `objects`.
template <class T>
nlohmann::json documents_of(const std::vector<T>& objects) {
  auto list = nlohmann::json::array();
  for (const auto& each : objects) list.push_back(each.document());
  return list;
}

}  // namespace etcdmon::openapi
