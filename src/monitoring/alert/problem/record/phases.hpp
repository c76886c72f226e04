// alert/problem/record/phases.hpp: whether a problem is present or over, and how long it has
// lasted. Pure.
#pragma once

#include <string>

#include "alert/problem/record/problem_record.hpp"
#include "model/incident.hpp"

namespace etcdmon::alert {

struct RuleInput;  // alert/rules/rule_input.hpp

/// `has_stopped`: the view of its cluster shows that the problem has ended.
Phase phase_of_firing(const model::Alert& alert, bool has_stopped);
/// Also notes the breaks of the report. False: it has this phase already.
bool set_phase(Report& report, Phase phase, WallTime now);
/// Sets ProblemRecord::paused_at and returned_at, if the problem is an outage.
void note_pauses(ProblemRecord& record, WallTime now);

/// Ends the span of a partition or of failing requests that the absence of a member has hidden for
/// long. If the problem returns, its end states the longest span as a lower bound.
void note_absence(ProblemRecord& record, const model::Assessment& assessment);
/// Call it before an alert that begins to fire has its report. Sets ProblemRecord::since.
void note_start(const model::Alert& fired, ProblemRecord& record);
/// Adds the time of an alert that has resolved to ProblemRecord::spans.
void add_span(const model::Alert& resolved, ProblemRecord& record);
/// Report::end. `input` and `incident` are nullptr if they are not known.
std::string end_of(const ProblemRecord& record, const model::Alert& resolved,
                   const RuleInput* input, const model::Incident* incident);

}  // namespace etcdmon::alert
