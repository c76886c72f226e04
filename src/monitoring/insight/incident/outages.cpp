#include "insight/incident/outages.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>

#include "alert/cause/cause_of.hpp"
#include "alert/engine/engine_state.hpp"
#include "alert/rules/explains.hpp"
#include "alert/rules/impact.hpp"

namespace etcdmon::insight {

namespace {

// The members report an alarm one after another, so its outage may seem to pause as it begins.
constexpr std::chrono::seconds kShortestPause{1};

model::Diagnosis cause_of_outage(const ExplainedOutage& outage, const model::Incident& incident,
                                 const IncidentRecords& records) {
  const auto until = outage.until.value_or(WallTime::max());
  // One alert may span several outages, so the cause of another one would explain it too.
  std::vector<model::RecordedCause> meanwhile;
  std::ranges::copy_if(records.causes, std::back_inserter(meanwhile), [&](const auto& record) {
    return record.is_cause() && record.overlaps(outage.since, until);
  });
  const auto reported = std::ranges::find_if(records.problems, [&](const alert::Problem& problem) {
    return alert::stops_writes(problem.rule) && problem.since < until &&
           problem.until.value_or(WallTime::max()) > outage.since;
  });
  const bool is_reported = reported != records.problems.end();
  const auto& rule = is_reported ? reported->rule : incident.effect.rule;
  const auto& subject = is_reported ? reported->subject : incident.effect.subject;
  if (!alert::stops_writes(rule)) return {};
  const auto id = alert::fingerprint(incident.cluster, rule, subject);
  const auto* const cause =
      alert::cause_of(alert::ref_of(rule, subject, outage.since, outage.until, id), meanwhile);
  return cause == nullptr ? model::Diagnosis() : cause->diagnosis;
}

}  // namespace

std::vector<ExplainedOutage> outages_of(const model::Incident& incident,
                                        const IncidentRecords& records) {
  std::vector<ExplainedOutage> outages;
  if (!incident.outages) return outages;
  const auto add = [&outages](WallTime since, std::optional<WallTime> until) {
    if (outages.empty() || since >= outages.back().until.value_or(since) + kShortestPause)
      outages.push_back({since, until});
    else
      outages.back().until = until;
  };
  for (const auto& ended : incident.outages->ended) add(ended.since, ended.until);
  if (const auto since = incident.outages->ongoing_since) add(*since, std::nullopt);
  for (auto& outage : outages) outage.cause = cause_of_outage(outage, incident, records);
  return outages;
}

}  // namespace etcdmon::insight
