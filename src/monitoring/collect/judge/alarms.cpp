// Alarms that etcd itself raised.
#include <algorithm>

#include <fmt/format.h>

#include "base/units.hpp"
#include "collect/judge/checks.hpp"
#include "distribution/distribution.hpp"
#include "etcd/client.hpp"
#include "model/equal_hashes.hpp"

namespace etcdmon::collect {

using model::AlarmEntry;
using model::AlarmType;
using model::Check;
using model::Severity;

namespace {

struct Vote {
  AlarmEntry alarm;
  int named = 0;        ///< by how many members' Status
  bool listed = false;  ///< in the answer of the Alarm RPC
};

Vote& vote_for(std::vector<Vote>& votes, const AlarmEntry& alarm) {
  const auto known = std::ranges::find(votes, alarm, &Vote::alarm);
  if (known != votes.end()) return *known;
  return votes.emplace_back(Vote{alarm});
}

// The Alarm RPC returns what the quorum knew at that time, Status what each member knows now: the
// newer one counts. A member that is cut off still names alarms that were cleared since, so the
// majority decides. If the answers are divided evenly, an alarm keeps its state.
std::vector<AlarmEntry> present_alarms(const CheckContext& context, const AlarmMemory& memory) {
  const auto& observation = context.input.observation;
  std::vector<Vote> votes;
  if (observation.alarms) {
    for (const auto& alarm : *observation.alarms) vote_for(votes, alarm).listed = true;
  }
  int answers = 0;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto& subject = context.input.subjects[i];
    if (!subject.listed || !has_fresh_status(context.input, subject, context.memory.members[i]))
      continue;
    const auto& status = *subject.facts->status;
    if (observation.alarms_at && status.received <= *observation.alarms_at) continue;
    ++answers;
    if (status.errors.empty()) continue;
    for (const auto& alarm : etcd::alarms_from_status(status.errors))
      ++vote_for(votes, alarm).named;
  }
  // No new answers: nothing changes.
  if (answers == 0 && (!observation.alarms_at || observation.alarms_at == memory.listed_at))
    return memory.present;

  std::vector<AlarmEntry> present;
  for (const auto& vote : votes) {
    const bool was =
        vote.listed || std::ranges::find(memory.present, vote.alarm) != memory.present.end();
    const bool divided = 2 * vote.named == answers;
    if (2 * vote.named > answers || (divided && was)) present.push_back(vote.alarm);
  }
  std::ranges::sort(present, [](const AlarmEntry& a, const AlarmEntry& b) {
    return a.member != b.member ? a.member < b.member : a.type < b.type;
  });
  return present;
}

bool has_left(const CheckContext& context, MemberId id) {
  const auto& list = context.input.observation.membership.members;
  return !id.none() && !list.empty() &&
         std::ranges::find(list, id, &model::MemberEntry::id) == list.end();
}

}  // namespace

bool has_alarm(const CheckContext& context) {
  return !present_alarms(context, context.memory.alarms).empty();
}

std::optional<std::vector<AlarmEntry>> known_alarms(const CheckContext& context) {
  const auto& seen = context.input.observation;
  const auto& present = context.memory.alarms.present;
  // A member that refuses Status may still answer the Alarm RPC.
  const bool has_list = seen.alarms_at && !seen.alarms_not_authorised;
  const auto answers = [has_list](const model::MemberFacts& member) {
    const bool refuses = member.pulse && !member.pulse->ok();
    return member.missed == 0 && (refuses ? has_list : member.status.has_value());
  };
  if (present.empty() && std::ranges::none_of(seen.members, answers)) return std::nullopt;
  return present;
}

namespace {

// nullopt: the size or the quota of that member is not known.
std::optional<std::string> describe_space(const CheckContext& context, MemberId id) {
  for (const auto& subject : context.input.subjects) {
    const auto& facts = *subject.facts;
    if (facts.entry.id != id || !facts.status || !facts.metrics || !facts.metrics->quota) continue;
    return fmt::format("{} uses {} of its {} quota.", subject.label,
                       human_bytes(facts.status->db_size), human_bytes(*facts.metrics->quota));
  }
  return std::nullopt;
}

std::string describe_what_works(const CheckContext& context) {
  return distribution::find(context.input.observation.distribution).is_kubernetes
             ? " Reads still work. `kubectl delete pod` and `kubectl scale` fail, because they "
               "write."
             : " Reads and deletions still work.";
}

}  // namespace

void report_alarms(const CheckContext& context, VerdictCollector& verdicts) {
  auto& memory = context.memory.alarms;
  memory.present = present_alarms(context, memory);
  memory.listed_at = context.input.observation.alarms_at;
  for (const auto& alarm : memory.present) {
    if (alarm.type == AlarmType::kUnknown) continue;
    const auto subject = alarm.member.none() ? std::string() : context.input.label_of(alarm.member);
    const auto& cluster = context.input.cluster();
    const auto raised = fmt::format(
        "The alarm is {}{}{}.", alarm.type == AlarmType::kNospace ? "NOSPACE" : "CORRUPT",
        subject.empty() ? "" : " on " + subject,
        has_left(context, alarm.member) ? ", which has left the cluster" : "");
    if (alarm.type == AlarmType::kNospace) {
      verdicts.add(
          {Check::kAlarmNospace,
           Severity::kCritical,
           alarm.member,
           subject,
           fmt::format("The database of {} is full, so etcd refuses all writes.", cluster),
           describe_space(context, alarm.member).value_or(raised) + describe_what_works(context),
           {}});
    } else {
      const auto since =
          context.memory.pending.observe(Check::kAlarmCorrupt, subject, 0, context.input.now).since;
      const bool may_be_repaired = has_left(context, alarm.member) ||
                                   model::have_equal_hashes(context.input.observation, since);
      verdicts.add(
          {Check::kAlarmCorrupt,
           Severity::kCritical,
           alarm.member,
           subject,
           may_be_repaired
               ? fmt::format(
                     "The cluster {} refuses all writes until its CORRUPT alarm is disarmed.",
                     cluster)
               : fmt::format("The members of {} have different data, so etcd refuses all writes.",
                             cluster),
           raised,
           {}});
    }
  }
}

}  // namespace etcdmon::collect
