// Reach: whether and how each member answers.
#include <algorithm>

#include <fmt/format.h>

#include "collect/judge/checks.hpp"
#include "collect/judge/links.hpp"
#include "collect/judge/steps.hpp"
#include "collect/membership.hpp"
#include "etcd/client.hpp"
#include "model/peer_finding.hpp"
#include "model/slow_answer.hpp"

namespace etcdmon::collect {

using model::ConnectionFacts;
using model::Reach;

namespace {

// How many missed pulses, failed connection attempts or error answers prove a fault.
constexpr std::uint32_t kFailuresAsProof = 3;
// If all members become silent at once, verdicts about them wait for this many rounds.
constexpr std::uint64_t kRoundsHeldBack = 3;

struct ReachResult {
  Reach reach = Reach::kUnknown;
  Cause cause = Cause::kNone;
  std::string reason{};
  bool silent = false;
  bool is_gone = false;
  bool is_starting = false;
  std::optional<Error> error{};
};

// No sign of life from the host: the monitor's own network may be down.
bool is_host_silent(Cause cause) {
  return cause == Cause::kTimeout || cause == Cause::kUnreachable || cause == Cause::kDns;
}

ReachResult as_before(const ReachMemory& memory) {
  return {memory.reach,   memory.cause,       memory.reason, memory.silent,
          memory.is_gone, memory.is_starting, memory.error};
}

ReachResult after_error(Reach reach, const Error& error, bool silent = false) {
  return {.reach = reach,
          .cause = error.cause,
          .reason = error.message,
          .silent = silent,
          .error = error};
}

ReachResult unreachable(const Error& error) {
  return after_error(Reach::kUnreachable, error, is_host_silent(error.cause));
}

bool metrics_answer_since(const JudgeInput& input, const model::MemberFacts& facts,
                          SteadyTime first_miss) {
  const auto& scrape = facts.scrape;
  return scrape && scrape->ok() &&
         (scrape->sent >= first_miss || scrape->finished >= first_miss + kLateAnswer) &&
         input.now - scrape->finished <= Duration(input.options.metrics_interval) + kRequestSlack;
}

ReachResult busy(const model::MemberFacts& facts) {
  if (facts.metrics && facts.metrics->defrag_inflight.value_or(false)) {
    return {Reach::kDefragmenting, Cause::kTimeout, "defragmenting its database"};
  }
  return {Reach::kBackendBusy, Cause::kTimeout, "/metrics responds, but Status does not"};
}

// A connection stays open for some time after its path was cut or its host lost power. The
// handshake that follows the first missed pulse tells that from a process that hangs.
bool misses_handshakes(const JudgeInput& input, const model::PathFacts& path, SteadyTime since) {
  if (path.tried_at < since) return false;
  return (path.silent_at >= since && was_just_silent(path)) ||
         (!path.round_trip && input.now - *path.tried_at >= kLateAnswer);
}

// The connection seems to be open, but pulses are not answered.
ReachResult from_silence(const JudgeInput& input, const model::MemberFacts& facts,
                         const Error& error, const ReachMemory& memory) {
  const SteadyTime first_miss = memory.requests.first_miss.value_or(facts.pulse->sent);
  if (facts.second_probe && facts.second_probe->sent >= first_miss) {
    const auto& second = facts.second_probe->error;
    if (!second) return {Reach::kSuspect, error.cause, "responds only on a new connection"};
    if (second->cause == Cause::kRefused) return unreachable(*second);
  }
  if (metrics_answer_since(input, facts, first_miss)) {
    // A member that starts serves /metrics first.
    const auto& up = facts.connection.last_up;
    const bool starts = facts.connection.last_ended && up && input.now - *up < kStartTakes;
    if (starts) return {Reach::kSuspect, error.cause, "it has just started"};
    return busy(facts);
  }
  const auto misses = facts.missed - memory.requests.missed_before_connect;
  if (misses < kFailuresAsProof) return after_error(Reach::kSuspect, error, true);
  if (facts.connection.state != ConnectionFacts::State::kUp || !is_host_silent(error.cause) ||
      misses_handshakes(input, facts.path, first_miss))
    return unreachable(error);
  return after_error(Reach::kHung, error, true);
}

ReachResult from_failed_pulse(const JudgeInput& input, const model::MemberFacts& facts,
                              const ReachMemory& memory) {
  const Error& error = *facts.pulse->error;
  const auto& connection = facts.connection;
  if (connection.state == ConnectionFacts::State::kUp && connection.since > facts.pulse->finished) {
    // There is a new connection, and no request on it has ended yet.
    return after_error(Reach::kSuspect, error);
  }
  if (etcd::is_not_authorised(error)) return after_error(Reach::kNotAuthorised, error);
  if (etcd::is_unsupported_for_learner(error)) return {Reach::kReachable};
  switch (error.cause) {
    case Cause::kNone:
      if (error.code == ErrorCode::kDeadlineExceeded) return busy(facts);
      return {
          memory.requests.error_answers < kFailuresAsProof ? Reach::kSuspect : Reach::kUnreachable,
          Cause::kNone, fmt::format("Status fails: {}", error.message), false};
    case Cause::kLocal:
      return as_before(memory);
    case Cause::kTimeout:
    case Cause::kReset:
    case Cause::kGoAway:
      return from_silence(input, facts, error, memory);
    default:
      return unreachable(error);
  }
}

ReachResult from_failed_attempt(const model::MemberFacts& facts, const ReachMemory& memory) {
  const Error& error = *facts.connection.last_error;
  if (error.cause == Cause::kLocal) return as_before(memory);
  const bool ended_only = error.cause == Cause::kReset || error.cause == Cause::kGoAway;
  if (ended_only && facts.connection.failures < kFailuresAsProof) {
    return after_error(Reach::kSuspect, error);
  }
  return unreachable(error);
}

ReachResult from_status(const JudgeInput& input, const model::MemberFacts& facts) {
  const bool other_member = !facts.answered_by.none() && facts.answered_by != facts.entry.id;
  if (other_member || is_in_other_cluster(input.observation.membership, facts)) {
    const auto who = facts.answered_by.none() ? facts.entry.id : facts.answered_by;
    return {Reach::kMisAddressed, Cause::kNone,
            fmt::format("member {} answers at {}", to_hex(who), facts.endpoint)};
  }
  if (facts.asked_since && input.now - *facts.asked_since >= kLateAnswer) {
    return {Reach::kSuspect, Cause::kTimeout, "its response is late", true};
  }
  return {Reach::kReachable};
}

// A configured endpoint that has neither answered nor failed yet may lead to this member. Until
// then a failure at its advertised URL proves nothing.
bool awaits_endpoints(const JudgeInput& input, const model::MemberFacts& facts) {
  const auto& configured = input.observation.endpoints;
  return std::ranges::find(configured, false, &model::EndpointFacts::tried) != configured.end() &&
         std::ranges::none_of(configured, [&facts](const model::EndpointFacts& endpoint) {
           return same_authority(endpoint.url, facts.endpoint);
         });
}

// The other members know whether a member runs that has never answered this monitor. Until their
// first pages are read, a failure says nothing about it.
bool awaits_first_pages(const JudgeInput& input, const ReachMemory& memory) {
  const bool is_new = memory.reach == Reach::kUnknown &&
                      input.now - *memory.requests.first_judged < kEndpointPatience;
  return is_new &&
         std::ranges::any_of(input.observation.members, [](const model::MemberFacts& other) {
           return !other.entry.id.none() && other.status && !other.scrape;
         });
}

// A member has no client URL in the list before it starts. But etcd 3.6 also lists members that ran
// 3.5 without one, until they restart.
ReachResult without_url(const JudgeInput& input, const ReachMemory& memory) {
  if (is_from_pages(input.observation.membership.members))
    return {Reach::kUnknown, Cause::kNone, "this monitor does not know its address"};
  const bool has_pages = std::ranges::any_of(
      input.observation.members, [](const auto& facts) { return facts.metrics.has_value(); });
  const bool waits_for_pages = memory.reach == Reach::kUnknown &&
                               input.now - *memory.requests.first_judged < kEndpointPatience;
  if (memory.witness.has_run && memory.witness.silent_for_leader)
    return {Reach::kUnreachable, Cause::kTimeout, "it is not responding to the leader"};
  if (memory.witness.has_run)
    return {Reach::kUnknown, Cause::kNone, "the member list has no client URL for it"};
  if (!has_pages && waits_for_pages) return {};
  return {Reach::kUnstarted, Cause::kNone, "in the member list, but never started"};
}

ReachResult classify(const JudgeInput& input, const Subject& subject, const ReachMemory& memory) {
  const auto& facts = *subject.facts;
  const auto& connection = facts.connection;
  const bool good = facts.pulse && facts.pulse->ok();
  if (subject.identified && !good && facts.endpoint.empty()) return without_url(input, memory);
  const bool is_new = memory.reach == Reach::kUnknown &&
                      input.now - *memory.requests.first_judged < kEndpointPatience;
  if (!good && is_new && awaits_endpoints(input, facts)) return {};
  // While another server answers at one of its URLs, the others are tried in turn, and may fail.
  if (good && memory.reach == Reach::kMisAddressed &&
      input.now - facts.pulse->finished <= input.max_status_age())
    return from_status(input, facts);
  const bool disconnected = connection.state == ConnectionFacts::State::kDown ||
                            connection.state == ConnectionFacts::State::kConnecting;
  if (disconnected && connection.failures > 0 && connection.last_error &&
      (!good || connection.since >= facts.pulse->finished)) {
    return from_failed_attempt(facts, memory);
  }
  const bool answered =
      good && (!connection.last_ended || facts.pulse->finished > *connection.last_ended);
  if (answered) return from_status(input, facts);
  if (facts.pulse && !facts.pulse->ok() &&
      (!connection.last_ended || facts.pulse->finished >= *connection.last_ended)) {
    return from_failed_pulse(input, facts, memory);
  }
  if (disconnected && connection.last_ended) {
    const auto cause = connection.last_error ? connection.last_error->cause : Cause::kReset;
    return {Reach::kSuspect, cause, "the connection ended", is_host_silent(cause)};
  }
  // Reconnected without a pulse since; or the pulse is off, and the health check got an answer.
  const bool reconnected =
      connection.state == ConnectionFacts::State::kUp && is_alive(memory.reach);
  const bool answered_check = !facts.pulse && facts.status;
  if (reconnected || answered_check) return {Reach::kReachable};
  if (memory.reach == Reach::kUnstarted) return {};
  return as_before(memory);
}

// A container that stops loses its name, and another one may get its address. Its peers can tell
// this from a wrong address. If they have stopped too or have no leader, the end of its connection
// does, or the DNS of Kubernetes.
void recognise_stopped_container(const JudgeInput& input, MemberMemories members,
                                 const model::MemberFacts& facts, const ReachMemory& memory,
                                 ReachResult& found) {
  const bool is_reused = found.reach == Reach::kMisAddressed &&
                         facts.answered_cluster == input.observation.membership.cluster_id;
  const bool has_no_name = found.reach == Reach::kUnreachable && found.cause == Cause::kDns;
  if (facts.entry.id.none() || (!is_reused && !has_no_name)) return;
  const auto may_reach_it = [&](const MemberMemory& peer) {
    const auto* const link = find_peer(peer.page.peers, facts.entry.id);
    return peer.reach.reach == Reach::kReachable && (link == nullptr || is_active(link));
  };
  const bool is_deleted = has_no_name && has_working_cluster_dns(input, facts.endpoint);
  const bool has_stopped = is_deleted || (has_no_name && memory.absence.closed_at);
  found.is_gone = is_lost_by_peers(input, members, facts.entry.id) ||
                  (has_stopped && std::ranges::none_of(members, may_reach_it));
  if (!found.is_gone) return;
  if (is_deleted) found.silent = false;
  found.reach = Reach::kUnreachable;
  found.cause = Cause::kDns;
}

// The member serves clients only on its own machine, as on k0s, so the monitor's connections to it
// are also refused while it works.
bool has_only_guessed_addresses(const JudgeInput& input, const model::MemberFacts& facts) {
  const auto& entry = facts.entry;
  const auto led_to_it = [&entry](const model::EndpointFacts& endpoint) {
    return std::ranges::count(endpoint.answered, entry.id) > 0;
  };
  return facts.answers == 0 && !entry.client_urls.empty() &&
         std::ranges::all_of(entry.client_urls, etcd::is_local_address) &&
         !std::ranges::all_of(entry.peer_urls, etcd::is_local_address) &&
         std::ranges::none_of(input.observation.endpoints, led_to_it);
}

// A refusal at a guessed address proves nothing unless a peer confirms it.
void discount_guessed_address(const JudgeInput& input, MemberMemories members,
                              const model::MemberFacts& facts, ReachResult& found) {
  const auto responds = [](const MemberMemory& peer) { return is_alive(peer.reach.reach); };
  if (found.cause == Cause::kRefused && has_only_guessed_addresses(input, facts) &&
      std::ranges::none_of(members, responds))
    found = {Reach::kUnknown, Cause::kNone, "it advertises only a local address"};
}

// The member may be one of those that respond through the load balancer.
void discount_hidden_address(const model::MemberFacts& facts, ReachResult& found) {
  if (!found.silent && !is_unresponsive(found.reach)) return;
  const bool has_failed = facts.connection.failures > 0;
  found = {Reach::kUnknown, Cause::kNone, std::string(has_failed ? kBehindLoadBalancer : "")};
}

// If all members become silent at the same moment, the monitor's own network may be down.
bool all_silent(const JudgeInput& input, const std::vector<ReachResult>& results) {
  std::size_t asked = 0;
  for (std::size_t i = 0; i < results.size(); ++i) {
    if (!input.subjects[i].listed || input.subjects[i].facts->endpoint.empty()) continue;
    if (!results[i].silent) return false;
    ++asked;
  }
  return asked >= 2;
}

// The monitor has seen the members stop, so their silence is no surprise: addresses vanish with
// their containers.
bool were_seen_to_stop(const JudgeInput& input, MemberMemories members) {
  int asked = 0;
  int down = 0;
  int closed = 0;
  int may_work = 0;
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (!input.subjects[i].listed || input.subjects[i].facts->endpoint.empty()) continue;
    const auto& reach = members[i].reach;
    ++asked;
    down += is_unresponsive(reach.reach);
    may_work += reach.witness.worked;
    closed += reach.absence.closed_at && input.now - *reach.absence.closed_at < kStopTakes;
  }
  return (down == asked && 2 * may_work <= asked) || 2 * closed > asked;
}

void detect_own_isolation(const JudgeInput& input, MemberMemories members,
                          const std::vector<ReachResult>& results, MonitorMemory& monitor) {
  // The monitor was suspended, so missing answers prove nothing.
  if (input.monitor_lagged) return;
  if (!all_silent(input, results) || (!monitor.silent_since && were_seen_to_stop(input, members))) {
    monitor.silent_since.reset();
    monitor.held_back = false;
    return;
  }
  if (!monitor.silent_since) {
    monitor.silent_since = input.now;
    monitor.silent_round = input.observation.pulse_rounds;
  }
  monitor.held_back = input.observation.pulse_on &&
                      input.observation.pulse_rounds - monitor.silent_round < kRoundsHeldBack;
}

// After a network outage, etcd's streams to a member stay silent until TCP retransmits, which may
// take as long as the outage did. That is no new cut.
Duration backoff_of_streams(const ReachMemory& lost, SteadyTime now) {
  if (!is_host_silent(lost.cause) || is_proven_dead(lost) || lost.witness.worked) return {};
  return std::min<Duration>(now - lost.absence.not_well_since, kLongestBackoff);
}

// A member that answers only now and then keeps failing until it answers steadily.
bool continues_failing(const JudgeInput& input, const model::MemberFacts& facts, Reach found,
                       const ReachMemory& memory) {
  if (!memory.is_own_silence || memory.requests.window.answers_steadily()) return false;
  return (found == Reach::kReachable || found == Reach::kBackendBusy) &&
         (memory.requests.window.is_slow(input.now) ||
          memory.requests.was_slow(found == Reach::kReachable ? facts.pulse : facts.scrape));
}

// etcd accepts connections, and may serve /metrics, before it has read its log and joined.
void recognise_start(const JudgeInput& input, MemberMemories members, std::size_t i,
                     ReachResult& found) {
  const auto& facts = *input.subjects[i].facts;
  const auto& memory = members[i].reach;
  const bool accepts = found.reach == Reach::kHung || found.reach == Reach::kBackendBusy ||
                       (is_unresponsive(found.reach) && !memory.requests.is_forwarded &&
                        only_host_answers(input, facts, found.cause));
  const bool is_new =
      memory.absence.stopped_at &&
      (!memory.requests.is_forwarded || input.now - *memory.absence.stopped_at < kSlowStart);
  const bool was_serving = is_alive(memory.reach) && facts.answers > 0;
  // add_peer_ports() has made it a member that starts.
  const auto* const finding =
      model::peer_finding_of(input.observation.peer_findings, facts.entry.id);
  const bool waits = memory.is_starting && finding != nullptr && finding->waits();
  if (accepts &&
      (is_new || waits || (!was_serving && receives_snapshot(input, members, facts.entry.id))))
    found = {.reach = Reach::kUnreachable,
             .cause = Cause::kTimeout,
             .reason = kNotServingYet,
             .silent = found.silent && memory.requests.is_forwarded,
             .is_starting = true};
}

// A member that has received a snapshot must still read it.
void time_starts(const JudgeInput& input, std::span<MemberMemory> members) {
  constexpr double kGigabyte = 1e9;
  for (std::size_t i = 0; i < members.size(); ++i) {
    auto& reach = members[i].reach;
    reach.cannot_join = false;
    if (!reach.is_starting) {
      reach.starting_since.reset();
      continue;
    }
    const auto since = receives_snapshot(input, members, members[i].id)
                           ? input.now
                           : reach.starting_since.value_or(input.now);
    reach.starting_since = since;
    // The member's own size is unknown if it has never answered.
    std::uint64_t size = 0;
    for (const auto& subject : input.subjects) {
      if (const auto& status = subject.facts->status) size = std::max(size, status->db_size);
    }
    reach.cannot_join = input.now - since >=
                        kUsualStart + kStartPerGigabyte * (static_cast<double>(size) / kGigabyte);
  }
}

// A published port or a tunnel says nothing about the path behind it.
void attribute_silence(const JudgeInput& input, std::span<MemberMemory> members) {
  for (std::size_t i = 0; i < members.size(); ++i) {
    auto& reach = members[i].reach;
    const auto& facts = *input.subjects[i].facts;
    // Each new silence begins with a handshake, whose result may not be there yet.
    if (reach.reach == Reach::kHung && facts.missed == 1) continue;
    reach.is_own_silence =
        is_unresponsive(reach.reach) && !reach.is_starting &&
        only_host_answers(input, facts, reach.cause) &&
        (!reach.requests.is_forwarded || is_slow_for_all_peers(input, members, members[i].id));
  }
}

void update_memory(const JudgeInput& input, ReachResult found, ReachMemory& memory) {
  const bool was_down = is_unresponsive(memory.reach);
  const auto backoff = backoff_of_streams(memory, input.now);
  const auto not_well_since =
      memory.reach == Reach::kSuspect ? std::max(memory.since, input.now - kProofTakes) : input.now;
  // The member has just started, and its links are not established yet.
  if (memory.reach == Reach::kUnstarted && found.reach != Reach::kUnstarted)
    memory.absence.connected_at = input.now;
  if (found.reach != memory.reach) {
    memory.reach = found.reach;
    memory.since = input.now;
  }
  memory.cause = found.cause;
  memory.reason = std::move(found.reason);
  memory.error = std::move(found.error);
  memory.silent = found.silent;
  memory.is_gone = found.is_gone;
  memory.is_starting = found.is_starting;
  if (memory.reach == Reach::kReachable) memory.absence.closed_at.reset();
  if (is_unresponsive(memory.reach)) {
    if (memory.cause == Cause::kRefused || memory.is_gone) memory.absence.stopped_at = input.now;
    if (!memory.absence.down_since) {
      memory.absence.down_since = input.now;
      memory.absence.not_well_since = not_well_since;
    }
  } else if (is_alive(memory.reach) && memory.reach != Reach::kSuspect) {
    if (was_down) {
      memory.absence.returned_at = input.now;
      memory.absence.backoff = backoff;
    }
    memory.absence.down_since.reset();
    memory.absence.stopped_at.reset();
    memory.absence.expired_at.reset();
  }
}

}  // namespace

