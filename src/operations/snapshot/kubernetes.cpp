#include "snapshot/kubernetes.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <google/protobuf/io/coded_stream.h>
#include <nlohmann/json.hpp>

#include "base/base64.hpp"
#include "base/calendar.hpp"
#include "base/json_text.hpp"
#include "base/rfc3339.hpp"
#include "snapshot/detail/kubernetes_json.hpp"

namespace etcdmon::snapshot {

namespace {

using namespace std::string_view_literals;

constexpr std::string_view kSchemaText =
#include "snapshot/detail/kubernetes_schema.inc"
    ;

enum class Type : std::uint8_t {
  kText,
  kInt,
  kBool,
  kBytes,
  kTime,
  kMicroTime,
  kQuantity,
  kIntOrText,
  kJson,
  kTexts,
  kMessage,
};
enum class Shape : std::uint8_t { kOne, kList, kMap };

struct TypeName {
  std::string_view name;
  Type type;
};
constexpr std::array kTypeNames{
    TypeName{"", Type::kText},
    TypeName{"int", Type::kInt},
    TypeName{"bool", Type::kBool},
    TypeName{"bytes", Type::kBytes},
    TypeName{"time", Type::kTime},
    TypeName{"micro_time", Type::kMicroTime},
    TypeName{"quantity", Type::kQuantity},
    TypeName{"int_or_text", Type::kIntOrText},
    TypeName{"json", Type::kJson},
    TypeName{"texts", Type::kTexts},
};

struct Field {
  int number = 0;
  std::string_view name{};  ///< empty: the fields of the message are inlined
  Type type = Type::kText;
  Shape shape = Shape::kOne;
  bool keep_empty = false;                      ///< written even if it has the default value
  const std::vector<Field>* message = nullptr;  ///< the fields of a kMessage
};
using Fields = std::vector<Field>;

class Schema {
 public:
  static const Schema& get() {
    static const Schema kSchema;
    return kSchema;
  }

  /// API servers store new kinds in a beta version that they do not serve.
  std::string_view served_version(std::string_view version, std::string_view kind) const {
    const auto found = stable_versions_.find(fmt::format("{}/{}", version, kind));
    return found == stable_versions_.end() ? version : found->second;
  }

  /// `name`: "apps/v1/Deployment". Unknown kinds have only metadata.
  const Fields& kind(const std::string& name) const {
    const auto found = messages_.find(name);
    return found == messages_.end() ? unknown_kind_ : found->second;
  }

 private:
  Schema() {
    each_line([this](std::string_view name, std::string_view) { messages_[name]; });
    each_line([this](std::string_view name, std::string_view rest) {
      if (rest.starts_with('=')) {
        stable_versions_.emplace(name, rest.substr(1));
        return;
      }
      auto& fields = messages_[name];
      while (!rest.empty()) {
        const auto word = rest.substr(0, rest.find(' '));
        fields.push_back(parse(word, fields.empty() ? 1 : fields.back().number + 1));
        rest.remove_prefix(std::min(word.size() + 1, rest.size()));
      }
    });
    unknown_kind_ = {parse("metadata:ObjectMeta", 1)};
  }

  template <class Take>
  static void each_line(Take take) {
    auto text = kSchemaText.substr(1);
    while (!text.empty()) {
      const auto line = text.substr(0, text.find('\n'));
      text.remove_prefix(line.size() + 1);
      const auto name = line.substr(0, line.find(' '));
      take(name, line.substr(std::min(name.size() + 1, line.size())));
    }
  }

  Field parse(std::string_view word, int number) const {
    Field field{.number = number};
    if (word.ends_with('!')) {
      field.keep_empty = true;
      word.remove_suffix(1);
    }
    if (const auto equals = word.find('='); equals != std::string_view::npos) {
      std::from_chars(word.data(), word.data() + equals, field.number);
      word.remove_prefix(equals + 1);
    }
    field.name = word.substr(0, word.find(':'));
    auto type = word.substr(std::min(field.name.size() + 1, word.size()));
    if (type.starts_with("[]")) field.shape = Shape::kList;
    if (type.starts_with("{}")) field.shape = Shape::kMap;
    if (field.shape != Shape::kOne) type.remove_prefix(2);
    const auto* const scalar = std::ranges::find(kTypeNames, type, &TypeName::name);
    if (scalar != kTypeNames.end()) {
      field.type = scalar->type;
    } else {
      field.type = Type::kMessage;
      field.message = &messages_.at(type);
    }
    return field;
  }

