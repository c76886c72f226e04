#include "alert/words/headline/headline.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "alert/problem/cause_problem.hpp"
#include "alert/problem/present_problems.hpp"
#include "alert/words/headline/cause_headline.hpp"
#include "base/short_text.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

namespace {

using enum HeadlineKind;
using model::Headline;
using model::Impact;
using model::Severity;
using model::Tone;

constexpr std::size_t kLongestText = 50;
constexpr std::size_t kLongestImpact = 90;

/// `{members}` and the words that depend on their number are replaced. Where applications work, the
/// impact says so first, and the rest only if the members are known.
struct Texts {
  std::string_view text;
  std::string_view impact;
  std::string_view past_text;
  std::string_view past_impact;
};

// In the order of HeadlineKind.
constexpr auto kTexts = std::to_array<Texts>({
    {"Quorum is lost.", "All writes have failed since {since}.", "Quorum was lost.",
     "Applications could not write for {lasted}."},
    {"Members have different data.",
     "Applications may have read wrong values since {since}; all writes fail (CORRUPT alarm).",
     "Members had different data.", "Applications may have read wrong values for {lasted}."},
    {"Members have different data.", "Applications may have read wrong values since {since}.",
     "Members had different data.", "Applications may have read wrong values for {lasted}."},
    {"There is more than one leader.", "Writes since {since} may be lost.",
     "There was more than one leader.", "Writes made over {lasted} may be lost."},
    {"The database is full.", "All writes have failed since {since}.", "The database was full.",
     "Applications could not write for {lasted}."},
    {"A certificate has expired.", "New connections to {members} have failed since {since}.",
     "A certificate had expired.", "New connections to {members} failed for {lasted}."},
    {"The cluster has no leader.", "All writes have failed since {since}.",
     "The cluster had no leader.", "Applications could not write for {lasted}."},
    {"The network is partitioned.", "Requests to {members} have failed since {since}.",
     "The network was partitioned.", "Requests to {members} failed for {lasted}."},
    {"{members} {are} not responding.", "Requests to {members} have failed since {since}.",
     "{members} did not respond.", "Requests to {members} failed for {lasted}."},
    {"One more failure stops the cluster.", "{members} {have} been down since {since}.",
     "One more failure would have stopped the cluster.", "{members} {were} down for {lasted}."},
    {"{number} {are} down.", "{members} {have} been down since {since}.", "{number} {were} down.",
     "{members} {were} down for {lasted}."},
    {"{number} {have} never started.", "{members} {have} been missing since {since}.",
     "{number} had not started.", "{members} {were} missing for {lasted}."},
    {"A link between followers is cut.", {}, "A link between followers was cut.", {}},
    {"The monitor cannot reach {members}.", "The other members can reach {it}.",
     "The monitor could not reach {members}.", "The other members could reach {it}."},
    {"Reads are slow.", "Median read latency has been above {limit} since {since}.",
     "Reads were slow.", "Median read latency was above {limit}."},
    {"Requests are slow.", "The p99 latency has been above {limit} since {since}.",
     "Requests were slow.", "The p99 latency was above {limit}."},
    {"The cluster is electing a leader.", "Writes wait until it has one.",
     "The cluster elected a leader.", "Writes waited for {lasted}."},
});
static_assert(kTexts.size() == static_cast<std::size_t>(kOther));

const Texts& texts_of(HeadlineKind kind) {
  return kTexts.at(static_cast<std::size_t>(kind));
}

// What is not proven is not claimed.
Texts texts_of(const Problem& problem) {
  auto texts = texts_of(problem.kind);
  if (problem.start == StartProgress::kStarting) {
    if (problem.kind == kMemberDown) texts.text = "{number} {are} starting.";
    texts.impact = "{members} {are} not serving requests yet.";
  } else if (problem.start == StartProgress::kCannotJoin) {
    if (problem.kind == kMemberDown) texts.text = "{number} cannot join the cluster.";
    texts.impact = "{members} {are} running, but cannot join the cluster.";
  }
  if (problem.is_repaired) {
    texts.text = "The CORRUPT alarm is still active.";
    texts.impact = "All writes have failed since {since}. The members have the same data.";
  }
  if (!problem.is_unproven) return texts;
  if (problem.kind == kMemberNotServing) {
    texts.impact = "Requests to {members} have been slow or failing since {since}.";
  } else if (problem.kind == kMemberDown || problem.kind == kOneMoreFailure) {
    texts.text = problem.kind == kMemberDown ? "{number} may be down."
                                             : "One more failure may stop the cluster.";
    texts.impact = "{members} {have} not responded since {since}.";
    texts.past_text = texts_of(kMonitorCutOff).past_text;
    texts.past_impact = "The state of {members} was unknown for {lasted}.";
  }
  return texts;
}

std::string length_of(const Problem& problem, Duration lasted) {
  return (problem.has_blind_spot() ? "at least " : "") + exact_duration(lasted);
}

// `lasted`: how long the problem lasted, for texts in the past tense.
std::string fill(std::string_view text, const Problem& problem, std::string_view members,
                 Duration lasted) {
  const auto count = problem.members.size();
  const bool one = count <= 1;
  const auto limit = problem.limit ? human_seconds(*problem.limit) : std::string("the limit");
  const auto* const since = problem.is_start_unobserved ? "{since} or earlier" : "{since}";
  return fmt::format(fmt::runtime(text), fmt::arg("members", members),
                     fmt::arg("number", one ? "One member" : fmt::format("{} members", count)),
                     fmt::arg("are", one ? "is" : "are"), fmt::arg("were", one ? "was" : "were"),
                     fmt::arg("have", one ? "has" : "have"), fmt::arg("it", one ? "it" : "them"),
                     fmt::arg("keep", one ? "keeps" : "keep"), fmt::arg("limit", limit),
                     fmt::arg("since", since), fmt::arg("until", "{until}"),
                     fmt::arg("lasted", length_of(problem, lasted)));
}

// Names are shortened until the text has at most `room` characters.
std::string fit(std::string_view text, const Problem& problem, std::size_t room,
                Duration lasted = {}) {
  auto filled = fill(text, problem, {}, lasted);
  if (text.find("{members}") == std::string_view::npos) return filled;
  const auto left = room - std::min(room, count_characters(filled));
  return fill(text, problem, join_to_fit(problem.members, left), lasted);
}

std::string fit_impact(std::string_view text, std::string_view calm, const Problem& problem,
                       Duration lasted = {}) {
  const bool names_members = !problem.members.empty();
  if (level_of(problem) != Impact::kNone || (calm.empty() && names_members))
    return fit(text, problem, kLongestImpact, lasted);
  if (!names_members) return std::string(calm);
  return fmt::format("{} {}", calm, fit(text, problem, kLongestImpact - calm.size() - 1, lasted));
}

// Whether the rule has a text, and all times in it are known.
bool has_text(const Problem& problem) {
  if (problem.meaning == nullptr || problem.meaning->headline.empty()) return false;
  const bool needs_until = problem.meaning->headline.find("{until}") != std::string_view::npos;
  return !needs_until || problem.expires;
}

// Otherwise, its impact only says that applications work, and another problem may change that.
bool has_own_impact(const Problem& problem) {
  return level_of(problem) != Impact::kNone || counts_past(ref_of(problem).kind);
}

std::string sentence_about_rule(const Problem& problem, std::string_view verb) {
  return fmt::format("{} {}.", shorten_name(problem.rule, kLongestText - verb.size() - 2), verb);
}

void describe_other(const Problem& problem, Headline& out) {
  if (has_text(problem)) {
    out.text = problem.method.empty() ? fill(problem.meaning->headline, problem, {}, {})
                                      : fmt::format("{} requests are failing.", problem.method);
    out.impact = fit(problem.meaning->impact, problem, kLongestImpact);
    if (!has_own_impact(problem) && problem.otherwise != OtherEffect::kNone)
      out.impact = text_of(problem.otherwise);
  } else if (problem.rule.empty()) {
    out.text = shorten_sentence(problem.summary, kLongestText);
    out.impact = "Ongoing since {since}.";
  } else {
    out.text = sentence_about_rule(problem, problem.fires ? "is firing" : "is pending");
    out.impact = problem.summary.empty() ? "Its effect on applications is not known."
                                         : shorten_sentence(problem.summary, kLongestImpact);
  }
}

// What applications noticed although the problem did not affect them; empty: not known.
std::string_view past_otherwise(const Problem& problem, std::string_view unaffected) {
  // In the order of Impact.
  constexpr auto kPastImpacts = std::to_array<std::string_view>(
      {"", "Some requests were slow.", "Some requests failed.", "All writes failed for some time.",
       "Applications may have read wrong values."});
  if (problem.of_incident.impact != Impact::kNone)
    return kPastImpacts.at(static_cast<std::size_t>(problem.of_incident.impact));
  if (problem.otherwise == OtherEffect::kNone) return unaffected;
  return problem.otherwise == OtherEffect::kUnknown ? std::string_view()
                                                    : "Another problem affected applications.";
}

void describe_end_of_other(const Problem& problem, Duration lasted, Headline& out) {
  if (out.text.empty()) {
    out.text = problem.rule.empty() || problem.cause
                   ? shorten_sentence(problem.summary, kLongestText)
                   : sentence_about_rule(problem, "was triggered");
    return;
  }
  const auto own = problem.meaning->past.impact;
  const auto impact = has_own_impact(problem) ? own : past_otherwise(problem, own);
  out.impact = fill(impact, problem, {}, lasted);
}

// The times of verdicts are converted from a steady clock, which is less precise.
std::optional<WallTime> whole_seconds(std::optional<WallTime> time) {
  if (time) time = std::chrono::floor<std::chrono::seconds>(*time);
  return time;
}

}  // namespace

