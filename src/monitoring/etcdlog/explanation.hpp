// etcdlog/explanation.hpp: what a log says: causes, their effects, and what was left out.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "distribution/distribution.hpp"
#include "etcdlog/known_message.hpp"
#include "etcdlog/slow_requests.hpp"
#include "etcdlog/start/start_log.hpp"

namespace etcdmon::etcdlog {

enum class Standing : std::uint8_t {
  kOpen,
  kDiagnosed,  ///< it is part of why a member does not start, which startup::explain() finds
  kSolved,     ///< it ended an earlier start, and a later one got past it
};

/// A known message and its repetitions.
struct LoggedProblem {
  const KnownMessage* message = nullptr;
  std::size_t variant = 0;                  ///< which error of a generic message it is
  std::vector<std::string> members{};       ///< that wrote it, sorted; empty: the log names none
  std::optional<WallTime> first{}, last{};  ///< nullopt: the lines have no time
  std::uint64_t count = 0;
  std::uint64_t episodes = 1;          ///< runs of lines between long pauses
  std::string line{};                  ///< the first one, as message_of() returns it
  std::optional<std::size_t> cause{};  ///< index of the problem that probably led to it
  NextStep next{};
  Standing standing = Standing::kOpen;
  bool is_of_visitor = false;  ///< etcd rejected a program that is not a member, see Caller
};

/// A warning or error that is not among known_messages().
struct UnknownMessage {
  std::string text;
  SourceLevel level{};
  std::uint64_t count = 0;
};

struct Explanation {
  std::optional<WallTime> first, last;
  std::uint64_t lines = 0;
  std::uint64_t explained_lines = 0;  ///< belong to `problems`
  std::uint64_t omitted_lines = 0;    ///< problems beyond the limit
  std::uint64_t omitted_problems = 0;
  std::uint64_t omitted_critical_problems = 0;
  std::uint64_t unknown_lines = 0;  ///< warnings and errors that are not known
  std::uint64_t ordinary_lines() const {
    return lines - explained_lines - omitted_lines - unknown_lines;
  }
  /// The part of ordinary_lines() that has no level, no known text and no word for an error.
  std::uint64_t unclassified_lines = 0;
  /// The most severe first. Each cause is followed by its effects, in the order of time.
  std::vector<LoggedProblem> problems;
  /// The last starts of each member. The name is empty for a log that does not show it.
  std::map<std::string, std::vector<Start>> starts;
  std::vector<UnknownMessage> unknown;      ///< by level, then by frequency
  std::vector<RequestGroup> slow_requests;  ///< the most bytes first
  std::uint64_t other_slow_requests = 0;    ///< requests that are not in `slow_requests`
  const distribution::Distribution* run_by = &distribution::unknown();
  /// Sentences about limits that were reached, and about what had to be assumed.
  std::vector<std::string> notes;
};

/// The fields are in api/openapi.json. startup::to_json() adds `start`.
std::string to_json(const Explanation& explanation);
/// All of known_messages(), with their texts.
std::string known_messages_json(const distribution::Distribution& run_by);

}  // namespace etcdmon::etcdlog