  std::unordered_map<std::string_view, Fields> messages_;
  std::unordered_map<std::string_view, std::string_view> stable_versions_;
  Fields unknown_kind_;
};

/// An encoded field of a message.
struct WireField {
  int number = 0;
  std::uint64_t value = 0;   ///< of numbers
  std::string_view bytes{};  ///< of text, bytes and messages
  bool is_empty = false;     ///< text, bytes or a message of length 0
};

/// nullopt: not a valid message.
std::optional<std::vector<WireField>> parse_fields(std::string_view message) {
  google::protobuf::io::CodedInputStream in(reinterpret_cast<const std::uint8_t*>(message.data()),
                                            static_cast<int>(message.size()));
  std::vector<WireField> wire_fields;
  while (const auto tag = in.ReadTag()) {
    WireField wire_field{.number = static_cast<int>(tag >> 3U)};
    std::uint32_t size = 0;
    bool good = wire_field.number > 0;
    switch (tag & 7U) {
      case 0:
        good = good && in.ReadVarint64(&wire_field.value);
        break;
      case 1:
        good = good && in.ReadLittleEndian64(&wire_field.value);
        break;
      case 2: {
        good = good && in.ReadVarint32(&size);
        const auto at = static_cast<std::size_t>(in.CurrentPosition());
        good = good && size <= message.size() - at && in.Skip(static_cast<int>(size));
        if (good) wire_field.bytes = message.substr(at, size);
        wire_field.is_empty = size == 0;
        break;
      }
      case 5:
        good = good && in.ReadLittleEndian32(&size);
        wire_field.value = size;
        break;
      default:
        good = false;
    }
    if (!good) return std::nullopt;
    wire_fields.push_back(wire_field);
  }
  if (!in.ConsumedEntireMessage()) return std::nullopt;
  return wire_fields;
}

/// The last occurrence, which is the valid one in protobuf; an empty field if there is none.
WireField field_of(const std::vector<WireField>& wire_fields, int number) {
  WireField found{.number = number};
  for (const auto& wire_field : wire_fields) {
    if (wire_field.number == number) found = wire_field;
  }
  return found;
}

class JsonRenderer {
 public:
  JsonRenderer(std::string& out, bool is_brief) : out_(out), is_brief_(is_brief) {}

  bool is_broken() const { return broken_; }

  void member(std::string_view name, std::string_view text) {
    key(name);
    append_json_string(out_, text);
  }

  /// The fields of `message`, without braces.
  // NOLINTNEXTLINE(misc-no-recursion): as deep as the schema, which has no cycles
  void append_fields(const Fields& known, std::string_view message) {
    UnknownFields unknown;
    append_fields(known, message, unknown);
    if (unknown.empty()) return;
    key("undecoded");
    out_ += '{';
    for (const auto& [number, size] : unknown)
      member(std::to_string(number), fmt::format("{} bytes", size));
    out_ += '}';
  }

 private:
  using UnknownFields = std::map<int, std::size_t>;  ///< size in bytes by field number

  void separate() {
    if (out_.back() != '{' && out_.back() != '[') out_ += ',';
  }
  void key(std::string_view name) {
    separate();
    append_json_string(out_, name);
    out_ += ':';
  }

  // NOLINTNEXTLINE(misc-no-recursion)
  void append_fields(const Fields& known, std::string_view message, UnknownFields& unknown) {
    const auto wire_fields = parse_fields(message);
    if (!wire_fields) {
      broken_ = true;
      return;
    }
    for (const auto& field : known) {
      const bool present =
          std::ranges::find(*wire_fields, field.number, &WireField::number) != wire_fields->end();
      if (!present || (is_brief_ && (field.name == "status" || field.name == "managedFields")))
        continue;
      if (field.name.empty()) {
        append_fields(*field.message, field_of(*wire_fields, field.number).bytes, unknown);
      } else if (field.shape == Shape::kOne) {
        append_single(field, field_of(*wire_fields, field.number));
      } else {
        append_repeated(field, *wire_fields);
      }
    }
    for (const auto& wire_field : *wire_fields) {
      // Kubernetes writes unset text too, such as `clusterName` in every object up to 1.24.
      if (wire_field.is_empty) continue;
      if (std::ranges::find(known, wire_field.number, &Field::number) == known.end())
        unknown[wire_field.number] += std::max<std::size_t>(1, wire_field.bytes.size());
    }
  }

  // NOLINTNEXTLINE(misc-no-recursion)
  void append_single(const Field& field, const WireField& wire_field) {
    constexpr std::array kEmpty{"\"\""sv, "0"sv, "false"sv, "{}"sv, "null"sv};
    const auto before = out_.size();
    key(field.name);
    const auto begun = out_.size();
    append_value(field, wire_field);
    const auto text = std::string_view(out_).substr(begun);
    if (!field.keep_empty && std::ranges::find(kEmpty, text) != kEmpty.end()) out_.resize(before);
  }

