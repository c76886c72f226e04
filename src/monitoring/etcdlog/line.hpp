// etcdlog/line.hpp: what a line of any log format says about its time, its member and its level.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "etcdlog/known_message.hpp"
#include "etcdlog/line_time.hpp"

namespace etcdmon::etcdlog {

struct LogLine {
  std::string_view text;  ///< without colours and escapes of an outer JSON object
  std::optional<WallTime> at{};
  std::string_view member{};     ///< the host, pod or container in its prefix; empty: none
  std::string_view process{};    ///< "etcd" of the journal's "etcd[812]: "; empty: none
  bool from_compose = false;     ///< it has the prefix of docker compose
  bool from_bitnami = false;     ///< the scripts of Bitnami's image wrote it, which omit the date
  bool year_is_assumed = false;  ///< no line so far had a year
};

/// Reads JSON and text logs of etcd, also with the prefixes of journald, kubectl, docker and
/// container runtimes, and the logs of the programs around etcd.
class LineParser {
 public:
  explicit LineParser(TimeReader times) : times_(std::move(times)) {}

  /// The result is valid until the next call.
  LogLine parse(std::string_view line);
  bool knows_year() const { return times_.knows_year(); }

 private:
  TimeReader times_;
  std::string plain_;
};

/// kNone if the line has none.
SourceLevel level_of(std::string_view line);

/// For lines without a level: whether words such as "failed" or "invalid" report an error.
bool reads_like_error(std::string_view line);

/// The first value of this JSON field, with its escapes but without quotes. Empty: there is none.
std::string_view field_of(std::string_view line, std::string_view name);

/// The string that follows `opening`, up to its closing quote and with its escapes.
std::string_view quoted_after(std::string_view line, std::string_view opening);

/// Removes one level of backslashes.
void remove_escapes(std::string& text);

/// Printable, on one line, and cut with "…" after 240 bytes.
std::string excerpt_of(std::string_view text);

/// The message without time, prefix and fields, but with the error: "failed to reach the peer URL:
/// connection refused". On one line and printable.
std::string message_of(std::string_view line);

}  // namespace etcdmon::etcdlog
