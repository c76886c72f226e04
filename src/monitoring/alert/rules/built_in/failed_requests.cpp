// Rules on requests that fail.

#include <fmt/format.h>

#include "alert/rules/built_in/declare.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;
using model::Metric;

namespace {

void say_failed_proposals(const Breach& breach, Finding& out) {
  const auto stated = stated_value(breach, Metric::kProposalsFailedRate);
  out.summary = fmt::format("Writes through {} are failing: {}{}.", full_name(breach),
                            human_rate(stated.value), stated.period);
  out.detail = "These are raft proposals. They fail while there is no leader or no quorum.";
}

// Metric::kErrorRatio as a percentage. It is 0 for members
// with up to one request a second, since one failure among few requests is no meaningful rate.
void failed_share(const RuleInput& input, RuleMemory& /*memory*/, std::vector<Reading>& readings) {
  constexpr double kFewRequests = 1;
  for (std::size_t i = 0; i < input.members.size(); ++i) {
    const auto ratio = input.members[i].values.get(Metric::kErrorRatio);
    const auto rate = input.members[i].values.get(Metric::kRequestRate);
    if (!ratio) continue;
    const auto& recent = input.members[i].recent.error_ratio;
    const auto latest = last_interval(input.members[i], Metric::kErrorRatio);
    readings.push_back({.member = i,
                        .value = rate && *rate > kFewRequests ? 100 * *ratio : 0,
                        .recent = recent ? std::optional(100 * *recent) : std::nullopt,
                        .latest = latest ? std::optional(100 * *latest) : std::nullopt});
  }
}

void say_failed_requests(const Breach& breach, Finding& out) {
  const auto& member = breach.view();
  const auto method = member.recent.failing_method;
  const auto now = value_in(model::Period::kNow, member, Metric::kErrorRatio);
  const auto stated = stated_value(breach, now ? std::optional(100 * *now) : std::nullopt);
  out.summary =
      fmt::format("{} of the requests to {} {}{}{}.", human_percent(stated.value),
                  full_name(breach), stated.period.empty() ? "are failing" : "have failed",
                  stated.period, method.empty() ? "" : fmt::format(", mostly {} requests", method));
  out.detail = fmt::format(
      "It receives {}, averaged over five minutes. A request has failed if it has a server-side "
      "error, or if its client gives up and cancels it. Watches and keep-alives do not count.",
      human_rate(member.values.get(Metric::kRequestRate).value_or(0)));
  if (method == "Lock" || method == "Campaign")
    out.detail +=
        fmt::format(" {} requests wait for the holder of the lock, which may be stuck.", method);
}

}  // namespace

std::vector<Rule> failed_request_rules() {
  const Relations relations{.muted_by = Muted::kWithoutQuorum, .caused_by_repairs = true};
  return {
      {.name = "etcdHighNumberOfFailedProposals",
       .help = "Raft proposals are failing.",
       .tuning = beyond({kOff, 5.0, kOff}, 15min),
       .measure = &rate_of<Metric::kProposalsFailedRate, &model::RecentRates::failed_proposals>,
       .say = &say_failed_proposals,
       .unit = Unit::kPerSecond,
       .values = {.look_back = 5min, .pause = 0s},
       .problem = ProblemKind::kFailingRequests,
       .meaning = {.headline = "Writes are failing.",
                   .level = model::Impact::kSomeFail,
                   .impact = "Some writes have failed since {since}.",
                   .past = {"Writes failed.", "Some writes failed for {lasted}."}},
       .ended = {Condition::kMemberHasLoad,
                 "Writes through {subject} of {cluster} are succeeding again. The error rate was "
                 "high for "
                 "{duration}."},
       .next = {Procedure::kFindWhySlow},
       .chart = Chart{Metric::kProposalsFailedRate},
       .relations = relations},
      {.name = "etcdHighNumberOfFailedGRPCRequests",
       .help = "Requests are failing with server-side errors, or are canceled by their clients.",
       .tuning = beyond({kOff, 1.0, 5.0}, {0s, 10min, 5min}),
       .measure = &failed_share,
       .say = &say_failed_requests,
       .unit = Unit::kPercent,
       .values = {.look_back = 5min, .pause = 0s},
       .problem = ProblemKind::kFailingRequests,
       .meaning = {.headline = "Requests are failing.",
                   .level = model::Impact::kSomeFail,
                   .impact = "Some requests have failed since {since}.",
                   .past = {"Requests failed.", "Some requests failed for {lasted}."}},
       .ended =
           {Condition::kMemberHasLoad,
            "Requests to {subject} of {cluster} are succeeding again. The error rate was high for "
            "{duration}."},
       .next = {Procedure::kFindFailingRequests},
       .chart = Chart{Metric::kErrorRatio, 0.01},
       .relations = relations},
  };
}

}  // namespace etcdmon::alert
