// base/stored_fields.hpp: declares the fields of a stored record once, for writing and reading.
//
// A format is a struct with one function `fields` for each type of record:
//
//   struct NoteFormat {
//     using Json = nlohmann::json;  // sorts the keys; ordered_json keeps the order of `fields`
//
//     static void fields(Note& note, auto& field) {
//       field("at", note.at, stored::kRfc3339);
//       field.optional("text", note.text);
//       field.sparse("pinned", note.is_pinned);
//     }
//   };
//
// to_text() calls it with a Writer as `field`, and parse() with a Reader:
//
//   declaration                    is written           if the key is missing
//   field(...)                     always               reading fails
//   field.optional(...)            always               the member keeps its default
//   field.sparse(...)              unless empty or 0    the member keeps its default
//   field.only_if(condition, ...)  if `condition` holds the member keeps its default
//   field.derived(...)             always               (it is never read)
//
// Unknown keys are ignored. A member can be a number, a bool, a string, another record of the
// format, or an optional, vector or map of these. Any other type needs a codec as the last
// argument (base/stored_codecs.hpp). nullopt is stored as null, unless the key is left out.
#pragma once

#include <exception>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "base/result.hpp"

namespace etcdmon::stored {

/// The codec of a member that needs none.
struct AsItIs {
  using Value = void;
};

template <class T>
concept Scalar = std::is_scalar_v<T> || std::is_same_v<T, std::string>;
template <class T>
concept Optional = std::is_same_v<T, std::optional<typename T::value_type>>;
template <class T>
concept Map = requires { typename T::mapped_type; };
template <class T>
concept List = requires(T list) { list.emplace_back(); };
/// The JSON library converts these types by itself.
template <class T>
concept Plain =
    Scalar<T> || (List<T> && Scalar<typename T::value_type>) || Scalar<typename T::mapped_type>;

/// Lists the fields of a constant record, for a `visitor` that does not change them.
template <class Format, class T>
void visit_fields(const T& record, auto& visitor) {
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): `fields` also serves the reader
  Format::fields(const_cast<T&>(record), visitor);
}

template <class Format>
class Writer {
 public:
  using Json = typename Format::Json;

  void operator()(const char* key, const auto& value, const auto&... codec) {
    object_[key] = write(value, codec...);
  }
  void optional(const char* key, const auto&... rest) { (*this)(key, rest...); }
  void derived(const char* key, const auto&... rest) { (*this)(key, rest...); }
  void only_if(bool condition, const char* key, const auto&... rest) {
    if (condition) (*this)(key, rest...);
  }
  template <class T>
  void sparse(const char* key, const T& value, const auto&... codec) {
    if constexpr (Optional<T>) {
      only_if(value.has_value(), key, value, codec...);
    } else if constexpr (requires { value.empty(); }) {
      only_if(!value.empty(), key, value, codec...);
    } else {
      only_if(value != T{}, key, value, codec...);
    }
  }
  void when_read(const auto& /*complete*/) {}

  template <class T, class Codec = AsItIs>
  static Json write(const T& value, const Codec& codec = {}) {
    if constexpr (std::is_same_v<T, typename Codec::Value>) {
      return write(codec.encode(value));
    } else if constexpr (std::is_same_v<T, Json> || (Plain<T> && std::is_same_v<Codec, AsItIs>)) {
      return value;
    } else if constexpr (Optional<T>) {
      return value ? write(*value, codec) : Json();
    } else if constexpr (Map<T>) {
      auto object = Json::object();
      for (const auto& [key, item] : value) object[key] = write(item, codec);
      return object;
    } else if constexpr (List<T>) {
      auto list = Json::array();
      for (const auto& item : value) list.push_back(write(item, codec));
      return list;
    } else {
      static_assert(std::is_same_v<Codec, AsItIs>, "the codec is for another type");
      Writer writer;
      visit_fields<Format>(value, writer);
      return std::move(writer.object_);
    }
  }

 private:
  Json object_ = Json::object();
};

/// Throws std::exception if the JSON does not match the declaration.
template <class Format>
class Reader {
 public:
  using Json = typename Format::Json;

  void operator()(const char* key, auto& value, const auto&... codec) const {
    read(object_->at(key), value, codec...);
  }
  void optional(const char* key, auto& value, const auto&... codec) const {
    if (object_->contains(key)) (*this)(key, value, codec...);
  }
  void derived(const char* /*key*/, const auto&... /*rest*/) const {}
  void only_if(bool /*condition*/, const char* key, auto& value, const auto&... codec) const {
    optional(key, value, codec...);
  }
  template <class T>
  void sparse(const char* key, T& value, const auto&... codec) const {
    if constexpr (Optional<T>) {
      if (object_->contains(key)) (*this)(key, value.emplace(), codec...);
    } else {
      optional(key, value, codec...);
    }
  }
  /// Calls `complete` with the JSON object, to check the record or to convert an older format.
  void when_read(const auto& complete) const { complete(*object_); }

  template <class T, class Codec = AsItIs>
  static void read(const Json& json, T& value, const Codec& codec = {}) {
    if constexpr (std::is_same_v<T, typename Codec::Value>) {
      decltype(codec.encode(value)) encoded{};
      read(json, encoded);
      value = codec.decode(encoded);
    } else if constexpr (std::is_same_v<T, Json>) {
      value = json;
    } else if constexpr (Plain<T> && std::is_same_v<Codec, AsItIs>) {
      json.get_to(value);
    } else if constexpr (Optional<T>) {
      value.reset();
      if (!json.is_null()) read(json, value.emplace(), codec);
    } else if constexpr (Map<T>) {
      for (const auto& item : json.items()) read(item.value(), value[item.key()], codec);
    } else if constexpr (List<T>) {
      for (const auto& item : json) read(item, value.emplace_back(), codec);
    } else {
      if (!json.is_object()) throw std::invalid_argument("not an object");
      Reader reader(json);
      Format::fields(value, reader);
    }
  }

 private:
  explicit Reader(const Json& object) : object_(&object) {}

  const Json* object_;
};

/// One line, unless `indent` is given. Invalid UTF-8, which the name of a member may contain,
/// becomes U+FFFD.
template <class Format>
std::string to_text(const auto& record, int indent = -1) {
  return Writer<Format>::write(record).dump(indent, ' ', false,
                                            Format::Json::error_handler_t::replace);
}

/// Errors: `damaged`, with the reason appended to its message.
template <class Format, class T>
Result<T> parse(std::string_view text, Error damaged) {
  try {
    T record{};
    Reader<Format>::read(Format::Json::parse(text), record);
    return record;
  } catch (const std::exception& error) {
    damaged.message += error.what();
    return damaged;
  }
}

}  // namespace etcdmon::stored
