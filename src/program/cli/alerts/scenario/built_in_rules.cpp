#include "cli/alerts/scenario/built_in_rules.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/reported.hpp"
#include "app/evaluator.hpp"
#include "cli/alerts/scenario/simulated_cluster.hpp"
#include "prefixes/clients/expired_keys.hpp"
#include "prefixes/clients/missing_clients.hpp"
#include "promql/series_notation.hpp"
#include "recovery/notices/recovery.hpp"

namespace etcdmon::cli::scenario {

namespace {

using alert::scenario::AlertCase;
using alert::scenario::Difference;
using alert::scenario::ExpectedAlert;
using promql::text_of;

promql::Labels labels_of(const model::Alert& alert) {
  auto labels = *alert.labels;
  for (const auto* given : {"alertname", "cluster", "instance", "member_id"}) labels.erase(given);
  return labels;
}

// The first expected annotation that differs.
std::string differing(const ExpectedAlert& expected, const model::Alert& alert) {
  for (const auto& [name, wanted] : expected.annotations) {
    const auto is = name == "summary"       ? alert.summary
                    : name == "description" ? alert.detail
                                            : std::string("not set");
    if (wanted != is)
      return fmt::format("annotation {}: expected \"{}\", got \"{}\"", name, wanted, is);
  }
  return {};
}

std::vector<std::string> compare(const AlertCase& wanted,
                                 const std::vector<model::AlertPtr>& alerts) {
  std::vector<std::string> lines;
  auto missing = wanted.expected;
  for (auto& expected : missing) expected.labels.erase("alertname");
  for (const auto& alert : alerts) {
    if (alert->state != model::AlertState::kFiring) continue;
    const auto labels = labels_of(*alert);
    const auto match = std::ranges::find(missing, labels, &ExpectedAlert::labels);
    if (match == missing.end()) {
      lines.push_back(fmt::format("not expected: {} {}", text_of({}, labels), alert->summary));
      continue;
    }
    if (auto line = differing(*match, *alert); !line.empty()) lines.push_back(std::move(line));
    missing.erase(match);
  }
  for (const auto& expected : missing) lines.push_back("missing: " + text_of({}, expected.labels));
  return lines;
}

// As in a cluster whose keys the monitor may not read.
std::vector<alert::Finding> find_deletion(const model::ClusterView& cluster,
                                          recovery::KeyCounts& counts, recovery::DeletionLog& log) {
  const auto limit = alert::find_rule(alert::kKeysDeleted)
                         ->tuning.limits[static_cast<std::size_t>(model::Severity::kWarning)];
  auto fall = counts.add(cluster.observation, cluster.members) ? counts.fall() : std::nullopt;
  if (fall && limit && fall->may_exceed(*limit)) {
    auto deletion = deletion_of(*fall, std::nullopt);
    fall->lasting = deletion.lasting_before();
    counts.accept(*fall, deletion.keys, *limit);
    if (deletion.percent > limit) log.add(std::move(deletion));
  }
  if (log.deletions.empty()) return {};
  auto& newest = log.deletions.back();
  newest.is_over |= alert_ends(newest, cluster.observation.at.wall);
  if (newest.is_over) return {};
  return {finding_of(newest, cluster.observation.cluster)};
}

}  // namespace

std::vector<AlertCase> take_built_in(alert::scenario::Test& test,
                                     const std::vector<alert::UserRulePtr>& others) {
  const auto is_other = [&](const AlertCase& one) {
    const bool own = std::ranges::any_of(
        others, [&](const auto& rule) { return rule->text().alert == one.alert; });
    return own || alert::find_rule(one.alert) == nullptr;
  };
  const auto taken = std::ranges::stable_partition(test.alerts, is_other);
  std::vector<AlertCase> cases(std::make_move_iterator(taken.begin()),
                               std::make_move_iterator(taken.end()));
  test.alerts.erase(taken.begin(), taken.end());
  return cases;
}

std::vector<Difference> run_built_in(const alert::scenario::Test& test,
                                     promql::Millis evaluation_interval,
                                     std::vector<AlertCase> cases) {
  std::vector<Difference> differences;
  if (cases.empty()) return differences;
  auto cluster = SimulatedCluster::make(test, evaluation_interval);
  if (!cluster) return {{test.name, 0, cases.front().alert, {cluster.error().message}}};
  // Each rule is tested alone, so that it does not yield to another one.
  std::map<std::string, app::Evaluator> evaluators;
  for (const auto& active : alert::default_rules()) {
    const std::string name(active.rule->name);
    if (std::ranges::find(cases, name, &AlertCase::alert) != cases.end())
      evaluators.emplace(name, app::Evaluator{.state = evaluation::State("test", {active})});
  }
  // A case uses the last evaluation at or before its time.
  std::ranges::stable_sort(cases, {}, &AlertCase::at);
  app::Evaluator without_rules{.state = evaluation::State("test", {})};
  recovery::KeyCounts counts;
  recovery::DeletionLog log;
  prefixes::LeaseExpiries leases;
  prefixes::MissingClients clients;
  alert::FindingsByRule reported;
  auto next = cases.begin();
  for (promql::Millis at = 0; next != cases.end(); at += evaluation_interval) {
    auto input = (*cluster)->look(at);
    const auto view = without_rules.step(input).view;
    reported[std::string(alert::kKeysDeleted)] = find_deletion(*view, counts, log);
    leases.add(view->observation, view->assessment);
    if (const auto expiry = leases.take_ended())
      reported[std::string(alert::kLeasesExpired)] = {
          describe_expiry(*expiry, {}, view->observation.cluster)};
    if (clients.add(*view, {}))
      reported[std::string(alert::kClientsMissing)] = {
          clients.finding().value_or(alert::Finding{})};
    auto reports = *input.reports;
    reports.findings = reported;
    input.reports = std::make_shared<const evaluation::Reports>(std::move(reports));
    for (auto& [name, evaluator] : evaluators) evaluator.step(input);
    for (; next != cases.end() && next->at < at + evaluation_interval; ++next) {
      if (auto lines = compare(*next, *evaluators.at(next->alert).state.published->alerts);
          !lines.empty())
        differences.push_back({test.name, next->at, next->alert, std::move(lines)});
    }
  }
  return differences;
}

}  // namespace etcdmon::cli::scenario
