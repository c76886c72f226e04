// ctl/input/watch_input.hpp: parses the arguments of `watch` and the lines of `watch -i`.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <tl/expected.hpp>

#include "ctl/command.hpp"

namespace etcdmon::ctl {

/// The values of ETCDCTL_WATCH_KEY and ETCDCTL_WATCH_RANGE_END; empty if not set.
struct WatchEnvironment {
  std::string key{};
  std::string range_end{};
};

struct WatchTarget {
  std::string key{};
  std::optional<std::string> range_end{};
  std::vector<std::string> command{};  ///< runs for every event; may be empty
};

/// Errors have etcdctl's messages and exit code 128.
tl::expected<WatchTarget, Exit> watch_target(const Request& request,
                                             const WatchEnvironment& environment);

/// A line of `watch -i`.
struct WatchLine {
  Request request{};
  WatchTarget target{};
};
struct ProgressLine {};
/// An invalid line that is reported and skipped.
struct InvalidLine {
  std::string message;
};
/// An Exit ends `watch -i`.
using InteractiveLine = std::variant<WatchLine, ProgressLine, InvalidLine, Exit>;
InteractiveLine parse_watch_line(std::string_view line, const WatchEnvironment& environment);

}  // namespace etcdmon::ctl
