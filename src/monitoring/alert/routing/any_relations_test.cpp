// Grouping may merge messages, but must not drop news. Here any rules fire in any order, and the
// routes divide their alerts among groups in several ways.
#include <map>
#include <random>
#include <set>

#include <gtest/gtest.h>

#include "alert/rules/explains.hpp"
#include "alert/rules/rule.hpp"
#include "alert/testing/router_scene.hpp"

namespace etcdmon::alert {
namespace {

RoutingOptions grouped_in_way(unsigned way) {
  auto options = to_slack();
  options.root.repeat_interval = 20min;
  if (way == 1) options.root.group_by = {"cluster"};
  if (way == 2)
    options.root.routes = {
        {.name = "root/page", .matchers = matching({"severity=critical"}), .channels = {"slack"}}};
  return options;
}

class AnyRelations {
 public:
  explicit AnyRelations(unsigned way) : scene_(grouped_in_way(way)) {}

  // Lets a random alert fire, become more or less severe, or end.
  void change(std::mt19937& events) {
    const auto& rule = catalogue()[events() % catalogue().size()];
    const std::string subject(1, static_cast<char>('a' + events() % 2));
    const auto severity =
        events() % 3 == 0 ? model::Severity::kCritical : model::Severity::kWarning;
    if (!firing().empty() && events() % 3 == 0)
      resolve(events() % firing().size());
    else
      scene_.fire(std::string(rule.name), subject, severity);
  }
  void resolve(std::size_t index) {
    const auto alert = std::next(firing().begin(), static_cast<long>(index))->second.alert;
    scene_.resolve(alert.rule, alert.subject);
  }
  // For longer than any notification may wait.
  void settle() {
    for (const auto pause : {1s, 1s, 30s, 1s, 1s, 300s, 1s, 30s, 1s, 120s, 1s, 30s, 1s, 30s}) {
      scene_.advance(pause);
      (void)scene_.step();
      for (const auto& message : scene_.last.notifications) read(message);
    }
  }

  // Whether the reader believes in this problem, or in one from which it may follow.
  bool expects(const model::Alert& alert) const {
    const auto own = ref_of(alert.rule, alert.subject);
    return std::ranges::any_of(believed_, [&own](const auto& item) {
      const auto told = ref_of(item.second.rule, item.second.subject);
      const bool names_it =
          kinds::kLostMember.has(own.kind) &&
          (kinds::kNoQuorum | kinds::kMonitorIsolated | kinds::kFewerMembers).has(told.kind);
      return is_same_problem(told, own) || can_produce(told, own) || names_it ||
             kinds::kSymptoms.has_both(told.kind, own.kind);
    });
  }
  const EngineState& firing() const { return scene_.books.alerts; }
  const std::map<ProblemKey, model::NotifiedAlert>& believed() const { return believed_; }

 private:
  void read(const model::Notification& message) {
    for (const auto& alert : message.alerts) {
      if (!alert.resolved) continue;
      EXPECT_TRUE(shown_.contains(alert.id)) << "an end without a start: " << alert.rule;
      believed_.erase(key_of(alert.rule, alert.subject));
    }
    for (const auto& alert : message.alerts) {
      if (alert.resolved) continue;
      shown_.insert(alert.id);
      believed_.insert_or_assign(key_of(alert.rule, alert.subject), alert);
    }
  }

  RouterScene scene_;
  std::set<std::string> shown_;  ///< ids
  std::map<ProblemKey, model::NotifiedAlert> believed_;
};

TEST(AnyRelations, SuppressNoFact) {
  for (unsigned seed = 0; seed < 120; ++seed) {
    SCOPED_TRACE(seed);
    // Each sequence of alerts is played with three ways of grouping.
    std::mt19937 events(seed / 3);
    AnyRelations scene(seed % 3);
    for (int i = 0; i < 25; ++i) {
      scene.change(events);
      if (events() % 2 == 0) continue;
      scene.settle();
      for (const auto& [id, record] : scene.firing())
        ASSERT_TRUE(scene.expects(record.alert)) << "not sent: " << record.alert.rule;
    }
    while (!scene.firing().empty()) scene.resolve(0);
    scene.settle();
    for (const auto& [key, alert] : scene.believed())
      EXPECT_TRUE(kinds::kConsequences.has(key.family)) << "no end: " << alert.rule;
  }
}

}  // namespace
}  // namespace etcdmon::alert