void judge_reach(const JudgeInput& input, std::span<MemberMemory> members, MonitorMemory& monitor) {
  std::vector<ReachResult> results;
  results.reserve(members.size());
  for (std::size_t i = 0; i < members.size(); ++i) {
    auto& memory = members[i].reach;
    const auto& facts = *input.subjects[i].facts;
    if (has_expired_certificate(input.subjects[i], input.observation.at.wall))
      memory.absence.expired_at = input.now;
    if (facts.connection.last_ended && facts.connection.last_ended != memory.absence.last_ended) {
      memory.absence.last_ended = facts.connection.last_ended;
      if (memory.reach == Reach::kReachable) memory.absence.closed_at = memory.absence.last_ended;
      memory.absence.connected_at =
          std::max(memory.absence.connected_at, memory.absence.last_ended);
    }
    // A pod that has moved serves /metrics while the connection to its old host is still open.
    if (is_unresponsive(memory.reach) && members[i].starts.shift_on(facts) != 0)
      memory.absence.stopped_at = input.now;
    results.push_back(classify(input, input.subjects[i], memory));
    recognise_stopped_container(input, members, facts, memory, results.back());
    discount_guessed_address(input, members, facts, results.back());
    const bool may_hang = facts.answers == 0 || memory.reach == Reach::kHung;
    const bool has_failed = is_unresponsive(results.back().reach) ||
                            (results.back().silent && is_silent_everywhere(input, members, i));
    if (may_hang && has_failed && only_host_answers(input, facts, results.back().cause))
      results.back().reach = Reach::kHung;
    recognise_start(input, members, i, results.back());
    if (facts.answers == 0 && is_unresponsive(results.back().reach) &&
        awaits_first_pages(input, memory))
      results.back() = {};
  }
  if (find_only_load_balancer(input) != nullptr) {
    for (std::size_t i = 0; i < members.size(); ++i)
      if (input.subjects[i].listed) discount_hidden_address(*input.subjects[i].facts, results[i]);
  }
  detect_own_isolation(input, members, results, monitor);
  for (std::size_t i = 0; i < members.size(); ++i) {
    auto& found = results[i];
    auto& memory = members[i].reach;
    const bool proves_nothing =
        input.monitor_lagged || (input.observation.round_void && !monitor.silent_since);
    if (found.silent && proves_nothing) continue;
    if (found.silent && monitor.held_back) found.reach = Reach::kSuspect;
    // A member that was down, or never answered, counts as alive only after an answer.
    if ((found.reach == Reach::kSuspect && !is_alive(memory.reach)) ||
        continues_failing(input, *input.subjects[i].facts, found.reach, memory)) {
      memory.silent = found.silent;
      continue;
    }
    update_memory(input, std::move(found), memory);
  }
  attribute_silence(input, members);
  time_starts(input, members);
}

void add_peer_ports(const JudgeInput& input, std::span<MemberMemory> members) {
  for (auto& member : members) {
    auto& reach = member.reach;
    reach.shown_by_peer_port.clear();
    const auto* const finding = peer_port_of_silent(input, member);
    if (finding == nullptr) continue;
    if (reach.witness.waits) {
      reach.reach = Reach::kUnreachable;
      reach.reason = kNotServingYet;
      reach.error.reset();
      reach.is_starting = true;
      reach.cannot_join |= !finding->fault.empty();
      reach.is_own_silence = false;
      reach.shown_by_peer_port = describe_waiting(*finding);
    } else if (finding->sign == model::PeerFinding::Sign::kNone && !finding->has_served &&
               !reach.is_starting) {
      reach.shown_by_peer_port = "accepts connections, but is not responding";
    }
  }
}

}  // namespace etcdmon::collect
