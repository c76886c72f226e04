// alert/words/conclusion/incidents.hpp: what each open incident is about now, and its place in a
// list. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "alert/problem/incident/incident_book.hpp"
#include "alert/problem/problem.hpp"
#include "model/conclusion.hpp"

namespace etcdmon::alert {

/// The problem that the incident has recorded as its worst one, without its end.
Problem worst_problem_of(const model::Incident& incident);

/// `firing`: the problems of its firing alerts.
model::IncidentSummary summary_of_open(const model::Incident& incident, std::vector<Problem> firing,
                                       WallTime now);

/// For Conclusion::incidents. `of_alerts`: see problems_of_alerts().
std::map<std::string, model::IncidentSummary, std::less<>> summaries_of(
    const IncidentBook& incidents, std::vector<Problem> of_alerts, WallTime now);

}  // namespace etcdmon::alert