std::string_view text_of(OtherEffect effect) {
  // In the order of OtherEffect.
  constexpr auto kEffects = std::to_array<std::string_view>(
      {"", "Applications work.", "Some requests are slow.", "Writes wait for a new leader.",
       "Some requests are failing.", "Another problem may be affecting applications.",
       "Another problem is affecting applications.",
       "It is unknown whether writes work, because etcd's alarms cannot be read.",
       "Applications may not be working."});
  return kEffects.at(static_cast<std::size_t>(effect));
}

Tone tone_of(const Problem& problem) {
  if (problem.kind <= kNoLeader || problem.severity == Severity::kCritical) return Tone::kCritical;
  const bool is_harmless = problem.kind == kOther && level_of(problem) == Impact::kNone;
  return is_harmless || problem.severity == Severity::kInfo ? Tone::kNotice : Tone::kWarning;
}

bool share_headline(const Problem& one, const Problem& other) {
  const auto family = [](HeadlineKind kind) {
    return kind == kCorruptAlarm ? kDifferentData : kind;
  };
  return family(one.kind) == family(other.kind) &&
         (one.kind != kOther || (one.meaning != nullptr && one.meaning == other.meaning));
}

Headline describe(const Problem& problem) {
  if (problem.cause) return describe_cause(*problem.cause);
  Headline out{.text = {},
               .impact = {},
               .tone = tone_of(problem),
               .since = whole_seconds(problem.since),
               .until = whole_seconds(problem.expires),
               .level = level_of(problem)};
  if (problem.kind == kOther) {
    describe_other(problem, out);
    return out;
  }
  const auto texts = texts_of(problem);
  out.text = fit(texts.text, problem, kLongestText);
  out.impact = fit_impact(texts.impact, text_of(problem.otherwise), problem);
  return out;
}

