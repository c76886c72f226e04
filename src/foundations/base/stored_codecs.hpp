// base/stored_codecs.hpp: how times, IDs and enums are stored; see base/stored_fields.hpp.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>

#include "base/ids.hpp"
#include "base/rfc3339.hpp"
#include "base/stored_fields.hpp"

namespace etcdmon::stored {

/// Converts a member to the type that is stored, and back. It also applies to the elements of an
/// optional, a vector or a map. `decode` throws to reject the record.
template <class T, class Stored>
struct Codec {
  using Value = T;
  Stored (*encode)(const T&);
  T (*decode)(const Stored&);
};

inline constexpr Codec<WallTime, std::string> kRfc3339{
    [](const WallTime& time) { return to_rfc3339(time); },
    [](const std::string& text) {
      const auto time = parse_rfc3339(text);
      if (!time) throw std::invalid_argument(time.error().message);
      return *time;
    }};

template <class Unit>
inline constexpr Codec<WallTime, std::int64_t> kUnixTime{
    [](const WallTime& time) -> std::int64_t {
      return std::chrono::floor<Unit>(time.time_since_epoch()).count();
    },
    [](const std::int64_t& count) { return WallTime(Unit(count)); }};
inline constexpr auto kUnixNanos = kUnixTime<std::chrono::nanoseconds>;
inline constexpr auto kUnixMillis = kUnixTime<std::chrono::milliseconds>;

inline constexpr Codec<Duration, std::int64_t> kNanos{
    [](const Duration& time) -> std::int64_t { return time.count(); },
    [](const std::int64_t& count) { return Duration(count); }};

/// With a fraction.
inline constexpr Codec<Duration, double> kSeconds{
    [](const Duration& time) { return std::chrono::duration<double>(time).count(); },
    [](const double& seconds) {
      return std::chrono::round<Duration>(std::chrono::duration<double>(seconds));
    }};

template <class Id>
inline constexpr Codec<Id, std::string> kHex{[](const Id& id) { return to_hex(id); },
                                             [](const std::string& text) {
                                               const auto id = parse_hex(text);
                                               if (!id) throw std::invalid_argument("not an id");
                                               return Id{*id};
                                             }};
/// Reads an invalid ID as 0.
template <class Id>
inline constexpr Codec<Id, std::string> kHexOrNone{
    kHex<Id>.encode, [](const std::string& text) { return Id{parse_hex(text).value_or(0)}; }};

/// Stores an empty string or 0 as null.
template <class T>
inline constexpr Codec<T, std::optional<T>> kOrNull{
    // NOLINTNEXTLINE(readability-container-size-empty): T may be a number
    [](const T& value) { return value == T{} ? std::nullopt : std::optional(value); },
    [](const std::optional<T>& value) { return value.value_or(T{}); }};
inline constexpr auto kTextOrNull = kOrNull<std::string>;

/// An enum by its name_of(). `Parse` decides what an unknown name means.
template <auto Parse, class Enum = decltype(Parse(""))>
inline constexpr Codec<Enum, std::string> kParsedBy{
    [](const Enum& value) { return std::string(name_of(value)); },
    [](const std::string& name) { return Parse(name); }};

/// An enum by a table of names.
template <class Enum>
struct Names {
  using Value = Enum;
  std::span<const std::string_view> names;  ///< in the order of the enumerators
  std::string_view what = "value";          ///< for the error: unknown state "x"
  std::optional<Enum> unknown{};            ///< for other names; nullopt: reading fails

  std::string encode(Enum value) const {
    if (static_cast<std::size_t>(value) >= names.size()) throw std::out_of_range("no stored name");
    return std::string(names[static_cast<std::size_t>(value)]);
  }
  Enum decode(const std::string& name) const {
    const auto found = std::ranges::find(names, std::string_view(name));
    if (found != names.end()) return static_cast<Enum>(found - names.begin());
    if (unknown) return *unknown;
    throw std::invalid_argument("unknown " + std::string(what) + " \"" + name + '"');
  }
};

/// The enumerator up to `Last` that has this name_of(), otherwise `Unknown`.
template <auto Last, decltype(Last) Unknown>
decltype(Last) find_by_name(std::string_view name) {
  for (int i = 0; i <= static_cast<int>(Last); ++i) {
    if (const auto value = static_cast<decltype(Last)>(i); name_of(value) == name) return value;
  }
  return Unknown;
}

}  // namespace etcdmon::stored