  // NOLINTNEXTLINE(misc-no-recursion)
  void append_repeated(const Field& field, const std::vector<WireField>& wire_fields) {
    key(field.name);
    out_ += field.shape == Shape::kList ? '[' : '{';
    for (const auto& wire_field : wire_fields) {
      if (wire_field.number != field.number) continue;
      if (field.shape == Shape::kList) {
        separate();
        append_value(field, wire_field);
        continue;
      }
      const auto entry = parse_fields(wire_field.bytes).value_or(std::vector<WireField>{});
      key(field_of(entry, 1).bytes);
      append_value(field, field_of(entry, 2));
    }
    out_ += field.shape == Shape::kList ? ']' : '}';
  }

  // NOLINTNEXTLINE(misc-no-recursion)
  void append_value(const Field& field, const WireField& wire_field) {
    switch (field.type) {
      case Type::kText:
        return append_json_string(out_, wire_field.bytes);
      case Type::kInt:
        return append_number(wire_field.value);
      case Type::kBool:
        out_ += wire_field.value != 0 ? "true" : "false";
        return;
      case Type::kBytes:
        out_ += '"';
        append_base64(out_, wire_field.bytes, Base64::kPadded);
        out_ += '"';
        return;
      case Type::kMessage:
        out_ += '{';
        append_fields(*field.message, wire_field.bytes);
        out_ += '}';
        return;
      default:
        return append_special(field.type, wire_field.bytes);
    }
  }

  /// Types that Kubernetes writes in a special format.
  void append_special(Type type, std::string_view message) {
    const auto wire_fields = parse_fields(message);
    if (!wire_fields) {
      broken_ = true;
      out_ += "null";
      return;
    }
    const auto first = field_of(*wire_fields, 1);
    if (type == Type::kQuantity) {
      append_json_string(out_, first.bytes);
    } else if (type == Type::kIntOrText) {
      if (first.value == 0) return append_number(field_of(*wire_fields, 2).value);
      append_json_string(out_, field_of(*wire_fields, 3).bytes);
    } else if (type == Type::kTexts) {
      out_ += '[';
      for (const auto& wire_field : *wire_fields) {
        separate();
        append_json_string(out_, wire_field.bytes);
      }
      out_ += ']';
    } else if (type == Type::kJson) {
      out_ += nlohmann::json::accept(first.bytes) ? first.bytes : "null"sv;
    } else if (message.empty()) {
      out_ += "null";  // an unset time
    } else {
      append_time(type, static_cast<std::int64_t>(first.value), field_of(*wire_fields, 2).value);
    }
  }

  void append_number(std::uint64_t value) {
    fmt::format_to(std::back_inserter(out_), "{}", static_cast<std::int64_t>(value));
  }

  void append_time(Type type, std::int64_t seconds, std::uint64_t nanoseconds) {
    // The years that RFC 3339 can write: 1 to 9999.
    constexpr std::int64_t kFirst = -62'135'596'800;
    constexpr std::int64_t kLast = 253'402'300'799;
    if (seconds <= kFirst || seconds > kLast) {
      out_ += "null";
      return;
    }
    fmt::format_to(std::back_inserter(out_), "\"{:%Y-%m-%dT%H:%M:%S}", calendar_time(seconds));
    if (type == Type::kMicroTime)
      fmt::format_to(std::back_inserter(out_), ".{:06}", nanoseconds / 1'000 % 1'000'000);
    out_ += "Z\"";
  }

  std::string& out_;
  bool is_brief_;
  bool broken_ = false;
};

// "k8s:enc:aescbc:v1:key1:" followed by encrypted bytes.
Error encrypted(std::string_view value) {
  value.remove_prefix("k8s:enc:"sv.size());
  const auto provider = value.substr(0, std::min(value.find(':'), std::size_t{20}));
  return {ErrorCode::kPermissionDenied,
          fmt::format("the API server encrypted this value ({})", provider)};
}

constexpr auto kObjectStart = "k8s\0"sv;

// A message inside another one; empty if it is missing or damaged.
std::vector<WireField> message_of(const std::vector<WireField>& wire_fields, int number) {
  return parse_fields(field_of(wire_fields, number).bytes).value_or(std::vector<WireField>());
}

// The numbers are those of Event in core/v1, the version in which API servers store Events.
std::string_view reporter_of_event(const std::vector<WireField>& event) {
  const auto component = field_of(event, 14).bytes;
  return component.empty() ? field_of(message_of(event, 5), 1).bytes : component;
}

/// Who has written an object.
struct Authors {
  struct Entry {
    std::string manager;
    std::int64_t time = 0;  ///< Unix time; 0: none
  };
  std::string reporter{};  ///< of an Event
  std::vector<Entry> entries{};