std::string past_text_of(const Problem& problem) {
  if (problem.kind != kOther) return fit(texts_of(problem).past_text, problem, kLongestText);
  return fill(problem.meaning == nullptr ? "" : problem.meaning->past.headline, problem, {}, {});
}

Headline describe_recovery(const Problem& problem) {
  auto text = past_text_of(problem);
  if (text.empty()) return describe(problem);
  const bool works_again =
      level_of(problem) != Impact::kNone && problem.otherwise == OtherEffect::kNone;
  // No measurement shows that what was lost is back.
  const auto impact = is_loss(problem) ? problem.meaning->past.impact
                      : works_again    ? "Applications are working again."
                                       : text_of(problem.otherwise);
  return {.text = std::move(text),
          .impact = std::string(impact),
          .tone = Tone::kNotice,
          .since = whole_seconds(problem.since)};
}

Headline describe_end(const Problem& problem, WallTime ended) {
  const auto since = problem.since.value_or(ended);
  constexpr std::chrono::seconds kShortest{1};
  const bool had_outage = problem.of_incident.without_writes >= kShortest;
  const auto lasted = had_outage && level_of(problem) == Impact::kWritesFail
                          ? problem.of_incident.without_writes
                          : std::max<Duration>(ended - since - problem.paused, kShortest);
  Headline out{.text = past_text_of(problem),
               .impact = {},
               .tone = Tone::kOk,
               .since = whole_seconds(since),
               .until = whole_seconds(ended),
               .level = level_of(problem)};
  if (problem.kind == kOther) {
    describe_end_of_other(problem, lasted, out);
  } else {
    const auto unaffected = problem.is_unproven ? std::string_view() : PastMeaning{}.impact;
    out.impact = fit_impact(texts_of(problem).past_impact, past_otherwise(problem, unaffected),
                            problem, lasted);
  }
  // Outages that end before their alert fires are noticed late, and the shortest ones not at all.
  if (had_outage && out.level < Impact::kWritesFail)
    out.impact = fmt::format("Applications could not write for at least {}.",
                             exact_duration(problem.of_incident.without_writes));
  if (!out.impact.empty()) return out;
  out.impact = problem.paused < kShortest
                   ? fmt::format("It lasted {}.", length_of(problem, lasted))
                   : fmt::format("It came and went for {}.", length_of(problem, ended - since));
  return out;
}

