#include "recovery/history/timeline_text.hpp"

#include <fmt/format.h>

#include "base/time_text.hpp"

namespace etcdmon::recovery {

std::string history_argument(const backup::Timeline& timeline) {
  return exact_time(timeline.until);
}

std::string title_of(const backup::Timeline& timeline) {
  const auto subject = timeline.is_related ? std::string("before a restore")
                                           : fmt::format("of an earlier cluster with the ID {}",
                                                         to_hex(timeline.chains.back().cluster));
  return fmt::format("the history {}, from {} to {}", subject, exact_time(timeline.from),
                     exact_time(timeline.until));
}

std::vector<std::string> describe_unsearched(std::span<const backup::Timeline> timelines) {
  std::vector<std::string> lines;
  for (const auto& each : timelines) {
    lines.push_back(fmt::format("Not searched: {}. To search it, add --history={}", title_of(each),
                                history_argument(each)));
  }
  return lines;
}

Error no_timeline_at(WallTime time, std::span<const backup::Timeline> stored) {
  auto text = fmt::format(
      "--history: no history from before a restore is stored for {}. {}", exact_time(time),
      stored.empty() ? "Omit the flag for the present one" : "These are stored:");
  for (const auto& each : stored)
    text += fmt::format("\n  --history={}: {}", history_argument(each), title_of(each));
  return {ErrorCode::kOutOfRange, std::move(text)};
}

}  // namespace etcdmon::recovery
