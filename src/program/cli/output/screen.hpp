// cli/output/screen.hpp: the layout that `status`, `check`, `explain` and the like share.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "base/time_zone.hpp"
#include "cli/command/options.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

/// A screen has one entry for each problem, unless --all asks for everything behind it.
enum class Detail : std::uint8_t { kBrief, kAll };

struct AllFlag : Switch {
  /// `adds`: "the related alerts".
  AllFlag(Options& owner, std::string_view adds);
  Detail detail() const { return *this ? Detail::kAll : Detail::kBrief; }
};

/// Without it, as in a pipe, a sentence is never broken.
void wrap_prose_at(std::optional<std::size_t> terminal_width);
/// Lines of one or two sentences and at most 120 characters. The first one begins with `first`, and
/// the others with as many spaces as `indent`.
std::string prose(std::string_view first, std::string_view text, std::size_t indent);
/// Rows of a time and a text, whose further lines begin below the first.
std::string timed_lines(const std::vector<std::pair<std::string, std::string>>& rows);

/// "Most likely cause"
std::string_view cause_label(std::string_view certainty);
/// "  Most likely cause: The disk of m1 is slow."
std::string cause_lines(std::string_view certainty, std::string_view text);
/// With an empty line before it, and each command on its own line. Empty if there is no step.
std::string next_step_lines(const openapi::NextStep& next, Detail detail);

/// A screen states the date and the zone once. Its other times are relative to that one.
class ScreenTimes {
 public:
  ScreenTimes(WallTime stated, const TimeZone& zone);

  /// "2026-03-02 03:12:44 UTC"
  const std::string& stated() const { return stated_; }
  /// "03:12:44", with the date or the zone only if it differs.
  std::string of(WallTime time, bool is_to_the_minute = false) const;

 private:
  const TimeZone& zone_;
  std::string stated_;
};

}  // namespace etcdmon::cli
