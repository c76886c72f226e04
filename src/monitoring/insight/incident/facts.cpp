#include "insight/incident/facts.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "alert/cause/cause_of.hpp"
#include "alert/problem/failed_requests.hpp"
#include "alert/rules/explains.hpp"
#include "alert/rules/impact.hpp"
#include "alert/rules/prefix_growth.hpp"
#include "alert/words/headline/headline.hpp"
#include "base/short_text.hpp"
#include "insight/incident/times.hpp"
#include "insight/recorded_problems.hpp"
#include "model/texts.hpp"

namespace etcdmon::insight {

namespace {

namespace kinds = alert::kinds;
using alert::ProblemKind;
using alert::ProblemRef;
using model::CauseKind;
using FactKind = IncidentFact::Kind;
using FactEnd = IncidentFact::End;

// Checks, alerts and diagnoses notice the same thing up to this far apart.
constexpr std::chrono::seconds kNoticedWithin{30};
// What happens this often is one line.
constexpr std::ptrdiff_t kRepeated = 3;

// Lines about the same problem at the same time are one fact. The members of a symptom share one.
ProblemRef topic_of(std::string_view rule, std::string_view subject) {
  auto topic = alert::ref_of(rule, subject);
  if (!(kinds::kLostMember | kinds::kCutOffMember | kinds::kSlowDisk).has(topic.kind))
    topic.subject = {};
  return topic;
}

struct FactEvent {
  std::string_view type;
  std::string_view ends_with{};            ///< a type of event; empty: it happens at one moment
  ProblemKind kind = ProblemKind::kOther;  ///< of the alerts that report the same
  std::string_view past{};  ///< its text once it has ended, with the subject; empty: the same
};
constexpr auto kFactEvents = std::to_array<FactEvent>({
    {"alarm_raised", "alarm_cleared", kinds::kAnyAlarm},
    {"auth_required"},
    {"clock_stepped"},
    {"cluster_restored"},
    {"defrag_started", "defrag_ended", kinds::kOther, "{} was defragmenting its database."},
    {"keys_deleted", {}, kinds::kDeletedKeys},
    {"leader_changed", {}, kinds::kElections},
    {"leader_lost", "leader_changed", kinds::kNoQuorum, "The cluster had no leader."},
    {"leases_expired", {}, kinds::kExpiredLeases},
    {"maintenance_started", "maintenance_ended"},
    {"member_added"},
    {"member_down", "member_up", kinds::kMemberDown, "{} did not respond."},
    {"member_promoted"},
    {"member_removed"},
    {"member_restarted"},
    {"repair_ended"},
    {"repair_step", "repair_ended"},
    {"version_changed"},
});

bool is_of_one_member(std::string_view type) {
  return type.starts_with("member_") || type.starts_with("defrag_") || type == "version_changed";
}

struct FactLine {
  IncidentFact fact;
  /// What the line is about, without times. Its rule may be a type of event or a kind of cause.
  ProblemRef topic{};
  std::vector<std::string> members{};  ///< of its alerts; its text is that of the first
  std::string past{};  ///< replaces the text if the fact has ended; empty: it has no other text
  int count = 1;       ///< of an event that stands for several
  bool has_restart = false;
  bool is_end_unobserved = false;  ///< it lasted at least until `fact.until`

