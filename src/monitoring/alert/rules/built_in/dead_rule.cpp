#include "alert/rules/dead_rule.hpp"

#include <algorithm>
#include <cstddef>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/rules/built_in/declare.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;

bool all_members_answer(const RuleInput& input) {
  // A member that never started is a problem of its own, which may last.
  return input.assessment.quorum.has_quorum != false &&
         std::ranges::all_of(input.assessment.members, [&input](const auto& member) {
           return member.state.responds() ||
                  input.assessment.has_verdict(model::Check::kMemberUnstarted, member.id);
         });
}

void dead_rules(const RuleInput& input, std::vector<Finding>& findings) {
  // Rates need two pages, and missing data is known one step later. One complete member is enough,
  // so that a joining member does not hide the result.
  bool one_is_known = false;
  for (std::size_t i = 0; i < input.members.size(); ++i) {
    const auto& scrape = input.seen.members[i].scrape;
    one_is_known = one_is_known || (scrape && !scrape->error && input.members[i].scrapes > 2);
  }
  if (!one_is_known) return;
  for (const auto& rule : input.blind) {
    Finding finding{.subject = rule.name};
    const auto& cluster = input.seen.cluster;
    if (!rule.fault.empty()) {
      finding.summary =
          fmt::format("Your rule {} cannot fire for {}: {}.", rule.name, cluster, rule.fault);
    } else if (rule.built_in) {
      finding.severity = model::Severity::kInfo;
      finding.summary =
          fmt::format("The rule {} has no data from {}, so it cannot fire.", rule.name, cluster);
      finding.detail = "The members' /metrics do not have the values that it needs.";
    } else {
      finding.summary = fmt::format("Your rule {} cannot fire: no member of {} has {}.", rule.name,
                                    cluster, fmt::join(rule.missing, ", "));
      finding.detail = "The name may be misspelled, or belong to another version of etcd.";
    }
    findings.push_back(std::move(finding));
  }
}

std::vector<Rule> dead_rule_rules() {
  return {{.name = "DeadRule",
           .help = "A rule has no data or cannot be evaluated.",
           .tuning = after(10min, 60s),
           .find = &dead_rules,
           .problem = ProblemKind::kRuleWithoutData,
           .meaning = {.headline = "A rule has no data.", .past = {"A rule had no data."}},
           .ended = {Condition::kNone,
                     "The rule {subject} has data from {cluster} again. It had none for "
                     "{duration}."},
           .next = {Procedure::kCorrectRule}}};
}

}  // namespace etcdmon::alert
