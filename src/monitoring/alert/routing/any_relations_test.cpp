// Grouping may merge messages, but must not drop news. Here the incident and the group of each
// alert, its role in the incident, and the default inhibitions are all random.
#include <array>
#include <map>
#include <random>

#include <gtest/gtest.h>

#include "alert/routing/cluster_alerts.hpp"
#include "alert/rule.hpp"
#include "alert/testing/router_scene.hpp"

namespace etcdmon::alert {
namespace {

// What somebody believes who has read all notifications of a channel.
class Reader {
 public:
  void read(const model::Notification& message) {
    const bool may_have_bad_news =
        !message.alerts.front().resolved && message.kind != model::NotificationKind::kRepeat;
    for (const auto& alert : message.alerts) {
      EXPECT_TRUE(may_have_bad_news || alert.resolved || knows(alert))
          << "hidden in " << RouterScene::text(message) << ": " << alert.rule;
    }
    for (const auto& alert : message.alerts) {
      if (alert.resolved)
        believed_.erase(alert.id);
      else
        believed_.insert_or_assign(alert.id, std::pair(alert, message.created_at));
    }
  }
  bool knows(const model::NotifiedAlert& alert) const {
    return !reason_to_send(notified_problem_of(alert), problems());
  }
  NotifiedProblems problems() const {
    NotifiedProblems problems;
    for (const auto& [id, read] : believed_)
      problems.emplace_back(notified_problem_of(read.first)).sent_at = read.second;
    return problems;
  }

 private:
  std::map<std::string, std::pair<model::NotifiedAlert, WallTime>> believed_;
};

class AnyRelations {
 public:
  explicit AnyRelations(unsigned seed) : random_(seed) {
    options_.root.channels = {"slack"};
    options_.root.repeat_interval = 20min;
  }

  // Lets a random alert fire, become more or less severe, or end.
  void change(std::mt19937& events) {
    const auto& rule = catalogue()[events() % catalogue().size()];
    const std::string subject(1, static_cast<char>('a' + events() % 2));
    const auto severity =
        events() % 3 == 0 ? model::Severity::kCritical : model::Severity::kWarning;
    if (!firing_.empty() && events() % 3 == 0) {
      const auto id =
          std::next(firing_.begin(), static_cast<long>(events() % firing_.size()))->first;
      resolve(id);
      return;
    }
    auto alert = to_notified(RouterScene::alert(std::string(rule.name), subject, severity));
    const auto [place, is_new] = incidents_.try_emplace(alert.id, random_() % 4);
    alert.incident = std::to_string(place->second);
    const auto [known, begins] = firing_.try_emplace(alert.id, alert);
    alert.starts_at = begins ? now_.wall : known->second.starts_at;
    known->second = group_of(alert.id).entries[alert.id].alert = alert;
  }
  void resolve(const std::string& id) {
    auto& alert = group_of(id).entries.at(id).alert;
    alert.resolved = true;
    alert.ends_at = now_.wall;
    firing_.erase(id);
  }
  // For longer than any notification may wait.
  void settle() {
    for (const auto pause : {1s, 1s, 30s, 1s, 1s, 300s, 1s, 30s, 1s, 30s}) {
      now_ = {now_.steady + pause, now_.wall + pause};
      for (auto& group : groups_) step(group);
    }
  }

  const std::map<std::string, model::NotifiedAlert>& firing() const { return firing_; }
  const Reader& reader() const { return reader_; }

 private:
  NotificationGroup& group_of(const std::string& id) {
    return groups_.at(incidents_.at(id) % groups_.size());
  }
  void step(NotificationGroup& group) {
    Contexts contexts;
    for (const auto& [id, entry] : group.entries) {
      contexts[id].is_cause = random_() % 2 == 0;
      contexts[id].is_consequence = random_() % 2 == 0;
    }
    const auto elsewhere = [&](const std::string& /*cluster*/, const std::string& channel) {
      ClusterAlerts alerts;
      for (const auto& other : groups_) {
        for (const auto& [id, entry] : other.entries) alerts.push_back({&other, &entry});
      }
      return known_outside(alerts, group, channel);
    };
    const auto result = step_group(group, options_.root, options_, now_, contexts, elsewhere);
    for (const auto& message : result.messages) reader_.read(message);
  }

  std::mt19937 random_;
  RoutingOptions options_;
  Now now_{SteadyTime(1000s), WallTime(1'760'000'000s)};
  std::array<NotificationGroup, 3> groups_{};
  std::map<std::string, std::size_t> incidents_;  ///< by alert id
  std::map<std::string, model::NotifiedAlert> firing_;
  Reader reader_;
};

TEST(AnyRelations, SuppressNoFact) {
  for (unsigned seed = 0; seed < 120; ++seed) {
    SCOPED_TRACE(seed);
    // Each sequence of alerts is played with three choices of relations.
    std::mt19937 events(seed / 3);
    AnyRelations scene(seed);
    for (int i = 0; i < 25; ++i) {
      scene.change(events);
      if (events() % 2 == 0) continue;
      scene.settle();
      NotifiedProblems present;
      for (const auto& [id, alert] : scene.firing()) {
        ASSERT_TRUE(scene.reader().knows(alert)) << "not sent: " << alert.rule;
        present.push_back(notified_problem_of(alert));
      }
      for (const auto& problem : scene.reader().problems())
        ASSERT_TRUE(is_consequence(problem) || !is_over(problem, present))
            << "no end: " << problem.rule;
    }
    while (!scene.firing().empty()) scene.resolve(std::string(scene.firing().begin()->first));
    scene.settle();
    for (const auto& problem : scene.reader().problems())
      EXPECT_TRUE(is_consequence(problem)) << "no end: " << problem.rule;
  }
}

}  // namespace
}  // namespace etcdmon::alert
