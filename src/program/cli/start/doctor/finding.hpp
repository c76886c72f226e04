// cli/start/doctor/finding.hpp: the results of `doctor`, as text, JSON and an exit code.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "cli/command/exit.hpp"

namespace etcdmon::cli::doctor {

enum class Outcome : std::uint8_t {
  kOk,
  kWarning,  ///< it may be intended, so it does not change the exit code
  kUnknown,  ///< not asked, not answered, or not decided in time
  kFailed,
};

/// What the answers so far say about one condition.
struct Finding {
  Outcome outcome = Outcome::kUnknown;
  std::string summary{};
  std::string fix{};
  /// The answer may change without the user's help. If the wait ends first, `outcome` stands.
  bool is_pending = false;
};

inline Finding passed(std::string summary) {
  return {.outcome = Outcome::kOk, .summary = std::move(summary)};
}
inline Finding warning(std::string summary, std::string fix) {
  return {.outcome = Outcome::kWarning, .summary = std::move(summary), .fix = std::move(fix)};
}
inline Finding failed(std::string summary, std::string fix) {
  return {.outcome = Outcome::kFailed, .summary = std::move(summary), .fix = std::move(fix)};
}
inline Finding unknown(std::string summary, std::string fix = {}) {
  return {.summary = std::move(summary), .fix = std::move(fix)};
}
inline Finding pending(Finding so_far) {
  so_far.is_pending = true;
  return so_far;
}

struct Line {
  std::string condition;  ///< "members"
  std::string subject;    ///< the cluster or the channel; empty: the monitor
  Finding finding;
};

std::string to_text(const Line& line);
nlohmann::json to_json(const std::vector<Line>& lines);
/// A failure outranks what is unknown.
Exit exit_code(const std::vector<Line>& lines);

}  // namespace etcdmon::cli::doctor
