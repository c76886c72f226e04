// alert_perf: what the alert engines of a thousand members cost: 200 clusters of five, 200 rules
// each, ten thousand alerts that fire and whose values change. Prints CPU milliseconds of all steps
// of one metrics interval, and microseconds of the longest step.
#include <algorithm>
#include <array>
#include <cstdio>
#include <ctime>
#include <memory>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "alert/engine/engine.hpp"
#include "alert/engine/live_source.hpp"
#include "alert/rules/rule_settings.hpp"
#include "alert/testing/concluded.hpp"
#include "model/testing/states.hpp"

namespace {

using namespace etcdmon;
using namespace std::chrono_literals;
using model::Metric;

constexpr int kClusters = 200;
constexpr int kMembers = 5;
constexpr std::size_t kRules = 200;
constexpr int kFiringRules = 10;  ///< each for every member: 50 alerts a cluster
constexpr int kGauges = 40;
constexpr int kIntervals = 7;

double cpu_microseconds() {
  timespec now{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) * 1e6 + static_cast<double>(now.tv_nsec) / 1e3;
}

// What people write: three of four hold a value against a limit, the others a rate.
std::vector<alert::UserRuleText> users_rules(std::size_t count) {
  std::vector<alert::UserRuleText> rules;
  for (std::size_t i = 0; i < count; ++i) {
    alert::UserRuleText rule;
    rule.alert = fmt::format("Own{}", i);
    const auto metric = i % kGauges;
    const bool fires = i < kFiringRules;
    rule.expr = i % 4 == 3 ? fmt::format("rate(gauge{}[5m]) > {}", metric, fires ? -1 : 1e9)
                           : fmt::format("gauge{} > {}", metric, fires ? -1 : 1e9);
    rule.labels = {{"severity", "warning"}};
    rule.annotations = {{"summary", "{{ $labels.member }} is at {{ $value }}"}};
    rules.push_back(std::move(rule));
  }
  return rules;
}

// One cluster as ClusterMonitor passes it to its engine.
class Cluster {
 public:
  Cluster(int number, const std::vector<alert::ActiveRule>& rules)
      : name_(fmt::format("c{}", number)), engine_(name_, rules) {
    for (int i = 0; i < kMembers; ++i) {
      model::MemberFacts facts;
      facts.entry.id = MemberId{static_cast<std::uint64_t>(i) + 1};
      facts.entry.name = fmt::format("infra{}", i + 1);
      facts.status.emplace().version = "3.8.0";
      seen_.members.push_back(facts);
      judged_.members.push_back({.id = facts.entry.id,
                                 .name = facts.entry.name,
                                 .reach = model::Reach::kReachable,
                                 .state = model::usual_state(model::Reach::kReachable)});
      auto& view = views_.emplace_back();
      for (const auto& doc : model::metric_definitions()) view.values.set(doc.metric, 0);
      view.values.set(Metric::kHasLeader, 1);
      view.values.set(Metric::kDbQuota, 2e9);
      view.values.set(Metric::kMaxFds, 1e6);
      auto& series = series_.emplace_back(
          std::make_shared<series::LabelledSeries>(series::MemberSeries::Options{}));
      series->set_own_labels({{"cluster", name_},
                              {"instance", facts.entry.name + ":2379"},
                              {"job", "etcd"},
                              {"member", facts.entry.name},
                              {"member_id", to_hex(facts.entry.id)}});
      for (int metric = 0; metric < kGauges; ++metric)
        static_cast<void>(series->add_column(fmt::format("gauge{}", metric), {}));
    }
    judged_.quorum = {.voters = kMembers,
                      .quorum_size = 3,
                      .available = kMembers,
                      .failures_tolerated = 2,
                      .has_quorum = true};
  }

  void pages(Now now) {
    std::array<double, kGauges> row{};
    for (const auto& member : series_) {
      for (auto& value : row) value = static_cast<double>(++ticks_);
      member->append(now.steady, row);
    }
  }
  /// CPU microseconds.
  double step(Now now) {
    seen_.at = now;
    const auto began = cpu_microseconds();
    source_.set_members({series_.begin(), series_.end()}, now);
    static_cast<void>(engine_.step(now, {seen_, judged_, views_, thresholds_, {}, &source_}));
    shown_ = engine_.active();
    return cpu_microseconds() - began;
  }
  std::size_t firing() const {
    return static_cast<std::size_t>(std::ranges::count_if(
        *shown_, [](const auto& alert) { return alert->state == model::AlertState::kFiring; }));
  }

 private:
  std::string name_;
  alert::WordedEngine engine_;
  alert::LiveSource source_;
  alert::Thresholds thresholds_;
  model::Observation seen_;
  model::Assessment judged_;
  std::vector<model::MemberView> views_;
  std::vector<std::shared_ptr<series::LabelledSeries>> series_;
  model::AlertList shown_;
  std::uint64_t ticks_ = 0;
};

}  // namespace

int main() {
  const auto own = users_rules(kRules - alert::default_rules().size());
  const auto rules = alert::tuned_rules({}, {}, {}, own);
  std::vector<Cluster> clusters;
  clusters.reserve(kClusters);
  for (int i = 0; i < kClusters; ++i) clusters.emplace_back(i, rules);

  // Ten seconds of a cluster: a pulse a second, and once the pages of all its members.
  Now now{SteadyTime(1'000h), WallTime(500'000h)};
  std::vector<double> sums;
  double longest = 0;
  constexpr int kFilled = 30;  // until the windows of five minutes are full
  for (int interval = 0; interval < kFilled + kIntervals; ++interval) {
    double sum = 0;
    for (int second = 0; second < 10; ++second, now.steady += 1s, now.wall += 1s) {
      for (auto& cluster : clusters) {
        const auto step = [&](Now at) {
          const auto took = cluster.step(at);
          sum += took;
          if (interval >= kFilled) longest = std::max(longest, took);
        };
        step(now);
        if (second != 0) continue;
        const Now then{now.steady + 500ms, now.wall + 500ms};
        cluster.pages(then);
        step(then);
      }
    }
    if (interval >= kFilled) sums.push_back(sum / 1e3);
  }
  std::ranges::sort(sums);
  std::size_t firing = 0;
  for (const auto& cluster : clusters) firing += cluster.firing();
  std::printf(
      "%zu rules, %d members, %zu alerts firing: %.1f ms an interval, longest step %.0f us\n",
      rules.size(), kClusters * kMembers, firing, sums[sums.size() / 2], longest);
}
