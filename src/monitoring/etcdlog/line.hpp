// etcdlog/line.hpp: what a line of any log format says about its time, its member and its level.
#pragma once

#include <cstddef>
#include <functional>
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

/// Cuts a stream of bytes into lines.
/// Needs memory for one line only. LF, CR and NUL end a line: `copytruncate` and power failures
/// leave runs of NUL in a file. Removes byte-order marks; reads UTF-16, which PowerShell writes, as
/// long as it is ASCII.
class LineSplitter {
 public:
  using OnLine = std::function<void(std::string_view line)>;
  /// The rest of longer lines is dropped. etcd's own limit for requests is 1.5 MiB, but the message
  /// and its error are near the beginning.
  static constexpr std::size_t kLongest = std::size_t{64} << 10U;

  explicit LineSplitter(OnLine on_line) : on_line_(std::move(on_line)) {}

  void add(std::string_view bytes);
  /// Passes on a last line without a line end.
  void finish();
  /// How many lines were longer than kLongest.
  std::size_t cut_lines() const { return cut_lines_; }

 private:
  void add_text(std::string_view text);
  void pass_on(std::string_view line);

  OnLine on_line_;
  std::string rest_;  ///< the line that has begun
  std::string narrow_;
  std::size_t cut_lines_ = 0;
  bool begun_ = false;
  bool utf16_ = false;
};

}  // namespace etcdmon::etcdlog
