// ctl/text/go_json_writer.hpp: writes JSON exactly like Go's encoding/json.
#pragma once

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "base/go_text.hpp"

namespace etcdmon::ctl {

/// Appends JSON to a string and inserts the commas. The caller closes what it opens.
class GoJsonWriter {
 public:
  explicit GoJsonWriter(std::string& out) : out_(&out) {}

  GoJsonWriter& open(char brace) {
    separate();
    *out_ += brace;
    fresh_ = true;
    return *this;
  }
  GoJsonWriter& close(char brace) {
    *out_ += brace;
    fresh_ = false;
    return *this;
  }
  GoJsonWriter& key(std::string_view name) {
    separate();
    append_go_json(*out_, name);
    *out_ += ':';
    fresh_ = true;
    return *this;
  }

  template <std::integral T>
  GoJsonWriter& value(T number) {
    separate();
    if constexpr (std::is_same_v<T, bool>) {
      *out_ += number ? "true" : "false";
    } else {
      fmt::format_to(std::back_inserter(*out_), "{}", number);
    }
    return *this;
  }
  GoJsonWriter& value(std::string_view text) {
    separate();
    append_go_json(*out_, text);
    return *this;
  }
  GoJsonWriter& bytes(std::string_view raw) {
    separate();
    append_json_bytes(*out_, raw);
    return *this;
  }
  GoJsonWriter& null() {
    separate();
    *out_ += "null";
    return *this;
  }

  /// Continues a list that another writer began.
  GoJsonWriter& resume() {
    fresh_ = false;
    return *this;
  }

  /// A field that is always written.
  template <class T>
  GoJsonWriter& field(std::string_view name, const T& v) {
    return key(name).value(v);
  }
  /// A field with an array of texts or numbers.
  template <class Range>
  GoJsonWriter& list(std::string_view name, const Range& values) {
    key(name).open('[');
    for (const auto& each : values) value(each);
    return close(']');
  }
  /// A field with `omitempty`: not written if it is zero, false or empty.
  template <std::integral T>
  GoJsonWriter& some(std::string_view name, T v) {
    return v == T{} ? *this : field(name, v);
  }
  GoJsonWriter& some(std::string_view name, std::string_view v) {
    return v.empty() ? *this : field(name, v);
  }
  GoJsonWriter& some_bytes(std::string_view name, std::string_view raw) {
    return raw.empty() ? *this : key(name).bytes(raw);
  }

 private:
  void separate() {
    if (!fresh_) *out_ += ',';
    fresh_ = false;
  }

  std::string* out_;
  bool fresh_ = true;  ///< the next value needs no comma
};

}  // namespace etcdmon::ctl
