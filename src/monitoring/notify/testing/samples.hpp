// notify/testing/samples.hpp: notifications for tests of channels.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/notification.hpp"

namespace etcdmon::notify::test {

inline constexpr std::string_view kExternalUrl = "https://mon.example.com";
inline constexpr WallTime kNoon{std::chrono::sys_days(std::chrono::year(2026) / 11 / 25) +
                                std::chrono::hours(12)};

inline model::NotifiedAlert alert(std::string rule, std::string subject = "infra1") {
  model::NotifiedAlert alert;
  alert.id = "00c0ffee00c0ffee";
  alert.cluster = "prod-a";
  alert.rule = rule;
  alert.subject = std::move(subject);
  alert.severity = model::Severity::kCritical;
  alert.summary = "reads take 250 ms";
  alert.detail = "median of the linearizable read over one minute";
  alert.value = 250;
  alert.threshold = 100;
  alert.labels = {{"alertname", rule}, {"cluster", "prod-a"}, {"severity", "critical"}};
  alert.runbook = "docs/runbooks/" + rule + ".md";
  alert.starts_at = kNoon - std::chrono::minutes(5);
  return alert;
}

inline model::Notification firing(std::string rule = "HighLatency") {
  model::Notification notification;
  notification.channel = "test";
  notification.group_key = "{}:{cluster=\"prod-a\"}";
  notification.group_labels = {{"cluster", "prod-a"}};
  notification.dedup_key = "00c0ffee00c0ffee";
  notification.alerts.push_back(alert(std::move(rule)));
  notification.created_at = kNoon;
  return notification;
}

inline model::Notification resolved(std::string rule = "HighLatency") {
  auto notification = firing(std::move(rule));
  notification.status = model::NotificationStatus::kResolved;
  notification.kind = model::NotificationKind::kResolved;
  notification.alerts.front().resolved = true;
  notification.alerts.front().ends_at = kNoon;
  return notification;
}

/// One dead member: an incident of three alerts, with a next step.
inline model::Notification member_down() {
  auto notification = firing("MemberUnreachable");
  const auto add = [&](std::string rule, std::string subject, model::Severity severity,
                       std::string summary) -> model::NotifiedAlert& {
    auto& added = notification.alerts.emplace_back(alert(std::move(rule), std::move(subject)));
    added.id = "id-" + added.rule;
    added.incident = "id-MemberUnreachable";
    added.cluster = "shop";
    added.severity = severity;
    added.summary = std::move(summary);
    added.detail.clear();
    return added;
  };
  notification.alerts.clear();
  auto& cause = add("MemberUnreachable", "s3", model::Severity::kWarning,
                    "s3 of shop is down. The cluster still works, but stops if one more member "
                    "fails.");
  cause.detail = "10.20.3.14:2379 refuses connections.";
  cause.next = {.text = "Start s3, and do not restart anything else.",
                .host = "10.20.3.14",
                .command = "sudo systemctl start etcd",
                .touches = "s3 only"};
  add("QuorumAtRisk", "", model::Severity::kCritical, "shop can lose no further member.");
  notification.alerts.back().is_implied = true;
  add("HighLatency", "s1", model::Severity::kWarning, "The writes of shop take 0.4 s.");
  return notification;
}

/// 200 alerts with long texts and special characters.
inline model::Notification huge() {
  auto notification = firing();
  notification.alerts.clear();
  for (int i = 0; i < 200; ++i) {
    auto& added = notification.alerts.emplace_back(alert("Rule" + std::to_string(i)));
    added.id = "id" + std::to_string(i);
    added.incident = added.id;
    added.next.text = std::string(2'000, 'n');
    added.next.command = std::string(1'000, '&');
    added.summary = std::string(2'000, 'x') + "<&>\"' ä € \U0001F525";
    added.detail = std::string(5'000, 'y');
  }
  return notification;
}

/// For tests of limits: a firing and a resolved alert, a very long notification, and a name that is
/// not valid UTF-8.
inline std::vector<model::Notification> all_kinds() {
  auto invalid_utf8 = firing();
  invalid_utf8.alerts.front().subject = "infra\xff\x1b";
  return {firing(), resolved(), member_down(), huge(), invalid_utf8};
}

}  // namespace etcdmon::notify::test