  std::int64_t newest() const {
    return entries.empty() ? 0 : std::ranges::max(entries, {}, &Entry::time).time;
  }

  // Times are whole seconds, so a change may have the second before that of an earlier one.
  std::string active_at(std::int64_t time) const {
    if (!reporter.empty()) return reporter;
    std::set<std::string_view> names;
    for (const auto& entry : entries) {
      if (entry.time >= time - 1 && !entry.manager.empty()) names.insert(entry.manager);
    }
    return fmt::to_string(fmt::join(names, " or "));
  }
};

Authors authors_in_protobuf(std::string_view value) {
  const auto envelope = parse_fields(value.substr(kObjectStart.size()));
  if (!envelope) return {};
  const auto object = message_of(*envelope, 2);
  Authors authors;
  if (field_of(message_of(*envelope, 1), 2).bytes == "Event")
    authors.reporter = reporter_of_event(object);
  for (const auto& wire_field : message_of(object, 1)) {
    if (wire_field.number != 17) continue;
    const auto entry = parse_fields(wire_field.bytes).value_or(std::vector<WireField>());
    const auto time = static_cast<std::int64_t>(field_of(message_of(entry, 4), 1).value);
    authors.entries.push_back(
        {std::string(field_of(entry, 1).bytes), std::max<std::int64_t>(0, time)});
  }
  return authors;
}

Authors authors_in_json(std::string_view value) {
  using nlohmann::json;
  // Most JSON values are not Kubernetes objects, and need not be parsed.
  if (value.find("\"managedFields\"") == std::string_view::npos &&
      value.find("\"reportingComponent\"") == std::string_view::npos)
    return {};
  const auto object = json::parse(value, nullptr, false);
  const auto text_at = [](const json& from, const char* name) {
    const auto found = from.find(name);
    return found != from.end() && found->is_string() ? found->get<std::string>() : std::string();
  };
  Authors authors{.reporter = text_at(object, "reportingComponent")};
  const auto metadata = object.find("metadata");
  if (metadata == object.end() || !metadata->contains("managedFields")) return authors;
  for (const auto& entry : metadata->at("managedFields")) {
    const auto time = parse_rfc3339(text_at(entry, "time")).value_or(WallTime());
    authors.entries.push_back(
        {text_at(entry, "manager"),
         std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count()});
  }
  return authors;
}

Authors authors_of(std::string_view value) {
  if (value.starts_with('{')) return authors_in_json(value);
  return value.starts_with(kObjectStart) ? authors_in_protobuf(value) : Authors();
}

Result<std::string> object_as_json(std::string_view value, bool is_brief) {
  if (value.starts_with("k8s:enc:")) return encrypted(value);
  if (value.starts_with('{') && nlohmann::json::accept(value)) return served_json(value);
  if (!value.starts_with(kObjectStart))
    return Error{ErrorCode::kInvalidArgument, "not a Kubernetes object"};
  const Error broken{ErrorCode::kDataLoss, "the Kubernetes object is damaged"};
  const auto envelope = parse_fields(value.substr(kObjectStart.size()));
  if (!envelope) return broken;
  const auto type = parse_fields(field_of(*envelope, 1).bytes);
  if (!type) return broken;
  const auto kind = field_of(*type, 2).bytes;
  const auto version = Schema::get().served_version(field_of(*type, 1).bytes, kind);
  std::string out = "{";
  JsonRenderer json(out, is_brief);
  json.member("apiVersion", version);
  json.member("kind", kind);
  json.append_fields(Schema::get().kind(fmt::format("{}/{}", version, kind)),
                     field_of(*envelope, 2).bytes);
  out += '}';
  if (json.is_broken()) return broken;
  return out;
}

}  // namespace

std::string last_manager_of(std::string_view value) {
  const auto authors = authors_of(value);
  return authors.active_at(authors.newest());
}

std::string WriterClock::writer_of(std::string_view value, WallTime now) {
  constexpr std::int64_t kLargestSkew = 300;
  const auto authors = authors_of(value);
  const auto own = authors.newest();
  const auto ours = std::chrono::floor<std::chrono::seconds>(now).time_since_epoch().count();
  // A client can set any time. One from the future would hide all later writers.
  if (own <= ours + kLargestSkew) newest_ = std::max(newest_, own);
  return authors.active_at(std::max<std::int64_t>({newest_, own, ours - kLargestSkew}));
}

Result<std::string> kubernetes_json(std::string_view value) {
  return object_as_json(value, false);
}

Result<std::string> brief_kubernetes_json(std::string_view value) {
  return object_as_json(value, true);
}

}  // namespace etcdmon::snapshot
