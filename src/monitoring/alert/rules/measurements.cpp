#include "alert/rules/measurements.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/readings.hpp"
#include "alert/rules/rule.hpp"
#include "base/printable_text.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

namespace {

constexpr std::chrono::milliseconds kSlowRead{50};
constexpr double kSlowAnswerSeconds = 0.1;
// Longer than a flapping link works in between.
constexpr std::chrono::minutes kSilenceCounts{2};
// An overloaded member may not serve its metrics for a while.
constexpr std::chrono::minutes kTrendsCount{2};
// Round trips that a page of metrics may need.
constexpr int kTripsOfPage = 3;

constexpr std::chrono::seconds kStalledSync{5};
// A stall is measured from the first page after its beginning to the last one.
constexpr std::chrono::seconds kNoticedSync{30};
// Longer than an election timeout, after which a member without its peers knows no leader.
constexpr std::chrono::seconds kStalledWithoutMessages{15};

// A member may also receive messages that it cannot answer because its links are congested, or
// recover one direction at a time.
bool may_wait_for_links(const Measurements& cluster, std::size_t i) {
  constexpr double kCongested = 0.3;  // seconds of a round trip
  if (cluster.fastest_link(i) >= kCongested) return true;
  const auto& assessment = cluster.assessment();
  const auto cut =
      std::ranges::find(assessment.verdicts, model::Check::kPartition, &model::Verdict::check);
  const auto id = cluster.judged(i).id;
  return cut != assessment.verdicts.end() &&
         cluster.now() - cut->since > cluster.recent(i).since_last_sync.lasted + kNoticedSync &&
         std::ranges::any_of(assessment.partition.cut_links, [id](const auto& link) {
           return link.first == id || link.second == id;
         });
}

}  // namespace

const Circumstances& Measurements::circumstances() const {
  static const Circumstances kNoCircumstances;
  return symptoms_.circumstances == nullptr ? kNoCircumstances : *symptoms_.circumstances;
}

std::size_t Measurements::size() const {
  return std::min(
      {symptoms_.seen.members.size(), symptoms_.members.size(), assessment().members.size()});
}

const model::MemberTrends& Measurements::trends(std::size_t i) const {
  static const model::MemberTrends kNoTrends;
  const auto& page = facts(i).metrics;
  const bool is_current = view(i).trends && page && now() - page->at < kTrendsCount;
  return is_current ? *view(i).trends : kNoTrends;
}

std::string Measurements::name(std::size_t i) const {
  return printable_line(subject_of(facts(i)));
}

std::optional<std::size_t> Measurements::find(MemberId id) const {
  for (std::size_t i = 0; i < size(); ++i) {
    if (judged(i).id == id) return i;
  }
  return std::nullopt;
}

std::string Measurements::compare(std::string_view what, const Highest& seconds) const {
  auto text =
      fmt::format("{} is {} on {}", what, human_seconds(seconds.value), name(seconds.member));
  if (seconds.next)
    text += fmt::format(", and at most {} on the others", human_seconds(*seconds.next));
  return text;
}

bool Measurements::reads_slowly(std::size_t i) const {
  const auto& read = facts(i).linearizable_read;
  if (!read || !judged(i).state.responds()) return false;
  const std::chrono::duration<double, std::milli> limit = kSlowRead + judged(i).distance;
  const auto is_slow = [limit](const std::optional<model::ProbeOutcome>& request) {
    return request && request->rtt() >= limit;
  };
  if (!read->ok()) return is_slow(read);
  // The median alone stays high after the end, and a single request, slow or fast, means little.
  return view(i).read_probe_median_1m_ms >= limit.count() &&
         (is_slow(read) || is_slow(facts(i).pulse) || is_slow(facts(i).scrape));
}

