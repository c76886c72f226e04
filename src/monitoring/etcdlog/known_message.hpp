// etcdlog/known_message.hpp: what etcd writes to its log, with the meaning and the next step.
#pragma once

#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "distribution/distribution.hpp"
#include "model/diagnosis.hpp"
#include "model/verdict.hpp"

namespace etcdmon::etcdlog {

/// A part of a log line that identifies the message, and the minor versions of etcd 3 that write
/// it.
struct LogText {
  std::string_view text;
  int first = kFirstMinor;
  int last = kLastMinor;

  static constexpr int kFirstMinor = 4;
  static constexpr int kLastMinor = 7;
};

/// The level in etcd's source. Texts that other programs write have none, except harmless warnings.
enum class SourceLevel : std::uint8_t { kNone, kInfo, kWarn, kError, kFatal, kPanic };
std::string_view name_of(SourceLevel level);  ///< "warn"; empty for kNone

/// A command that depends on how etcd is run.
enum class Lookup : std::uint8_t { kNone, kLog, kStatus };

/// What a message means while a member starts. See Episodes.
enum class AtStart : std::uint8_t {
  kNothingSpecial,
  kBegins,    ///< the process has started
  kExpected,  ///< normal, if a kSettles message of the same kind follows
  kSettles,
};

/// What a message means when leadership is handed over, as by a repair of the monitor.
enum class AtTransfer : std::uint8_t { kNothingSpecial, kBegins, kExpected };

struct KnownMessage {
  std::vector<LogText> texts;  ///< the first one is its name in outputs
  /// The line must also contain one of these. Empty: no condition.
  std::vector<std::string_view> with{};
  /// The line must not contain any of these.
  std::vector<std::string_view> unless{};
  SourceLevel level = SourceLevel::kWarn;
  model::CauseKind kind{};  ///< what it points to; log_reader.cpp says which kind leads to which
  model::Severity severity = model::Severity::kWarning;
  std::string_view headline;      ///< one sentence: what is wrong
  std::string_view meaning;       ///< why etcd writes it, and what follows for clients
  std::string_view next;          ///< what to do
  std::string_view command{};     ///< works as it is written, on the machine of a member
  Lookup lookup = Lookup::kNone;  ///< instead of `command`
  std::string_view runbook{};     ///< a page in docs/runbooks
  /// Not a problem if it lasts no longer, as after a start.
  std::chrono::seconds normal_for{};
  AtStart at_start = AtStart::kNothingSpecial;
  AtTransfer at_transfer = AtTransfer::kNothingSpecial;
  /// The text does not identify the error, so each different line is a finding of its own.
  bool is_generic = false;
  std::string_view sample;      ///< a log line with it
  std::string_view written_by;  ///< empty: etcd; else the program or library that writes the text

  std::string_view name() const { return texts.front().text; }
};

/// "3.4 to 3.7", "3.4", or "any version" for a text of another program.
std::string versions_of(const KnownMessage& message);

/// All messages. If a line contains several, the first one in this order explains it, so causes
/// come before what they lead to.
std::span<const KnownMessage> known_messages();

/// The advice for a message, with a command that fits how etcd is run.
struct NextStep {
  std::string text;
  std::string command;  ///< empty: there is none
};

/// `host`: from the peer URL of the member that wrote the message; empty: unknown.
NextStep next_step(const KnownMessage& message, const distribution::Distribution& run_by,
                   std::string_view host = {});

}  // namespace etcdmon::etcdlog
