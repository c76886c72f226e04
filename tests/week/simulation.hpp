// week/simulation.hpp: three clusters, the monitor and its operators, with a manual clock.
#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "app/settings.hpp"
#include "notify/sending/alert_notifier.hpp"
#include "week/cluster.hpp"
#include "week/inbox.hpp"
#include "week/message_check.hpp"
#include "week/truth.hpp"

namespace etcdmon::week {

/// Everything between an observation and the text on a channel is the monitor's own code, with its
/// default rules and routes. PagerDuty, Slack, mail and a webhook are enabled.
// lint: allow(members): the monitor, the services around it, and the records of both
class Simulation {
 public:
  /// `first` is the name of the first cluster. Only `count` clusters exist.
  explicit Simulation(const std::string& first = "shop", std::size_t count = 3);

  Cluster shop;
  Cluster users{"users"};
  Cluster ledger{"ledger"};
  app::AlertSettings settings;  ///< used by the next reload() or restart()

  void run(Duration duration);
  /// Runs until this time of the day comes.
  void run_until(std::chrono::minutes time_of_day);
  WallTime now() const { return clock_.time.wall; }

  // What operators do.
  /// Acknowledges all firing alerts of this cluster.
  void acknowledge(const std::string& cluster, const std::string& user);
  void silence(const std::string& matcher, Duration duration);
  void reload();
  /// Starts a new process with the saved state.
  void restart();
  /// The same after state.db was lost, with the notifications that waited in it.
  void lose_state();
  /// Gives the channel of PagerDuty a new name, a new key, or both. reload() or restart() applies
  /// it.
  void change_pager(bool name, bool key);

  /// PagerDuty answers with errors: its messages wait until it accepts them again.
  void refuse_pages(bool refuses);

  const Truth& truth() const { return truth_; }
  MessageCheck& check() { return check_; }
  const MessageCheck& check() const { return check_; }
  const std::vector<WallTime>& restarts() const { return restarts_; }
  /// When PagerDuty got a new key, or the state was lost.
  const std::vector<WallTime>& new_beginnings() const { return new_beginnings_; }
  /// What is wrong with the messages so far; by default, with those to Slack and PagerDuty.
  std::vector<Mistake> mistakes() const { return check_.mistakes(now()); }

  /// Gives the following messages a heading in the report.
  void begin(std::string_view event) { inbox_.begin(event); }
  Inbox& inbox() { return inbox_; }
  const Inbox& inbox() const { return inbox_; }
  /// By kind and key, as in state.db.
  using Records = std::map<std::pair<store::Kind, std::string>, std::string>;
  Records& records() { return records_; }

 private:
  std::span<Cluster* const> clusters() { return clusters_; }
  struct SimulatedClock final : Clock {
    Now now() const override { return time; }
    Now time = kBegin;
  };

  void start_notifier();
  void start_again(bool is_state_lost);
  void redirect(model::Notification notification);
  std::vector<store::Record> saved(store::Kind kind) const;
  void save_and_send(store::Change change);
  void send_digest();
  void wait_for_pager(model::Notification notification);
  void deliver(model::Notification notification);

  std::vector<Cluster*> clusters_;
  SimulatedClock clock_;
  std::unique_ptr<notify::AlertNotifier> notifier_;
  Records records_;
  std::vector<model::AlertEvent> history_;  ///< newest first
  WallTime last_digest_ = kMonday;
  WallTime next_digest_ = kMonday;
  Inbox inbox_;
  Truth truth_;
  MessageCheck check_{truth_, {{{"slack"}}, {{"pagerduty"}}}};
  std::optional<WallTime> pager_refuses_since_;
  std::vector<model::Notification> waiting_;  ///< for PagerDuty
  /// The credentials that this process has had, by destination.
  std::map<std::string, notify::PagerDutyOptions> former_pagers_;
  int pager_changes_ = 0;
  std::vector<WallTime> restarts_;
  std::vector<WallTime> new_beginnings_;
};

}  // namespace etcdmon::week