std::string describe_past(const Problem& problem) {
  if (const auto& cause = problem.cause; cause && slows_requests(*cause)) {
    const bool is_disk = cause->kind == CauseKind::kDisk && cause->is_confident();
    return fit(is_disk ? "The disk of {members} was slow for {lasted}."
                       : "Some requests were slow for {lasted}.",
               problem, kLongestImpact, *problem.until - problem.since.value_or(*problem.until));
  }
  auto alone = problem;
  alone.otherwise = OtherEffect::kUnknown;
  const auto end = describe_end(alone, problem.until.value_or(WallTime()));
  const bool names_members = problem.kind == kMemberDown || problem.kind == kOneMoreFailure;
  return names_members && !problem.members.empty() ? end.impact : end.text + " " + end.impact;
}

Headline with_expired_leases(Headline headline, std::int64_t leases) {
  if (leases <= 0) return headline;
  const auto loss = fmt::format(" {} {} expired.", leases, leases == 1 ? "lease" : "leases");
  headline.impact = shorten_sentence(headline.impact, kLongestImpact - loss.size()) + loss;
  return headline;
}

Headline headline_of(const model::Alert& alert, const model::ClusterView* cluster) {
  auto problem = problem_of(alert, alert.resolved_at ? nullptr : cluster);
  if (!alert.resolved_at) return problem.until ? describe_recovery(problem) : describe(problem);
  add_past_state(alert.member_state, problem);
  problem.otherwise = OtherEffect::kUnknown;
  return describe_end(problem,
                      alert.cleared_at.value_or(estimated_end(alert.rule, *alert.resolved_at)));
}

}  // namespace etcdmon::alert
