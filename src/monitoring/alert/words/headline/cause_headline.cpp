#include "alert/words/headline/cause_headline.hpp"

#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/short_text.hpp"

namespace etcdmon::alert {

namespace {

// The text and the impact.
std::pair<std::string_view, std::string_view> texts_of_cause(const model::Diagnosis& cause) {
  using enum model::CauseKind;
  if (cause.kind == kNetwork && cause.culprit == model::culprits::kMonitorLink)
    return {"The monitor's own link to etcd is slow.",
            "Applications work. The monitor's probes do not show their latency."};
  switch (cause.kind) {
    case kDisk:
      if (!cause.is_confident())
        return {"A disk may be slow.", "The disk of {} may be delaying writes."};
      return {"A disk is slow.", "The disk of {} is delaying writes."};
    case kDefragmentation:
      return {"A member is being defragmented.", "Requests to it wait until it has finished."};
    case kLeader:
      return {"The leader keeps changing.", "Writes wait during each election."};
    case kSnapshot:
      return {"A member is catching up.", "Applications work."};
    case kMemory:
      return {"A member keeps restarting.", "Requests to it fail during each restart."};
    case kQuota:
      return {"A member is close to its quota.",
              "Applications work. When its database is full, all writes fail."};
    default:
      return {"Some requests are slow.", "Applications work, but with delays."};
  }
}

}  // namespace

model::Headline describe_cause(const model::Diagnosis& cause) {
  constexpr std::size_t kRoomForNames = 50;
  const auto [text, impact] = texts_of_cause(cause);
  const auto names =
      cause.members.empty() ? std::string("a member") : join_to_fit(cause.members, kRoomForNames);
  return {.text = std::string(text),
          .impact = fmt::format(fmt::runtime(impact), names),
          .tone = model::Tone::kNotice};
}

}  // namespace etcdmon::alert