bool Measurements::waits_for_leader(std::size_t i) const {
  using Milliseconds = std::chrono::duration<double, std::milli>;
  const auto read_time = [this](std::size_t member) {
    return Milliseconds(view(member).read_probe_median_1m_ms.value_or(0)) - judged(member).distance;
  };
  if (i >= size() || !assessment().leader.leader || judged(i).leader || read_time(i) < kSlowRead)
    return false;
  const auto& syncs = recent(i).syncs;
  if (slow_answer(i) || usual_pulse(i) >= kSlowPulse || (syncs && syncs->p90 >= kSlowSync) ||
      judged(i).has_lossy_link)
    return false;
  bool has_other_follower = false;
  for (std::size_t other = 0; other < size(); ++other) {
    const auto& member = judged(other);
    if (other == i || member.leader || !member.voter || !member.state.responds()) continue;
    if (read_time(other) < kSlowRead || kAnswerStandsOut * read_time(other) <= read_time(i))
      return false;
    has_other_follower = true;
  }
  return has_other_follower;
}

DiskWait Measurements::disk_wait(std::size_t i) const {
  // A process that is stopped, or has no CPU, does not sync either.
  const auto& scrape = facts(i).scrape;
  if (!scrape || !scrape->ok() || scrape->rtt() >= std::chrono::seconds(1)) return DiskWait::kNone;
  const auto& since = recent(i).since_last_sync;
  const auto& page = facts(i).metrics;
  if (since.lasted < kStalledSync || !page || page->has_leader != true ||
      page->snapshot_apply_inflight == true || judged(i).receives_snapshot ||
      may_wait_for_links(*this, i))
    return DiskWait::kNone;
  // Raft answers each message of its leader, unless it waits for the disk.
  if (since.sent_bytes > 0 && since.sent_bytes < since.received_bytes)
    return DiskWait::kUnansweredMessages;
  const auto limit = assessment().quorum.voters == 1 ? kStalledSync : kStalledWithoutMessages;
  return since.received_bytes == 0 && since.proposals_pending_for >= limit
             ? DiskWait::kPendingWrites
             : DiskWait::kNone;
}

std::optional<double> Measurements::slow_answer(std::size_t i) const {
  const auto& time = view(i).metrics_time_1m;
  const std::chrono::duration<double> travel = kTripsOfPage * judged(i).distance;
  return time >= kSlowAnswerSeconds + travel.count() ? time : std::nullopt;
}

bool Measurements::is_comparable(const Highest& answer) const {
  return (answer.next || size() == 1) && !has_just_restarted(answer.member) &&
         view(answer.member).scrapes >= kPagesForConfidence;
}

std::optional<double> Measurements::handshake(std::size_t i) const {
  const auto& time = facts(i).path.round_trip;
  if (!time) return std::nullopt;
  const double seconds = std::chrono::duration<double>(*time).count();
  // A fast handshake with a published port or a tunnel says nothing about the way behind it.
  constexpr double kFast = 0.02;
  return facts(i).fallback && seconds < kFast ? std::nullopt : std::optional(seconds);
}

std::optional<double> Measurements::usual_pulse(std::size_t i) const {
  const auto median = last_minute(view(i), model::Timed::kProbeStatus, 0.5);
  if (!median) return std::nullopt;
  return *median - std::chrono::duration<double>(judged(i).distance).count();
}

bool Measurements::was_silent(std::size_t i) const {
  const auto& at = facts(i).path.silent_at;
  return at && now() - *at < kSilenceCounts;
}

bool Measurements::has_just_restarted(std::size_t i) const {
  return judged(i).restarts_15m > 0 && now() - judged(i).since < std::chrono::minutes(1);
}

std::optional<double> Measurements::round_trip(std::size_t a, std::size_t b) const {
  const auto& peers = assessment().peers;
  const auto count = peers.members.size();
  const auto row_of = [&](std::size_t i) {
    return static_cast<std::size_t>(std::ranges::find(peers.members, judged(i).id) -
                                    peers.members.begin());
  };
  const auto [from, to] = std::pair(row_of(a), row_of(b));
  if (a == b || from == count || to == count || peers.rtt_ms.size() != count * count)
    return std::nullopt;
  const auto ms = std::max(peers.rtt_ms[from * count + to], peers.rtt_ms[to * count + from]);
  return ms ? std::optional(*ms / 1e3) : std::nullopt;
}

std::optional<double> Measurements::fastest_link(std::size_t i) const {
  std::optional<double> fastest;
  for (std::size_t other = 0; other < size(); ++other) {
    const auto time = round_trip(i, other);
    if (time && judged(other).state.responds() && (!fastest || time < fastest)) fastest = time;
  }
  return fastest;
}

}  // namespace etcdmon::alert
