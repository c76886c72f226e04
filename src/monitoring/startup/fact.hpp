// startup/fact.hpp: an answer that is yes, no or unknown, and where it comes from.
#pragma once

#include <cstdint>
#include <string_view>

namespace etcdmon::startup {

enum class Source : std::uint8_t {
  kNone,
  kAnswer,   ///< of etcd, just now
  kFile,     ///< on the member's host
  kRuntime,  ///< systemd, the kubelet or Docker
  kLog,      ///< shows only what its level, its output and its rotation let through
  kSetting,  ///< what a member is told, which it may ignore after its first start
  kMemory,   ///< what the monitor has seen earlier
};

/// What was not found out is neither yes nor no. A Fact does not convert to `bool`, so whoever uses
/// one has to say what happens if it is unknown.
class Fact {
 public:
  /// Unknown.
  constexpr Fact() = default;
  constexpr Fact(bool value, Source source) : value_(value), source_(source) {}
  static constexpr Fact yes(Source source) { return {true, source}; }
  static constexpr Fact no(Source source) { return {false, source}; }

  constexpr bool is_known() const { return source_ != Source::kNone; }
  constexpr bool is_yes() const { return is_known() && value_; }
  constexpr bool is_no() const { return is_known() && !value_; }
  constexpr Source source() const { return source_; }

  constexpr Fact negated() const { return {!value_, source_}; }
  /// The weaker evidence counts only if this is unknown.
  constexpr Fact or_else(Fact weaker) const { return is_known() ? *this : weaker; }

 private:
  bool value_ = false;
  Source source_ = Source::kNone;
};

/// No if either is no. Otherwise unknown if either is unknown.
constexpr Fact both(Fact a, Fact b) {
  return a.is_no() || (!a.is_known() && !b.is_no()) ? a : b;
}

/// Yes if either is yes. Otherwise unknown if either is unknown.
constexpr Fact either(Fact a, Fact b) {
  return both(a.negated(), b.negated()).negated();
}

/// Continues "according to ".
constexpr std::string_view describe(Source source) {
  switch (source) {
    case Source::kAnswer:
      return "etcd's answer";
    case Source::kFile:
      return "its files";
    case Source::kRuntime:
      return "what runs it";
    case Source::kLog:
      return "its log";
    case Source::kSetting:
      return "its settings";
    case Source::kMemory:
      return "the monitor's records";
    case Source::kNone:
      break;
  }
  return "nothing";
}

}  // namespace etcdmon::startup
