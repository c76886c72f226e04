#include "insight/incident/facts.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "alert/cause/explains.hpp"
#include "alert/headline/failed_requests.hpp"
#include "alert/headline/headline.hpp"
#include "alert/rule.hpp"
#include "alert/rules/reported.hpp"
#include "insight/incident/times.hpp"
#include "model/texts.hpp"

namespace etcdmon::insight {

namespace {

using alert::Topic;
using model::CauseKind;
using FactKind = IncidentFact::Kind;
using FactEnd = IncidentFact::End;

// Checks, alerts and diagnoses notice the same thing up to this far apart.
constexpr std::chrono::seconds kNoticedWithin{30};
// What happens this often is one line.
constexpr std::size_t kRepeated = 3;

// What a line is about. Lines about the same matter at the same time are one fact.
struct Matter {
  Topic topic = Topic::kOwn;
  std::string name{};    ///< a rule or a type of event, if the topic has several problems
  std::string member{};  ///< empty: the cluster

  bool operator==(const Matter&) const = default;
};

Matter matter_of(std::string_view rule, std::string_view subject) {
  using enum Topic;
  const auto* const known = alert::find_rule(rule);
  if (known == nullptr) return {.name = std::string(rule)};
  const auto topic = known->topic;
  if (topic == kSymptom && known->counts_past) return {.name = "leader_changed"};
  if (topic == kLostMember || topic == kCutOffMember || topic == kDisk)
    return {.topic = topic, .member = alert::member_in(subject)};
  const bool differs_by_rule =
      topic == kOwn || topic == kGrowth || topic == kSideEffect || topic == kSymptom;
  return {.topic = topic, .name = differs_by_rule ? std::string(rule) : std::string()};
}

struct FactEvent {
  std::string_view type;
  std::string_view ends_with{};  ///< a type of event; empty: it happens at one moment
  std::string_view rule{};       ///< that reports the same; empty: none does
};
constexpr auto kFactEvents = std::to_array<FactEvent>({
    {"alarm_raised", "alarm_cleared", "AlarmNospace"},
    {"auth_required"},
    {"benchmark_ended"},
    {"clock_stepped"},
    {"cluster_restored"},
    {"defrag_started", "defrag_ended"},
    {"keys_deleted", {}, alert::kKeysDeleted},
    {"leader_changed"},
    {"leader_lost", "leader_changed", "NoLeader"},
    {"leases_expired", {}, alert::kLeasesExpired},
    {"maintenance_started", "maintenance_ended"},
    {"member_added"},
    {"member_down", "member_up", "MemberUnreachable"},
    {"member_promoted"},
    {"member_removed"},
    {"member_restarted"},
    {"repair_step", "repair_ended"},
    {"version_changed"},
});

bool is_of_one_member(std::string_view type) {
  return type.starts_with("member_") || type.starts_with("defrag_") || type == "version_changed";
}

struct FactLine {
  IncidentFact fact;
  Matter matter{};
  std::vector<std::string> members{};  ///< of its alerts; its text is that of the first

