// insight/report/testing/sample_facts.hpp: a month of two clusters, with everything that a report
// has.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "insight/report/report.hpp"
#include "model/alert.hpp"

namespace etcdmon::insight::test {

using namespace std::chrono_literals;

inline constexpr WallTime kEnd{1'766'275'200s};  // 2025-12-21T00:00:00Z

// A user may have named a cluster or member like this.
inline constexpr const char* kHostile = "<img src=x onerror=alert(1)>|[a](http://b)";

/// As the store does: oldest first.
inline void visit_all(const std::vector<model::AlertEvent>& events, ReportedAlerts& alerts) {
  std::vector<store::AlertChange> changes;
  for (const auto& event : events)
    changes.push_back({.at = event.at,
                       .what = event.what,
                       .cluster = event.alert.cluster,
                       .alert_id = event.alert.id,
                       .rule = event.alert.rule,
                       .severity = event.alert.severity,
                       .pending_since = event.alert.pending_since,
                       .firing_since = event.alert.firing_since});
  std::ranges::stable_sort(changes, {}, &store::AlertChange::at);
  for (const auto& change : changes) alerts.visit(change);
}

class SampleFacts {
 public:
  SampleFacts() {
    facts_.from = kEnd - 30 * 24h;
    facts_.to = facts_.now = kEnd;
    facts_.monitor = "etcd-monitor 0.2.0 on mon1";
    measure();
    facts_.clusters = {{.name = "prod",
                        .level = &level_,
                        .view = view(),
                        .waits = {{"SlowWatchers", 120s}, {"QuorumAtRisk", 300s}}},
                       {.name = "test", .level = &new_level_}};
    for (int i = 0; i < 10; ++i) {
      add_alert("SlowWatchers", "m1", kEnd - 200h + i * 5h, i == 3 ? 40min : 90s);
      add_alert("ApplyLag", "m2", kEnd - 100h + i * 10min, 7min);
    }
    add_incident("QuorumLost", "The cluster prod is down: only 1 of its 3 members works.",
                 kEnd - 73h, 14min, model::Severity::kCritical);
    add_incident("MemberUnreachable", kHostile, kEnd - 2h, {}, model::Severity::kWarning);
    facts_.incidents.front().notes = {
        {.at = kEnd - 73h + 4min, .by = "ann", .text = {}, .acknowledges = true}};
  }

  ReportFacts& facts() { return facts_; }

  Report report() {
    facts_.alerts = ReportedAlerts(facts_);
    visit_all(events_, facts_.alerts);
    return make_report(facts_);
  }

 private:
  // Half an hour is enough for all shares.
  void measure() {
    Now now{SteadyTime(1h), kEnd - 20 * 24h};
    for (int i = 0; i < 2'000; ++i) {
      model::ClusterView view;
      view.assessment.at = now;
      view.assessment.quorum.has_quorum = i != 1'000;
      view.assessment.leader.leader = MemberId{1};
      view.observation.members.resize(1);
      auto& member = view.observation.members.front();
      member.entry.id = MemberId{1};
      member.linearizable_read = {
          .sent = now.steady, .finished = now.steady + (i % 50 == 0 ? 400ms : 4ms), .error = {}};
      level_.add(view, 150ms);
      now.steady += 1s;
      now.wall += 1s;
    }
  }

  static model::ClusterViewPtr view() {
    auto view = std::make_shared<model::ClusterView>();
    view->cluster = "prod";
    view->assessment.healthy = true;
    for (const std::uint64_t i : {1U, 2U, 3U}) {
      auto& member = view->observation.members.emplace_back();
      member.entry.id = MemberId{i};
      member.entry.name = "m" + std::to_string(i);
      member.status.emplace();
      member.status->version = i == 3 ? "3.5.37" : "3.5.16";
      member.certificates = {{.where = "client url",
                              .subject = "CN=" + member.entry.name,
                              .issuer = "CN=ca",
                              .not_before = kEnd - 300 * 24h,
                              .not_after = kEnd + (i == 2 ? 12 : 200) * 24h}};
      auto& values = view->members.emplace_back().values;
      values.set(model::Metric::kDbSize, 1.2e9 + static_cast<double>(i) * 1e8);
      values.set(model::Metric::kDbQuota, 2e9);
      values.set(model::Metric::kOpenFds, 210);
      values.set(model::Metric::kMaxFds, 65'536);
    }
    view->forecasts.db_full = model::LimitForecast{.earliest = kEnd + 12 * 24h,
                                                   .expected = kEnd + 15 * 24h,
                                                   .latest = kEnd + 20 * 24h,
                                                   .member = "m3",
                                                   .based_on = 14 * 24h};
    view->backup = {.last = kEnd - 50h, .source = "reported", .trouble = {}, .none_since = {}};
    return view;
  }

  void add_alert(const std::string& rule, const std::string& subject, WallTime at,
                 std::optional<Duration> lasted,
                 model::Severity severity = model::Severity::kWarning) {
    model::AlertEvent event{.what = model::AlertEvent::What::kFiring, .alert = {}, .at = at};
    event.alert.id = rule + "-" + subject;
    event.alert.cluster = "prod";
    event.alert.rule = rule;
    event.alert.subject = subject;
    event.alert.severity = severity;
    event.alert.state = model::AlertState::kFiring;
    event.alert.pending_since = at - 30s;
    event.alert.firing_since = at;
    events_.push_back(event);
    if (!lasted) return;
    event.what = model::AlertEvent::What::kResolved;
    event.at = at + *lasted;
    event.alert.resolved_at = event.at;
    events_.push_back(std::move(event));
  }

  void add_incident(const std::string& rule, std::string title, WallTime at,
                    std::optional<Duration> lasted, model::Severity severity) {
    add_alert(rule, "", at, lasted, severity);
    const auto alert = rule + "-";
    facts_.incidents.push_back({.id = alert + "1",
                                .key = alert,
                                .cluster = "prod",
                                .cause = alert,
                                .title = std::move(title),
                                .severity = severity,
                                .began_at = at - 30s,
                                .started_at = at,
                                .ended_at = lasted ? std::optional(at + *lasted) : std::nullopt,
                                .alerts = {alert}});
  }

  ServiceLevel level_;
  ServiceLevel new_level_;
  ReportFacts facts_;
  std::vector<model::AlertEvent> events_;
};

}  // namespace etcdmon::insight::test
