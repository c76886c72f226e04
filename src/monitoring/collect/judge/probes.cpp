// Failing probes between members, from the counter of their round trips.
//
// For each peer, etcd has two probers. Each of them counts a round trip every 30 s while its probes
// succeed, and every 5 s while they fail. So a counter that runs faster names a cut link.
#include <algorithm>
#include <cmath>

#include "collect/judge/links.hpp"

namespace etcdmon::collect {

namespace {

constexpr int kProbers = 2;
constexpr double kFailingInterval = 5;  // seconds

double round_trips(const LinkSample& sample, MemberId to) {
  const auto found = std::ranges::find(sample.round_trips, to, &RoundTrips::id);
  return found == sample.round_trips.end() ? 0 : found->count;
}

// The newest sample after which a failing prober must have counted again before `last`.
const LinkSample* sample_before(const std::vector<LinkSample>& samples, const LinkSample& last) {
  const auto found = std::find_if(
      samples.rbegin(), samples.rend(),
      [&last](const LinkSample& sample) { return last.sent - sample.at >= kFailingGap; });
  return found == samples.rend() ? nullptr : &*found;
}

// From the samples during which probes failed all the time.
ProbeState count_failing(const std::vector<LinkSample>& samples, MemberId peer) {
  const auto& last = samples.back();
  const LinkSample* first = &last;
  // The oldest increase may have begun before the failure.
  for (const auto* next = &last; next != nullptr;) {
    const auto* before = sample_before(samples, *next);
    if (before == nullptr || round_trips(*before, peer) == round_trips(*next, peer)) break;
    first = next;
    next = before;
  }
  const double counted = round_trips(last, peer) - round_trips(*first, peer);
  const double window = std::chrono::duration<double>(last.at - first->sent).count();
  // One that fails, and a count of the one that succeeds.
  if (counted > std::ceil(window / kFailingInterval) + 1) return ProbeState::kAllFail;
  if (counted < kProbers * std::floor(window / kFailingInterval)) return ProbeState::kOneFails;
  return ProbeState::kFail;
}

}  // namespace

ProbeState probe_state(const Links& links, std::size_t from, std::size_t to, SteadyTime after) {
  const auto& member = links.member(from);
  if (!reports_peers(links.input, member)) return ProbeState::kUnknown;
  const auto& samples = member.page.samples;
  const MemberId peer = links.member(to).id;
  const auto first = std::ranges::find_if(samples, [&](const LinkSample& sample) {
    return sample.sent >= after && settled_at(member, sample.sent) &&
           settled_at(links.member(to), sample.sent) &&
           samples.back().at - sample.sent <= kProbeWindow;
  });
  if (first == samples.end() || samples.back().sent - first->at < kShortestProbeWindow)
    return ProbeState::kUnknown;
  const double count = round_trips(samples.back(), peer);
  if (count - round_trips(*first, peer) <= kProbers ||
      round_trips(*sample_before(samples, samples.back()), peer) == count)
    return ProbeState::kSucceed;
  return count_failing(samples, peer);
}

// Members count so seldom that most pages have no new round trip.
std::optional<double> round_trip_ms(const PageMemory& page, MemberId to) {
  RoundTrips last;
  RoundTrips before;
  for (const auto& sample : page.samples) {
    const auto found = std::ranges::find(sample.round_trips, to, &RoundTrips::id);
    const auto now = found == sample.round_trips.end() ? RoundTrips{} : *found;
    if (now.count > last.count) before = std::exchange(last, now);
  }
  if (last.count <= 0) return std::nullopt;
  return 1e3 * (last.seconds - before.seconds) / (last.count - before.count);
}

bool probes_succeeded_since(const PageMemory& page, MemberId to, SteadyTime since) {
  const auto& samples = page.samples;
  const auto first = std::ranges::find_if(
      samples, [since](const LinkSample& sample) { return sample.sent >= since + kProbeInterval; });
  const auto before = samples.empty() ? nullptr : sample_before(samples, samples.back());
  // Both probers have counted, and neither counted again so soon as after a failure.
  return first != samples.end() && before && before->at > first->at &&
         round_trips(*before, to) - round_trips(*first, to) >= kProbers &&
         round_trips(samples.back(), to) == round_trips(*before, to);
}

bool can_show_failing_probes(const PageMemory& page) {
  return !page.samples.empty() &&
         page.samples.back().sent - page.samples.front().at >= kShortestProbeWindow;
}

bool probes_keep_failing(const PageMemory& page, MemberId to) {
  const auto& samples = page.samples;
  const auto first = std::ranges::find_if(samples, [&samples](const LinkSample& sample) {
    return samples.back().at - sample.sent <= kProbeWindow;
  });
  return first != samples.end() && samples.back().sent - first->at >= kShortestProbeWindow &&
         round_trips(samples.back(), to) - round_trips(*first, to) > kProbers;
}

}  // namespace etcdmon::collect
