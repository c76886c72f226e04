// config/schema.hpp: declares the options of a module.
//
//   struct ScrapeOptions {
//     Duration interval = 10s;
//     Bytes max_body = 16_MiB;
//
//     static const config::Schema& schema();
//     std::vector<config::ValidationError> check() const;  // optional: rules for several fields
//   };
//
//   const config::Schema& ScrapeOptions::schema() {
//     using T = ScrapeOptions;
//     static const auto kSchema = config::Schema::of<T>(
//         "Scrapes",
//         {config::field("interval", &T::interval, "Time between two scrapes of a member.")
//              .min(1s).max(1h).applies_live().flag_named("metrics-interval"),
//          config::field("max_body", &T::max_body, "Largest response body.").min(64_KiB)});
//     return kSchema;
//   }
//
// The struct has the defaults. The schema is used to load the options (loader.hpp), for flags and
// their help (flags.hpp), and for the dump, the documentation and the JSON Schema (describe.hpp).
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "config/codec.hpp"
#include "config/field.hpp"
#include "config/node.hpp"

namespace etcdmon::config {

/// A combination of values that is invalid. `key` is the field to correct; empty: the whole
/// section.
struct ValidationError {
  std::string key;
  std::string message;
};

/// Declares options of a struct that cannot include config/. Specialise it with a member
/// `static const Schema& schema();`.
template <class T>
struct SchemaOf;

/// The key that selects a variant of a Schema.
inline constexpr std::string_view kTypeKey = "type";

class Schema {
 public:
  /// `title` is the heading of the struct's flags in the help.
  template <class T>
  static Schema of(std::string title, std::vector<Field> fields) {
    Schema schema;
    schema.title_ = std::move(title);
    schema.fields_ = std::move(fields);
    schema.make_ = []() -> std::shared_ptr<void> { return std::make_shared<T>(); };
    if constexpr (requires(const T& options) { options.check(); }) {
      schema.check_ = [](const void* options) { return static_cast<const T*>(options)->check(); };
    }
    return schema;
  }

  /// For a struct whose further options depend on its option `type`. Each variant is a schema of
  /// the same struct with all options of one type, and has that type as its title. Those options
  /// have no flags or variables, and no table in the reference.
  Schema with_variants(std::vector<Schema> variants) && {
    variants_ = std::move(variants);
    return std::move(*this);
  }
  const std::vector<Schema>& variants() const { return variants_; }
  /// The variant for this type or these options; this schema if there is none.
  const Schema& variant_named(std::string_view type) const;
  const Schema& variant_of(const void* options) const;

  const std::string& title() const { return title_; }
  const std::vector<Field>& fields() const { return fields_; }
  /// A new option struct with the defaults.
  std::shared_ptr<void> make_default() const { return make_(); }
  std::vector<ValidationError> check(const void* options) const {
    return check_ != nullptr ? check_(options) : std::vector<ValidationError>{};
  }

 private:
  std::string title_;
  std::vector<Field> fields_;
  std::vector<Schema> variants_;
  std::shared_ptr<void> (*make_)() = nullptr;
  std::vector<ValidationError> (*check_)(const void* options) = nullptr;
};

template <class T>
const Schema& schema_of() {
  if constexpr (requires { SchemaOf<T>::schema(); }) {
    return SchemaOf<T>::schema();
  } else {
    return T::schema();
  }
}

}  // namespace etcdmon::config
