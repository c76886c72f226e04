#include "app/single_run.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "collect/judge/durations.hpp"
#include "collect/membership.hpp"
#include "etcd/errors.hpp"
#include "model/slow_answer.hpp"

namespace etcdmon::app {

namespace {

// What every single run lacks for this rule.
std::optional<Gap> constant_gap_of(const alert::ActiveRule& active) {
  if (alert::look_back_of(active).count() > 0) return Gap::kTrends;
  if (active.user) return std::nullopt;
  const auto& rule = *active.rule;
  if (rule.gap) return rule.gap;
  const bool is_reported_by_daemon = !rule.check && rule.find == nullptr && !rule.measures();
  return is_reported_by_daemon ? std::optional(Gap::kHistory) : std::nullopt;
}

// Whether a healthy cluster may meet the condition for a moment. The judge confirms its verdicts
// itself, except that it reports a single delay of this process.
bool needs_confirmation(const alert::ActiveRule& active) {
  const auto& rule = *active.rule;
  if (rule.check) return rule.problem == alert::ProblemKind::kMonitorSlow;
  return active.user != nullptr || rule.values.not_while_busy ||
         (alert::kinds::kConsequences.has(rule.problem) &&
          rule.problem != alert::ProblemKind::kFewerMembers);
}

alert::Waits waits_in_single_run(const alert::ActiveRule& active) {
  auto waits = active.tuning.wait;
  // A value that should cover minutes covers only seconds.
  if (alert::look_back_of(active).count() > 0) return waits;
  const auto shortest = std::ranges::min(waits);
  const auto most = needs_confirmation(active) ? SingleRun::kConfirmation : std::chrono::seconds(0);
  for (auto& wait : waits) {
    // The age of a finding is unknown, so it does not get the severity of an old one.
    const bool is_escalation = !active.rule->measures() && wait > shortest;
    if (!is_escalation) wait = std::min(wait, most);
  }
  return waits;
}

// Whether a warning or a critical alert of this rule has not lasted for its wait yet.
bool has_waiting_alert(const model::ClusterView& view, std::string_view rule,
                       const alert::Waits& waits) {
  return std::ranges::any_of(*view.alerts, [&](const model::AlertPtr& alert) {
    return alert->rule == rule && alert->state == model::AlertState::kPending &&
           alert->severity > model::Severity::kInfo &&
           view.observation.at.wall - alert->pending_since <
               waits.at(static_cast<std::size_t>(alert->severity));
  });
}

std::optional<Gap> gap_of(const alert::RuleStatus& status, const model::ClusterView& view) {
  const auto& active = *status.rule;
  const auto& rule = *active.rule;
  if (!active.tuning.enabled || status.firing > 0) return std::nullopt;
  if (const auto gap = constant_gap_of(active)) return gap;
  const bool has_values =
      active.user ? status.has_data && status.fault.empty() : !rule.measures() || status.value;
  if (!has_values) return Gap::kValues;
  // A verdict is shown before its alert fires.
  if (!rule.check && has_waiting_alert(view, rule.name, active.tuning.wait)) return Gap::kTime;
  return std::nullopt;
}

// Every endpoint refuses connections or is not etcd, so waiting would not help.
bool has_no_member(const model::ClusterView& view) {
  const auto& endpoints = view.observation.endpoints;
  return view.observation.membership.members.empty() && !endpoints.empty() &&
         std::ranges::all_of(endpoints, [](const auto& endpoint) {
           const auto& error = endpoint.last_error;
           return endpoint.answered.empty() && error && error->cause != Cause::kTimeout &&
                  error->cause != Cause::kUnreachable;
         });
}

// Another cluster has answered, but it is not confirmed yet, or not known what each one holds.
bool awaits_other_cluster(const model::ClusterView& view) {
  const bool is_reported = view.assessment.has_verdict(model::Check::kClusterIdMismatch) ||
                           view.assessment.has_verdict(model::Check::kSplitBrain);
  return collect::has_other_cluster(view.observation) &&
         (!is_reported || view.observation.clusters.empty());
}

// For findings that do not affect health. The quota is on the first page of metrics, and the cause
// of slowness needs a second one.
Duration time_for_details(const model::ClusterView& view) {
  const bool is_slow = std::ranges::any_of(view.observation.members, [](const auto& member) {
    const auto& read = member.linearizable_read;
    return read && read->ok() && read->rtt() > alert::Thresholds{}.max_latency;
  });
  bool lacks_page =
      is_slow && std::ranges::count(view.members, 1U, &model::MemberView::scrapes) > 0;
  for (std::size_t i = 0; i < view.assessment.members.size(); ++i) {
    const auto& member = view.assessment.members[i];
    if (member.state.has_status() && !member.id.none() && !view.observation.members[i].scrape)
      lacks_page = true;
  }
  return std::chrono::milliseconds(lacks_page ? 3'000 : 300);
}

// The longest that the judge waits for evidence about a member, and time for its next judgements.
constexpr Duration kDoubtLasts =
    std::max<Duration>(collect::kBusyTooLong, collect::kShutdownTakes) + std::chrono::seconds(3);

// The start of the newest finding about a member whose state is not decided yet.
std::optional<SteadyTime> newest_doubt(const model::Assessment& judged) {
  std::optional<SteadyTime> newest;
  for (const auto& member : judged.members) {
    if (member.state.settled || member.id.none()) continue;
    for (const auto& verdict : judged.verdicts) {
      if (verdict.member == member.id)
        newest = std::max(verdict.since, newest.value_or(verdict.since));
    }
  }
  return newest;
}

// How long a run continues after a first sign: two more pulses.
constexpr std::chrono::milliseconds kSignCounts{2'500};

// When there last was a sign of something that only a longer observation proves: that a member is
// slow or rejects new connections although the cluster seems healthy, or which links are cut.
SteadyTime last_unconfirmed_sign(const model::ClusterView& view, SteadyTime now) {
  const auto& judged = view.assessment;
  if (model::is_cut(judged.partition) && judged.partition.cut_links.empty()) return now;
  auto last = SteadyTime::min();
  for (std::size_t i = 0; judged.healthy != false && i < judged.members.size(); ++i) {
    if (judged.members[i].state != model::State::kServing) continue;
    const auto& facts = view.observation.members[i];
    if (facts.new_connection && !facts.new_connection->ok()) return now;
    for (const auto* request : {&facts.pulse, &facts.linearizable_read}) {
      if (*request && (*request)->rtt() - judged.members[i].distance >= model::kSlowAnswer)
        last = std::max(last, (*request)->finished);
    }
  }
  return last;
}

}  // namespace

SingleRun::SingleRun(std::vector<alert::ActiveRule> rules, SteadyTime started)
    : rules_(std::move(rules)), started_(started), doubts_end_(started), signs_end_(started) {}

collect::MonitoringOptions SingleRun::monitoring_for(collect::MonitoringOptions configured) {
  constexpr std::chrono::milliseconds kInterval = kConfirmation - std::chrono::seconds(1);
  configured.latency_probe = false;
  configured.health_check_interval = std::min(configured.health_check_interval, kInterval);
  configured.metrics_interval = std::min(configured.metrics_interval, kInterval);
  return configured;
}

bool SingleRun::is_complete(const model::ClusterView& view, SteadyTime now) {
  if (const auto since = newest_doubt(view.assessment))
    doubts_end_ = std::max(doubts_end_, *since + kDoubtLasts);
  signs_end_ = std::max<SteadyTime>(signs_end_, last_unconfirmed_sign(view, now) + kSignCounts);
  constexpr std::chrono::seconds kRetryEndpoints{3};
  if (now - started_ >= kRetryEndpoints && has_no_member(view)) return true;
  if (view.observation.awaits_peer_ports) return false;
  if (!view.assessment.service.settled || awaits_other_cluster(view)) return false;
  if (!first_settled_) first_settled_ = now;
  return now - *first_settled_ >= time_for_details(view) && now >= signs_end_ &&
         !awaits_confirmation(view) && members_without_latency(rules_, view).empty();
}

SteadyTime SingleRun::default_deadline(Duration usual) const {
  return std::clamp(doubts_end_, started_ + usual, started_ + 2 * usual);
}

// The news that a cluster is unhealthy does not wait for its symptoms.
bool SingleRun::awaits_confirmation(const model::ClusterView& view) const {
  return view.assessment.healthy == true &&
         std::ranges::any_of(rules_, [&view](const alert::ActiveRule& active) {
           return !constant_gap_of(active) && needs_confirmation(active) &&
                  has_waiting_alert(view, active.rule->name, waits_in_single_run(active));
         });
}

std::vector<alert::ActiveRule> SingleRun::final_rules(const model::ClusterView& view) const {
  auto rules = rules_;
  // Members that have not answered yet would count as missing.
  if (!view.assessment.healthy) return rules;
  for (auto& active : rules) active.tuning.wait = waits_in_single_run(active);
  return rules;
}

std::string_view name_of(Gap gap) {
  constexpr std::array kNames{"data", "history", "links", "trends", "backups", "values", "time"};
  return kNames.at(static_cast<std::size_t>(gap));
}

std::vector<UncheckedRule> unchecked_rules(std::span<const alert::RuleStatus> rules,
                                           const model::ClusterView& view) {
  std::vector<UncheckedRule> unchecked;
  for (const auto& status : rules) {
    const auto gap = gap_of(status, view);
    if (!gap) continue;
    UncheckedRule rule{std::string(status.rule->rule->name), *gap};
    // Several rules of users may have the same name.
    if (std::ranges::count(unchecked, rule) == 0) unchecked.push_back(std::move(rule));
  }
  return unchecked;
}

std::vector<std::string> members_without_latency(std::span<const alert::ActiveRule> rules,
                                                 const model::ClusterView& view) {
  std::vector<std::string> names;
  const bool is_needed = std::ranges::any_of(rules, [](const alert::ActiveRule& active) {
    return !active.user && active.rule->name == "HighLatency" && active.tuning.enabled;
  });
  if (!is_needed || view.assessment.healthy != true) return names;
  for (std::size_t i = 0; i < view.members.size(); ++i) {
    const auto& member = view.assessment.members[i];
    const auto& read = view.observation.members[i].linearizable_read;
    // Health is unknown until each voter that can be read from has been asked.
    if (!member.voter || !member.state.has_status() || !read) continue;
    const bool is_refused = read->error && (etcd::is_not_authorised(*read->error) ||
                                            etcd::is_unknown_user(*read->error));
    if (!is_refused && !view.members[i].read_probe_median_1m_ms) names.push_back(member.name);
  }
  return names;
}

std::vector<model::AlertPtr> current_alerts(const model::ClusterView& view) {
  std::vector<model::AlertPtr> current;
  std::ranges::copy_if(*view.alerts, std::back_inserter(current), [](const model::AlertPtr& alert) {
    return alert->state == model::AlertState::kFiring && alert->severity > model::Severity::kInfo &&
           alert->evidence == model::Evidence::kFound;
  });
  return current;
}

}  // namespace etcdmon::app
