// A sharp rise of the requests that etcd rejects.
//
// Many clusters have a steady level: clients find out that their token has expired, or that a
// revision was compacted. So both the rate and the share are compared with their own past. The rate
// alone grows with the load, and the share alone when the other clients are idle.
#include "model/rejections.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "base/units.hpp"
#include "collect/judge/checks.hpp"
#include "model/periods.hpp"

namespace etcdmon::collect {

namespace {

// About this much of the past is in the baseline.
constexpr Duration kUsualRejectionsCover = std::chrono::minutes(10);
// A rise at least doubles both values, and adds this much.
constexpr double kLeastRejectionRate = 0.5;
constexpr double kLeastRejectedShare = 0.01;
// From this added share on, it is a warning.
constexpr double kLargeRejectedShare = 0.1;
// What is reported continues down to this part of its threshold.
constexpr double kRejectionHysteresis = 0.5;
constexpr std::size_t kRejectionKindsNamed = 3;

model::Rejections rejections_of_members(const JudgeInput& input) {
  model::Rejections sum;
  for (const auto& subject : input.subjects) {
    const auto& page = subject.facts->metrics;
    if (subject.listed && page && page->rejections && input.now - page->at <= input.max_page_age())
      sum.add(*page->rejections);
  }
  return sum;
}

bool is_far_above(double value, double usual, double least, const RejectionMemory& memory) {
  return value - usual >= (memory.reported ? kRejectionHysteresis : 1) * std::max(usual, least);
}

void follow_rejections(const model::Rejections& found, SteadyTime now, RejectionMemory& memory) {
  if (!memory.first_at || now - memory.risen_since.value_or(now) >= kAcceptedAfter)
    memory = {now, now, found.per_second(), found.share()};
  const std::chrono::duration<double> step = now - memory.last_at;
  memory.last_at = now;
  if (is_far_above(found.per_second(), memory.usual_rate, kLeastRejectionRate, memory) &&
      is_far_above(found.share(), memory.usual_share, kLeastRejectedShare, memory)) {
    memory.risen_since = memory.risen_since.value_or(now);
    return;
  }
  memory.risen_since.reset();
  memory.reported.reset();
  const auto covered = std::clamp<Duration>(now - memory.first_at.value_or(now),
                                            std::chrono::minutes(1), kUsualRejectionsCover);
  const double weight = std::min(1.0, step / covered);
  memory.usual_rate = std::lerp(memory.usual_rate, found.per_second(), weight);
  memory.usual_share = std::lerp(memory.usual_share, found.share(), weight);
}

// After a restart of etcd or a change of a role, all clients log in again at once. Such a burst
// stays in the rates for their whole window, but not in the newest interval.
bool is_lasting_rise(const JudgeInput& input, const model::Rejections& found,
                     const RejectionMemory& memory) {
  const Duration interval = input.options.metrics_interval;
  return input.now - memory.risen_since.value_or(input.now) >
             model::now_windows(interval).rates + interval / 2 &&
         is_far_above(found.latest_per_second, memory.usual_rate, kLeastRejectionRate, memory);
}

std::string describe_rejections(const model::Rejections& found, const RejectionMemory& memory) {
  auto text = fmt::format("The usual share is {}.", human_percent(100 * memory.usual_share));
  for (std::size_t i = 0; i < std::min(found.kinds.size(), kRejectionKindsNamed); ++i) {
    const auto& kind = found.kinds[i];
    if (kind.per_second > 0)
      text += fmt::format(" {} ({}): {}.", kind.method, kind.code, human_rate(kind.per_second));
  }
  return text;
}

}  // namespace

void report_rejections(const CheckContext& context, VerdictCollector& verdicts) {
  using model::Severity;
  const auto& input = context.input;
  auto& memory = context.memory.rejections;
  const auto found = rejections_of_members(input);
  if (!found.answers_per_second) return;
  follow_rejections(found, input.now, memory);
  if (!memory.reported && !is_lasting_rise(input, found, memory)) return;
  const double large =
      (memory.reported == Severity::kWarning ? kRejectionHysteresis : 1) * kLargeRejectedShare;
  const auto severity =
      found.share() - memory.usual_share >= large ? Severity::kWarning : Severity::kInfo;
  memory.reported = severity;
  verdicts.add(model::Check::kRequestsRejected, severity,
               fmt::format("{} of the requests to {} are being rejected: {}.",
                           human_percent(100 * found.share()), input.cluster(),
                           model::describe(found.leading_reason())),
               describe_rejections(found, memory), memory.risen_since.value_or(input.now));
}

}  // namespace etcdmon::collect
