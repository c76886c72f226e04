// alert/testing/cluster_state.hpp: a view of a cluster with adjustable verdicts and alerts.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "alert/testing/scene.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::alert {

/// A cluster that has been observed for an hour.
struct ClusterState {
  explicit ClusterState(int voters = 5) : scene(Scene::of(voters)) {
    view.observation = scene.seen;
    view.assessment = scene.assessment;
    view.members = scene.members;
    view.assessment.at = scene.now;
    view.assessment.healthy = true;
    view.assessment.leader.leader = MemberId{1};
    view.observation.last_health_check = scene.now.steady;
    view.observation.endpoints = {{.url = "http://infra1:2379", .tried = true}};
  }

  ClusterState& finds(model::Check check, model::Severity severity, std::string subject = {},
                      Duration ago = std::chrono::minutes(10)) {
    view.assessment.verdicts.push_back({.check = check,
                                        .severity = severity,
                                        .member = {},
                                        .subject = std::move(subject),
                                        .summary = "It is wrong.",
                                        .detail = {},
                                        .since = scene.now.steady - ago});
    if (counts_against_health(view.assessment.verdicts.back())) view.assessment.healthy = false;
    return derives_service();
  }
  ClusterState& derives_service() {
    view.assessment.service = model::service_of(view.observation, view.assessment);
    return *this;
  }
  ClusterState& fires(std::string rule, model::Severity severity, std::string subject = {},
                      Duration ago = std::chrono::minutes(10)) {
    alerts.push_back(std::make_shared<const model::Alert>(
        alert_of(std::move(rule), severity, std::move(subject), ago)));
    view.alerts = alerts;
    return *this;
  }
  ClusterState& has_size(double percent_of_quota) {
    view.members[0].values.set(model::Metric::kDbQuota, 1'000);
    view.members[0].values.set(model::Metric::kDbSize, 10 * percent_of_quota);
    return *this;
  }
  model::Alert alert_of(std::string rule, model::Severity severity, std::string subject = {},
                        Duration ago = std::chrono::minutes(10)) const {
    model::Alert alert;
    alert.id = fingerprint("prod", rule, subject);
    alert.rule = std::move(rule);
    alert.subject = std::move(subject);
    alert.severity = severity;
    alert.state = model::AlertState::kFiring;
    alert.summary = "The backup of prod is 40 h old.";
    alert.threshold = alert.rule == "QuotaSteps" ? 85 : 0.14;
    alert.pending_since = scene.now.wall - ago;
    alert.firing_since = scene.now.wall;
    return alert;
  }
  ClusterState& tolerates(int failures) {
    view.assessment.quorum.failures_tolerated = failures;
    return *this;
  }
  ClusterState& loses_quorum() {
    view.assessment.quorum.has_quorum = false;
    return tolerates(0).finds(model::Check::kQuorumLost, model::Severity::kCritical);
  }
  ClusterState& has_certificate(Duration left) {
    view.observation.members[1].certificates = {{.where = "client url",
                                                 .subject = {},
                                                 .issuer = {},
                                                 .not_before = {},
                                                 .not_after = scene.now.wall + left}};
    return *this;
  }

  Scene scene;
  model::ClusterView view;
  std::vector<model::AlertPtr> alerts;
};

}  // namespace etcdmon::alert
