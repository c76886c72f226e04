// The monitor's own requests to each member: how long they take, and which were missed.
#include <algorithm>

#include "collect/judge/steps.hpp"

namespace etcdmon::collect {

namespace {

void count_misses(const model::MemberFacts& facts, RequestMemory& memory) {
  if (facts.connection.connects != memory.connects) {
    // Pulses that the old connection missed say nothing about the new one.
    memory.connects = facts.connection.connects;
    memory.missed_before_connect = facts.missed;
    memory.first_miss.reset();
  }
  memory.missed_before_connect = std::min(memory.missed_before_connect, facts.missed);
  const bool missing = facts.missed > memory.missed_before_connect;
  if (facts.missed > 0) memory.window.add_miss();
  if (!missing) memory.first_miss.reset();
  if (missing && !memory.first_miss && facts.pulse) memory.first_miss = facts.pulse->sent;

  if (!facts.pulse || facts.pulse->sent == memory.last_pulse) return;
  memory.last_pulse = facts.pulse->sent;
  const bool is_slow = memory.was_slow(facts.pulse);
  const bool is_fast = facts.pulse->rtt() - memory.distance < model::kSlowAnswer / 5;
  if (facts.missed == 0 && (is_slow || is_fast))
    memory.window.add_answer(is_slow, facts.pulse->finished);
  else if (facts.missed == 0)
    memory.window.add_delayed_answer();
  const bool refused_to_answer = facts.pulse->error && facts.pulse->error->cause == Cause::kNone;
  memory.error_answers = refused_to_answer ? memory.error_answers + 1 : 0;
}

// A member that is far away has always been, and a slow link of the monitor delays all members. Any
// further delay is that of the member's own link, which its clients wait for too.
void judge_distances(const JudgeInput& input, std::span<MemberMemory> members) {
  std::optional<Duration> nearest;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& pulse = input.subjects[i].facts->pulse;
    if (!pulse || !pulse->ok()) continue;
    nearest = std::min(nearest.value_or(Duration::max()), pulse->rtt());
    auto& shortest = members[i].reach.requests.shortest_pulse;
    shortest = std::min(shortest, pulse->rtt());
  }
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& facts = *input.subjects[i].facts;
    auto& own = members[i].reach.requests;
    const auto shortest = std::max(own.shortest_pulse, nearest.value_or(Duration(0)));
    // Only a handshake proves that the network takes this time, and not etcd.
    own.distance = facts.path.round_trip && facts.pulse
                       ? std::min({*facts.path.round_trip, facts.pulse->rtt(), shortest})
                       : Duration(0);
  }
}

}  // namespace

void remember_requests(const JudgeInput& input, std::span<MemberMemory> members) {
  judge_distances(input, members);
  for (std::size_t i = 0; i < members.size(); ++i) {
    auto& memory = members[i].reach.requests;
    const auto& facts = *input.subjects[i].facts;
    if (!memory.first_judged) memory.first_judged = input.now;
    memory.is_forwarded = facts.fallback;
    count_misses(facts, memory);
  }
}

void count_slow_reads(const JudgeInput& input, const QuorumMemory& quorum,
                      std::span<MemberMemory> members) {
  for (std::size_t i = 0; i < members.size(); ++i) {
    auto& reach = members[i].reach;
    const auto& read = input.subjects[i].facts->linearizable_read;
    const bool is_prompt =
        reach.reach == model::Reach::kReachable || reach.reach == model::Reach::kNotAuthorised;
    if (!is_prompt || !read || read->rtt() - reach.requests.distance <= kSlowRead) continue;
    // A read from before the end of an outage has waited for that.
    if (read->sent > std::max(members[i].linearizable.sent, quorum.unavailable_at))
      reach.requests.window.add_slow(read->finished);
  }
}

}  // namespace etcdmon::collect
