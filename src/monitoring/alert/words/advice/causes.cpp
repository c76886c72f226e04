// Next steps for the cause that the diagnosis has found.
#include <algorithm>

#include <fmt/format.h>

#include "alert/rules/explains.hpp"
#include "alert/rules/rule.hpp"
#include "alert/words/advice/clients.hpp"
#include "alert/words/advice/steps.hpp"
#include "distribution/process_name.hpp"

namespace etcdmon::alert {

namespace {

// The second line counts how often the limit of a container or a service has stopped etcd.
constexpr std::string_view kCpuCommand =
    "top -b -n 1 | head -n 15; grep -s throttled "
    "/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/$(pgrep -xo {})/cgroup)/cpu.stat";
constexpr std::string_view kStalledDiskCommand =
    "ps -Lo stat,wchan:24,comm -C {} | grep -v ^S; vmstat 1 3";

const AdvisedMember* member_named(const AdviceFacts& facts, const std::string& name) {
  return facts.find_member(&AdvisedMember::name, name);
}

// Two slow disks are one cause, whose step names only the first member.
bool is_about(const model::Diagnosis& cause, const AdvisedMember& member) {
  return cause.member == member.name || std::ranges::count(cause.members, member.name) > 0;
}

// Of the case, else the leader, else any that runs; nullptr: none does.
const AdvisedMember* member_to_inspect(const AdviceCase& about) {
  const auto* const own = member_in(about);
  return own != nullptr ? own : about.facts.leader_or_running();
}

// gRPC's flow control stops etcd before the kernel queues anything, so Send-Q alone shows nothing.
std::string list_silent_clients(const AdvisedMember& member) {
  return fmt::format(R"(ss -HtniO state established '( sport = :{} )' | awk '{{split("", v); )"
                     R"(for (i = 5; i <= NF; i++) {{split($i, f, ":"); v[f[1]] = f[2]}} )"
                     R"(printf "%.0f bytes sent to %s, silent for %d s\n", v["bytes_sent"], $4, )"
                     R"(v["lastsnd"] / 1000}}' | sort -rn | head)",
                     listening_port(member));
}

// A disk that is saturated by etcd's own writes looks the same as a slow one.
Step check_disk(const AdviceCase& about, const AdvisedMember& member) {
  auto writes = about.facts.observations;
  std::erase_if(writes, [](const auto& one) { return one.load != model::RisenLoad::kWrites; });
  writes = observations_for(std::move(writes), member.name, about.since);
  if (writes.size() > 1) writes.resize(1);
  return look_on(member.host,
                 fmt::format("Check the disk of {}: {}stop or move other programs that use it.{}{}",
                             member.name, writes.empty() ? "" : "reduce the writes to etcd, or ",
                             member.leader ? " It is the leader, so it delays all writes." : "",
                             meanwhile(writes)),
                 std::string(kDiskCommand));
}

Step check_resource(const AdviceCase& about, const model::Diagnosis& cause,
                    const AdvisedMember& member) {
  const auto process = distribution::process_name(*about.facts.run_by);
  switch (cause.kind) {
    case CauseKind::kDisk:
      if (!about.facts.cause.blocks) return check_disk(about, member);
      return look_on(member.host,
                     fmt::format("Check the volume of {}: a thread in state D is waiting for it. "
                                 "Do not restart any other member.",
                                 member.name),
                     fmt::format(kStalledDiskCommand, process));
    case CauseKind::kCpu:
      return look_on(member.host,
                     fmt::format("Check whether other programs are using the CPU on {}, or a CPU "
                                 "limit is throttling etcd.",
                                 member.name),
                     fmt::format(kCpuCommand, process));
    case CauseKind::kNetwork:
      if (cause.culprit == model::culprits::kMonitorLink)
        return look_on(about.access.monitor_host,
                       "Check the network of the monitor's host, and do not restart any member.",
                       "ping -q -c 50 -i 0.2 " + shell_word(address_of(member.url).host));
      return look_on(
          member.host,
          fmt::format("Look for long round trips and retransmissions on the connections of {}.",
                      member.name),
          "ss -tin state established | grep -oE '[0-9a-f.:]+:[0-9]+ *$| rtt:[^ ]+|retrans:[^ ]+' "
          "| head -n 40");
    default:
      return {.instruction = "Wait until it has finished."};
  }
}

Step look_in_log(const AdviceCase& about) {
  const auto* const member = member_to_inspect(about);
  if (member == nullptr) return {.instruction = "Check the logs of the members."};
  return explain_log(about.facts, *member, fmt::format("Check the log of {}.", member->name));
}

// nullptr: none explains the case.
const model::Diagnosis* stated_cause_of(const AdviceCase& about) {
  const auto* member = member_in(about);
  if (about.subject.empty() &&
      std::ranges::count(about.facts.members, false, &AdvisedMember::runs) == 1)
    member = about.facts.find_member(&AdvisedMember::runs, false);
  for (const auto& cause : about.facts.stated) {
    // If several members are missing, the cause of one is no reason to leave the others stopped.
    if (member == nullptr && cause.kind != CauseKind::kQuota) continue;
    if (sustains(cause.key(), about.rule, member == nullptr ? about.subject : member->name))
      return &cause;
  }
  return nullptr;
}

SideObservations observations_of(const AdviceCase& about) {
  return observations_for(about.facts.observations, about.subject, about.since);
}

Step without_known_cause(const AdviceCase& about, Step step) {
  return after_cause("The cause is not known." + meanwhile(about), std::move(step));
}

// If clients are busier than usual, the command finds them. Otherwise it explains the member's log.
Step look_for_load(const AdviceCase& about) {
  using model::RisenLoad;
  const auto shown = observations_of(about);
  const auto traffic = std::ranges::find_if(
      shown, [](const SideObservation& one) { return one.load != RisenLoad::kOther; });
  if (traffic == shown.end()) return look_in_log(about);
  return find_busiest_client(
      about.facts,
      traffic->load == RisenLoad::kSentBytes ? ClientLoad::kLargeReads : ClientLoad::kRequests,
      member_named(about.facts, traffic->member));
}

// The case of the member at which requests are held up.
AdviceCase at_slow_member(AdviceCase about) {
  const auto* const member = member_in(about);
  const auto* const leader = about.facts.find_member(&AdvisedMember::leader, true);
  if (member != nullptr && member->waits_for_leader && leader != nullptr) {
    about.member = leader->id;
    about.subject = leader->name;
  }
  return about;
}

StepKey step_key_of(const model::Diagnosis& cause) {
  // That etcd has stopped does not say why, and a member that stays down has its own alert.
  const bool explains = !is_symptom(cause.kind) && cause.kind != CauseKind::kMemberDown;
  return {cause.is_known() ? cause.key().to_text() : "unknown", !cause.is_confident() || !explains};
}

Step step_for_cause(const AdviceCase& about, const model::Diagnosis& cause) {
  about.set_key(step_key_of(cause));
  if (!cause.is_known()) return without_known_cause(about, look_in_log(about));
  if (is_symptom(cause.kind) || cause.kind == CauseKind::kMemberDown)
    return after_cause(cause.text, look_in_log(about));
  const auto* member = member_named(about.facts, cause.member);
  if (member == nullptr) member = about.facts.find_member(&AdvisedMember::leader, true);
  if (member == nullptr) member = member_to_inspect(about);
  if (member == nullptr) return {.instruction = cause.text};
  return after_cause((cause.is_confident() ? "" : "Possible cause: ") + cause.text,
                     check_resource(about, cause, *member));
}

}  // namespace

std::string meanwhile(const AdviceCase& about) {
  return meanwhile(observations_of(about));
}

std::optional<Step> end_cause(const AdviceCase& about) {
  using enum ProblemKind;
  const auto& cause = about.facts.cause;
  const auto* const rule = find_rule(about.rule);
  if (rule == nullptr || !cause.is_confident() ||
      (!cause.blocks && stated_cause_of(about) != nullptr))
    return std::nullopt;
  const auto kind = rule->problem;
  const auto* const member = member_in(about);
  const bool is_same = member != nullptr && is_about(cause, *member) && member->runs;
  const bool is_blocked =
      (kinds::kSideEffects | kinds::kTrends | kNoQuorum | kPartition | kCutOffMember).has(kind) ||
      (kinds::kLostMember.has(kind) && is_same);
  // Slowness alone does not make requests fail.
  const bool suffices = rule->meaning.level <= model::Impact::kSlow || cause.blocks;
  const bool explains = (kinds::kSymptoms.has(kind) && suffices) || (cause.blocks && is_blocked) ||
                        (kind == kSlowDisk && is_same);
  return explains ? std::optional(step_for_cause(about, cause)) : std::nullopt;
}

std::optional<Step> end_stated_cause(const AdviceCase& about) {
  const auto* const cause = stated_cause_of(about);
  const auto* const member = cause == nullptr ? nullptr : member_named(about.facts, cause->member);
  if (member == nullptr) return std::nullopt;
  std::optional<Step> step;
  if (cause->kind == CauseKind::kQuota)
    step = raise_quota(about, *cause);
  else if (cause->kind == CauseKind::kSnapshot)
    step =
        Step{.instruction = "Wait, and do not restart any member: the transfer would start over."};
  else
    step =
        explain_log(about.facts, *member,
                    "Check its memory limit, and its log for large requests." + meanwhile(about));
  if (!step) return std::nullopt;
  about.set_key(step_key_of(*cause));
  return after_cause(cause->text, *std::move(step));
}

Step find_why_slow(const AdviceCase& about) {
  const auto& cause = about.facts.cause;
  about.set_key(step_key_of(cause));
  if (!cause.is_confident()) {
    if (auto step = bring_back_voters(about)) return *std::move(step);
  }
  const auto slow = at_slow_member(about);
  return cause.is_known() ? step_for_cause(slow, cause)
                          : without_known_cause(slow, look_for_load(slow));
}

Step find_why_member_fails(const AdviceCase& about) {
  const auto* const member = member_in(about);
  const bool has_own = member != nullptr && !is_about(about.facts.cause, *member);
  auto step = step_for_cause(about, has_own ? member->flaps_because : about.facts.cause);
  step.instruction += " Do not restart any other member.";
  return step;
}

Step look_at_disk(const AdviceCase& about) {
  const auto* const member = member_to_inspect(about);
  return member == nullptr ? test_peer_ports(about) : check_disk(about, *member);
}

Step find_frozen_watcher(const AdviceCase& about) {
  const auto* const member = member_to_inspect(about);
  const std::string text =
      "Find the client that is not reading its events, and restart it: it has received many bytes, "
      "and has been silent since.";
  if (member == nullptr) return {.instruction = text};
  return look_on(member->host, text, list_silent_clients(*member));
}

}  // namespace etcdmon::alert
