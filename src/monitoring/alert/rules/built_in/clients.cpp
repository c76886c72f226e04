// Rules on clients that have gone, or whose requests are rejected.
#include "alert/rules/built_in/declare.hpp"
#include "alert/rules/reported.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;

namespace {

// An expiry is a moment, so its alert lasts for a fixed time.
const Finding* recent_expiry(const RuleInput& input) {
  const auto reported = input.reported_for(kLeasesExpired);
  if (reported.empty()) return nullptr;
  const auto& expiry = reported.front();
  return expiry.since && input.seen.at.steady - *expiry.since > 3min ? nullptr : &expiry;
}

void expired_share(const RuleInput& input, RuleMemory& /*memory*/, std::vector<Reading>& readings) {
  const auto* const expiry = recent_expiry(input);
  readings.push_back({.value = expiry == nullptr ? 0 : expiry->value.value_or(0)});
}

void say_expired_share(const Breach& breach, Finding& out) {
  const auto* const expiry = recent_expiry(breach.input);
  if (expiry == nullptr) return;
  out.summary = expiry->summary;
  out.detail = expiry->detail;
}

void missing_clients(const RuleInput& input, std::vector<Finding>& findings) {
  for (const auto& finding : input.reported_for(kClientsMissing))
    if (finding.value != 0) findings.push_back(finding);
}

std::string last_word_on_clients(const RuleInput& input) {
  const auto reported = input.reported_for(kClientsMissing);
  return reported.empty() || reported.front().value != 0 ? "" : reported.front().summary;
}

// A small rise is only a notice in the status, and an event.
void many_rejections(const RuleInput& input, std::vector<Finding>& findings) {
  for (const auto& verdict : input.assessment.verdicts) {
    if (verdict.check == model::Check::kRequestsRejected &&
        verdict.severity > model::Severity::kInfo)
      findings.push_back(
          {.summary = verdict.summary, .detail = verdict.detail, .since = verdict.since});
  }
}

}  // namespace

std::vector<Rule> client_rules() {
  return {
      {.check = model::Check::kWatchesLost,
       .help = "All watches have ended: in Kubernetes, this means that no API server is working.",
       .tuning = after(60s, 30s),
       .scope = Scope::kCluster,
       .meaning = {.headline = "No client is watching the cluster.",
                   .level = model::Impact::kSomeFail,
                   .impact = "Kubernetes has had no API server since {since}, if this is its "
                             "etcd.",
                   .past = {"No client was watching the cluster.",
                            "Kubernetes had no API server for {lasted}, if this is its etcd."}},
       .ended = {Condition::kClusterWorks,
                 "Clients are watching {cluster} again. There were no watches for {duration}."},
       .next = {Procedure::kFindStoppedClients},
       .chart = only(model::Metric::kWatchers),
       .relations = {.cause = CauseKind::kLoad},
       .gap = Gap::kHistory},
      {.name = kClientsMissing,
       .help = "Regular clients have not come back after an outage or a restore.",
       .tuning = after(0s, 0s),
       .find = &missing_clients,
       .scope = Scope::kCluster,
       .meaning =
           {.headline = "Clients have not come back.",
            .level = model::Impact::kSomeFail,
            .impact = "The cluster has worked since {since}, but some applications may not.",
            .past = {"Clients were missing.",
                     "The cluster worked, but some applications did not use it for {lasted}."}},
       .ended = {.needs = Condition::kClusterWorks,
                 .text = "The missing clients of {cluster} are no longer reported. This does not "
                         "mean that they are back.",
                 .reported_text = &last_word_on_clients},
       .next = without_command("Restart the applications that use etcd and have not come back. "
                               "After a restore, those that log in to etcd hang until then."),
       .chart = only(model::Metric::kWatchers),
       .relations = {.cause = kNoCause},
       .gap = Gap::kHistory},
      {.name = "RequestsRejected",
       .help =
           "Far more requests than usual are rejected, for example because of a wrong password.",
       .tuning = after(30s, 60s),
       .find = &many_rejections,
       .scope = Scope::kCluster,
       .meaning = {.headline = "Requests are being rejected.",
                   .level = model::Impact::kSomeFail,
                   .impact = "The cluster works, but has rejected some requests since {since}.",
                   .past = {"Requests were rejected.",
                            "The cluster worked, but rejected some requests for {lasted}."}},
       .ended = {Condition::kClusterWorks,
                 "The share of rejected requests in {cluster} is no longer unusually high. It was "
                 "high for {duration}."},
       .next = {Procedure::kFindRejectedClient},
       .chart = only(model::Metric::kRejectedRatio),
       .relations = {.cause = kNoCause},  // its summary has the reason
       .gap = Gap::kHistory},
      {.name = kLeasesExpired,
       .help = "A large share of the leases that clients were renewing has expired.",
       .tuning = beyond({kOff, 30.0, kOff}, 0s),
       .measure = &expired_share,
       .say = &say_expired_share,
       .unit = Unit::kPercent,
       .problem = ProblemKind::kExpiredLeases,
       .meaning = {.headline = "Many leases have expired.",
                   .impact = "Their clients have lost their locks and registrations.",
                   .past = {"Many leases expired.",
                            "Their clients lost their locks and registrations."}},
       .ended = {Condition::kNone,
                 "The expiry of leases in {cluster} is no longer reported. This does not mean that "
                 "their clients are back."},
       .next =
           with_command("Check that the applications that owned these leases are running and have "
                        "registered again. See what else happened at that time.",
                        {Verb::kExplain}),
       .chart = only(model::Metric::kLeases),
       .relations = {.cause = kNoCause},  // an event reports the same
       .gap = Gap::kHistory}};
}

}  // namespace etcdmon::alert
