#include "api/past/explanations.hpp"

#include <algorithm>
#include <chrono>
#include <numeric>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/explains.hpp"
#include "alert/rules/impact.hpp"
#include "alert/words/advice/clients.hpp"
#include "api/http/parameters.hpp"
#include "api/rest/common.hpp"
#include "api/rest/pages.hpp"
#include "auth/oidc_login.hpp"
#include "base/json_writer.hpp"
#include "base/moment.hpp"
#include "net/percent_encoding.hpp"

namespace etcdmon::api {

namespace {

// Links show the evidence with some time before and after it.
constexpr std::chrono::minutes kShownAround{30};
// After a rise of reads.
constexpr std::chrono::minutes kReaderShownFor{2};

// True for "03:12:00", and false for "03:12" and "03:12+01:00".
bool has_seconds(std::string_view time) {
  const auto minutes = time.find(':');
  return minutes != std::string_view::npos && minutes + 3 < time.size() && time[minutes + 3] == ':';
}

// The address of this API that shows the event.
std::string link_to(const std::string& cluster, const insight::Occurrence& occurrence) {
  const auto in = "cluster=" + net::percent_encoded(cluster);
  if (occurrence.event_type.empty()) return "/api/v1/cluster/members?" + in;
  return fmt::format("/api/v1/events?{}&type={}&from={}&to={}", in, occurrence.event_type,
                     to_rfc3339(occurrence.at - std::chrono::minutes(1)),
                     to_rfc3339(occurrence.at + kShownAround));
}

// Whether it adds nothing to the problems: it is an alert or a diagnosis, the monitor's own work, a
// part of a problem, or an observation that the first lines state.
bool is_minor(const insight::Occurrence& finding, const insight::Explanation& explanation,
              WallTime at) {
  using model::CauseKind;
  constexpr std::chrono::seconds kNoticedWithin{5};
  if (finding.is_of_problem || finding.certainty || !finding.alerts.empty() ||
      finding.cause == CauseKind::kBackup || finding.cause == CauseKind::kBenchmark ||
      finding.event_type == "repair_step" || finding.event_type == "value_rose")
    return true;
  const auto& problems = explanation.problems;
  if (finding.event_type.ends_with("_rose")) {
    return !problems.empty() && (!problems.front().observations.empty() ||
                                 problems.front().cause.kind == CauseKind::kDatabase);
  }
  // Members go and return during a failure, and an outage ends with an election.
  const auto is_part_of = [&](const insight::ExplainedProblem& problem) {
    const auto kind = alert::ref_of(problem.rule, {}).kind;
    const bool fits = finding.cause == CauseKind::kMember
                          ? alert::kinds::kFailures.has(kind)
                          : finding.cause == CauseKind::kLeader && kind == alert::kinds::kNoQuorum;
    return fits && finding.at >= problem.since &&
           finding.at <= problem.until.value_or(at) + kNoticedWithin;
  };
  return std::ranges::any_of(problems, is_part_of) ||
         std::ranges::any_of(explanation.earlier, is_part_of);
}

void write_occurrence(JsonWriter& json, const std::string& cluster,
                      const insight::Occurrence& occurrence, bool is_minor) {
  json.begin_object().member("rank", occurrence.rank);
  rest::write_time(json, "at", occurrence.at);
  json.member("cause", name_of(occurrence.cause)).member("kind", "event");
  json.member_or_null("member", occurrence.member).member("text", occurrence.text);
  json.member("explained_by",
              occurrence.explained_by == 0 ? std::nullopt : std::optional(occurrence.explained_by));
  json.member_or_null("certainty", occurrence.certainty ? name_of(*occurrence.certainty) : "");
  const bool is_record = occurrence.certainty || occurrence.event_type.ends_with("_rose");
  rest::write_time(json, "ended_at", is_record ? occurrence.until : std::nullopt);
  json.member("of_problem", occurrence.is_of_problem).member("is_minor", is_minor);
  json.member("is_to_the_minute", occurrence.event_type == "writes_rose");
  json.member("link", link_to(cluster, occurrence)).end_object();
}

// Problems that overlap are one outage. `problems` are in the order of their starts.
std::vector<WallTime> starts_of_outages(const std::vector<alert::Problem>& problems) {
  std::vector<WallTime> starts;
  auto end = WallTime::min();
  for (const auto& problem : problems) {
    if (!alert::stops_writes(problem.rule)) continue;
    if (problem.since > end) starts.push_back(*problem.since);
    end = std::max(end, problem.until.value_or(WallTime::max()));
  }
  return starts;
}

void write_problems(JsonWriter& json, std::string_view name,
                    const std::vector<insight::ExplainedProblem>& problems) {
  json.key(name).begin_array();
  for (std::size_t i = 0; i < problems.size(); ++i) {
    const auto& problem = problems[i];
    json.begin_object().member("text", problem.text).member_or_null("rule", problem.rule);
    json.member_or_null("subject", problem.subject).member("severity", name_of(problem.severity));
    rest::write_time(json, "since", problem.since);
    rest::write_time(json, "until", problem.until);
    json.member_or_null("past_text", problem.past_text)
        .member("is_folded", problem.shown_with.has_value());
    json.member("rank", problem.rank);
    json.key("effects").begin_array();
    for (std::size_t other = 0; other < problems.size(); ++other) {
      const auto kind = alert::ref_of(problems[other].rule, {}).kind;
      if (problems[other].shown_with == i && alert::kinds::kSymptoms.has(kind))
        json.value(problems[other].text);
    }
    json.end_array().key("cause");
    // Each member of a rolling restart has stopped by itself.
    const auto& leader = problems[problem.shown_with.value_or(i)];
    const auto is_member = [](const insight::ExplainedProblem& one) {
      return alert::kinds::kLostMember.has(alert::ref_of(one.rule, {}).kind);
    };
    const bool has_own = problem.cause.is_known() || (is_member(problem) && is_member(leader) &&
                                                      leader.subject != problem.subject);
    const auto& cause = has_own ? problem.cause : leader.cause;
    if (cause.is_known()) {
      json.begin_object().member("kind", name_of(cause.kind)).member("text", cause.text);
      json.member_or_null("member", cause.member).member("certainty", name_of(cause.certainty));
      json.end_object();
    } else {
      json.null();
    }
    json.key("observations").json(rest::observations_json(problem.observations));
    json.end_object();
  }
  json.end_array();
}

// Below such a problem, the step that finds a reader would look like its remedy.
bool is_urgent_and_not_from_reads(const insight::ExplainedProblem& problem) {
  return problem.severity == model::Severity::kCritical &&
         !alert::can_produce({.kind = model::CauseKind::kLoad}, problem.rule, problem.subject);
}

// How to find the client of the last rise of reads; nullopt: there is no such step.
std::optional<model::Advice> find_reader(const insight::RecordedPast& past,
                                         const insight::Explanation& explanation,
                                         const model::ClusterViewPtr& view) {
  const auto& problems = explanation.problems;
  if (!problems.empty() && is_urgent_and_not_from_reads(problems.front())) return std::nullopt;
  const model::RecordedCause* rise = nullptr;
  for (const auto& record : past.causes) {
    if (record.start_event() == model::EventKind::kReadsRose &&
        record.overlaps(past.at - kReaderShownFor, past.at))
      rise = &record;
  }
  if (rise == nullptr || !view) return std::nullopt;
  const auto facts = alert::advice_facts(view->observation, view->assessment);
  const auto member =
      std::ranges::find(facts.members, rise->diagnosis.member, &alert::AdvisedMember::name);
  auto step = alert::find_busiest_client(facts,
                                         rise->load == model::RisenLoad::kSentBytes
                                             ? alert::ClientLoad::kLargeReads
                                             : alert::ClientLoad::kRequests,
                                         member == facts.members.end() ? nullptr : &*member);
  if (rise->until)
    step.instruction += " The rise of reads is over, so its client shows only if it happens again.";
  return to_advice(step, {});
}

std::string explanation_page(const std::string& cluster, const model::ClusterViewPtr& view,
                             const insight::RecordedPast& past,
                             const insight::Explanation& explanation, std::string_view missing) {
  JsonWriter json;
  json.begin_object().member("cluster", cluster);
  rest::write_time(json, "at", past.at);
  rest::write_time(json, "from", past.from);
  rest::write_time(json, "searched_from", explanation.searched_from);
  rest::write_time(json, "to", past.at + insight::kReadAfter);
  rest::write_time(json, "history_since", explanation.history_begins);
  json.member_or_null("missing", missing).member("summary", explanation.summary);
  write_problems(json, "problems", explanation.problems);
  write_problems(json, "earlier", explanation.earlier);
  json.key("findings").begin_array();
  for (const auto& occurrence : explanation.occurrences)
    write_occurrence(json, cluster, occurrence, is_minor(occurrence, explanation, past.at));
  json.end_array().key("next");
  if (const auto step = find_reader(past, explanation, view)) {
    rest::write_advice(json.begin_object(), *step);
    json.member_or_null("runbook", "").end_object();
  } else {
    json.null();
  }
  return json.end_object().take();
}

}  // namespace

Explanations::Explanations(store::HistoryStore& log, bool keeps_metrics,
                           const interfaces::ViewSource& views, const Clock& clock)
    : past_(log, keeps_metrics, views, clock),
      views_(views),
      clock_(clock),
      pool_({.name = "explain", .threads = 1, .queue = 8}) {}

void Explanations::add_to(HttpRouter& router) {
  router.add({"GET", "/api/v1/explain", Access::cluster(auth::Action::kRead),
              "the problems at a time with their causes, and what changed"},
             this, &Explanations::answer);
}

Task<net::Response> Explanations::answer(const net::Request& request, RequestedCluster requested) {
  const auto& cluster = requested.name;
  const auto now = clock_.now().wall;
  const std::string typed(request.parameter("at").value_or("0s"));
  const auto at = parse_moment(typed, now);
  if (!at) co_return refusal(request, with_context(at.error(), "at"));
  auto past = co_await past_.read(cluster, *at);
  past.has_seconds = has_seconds(typed);
  const auto from = *at - insight::kSearched;
  past.problems = co_await past_.problems(cluster, from, *at + insight::kReadAfter);
  const auto outages = starts_of_outages(past.problems);
  past.failures = co_await past_.failures(cluster, past.from, *at + insight::kSearched, outages);
  auto evaluate = [known = past]() -> Result<insight::Explanation> {
    return insight::explain(known);
  };
  auto explanation = co_await pool_.run(std::move(evaluate));
  if (!explanation) co_return refusal(request, explanation.error());
  const std::string_view missing =
      past_.keeps_metrics() ? std::string_view() : store::kNoHistoryReason;
  co_return json_response(
      200, explanation_page(cluster, views_.view(cluster), past, *explanation, missing));
}

}  // namespace etcdmon::api