  WallTime last() const {
    if (fact.end == FactEnd::kOngoing) return WallTime::max() - std::chrono::hours(1);
    return fact.until.value_or(fact.since);
  }
  bool overlaps(const FactLine& other, Duration within) const {
    return fact.since <= other.last() + within && other.fact.since <= last() + within;
  }
  void end_at(std::optional<WallTime> until) {
    fact.end = until ? FactEnd::kEnded : FactEnd::kOngoing;
    fact.until = until ? std::optional(std::max(*until, fact.since)) : std::nullopt;
  }
  void extend_to(const FactLine& other) {
    fact.since = std::min(fact.since, other.fact.since);
    fact.severity = std::max(fact.severity, other.fact.severity);
    if (other.last() <= last()) return;
    end_at(other.fact.end == FactEnd::kOngoing ? std::nullopt : std::optional(other.last()));
  }
};
using FactLines = std::vector<FactLine>;

// Further sentences of an event are advice for the time when it happened.
std::string opening_sentence(std::string text) {
  if (const auto end = text.find(". "); end != std::string::npos) text.resize(end + 1);
  return text;
}

// The next event that ends `start`; nullptr: there is none. `events` is sorted.
const store::EventLogEntry* end_of_event(const store::EventLogEntry& start, const FactEvent& row,
                                         const std::vector<store::EventLogEntry>& events) {
  const auto found = std::ranges::find_if(events, [&](const store::EventLogEntry& event) {
    const bool ends = event.type == row.ends_with ||
                      (event.type == "member_removed" && is_of_one_member(row.type));
    const bool has_subject = is_of_one_member(row.type) || row.type == "alarm_raised";
    return ends && event.at >= start.at && (!has_subject || event.subject == start.subject);
  });
  return found == events.end() ? nullptr : &*found;
}

FactLines lines_of_events(const model::Incident& incident, const IncidentLogs& logs) {
  auto own = logs.events;
  std::ranges::stable_sort(own, {}, &store::EventLogEntry::at);
  auto all = own;
  all.insert(all.end(), logs.events_of_others.begin(), logs.events_of_others.end());
  std::ranges::stable_sort(all, {}, &store::EventLogEntry::at);
  FactLines lines;
  for (const auto& event : own) {
    const auto* const row = std::ranges::find(kFactEvents, event.type, &FactEvent::type);
    if (row == kFactEvents.end()) continue;
    FactLine line{.fact = {.since = event.at,
                           .severity = event.severity,
                           .text = opening_sentence(event.text)},
                  .matter = {.name = event.type,
                             .member = is_of_one_member(event.type) ? event.subject : ""}};
    if (!row->rule.empty()) line.matter = matter_of(row->rule, event.subject);
    if (event.type == "alarm_raised" && event.text.find("CORRUPT") != std::string::npos)
      line.matter = {.topic = Topic::kCorruptAlarm};
    if (!row->ends_with.empty()) {
      const auto* const end = end_of_event(event, *row, all);
      line.end_at(end == nullptr ? std::nullopt : std::optional(end->at));
      if (end == nullptr && incident.ended_at) line.fact.end = FactEnd::kUnknown;
      // A repair is one fact, and its end has the result.
      if (end != nullptr && end->type == "repair_ended") line.fact.text = end->text;
      // What is reported again before its end has not begun again.
      const auto same = std::ranges::find_if(lines, [&line](const FactLine& earlier) {
        return earlier.matter == line.matter && earlier.fact.until == line.fact.until;
      });
      if (same != lines.end()) {
        same->fact.text = std::move(line.fact.text);
        continue;
      }
    }
    lines.push_back(std::move(line));
  }
  return lines;
}

FactLine line_of_problem(const alert::Problem& problem, const model::Incident& incident) {
  FactLine line{.fact = {.since = problem.since.value_or(incident.started_at),
                         .kind = problem.rule == incident.effect.rule ? FactKind::kImpact
                                                                      : FactKind::kProblem,
                         .severity = problem.severity,
                         .text = problem.summary},
                .matter = matter_of(problem.rule, problem.subject),
                .members = problem.members};
  // The alert about a loss fires for some time, but the loss took a moment.
  if (!alert::is_loss(problem)) line.end_at(problem.until ? problem.until : incident.ended_at);
  return line;
}

// The alert of an outage keeps firing while writes work for a short time.
FactLines split_by_outages(const FactLine& line, const model::Outages& outages) {
  FactLines parts;
  const auto add = [&](WallTime since, std::optional<WallTime> until) {
    if (since >= line.last() || until.value_or(WallTime::max()) <= line.fact.since) return;
    auto& part = parts.emplace_back(line);
    part.fact.since = std::max(since, line.fact.since);
    if (until && *until < line.last()) part.end_at(until);
  };
  for (const auto& outage : outages.ended) add(outage.since, outage.until);
  if (outages.ongoing_since) add(*outages.ongoing_since, std::nullopt);
  return parts.empty() ? FactLines{line} : parts;
}

FactLines lines_of_problems(const model::Incident& incident, std::vector<alert::Problem> problems) {
  const auto began = times_of(incident, incident.started_at).began;
  // An alert may have been part of other incidents.
  std::erase_if(problems, [&](const alert::Problem& problem) {
    return std::ranges::count(incident.alerts, problem.alert_id) == 0 ||
           problem.until.value_or(began) < began ||
           problem.since > incident.ended_at.value_or(WallTime::max());
  });
  // The event log is deleted earlier than the incident.
  if (problems.empty()) {
    const auto& effect = incident.effect;
    auto& saved =
        problems.emplace_back(alert::problem_of(effect.rule, effect.subject, incident.severity,
                                                effect.rule.empty() ? began : effect.since));
    saved.summary = incident.title;
    saved.until = effect.until;
  }
  // Of several alerts about one matter, that of the headline says most.
  std::ranges::stable_partition(
      problems, [&](const alert::Problem& one) { return one.rule == incident.effect.rule; });
  FactLines lines;
  for (const auto& problem : problems) {
    const auto whole = line_of_problem(problem, incident);
    const bool is_outage = incident.outages && alert::stops_writes(problem.rule);
    for (auto& line : is_outage ? split_by_outages(whole, *incident.outages) : FactLines{whole}) {
      const auto same = std::ranges::find_if(lines, [&line](const FactLine& other) {
        return other.matter == line.matter && other.overlaps(line, {});
      });
      if (same == lines.end()) {
        lines.push_back(std::move(line));
        continue;
      }
      same->extend_to(line);
      for (const auto& member : line.members)
        if (std::ranges::count(same->members, member) == 0) same->members.push_back(member);
    }
  }
  for (auto& line : lines) {
    if (line.members.size() > 1 && !line.matter.name.empty())
      line.fact.text += fmt::format(" This concerns {}.", model::join_names(line.members));
  }
  return lines;
}

// nullopt: events state the same with exact times.
std::optional<Matter> matter_of_cause(const model::Diagnosis& cause) {
  switch (cause.kind) {
    case CauseKind::kMemberDown:
    case CauseKind::kDefragmentation:
    case CauseKind::kLeader:
      return std::nullopt;
    case CauseKind::kDisk:
      return Matter{.topic = Topic::kDisk, .member = cause.member};
    case CauseKind::kNetwork:
      return Matter{.topic = Topic::kNetwork};
    default:
      return Matter{.name = std::string(name_of(cause.kind)), .member = cause.member};
  }
}

FactLines lines_of_causes(const model::Incident& incident,
                          const std::vector<model::RecordedCause>& records) {
  FactLines lines;
  for (const auto& record : records) {
    const auto& cause = record.diagnosis;
    FactLine line{.fact = {.since = record.since, .text = cause.text}};
    line.end_at(record.until);
    if (!record.is_end_known) {
      line.fact.end = FactEnd::kUnknown;
      line.fact.until.reset();
    }
    if (record.is_cause()) {
      const auto matter = matter_of_cause(cause);
      const bool is_own =
          std::ranges::find_first_of(record.alerts, incident.alerts) != record.alerts.end();
      if (!matter || !is_own || alert::correction_of(record, records) != nullptr) continue;
      line.matter = *matter;
      line.fact.kind = FactKind::kCause;
      line.fact.severity = model::Severity::kWarning;
      line.fact.text =
          (cause.is_confident() ? "" : "Possible cause: ") + opening_sentence(cause.text);
    } else {
      if (record.load == model::RisenLoad::kOther) continue;
      line.matter.name = name_of(record.start_event());
      line.fact.is_to_the_minute = record.load == model::RisenLoad::kWrites;
    }
    lines.push_back(std::move(line));
  }
  return lines;
}

FactLines lines_of_failures(const std::vector<FailedRequests>& failures) {
  FactLines lines;
  for (const auto& failed : failures) {
    FactLine line{.fact = {.since = failed.since,
                           .is_to_the_minute = failed.interval >= std::chrono::minutes(1),
                           .kind = FactKind::kProblem,
                           .severity = model::Severity::kWarning,
                           .text = failed.text()},
                  .matter = matter_of(alert::kFailedRequests, {})};
    line.end_at(failed.until);
    lines.push_back(std::move(line));
  }
  return lines;
}

// Adds the lines of another source. If `known` has a matter already, it keeps its text and times.
void add_source(FactLines& known, FactLines source) {
  std::erase_if(source, [&known](const FactLine& line) {
    bool is_known = false;
    for (auto& other : known) {
      if (other.matter != line.matter || !other.overlaps(line, kNoticedWithin)) continue;
      is_known = true;
      auto& fact = other.fact;
      fact.kind = std::min(fact.kind, line.fact.kind);
      fact.severity = std::max(fact.severity, line.fact.severity);
      if (fact.end == FactEnd::kUnknown && line.fact.until) other.end_at(line.fact.until);
      // Only the alert names the requests that failed.
      if (line.fact.kind == FactKind::kImpact && line.matter.name == alert::kFailedRequests)
        fact.text = line.fact.text;
    }
    return is_known;
  });
  known.insert(known.end(), source.begin(), source.end());
}

// Whether a reader who knows `whole` learns nothing from `part`.
bool follows_from(const FactLine& part, const FactLine& whole) {
  using enum Topic;
  if (!part.overlaps(whole, kNoticedWithin)) return false;
  const auto cause = whole.matter.topic;
  const bool is_lost = cause == kLostMember;
  if (part.matter.name == "member_restarted")
    return is_lost && part.matter.member == whole.matter.member;
  switch (part.matter.topic) {
    case kFewerMembers:
    case kSideEffect:
      return is_lost || cause == kNoQuorum || cause == kNetwork;
    case kCutOffMember:
      return cause == kNoQuorum || cause == kNetwork ||
             (is_lost && part.matter.member == whole.matter.member);
    case kSymptom:
      return cause == kNoQuorum && part.matter.name != alert::kFailedRequests &&
             part.last() <= whole.last() + kNoticedWithin;
    default:
      return false;
  }
}

FactLines without_consequences(FactLines lines) {
  const auto all = lines;
  std::erase_if(lines, [&all](const FactLine& part) {
    return std::ranges::any_of(all,
                               [&part](const auto& whole) { return follows_from(part, whole); });
  });
  for (auto& line : lines) {
    for (const auto& part : all) {
      if (!follows_from(part, line)) continue;
      line.fact.kind = std::min(line.fact.kind, part.fact.kind);
      if (part.matter.name == "member_restarted" && !line.fact.text.ends_with("restarted."))
        line.fact.text += " It was restarted.";
    }
  }
  return lines;
}

// `lines` is sorted.
FactLines fold_repetitions(const FactLines& lines) {
  FactLines folded;
  for (const auto& line : lines) {
    const auto count = std::ranges::count(lines, line.matter, &FactLine::matter);
    const bool is_repeated = std::cmp_greater_equal(count, kRepeated);
    const auto first = std::ranges::find(folded, line.matter, &FactLine::matter);
    if (is_repeated && first != folded.end()) {
      first->extend_to(line);
      first->fact.kind = std::min(first->fact.kind, line.fact.kind);
      continue;
    }
    auto& text = folded.emplace_back(line).fact.text;
    if (!is_repeated) continue;
    text = line.matter.name == "leader_changed"
               ? fmt::format("The leader changed {} times.", count)
               : fmt::format("{} ({} times in this period)", text, count);
  }
  return folded;
}

void add_handling(const model::Incident& incident, const std::vector<store::Attempt>& attempts,
                  std::vector<IncidentFact>& facts) {
  using Entry = TimelineEntry::Kind;
  for (auto& entry : handling_of(incident, attempts)) {
    facts.push_back({.since = entry.at,
                     .kind = entry.kind == Entry::kNotification ? FactKind::kNotification
                             : entry.kind == Entry::kNote       ? FactKind::kNote
                                                                : FactKind::kAcknowledgement,
                     .severity = entry.severity,
                     .text = std::move(entry.text),
                     .by = std::move(entry.by)});
  }
}

}  // namespace

std::string_view name_of(IncidentFact::Kind kind) {
  constexpr std::array<std::string_view, 7> kNames{
      "impact", "problem", "cause", "event", "notification", "acknowledgement", "note"};
  return kNames.at(static_cast<std::size_t>(kind));
}

std::string_view name_of(IncidentFact::End end) {
  constexpr std::array<std::string_view, 4> kNames{"none", "ended", "ongoing", "unknown"};
  return kNames.at(static_cast<std::size_t>(end));
}

std::vector<IncidentFact> facts_of(const model::Incident& incident, const IncidentLogs& logs,
                                   const IncidentRecords& records) {
  const auto began = times_of(incident, incident.started_at).began;
  const auto within = [&](Duration before, FactLines lines) {
    FactLine period{.fact = {.since = began - before}};
    period.end_at(incident.ended_at);
    std::erase_if(lines, [&period](const FactLine& line) {
      const bool may_last = line.fact.end == FactEnd::kUnknown && line.fact.since < period.last();
      return !may_last && !line.overlaps(period, std::chrono::seconds(5));
    });
    return lines;
  };
  // Events have the exact times of a member and of an election, and alerts say more about the rest.
  auto events = within(kFactsBefore, lines_of_events(incident, logs));
  const auto others = std::ranges::stable_partition(events, [](const FactLine& line) {
    return line.matter.topic == Topic::kLostMember || line.matter.name == "leader_changed";
  });
  FactLines lines(events.begin(), others.begin());
  add_source(lines, within({}, lines_of_failures(records.failures)));
  add_source(lines, lines_of_problems(incident, records.problems));
  add_source(lines, FactLines(others.begin(), others.end()));
  add_source(lines, within({}, lines_of_causes(incident, records.causes)));
  lines = without_consequences(std::move(lines));
  std::ranges::stable_sort(lines, {}, [](const FactLine& line) { return line.fact.since; });
  std::vector<IncidentFact> facts;
  for (auto& line : fold_repetitions(lines)) facts.push_back(std::move(line.fact));
  add_handling(incident, logs.attempts, facts);
  std::ranges::stable_sort(facts, {}, &IncidentFact::since);
  return facts;
}

}  // namespace etcdmon::insight
