// alert/testing/scene.hpp: a cluster with adjustable state, for the tests of this folder.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "alert/engine/end_evidence.hpp"
#include "alert/engine/engine.hpp"
#include "alert/testing/concluded.hpp"
#include "model/service.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::alert {

struct Scene {
  model::Observation seen;
  mutable model::Assessment assessment;  ///< input() derives its service
  std::vector<model::MemberView> members;
  Thresholds thresholds;
  std::optional<WallTime> last_backup;
  std::optional<BenchmarkTrend> benchmark;
  std::optional<WallTime> no_backup_since;
  FindingsByRule reported;
  model::Forecasts forecasts;
  Now now{SteadyTime(std::chrono::seconds(100'000)), WallTime(std::chrono::seconds(1'760'000'000))};

  Scene() {
    seen.at = now;
    seen.cluster = "prod";
  }
  /// A healthy cluster of voters infra1, infra2, …
  static Scene of(int voters) {
    Scene scene;
    for (int i = 1; i <= voters; ++i) scene.add_member();
    scene.assessment.quorum = {.voters = voters,
                               .quorum_size = voters / 2 + 1,
                               .available = voters,
                               .failures_tolerated = voters - (voters / 2 + 1),
                               .has_quorum = true};
    scene.assessment.service = model::service_of(scene.seen, scene.assessment);
    return scene;
  }

  void add_member() {
    const auto n = members.size() + 1;
    model::MemberFacts facts;
    facts.entry.id = MemberId{n};
    facts.entry.name = "infra" + std::to_string(n);
    facts.status.emplace();
    facts.status->version = "3.6.99";
    seen.members.push_back(facts);
    assessment.members.push_back({.id = facts.entry.id,
                                  .name = facts.entry.name,
                                  .reach = model::Reach::kReachable,
                                  .state = model::usual_state(model::Reach::kReachable)});
    members.emplace_back();
  }
  void stop(std::size_t member) {
    model::set_reach(assessment.members[member], model::Reach::kUnreachable);
  }
  Scene& set(model::Metric metric, double value, std::size_t member = 0) {
    members[member].values.set(metric, value);
    return *this;
  }

  RuleInput input() const {
    assessment.service = model::service_of(seen, assessment);
    return {.seen = seen,
            .assessment = assessment,
            .members = members,
            .thresholds = thresholds,
            .last_backup = last_backup,
            .benchmark = benchmark ? &*benchmark : nullptr,
            .no_backup_since = no_backup_since,
            .reported = &reported,
            .forecasts = &forecasts};
  }
  void advance(Duration d) {
    now.steady += d;
    now.wall += d;
    seen.at = now;
  }
  void verdict(model::Check check, model::Severity severity, std::string subject = "infra1",
               MemberId member = MemberId{1}) {
    assessment.verdicts.push_back({.check = check,
                                   .severity = severity,
                                   .member = member,
                                   .subject = std::move(subject),
                                   .summary = "the condition holds",
                                   .since = now.steady});
  }

  /// As ClusterMonitor publishes it after the last step of `engine`.
  model::ClusterView view(WordedEngine& engine) const {
    const auto last = input();
    model::ClusterView out{
        .cluster = seen.cluster, .observation = seen, .assessment = assessment, .members = members};
    out.assessment.at = now;
    out.assessment.healthy = std::ranges::none_of(
        assessment.verdicts, [](const auto& each) { return counts_against_health(each); });
    return concluded(std::move(out), engine, last);
  }

  /// The only firing alert of one rule, after the scene has been unchanged for `time`.
  std::optional<model::Alert> fires(std::string_view rule, Duration time) {
    std::vector<ActiveRule> rules;
    for (auto& active : default_rules(thresholds)) {
      if (active.rule->name == rule) rules.push_back(active);
    }
    WordedEngine engine("prod", rules);
    (void)engine.step(now, input());
    advance(time);
    (void)engine.step(now, input());
    for (const auto& alert : *engine.active()) {
      if (alert->state == model::AlertState::kFiring) return *alert;
    }
    return std::nullopt;
  }
};

/// What keeps the alert from resolving if its rule no longer finds it.
inline Obstacle obstacle_in(const Scene& scene, model::Alert alert) {
  alert.evidence = model::Evidence::kEnding;
  const auto input = scene.input();
  return end_evidence(alert, {input.seen, input.members, input.assessment}).obstacle;
}

}  // namespace etcdmon::alert