  bool has_topic_of(const FactLine& other) const { return is_same_problem(topic, other.topic); }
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
    if (other.fact.since < fact.since) fact.is_start_unobserved = other.fact.is_start_unobserved;
    fact.since = std::min(fact.since, other.fact.since);
    fact.kind = std::min(fact.kind, other.fact.kind);
    fact.severity = std::max(fact.severity, other.fact.severity);
    if (other.last() <= last()) return;
    is_end_unobserved = other.is_end_unobserved;
    end_at(other.fact.end == FactEnd::kOngoing ? std::nullopt : std::optional(other.last()));
  }
};
using FactLines = std::vector<FactLine>;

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

std::vector<alert::BlindSpot> blind_spots_in(const IncidentLogs& logs) {
  std::vector<alert::BlindSpot> spots;
  for (const auto* const events : {&logs.events, &logs.events_of_others}) {
    for (const auto& event : *events) {
      if (const auto spot = blind_spot_in(event)) spots.push_back(*spot);
    }
  }
  return spots;
}

FactLines lines_of_blind_spots(const std::vector<alert::BlindSpot>& spots) {
  FactLines lines;
  for (const auto& spot : spots) {
    FactLine line{.fact = {.since = spot.since,
                           .text = spot.is_noticeable() ? "The monitor was not running."
                                                        : "The monitor was restarted."},
                  .topic = {kinds::kOther, kMonitoringResumed}};
    if (spot.is_noticeable()) line.end_at(spot.until);
    lines.push_back(std::move(line));
  }
  return lines;
}

// The first look after a blind spot dates a start or an end from when it was found.
void mark_unobserved(const std::vector<alert::BlindSpot>& spots, FactLine& line) {
  for (const auto& spot : spots) {
    line.fact.is_start_unobserved |= spot.hides(line.fact.since);
    if (!line.fact.until || line.fact.since > spot.since || !spot.hides(*line.fact.until)) continue;
    line.end_at(spot.since);
    line.is_end_unobserved = true;
  }
}

FactLines lines_of_events(const model::Incident& incident, const IncidentLogs& logs,
                          const std::vector<alert::BlindSpot>& spots) {
  std::vector<const store::EventLogEntry*> own;
  for (const auto& event : logs.events) own.push_back(&event);
  std::ranges::stable_sort(own, {}, &store::EventLogEntry::at);
  auto all = logs.events;
  all.insert(all.end(), logs.events_of_others.begin(), logs.events_of_others.end());
  std::ranges::stable_sort(all, {}, &store::EventLogEntry::at);
  FactLines lines;
  for (const auto* const entry : own) {
    const auto& event = *entry;
    const auto* const row = std::ranges::find(kFactEvents, event.type, &FactEvent::type);
    if (row == kFactEvents.end()) continue;
    // Further sentences of an event are advice for the time when it happened.
    FactLine line{
        .fact = {.since = event.at, .severity = event.severity, .text = first_sentence(event.text)},
        .topic = {row->kind, row->type},
        .past = fmt::format(fmt::runtime(row->past), event.subject),
        .count = count_in(event)};
    if (is_of_one_member(event.type)) line.topic.subject = event.subject;
    if (!row->ends_with.empty()) {
      const auto* const end = end_of_event(event, *row, all);
      line.end_at(end == nullptr ? std::nullopt : std::optional(end->at));
      if (end == nullptr && incident.ended_at) line.fact.end = FactEnd::kUnknown;
      // A repair that has ended is one fact: its result.
      if (end != nullptr && end->type == "repair_ended") continue;
      // What is reported again before its end has not begun again.
      const auto same = std::ranges::find_if(lines, [&line](const FactLine& earlier) {
        return earlier.has_topic_of(line) && earlier.fact.until == line.fact.until;
      });
      if (same != lines.end()) {
        same->fact.text = std::move(line.fact.text);
        continue;
      }
    }
    lines.push_back(std::move(line));
  }
  for (auto& line : lines) mark_unobserved(spots, line);
  return lines;
}

FactLine line_of_problem(const alert::Problem& problem, const model::Incident& incident) {
  FactLine line{.fact = {.since = problem.since.value_or(incident.started_at),
                         .is_start_unobserved = problem.is_start_unobserved,
                         .kind = problem.rule == incident.effect.rule ? FactKind::kImpact
                                                                      : FactKind::kProblem,
                         .severity = problem.severity,
                         .text = problem.summary},
                .topic = topic_of(problem.rule, problem.subject),
                .members = problem.members};
  // The alert about a loss fires for some time, but the loss took a moment.
  if (alert::is_loss(problem)) return line;
  line.end_at(problem.until ? problem.until : incident.ended_at);
  line.is_end_unobserved = problem.is_end_unobserved;
  line.past = alert::past_text_of(problem);
  if (problem.kind == alert::HeadlineKind::kMemberNotServing) line.members.clear();
  return line;
}

// The alert of an outage keeps firing while writes work for a short time.
FactLines split_by_outages(const FactLine& line, const model::Outages& outages) {
  FactLines parts;
  const auto add = [&](WallTime since, std::optional<WallTime> until) {
    if (since >= line.last() || until.value_or(WallTime::max()) <= line.fact.since) return;
    auto& part = parts.emplace_back(line);
    part.fact.since = std::max(since, line.fact.since);
    if (parts.size() > 1) part.fact.is_start_unobserved = false;
    if (!until || *until + kNoticedWithin < line.last()) part.is_end_unobserved = false;
    if (until && *until < line.last()) part.end_at(until);
  };
  for (const auto& outage : outages.ended) add(outage.since, outage.until);
  if (outages.ongoing_since) add(*outages.ongoing_since, std::nullopt);
  return parts.empty() ? FactLines{line} : parts;
}

// The lines refer to `problems`.
FactLines lines_of_problems(const model::Incident& incident,
                            std::vector<alert::Problem>& problems) {
  const auto began = times_of(incident, incident.started_at).began;
  // An alert may have been part of other incidents.
  std::erase_if(problems, [&](const alert::Problem& problem) {
    const bool is_impact = problem.rule == incident.effect.rule &&
                           problem.subject == incident.effect.subject &&
                           problem.since < incident.effect.until;
    return (!is_impact && std::ranges::count(incident.alerts, problem.alert_id) == 0) ||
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
    saved.is_start_unobserved = effect.is_start_unobserved;
    saved.is_end_unobserved = incident.is_end_unobserved;
  }
  // Of several alerts about one problem, that of the headline says most.
  std::ranges::stable_partition(
      problems, [&](const alert::Problem& one) { return one.rule == incident.effect.rule; });
  FactLines lines;
  for (const auto& problem : problems) {
    const auto whole = line_of_problem(problem, incident);
    const bool is_outage = incident.outages && alert::stops_writes(problem.rule);
    for (auto& line : is_outage ? split_by_outages(whole, *incident.outages) : FactLines{whole}) {
      const auto same = std::ranges::find_if(lines, [&line](const FactLine& other) {
        return other.has_topic_of(line) && other.overlaps(line, {});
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
  return lines;
}

// Those that the culprit of a database names; empty: none.
std::string_view keys_in(std::string_view culprit) {
  namespace culprits = model::culprits;
  for (const auto how : {culprits::kLiveKeys, culprits::kOldRevisions, culprits::kWrites}) {
    if (culprit.starts_with(how) && culprit.size() > how.size())
      return culprit.substr(how.size() + 1);
  }
  return {};
}

bool is_said_by(const model::CauseKey& shown, const model::Diagnosis& cause) {
  if (cause.kind != CauseKind::kDatabase || shown.kind != cause.kind)
    return cause.key().agrees_with(shown);
  const auto one = alert::group_title(keys_in(shown.culprit));
  const auto other = alert::group_title(keys_in(cause.culprit));
  return keys_in(shown.culprit).empty() || keys_in(cause.culprit).empty() ||
         one.starts_with(other) || other.starts_with(one);
}

ProblemRef topic_of(const model::Diagnosis& cause) {
  if (cause.kind == CauseKind::kNetwork) return {kinds::kPartition};
  if (cause.kind == CauseKind::kDatabase)
    return {kinds::kOther, name_of(cause.kind), keys_in(cause.culprit)};
  const auto kind = cause.kind == CauseKind::kDisk ? kinds::kSlowDisk : kinds::kOther;
  return {kind, name_of(cause.kind), cause.member};
}

// The cause of the incident is shown above its timeline. That of a database names the writes.
FactLines lines_of_causes(const model::Incident& incident,
                          const std::vector<model::RecordedCause>& records) {
  const auto shown = incident.analysis ? incident.analysis->cause.key() : model::CauseKey();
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
      // Events state the same with exact times.
      const bool has_event = cause.kind == CauseKind::kMemberDown ||
                             cause.kind == CauseKind::kDefragmentation ||
                             cause.kind == CauseKind::kLeader;
      const bool is_own =
          std::ranges::find_first_of(record.alerts, incident.alerts) != record.alerts.end();
      if (has_event || !is_own || is_said_by(shown, cause) ||
          alert::correction_of(record, records) != nullptr)
        continue;
      line.topic = topic_of(cause);
      line.fact.kind = FactKind::kCause;
      line.fact.severity = model::Severity::kWarning;
      // The first sentence about live keys does not name them.
      const bool needs_details = cause.culprit.starts_with(model::culprits::kLiveKeys);
      line.fact.text = fmt::format("{}: {}", label_of(cause.certainty),
                                   needs_details ? cause.text : cause.statement());
    } else {
      const bool is_of_writes = record.load == model::RisenLoad::kWrites;
      if (record.load == model::RisenLoad::kOther ||
          (is_of_writes && shown.kind == CauseKind::kDatabase))
        continue;
      line.topic.rule = name_of(record.start_event());
      line.fact.is_to_the_minute = is_of_writes;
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
                  .topic = topic_of(alert::error_ratio_rule(), {})};
    lines.emplace_back(std::move(line)).end_at(failed.until);
  }
  return lines;
}

// Adds the lines of another source. If `known` has a topic already, it keeps its text and times.
void add_source(FactLines& known, FactLines source) {
  std::erase_if(source, [&known](const FactLine& line) {
    bool is_known = false;
    for (auto& other : known) {
      if (!other.has_topic_of(line) || !other.overlaps(line, kNoticedWithin)) continue;
      is_known = true;
      auto& fact = other.fact;
      fact.kind = std::min(fact.kind, line.fact.kind);
      fact.severity = std::max(fact.severity, line.fact.severity);
      if (std::chrono::abs(fact.since - line.fact.since) <= kNoticedWithin)
        fact.is_start_unobserved |= line.fact.is_start_unobserved;
      // The event that ends it may be that of the monitor's restart, or of a later problem.
      const bool ends_too_late = line.is_end_unobserved && other.last() >= line.last();
      if (ends_too_late || (fact.end == FactEnd::kUnknown && line.fact.until)) {
        other.end_at(line.fact.until);
        other.is_end_unobserved = line.is_end_unobserved;
      }
      // Only the alert names the requests that failed.
      if (line.fact.kind == FactKind::kImpact && line.topic.kind == kinds::kFailingRequests &&
          !fact.until)
        fact.text = line.fact.text;
    }
    return is_known;
  });
  known.insert(known.end(), source.begin(), source.end());
}

// Whether a reader who knows the failure `whole` learns nothing from `part`. What applications felt
// keeps its line, unless it is slowness during an outage.
bool is_implied(const FactLine& part, const FactLine& whole) {
  const auto kind = part.topic.kind;
  if (!part.overlaps(whole, kNoticedWithin) || !kinds::kFailures.has(whole.topic.kind))
    return false;
  if (part.topic.rule == "member_restarted")
    return kinds::kLostMember.has(whole.topic.kind) && part.topic.subject == whole.topic.subject;
  const bool is_slow_in_outage = whole.topic.kind == kinds::kNoQuorum &&
                                 (kind == kinds::kSlowRequests || kind == kinds::kEarlySign) &&
                                 part.last() <= whole.last() + kNoticedWithin;
  const bool is_minor = kinds::kSymptoms.has(kind)
                            ? is_slow_in_outage
                            : (kinds::kConsequences | kinds::kAnyAlarm | kinds::kGrowing).has(kind);
  return is_minor && can_produce(whole.topic, part.topic);
}

FactLines without_consequences(FactLines lines) {
  const auto all = lines;
  std::erase_if(lines, [&all](const FactLine& part) {
    return std::ranges::any_of(all, [&part](const auto& whole) { return is_implied(part, whole); });
  });
  for (auto& line : lines) {
    for (const auto& part : all) {
      if (!is_implied(part, line)) continue;
      line.fact.kind = std::min(line.fact.kind, part.fact.kind);
      line.has_restart |= part.topic.rule == "member_restarted";
    }
  }
  return lines;
}

std::string text_of(const FactLine& line) {
  const bool is_past = line.fact.end != FactEnd::kOngoing && !line.past.empty();
  auto text = is_past ? line.past : line.fact.text;
  // All members have the same database, and often the same certificate.
  constexpr auto kAllMembers = kinds::kOutages | kinds::kFilling | kinds::kCertificates;
  // The summary of an alert names its member, but the past text of its rule does not.
  if (line.members.size() > (is_past ? 0 : 1) && !kAllMembers.has(line.topic.kind))
    text +=
        fmt::format(" This concern{} {}.", is_past ? "ed" : "s", model::join_names(line.members));
  return line.has_restart ? text + " It was restarted." : text;
}

IncidentFact fact_of(const FactLine& line, std::string text) {
  auto fact = line.fact;
  fact.text = std::move(text);
  if (line.is_end_unobserved && fact.until) {
    fact.end = FactEnd::kUnknown;
    fact.until.reset();
  }
  return fact;
}

// `lines` is sorted.
std::vector<IncidentFact> fold_repetitions(const FactLines& lines) {
  std::vector<IncidentFact> facts;
  for (const auto& line : lines) {
    const auto is_same = [&line](const FactLine& other) { return other.has_topic_of(line); };
    if (std::ranges::count_if(lines, is_same) < kRepeated) {
      facts.push_back(fact_of(line, text_of(line)));
      continue;
    }
    if (&line != &*std::ranges::find_if(lines, is_same)) continue;
    auto all = line;
    int count = 0;
    for (const auto& other : lines) {
      if (!is_same(other)) continue;
      all.extend_to(other);
      count += other.count;
    }
    auto text = line.topic.kind == kinds::kElections
                    ? fmt::format("The leader changed {} times.", count)
                    : fmt::format("{} ({} times in this period)", text_of(all), count);
    facts.push_back(fact_of(all, std::move(text)));
  }
  return facts;
}

void add_handling(const model::Incident& incident, const IncidentLogs& logs,
                  std::vector<IncidentFact>& facts) {
  using Entry = TimelineEntry::Kind;
  for (auto& entry : handling_of(incident, logs)) {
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
  const auto blind_spots = blind_spots_in(logs);
  // Events have the exact times of a member and of an election, and alerts say more about the rest.
  auto events = within(kFactsBefore, lines_of_events(incident, logs, blind_spots));
  const auto others = std::ranges::stable_partition(events, [](const FactLine& line) {
    return line.topic.kind == kinds::kMemberDown || line.topic.kind == kinds::kElections;
  });
  FactLines lines(events.begin(), others.begin());
  add_source(lines, within({}, lines_of_failures(records.failures)));
  auto problems = records.problems;
  add_source(lines, lines_of_problems(incident, problems));
  add_source(lines, FactLines(others.begin(), others.end()));
  add_source(lines, within({}, lines_of_causes(incident, records.causes)));
  lines = without_consequences(std::move(lines));
  std::ranges::move(within({}, lines_of_blind_spots(blind_spots)), std::back_inserter(lines));
  std::ranges::stable_sort(lines, {}, [](const FactLine& line) { return line.fact.since; });
  auto facts = fold_repetitions(lines);
  add_handling(incident, logs, facts);
  std::ranges::stable_sort(facts, {}, &IncidentFact::since);
  return facts;
}

}  // namespace etcdmon::insight
