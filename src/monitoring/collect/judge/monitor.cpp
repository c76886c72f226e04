// Faults of this monitor itself.
#include <algorithm>

#include <fmt/format.h>

#include "base/units.hpp"
#include "collect/judge/checks.hpp"
#include "collect/judge/steps.hpp"

namespace etcdmon::collect {

using model::Check;
using model::Severity;

namespace {

// Rounds in time after which a stall is over.
constexpr std::uint64_t kPunctualRounds = 2;

void report_stall(const CheckContext& context, VerdictCollector& verdicts) {
  auto& monitor = context.memory.monitor;
  const auto& observation = context.input.observation;
  // A void round is void because all members were silent, or because this process was late.
  if (context.input.monitor_lagged || (observation.round_void && !monitor.silent_since)) {
    monitor.stalled_round = observation.pulse_rounds;
    // Otherwise the round began in time, and the length of the later delay is unknown.
    if (context.input.monitor_lagged) monitor.lag = std::max(monitor.lag, observation.loop_lag);
  } else if (monitor.stalled_round &&
             observation.pulse_rounds - *monitor.stalled_round >= kPunctualRounds) {
    monitor.stalled_round.reset();
    monitor.lag = Duration(0);
  }
  if (monitor.stalled_round) {
    const auto by =
        monitor.lag > Duration(0) ? " by " + human_duration(monitor.lag) : std::string();
    verdicts.add(
        Check::kMonitorStalled, Severity::kWarning,
        fmt::format("This monitor is running too slowly: its last check of {} was late{}.",
                    context.input.cluster(), by),
        "Its machine is overloaded, or the process was stopped. That check does not count.");
    return;
  }
  for (const auto& subject : context.input.subjects) {
    const auto& connection = subject.facts->connection;
    const auto* error =
        connection.state == model::ConnectionFacts::State::kDown && connection.last_error
            ? &*connection.last_error
            : nullptr;
    // Without a failed attempt, the monitor itself replaced the connection.
    if (!error || error->cause != Cause::kLocal || connection.failures == 0) continue;
    verdicts.add(Check::kMonitorStalled, Severity::kWarning,
                 fmt::format("This monitor cannot open connections, so it cannot check {}.",
                             context.input.cluster()),
                 fmt::format("Last error: {}.", error->message));
    return;
  }
}

std::string describe_silence(const CheckContext& context) {
  const auto& input = context.input;
  for (std::size_t i = 0; i < input.subjects.size(); ++i) {
    const auto& facts = *input.subjects[i].facts;
    if (input.subjects[i].identified || context.memory.members[i].reach.silent ||
        facts.connection.state != model::ConnectionFacts::State::kUp)
      continue;
    return fmt::format(
        "This monitor cannot reach any member of {} at its own address, although {} responds.",
        input.cluster(), facts.endpoint);
  }
  for (const auto& subject : input.subjects) {
    // An earlier handshake says nothing about the network now.
    if (!subject.listed || subject.facts->path.tried_at < context.memory.monitor.silent_since ||
        !only_host_answers(input, *subject.facts, Cause::kTimeout))
      continue;
    return fmt::format(
        "This monitor gets no response from any member of {}, although it can connect to the "
        "address of {}.",
        input.cluster(), subject.label);
  }
  return fmt::format(
      "This monitor can no longer reach any member of {}: its own network is probably down.",
      input.cluster());
}

// Without any member to ask, an outage cannot be proven, but must not go unnoticed. The alerts
// about the members come first, since they name the errors.
void report_unproven_outage(const CheckContext& context, VerdictCollector& verdicts) {
  constexpr std::chrono::seconds kMembersAreReportedFirst{150};
  const auto& input = context.input;
  if (context.quorum.has_quorum || input.observation.membership.restored_as) return;
  const ReachMemory* last_lost = nullptr;
  for (std::size_t i = 0; i < input.subjects.size(); ++i) {
    const auto& reach = context.memory.members[i].reach;
    if (!input.subjects[i].voter) continue;
    // CertificateExpiry is critical itself.
    if (is_alive(reach.reach) || reach.absence.expired_at) return;
    if (is_unresponsive(reach.reach) &&
        (last_lost == nullptr || reach.absence.down_since > last_lost->absence.down_since))
      last_lost = &reach;
  }
  if (last_lost == nullptr || last_lost->absence.down_since > input.now - kMembersAreReportedFirst)
    return;
  verdicts.add(Check::kMonitorIsolated, Severity::kCritical,
               fmt::format("This monitor cannot reach any voting member of {}: the cluster may be "
                           "down.",
                           input.cluster()),
               fmt::format("Last error: {}.", last_lost->reason),
               last_lost->absence.not_well_since);
}

}  // namespace

void report_monitor(const CheckContext& context, VerdictCollector& verdicts) {
  const auto& monitor = context.memory.monitor;
  report_stall(context, verdicts);
  if (!monitor.silent_since) report_unproven_outage(context, verdicts);
  // A single slow round is normal; the next one is at least half an interval away.
  if (!monitor.silent_since ||
      context.input.now - *monitor.silent_since < context.input.pulse_interval() / 2)
    return;
  // Connections that stay open prove that the members hang, and QuorumLost reports that.
  if (!monitor.held_back && context.quorum.has_quorum == false) return;
  // At first it may only be a slow network; later the cluster is unmonitored.
  const auto severity = monitor.held_back ? Severity::kWarning : Severity::kCritical;
  verdicts.add(
      Check::kMonitorIsolated, severity, describe_silence(context),
      "None of the members is responding, and none refuses connections. If the network is fine, "
      "all members are hanging or their hosts failed together. The state of the cluster is "
      "unknown.",
      *monitor.silent_since);
}

}  // namespace etcdmon::collect
