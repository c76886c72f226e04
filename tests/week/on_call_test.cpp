// Four hours on call with three clusters, as measured beside Prometheus and Alertmanager: no
// message without a new fact, and no fact without a message. With ETCDMON_WEEK_REPORT=FILE,
// everything that was sent is added to FILE.
#include <cstdlib>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "week/simulation.hpp"

namespace etcdmon::week {
namespace {

using testing::IsEmpty;

constexpr auto kShift = 6h;  // begins at 06:00
constexpr auto kDowntime = 20s;

// Warnings go to Slack, but not at night, and critical alerts to PagerDuty. The cluster "ledger"
// belongs to another team, which reads mail.
void use_routes(Simulation& week) {
  alert::RouteSettings<2> ledger;
  ledger.name = "ledger";
  ledger.match = {"cluster=ledger"};
  ledger.channels = {"email"};
  alert::RouteSettings<2> page;
  page.name = "page";
  page.match = {"severity=critical"};
  page.channels = {"pagerduty"};
  page.escalate_after = 10min;
  page.escalate_to = {"opsgenie"};
  alert::RouteSettings<2> chat;
  chat.name = "chat";
  chat.channels = {"slack"};
  chat.mute_times = {"night"};
  auto& settings = week.settings;
  settings.opsgenie.enabled = true;
  settings.webhook.enabled = false;
  settings.routing.channels = {"slack"};
  settings.routing.routes = {ledger, page, chat};
  settings.routing.mute_times.push_back({.name = "night", .times = {"08:17-08:27"}});
  week.reload();
  week.check().set_teams(
      {{{"slack", "pagerduty", "opsgenie"}, {"shop", "users"}}, {{"email"}, {"ledger"}}});
}

class Shift {
 public:
  explicit Shift(Simulation& week) : week_(week) { week.run_until(kShift); }

  void wait_until(std::chrono::seconds at) {
    if (const auto left = start_ + at - week_.now(); left > Duration(0)) week_.run(left);
  }
  void restart(Cluster& cluster, const std::string& member) {
    cluster.stop(member);
    week_.run(kDowntime);
    cluster.start(member);
  }

 private:
  Simulation& week_;
  WallTime start_ = kMonday + kShift;
};

void lose_a_member_beside_a_slow_disk(Simulation& week, Shift& shift) {
  week.begin("u2 restarts");
  shift.wait_until(600s);
  shift.restart(week.users, "u2");
  week.begin("s3 dies for good, the disk of l2 is slow, and all members of users restart");
  shift.wait_until(1'100s);
  week.shop.stop("s3");
  shift.wait_until(1'200s);
  week.ledger.slow_disk("l2");
  shift.wait_until(1'800s);
  for (const auto* member : {"u1", "u2", "u3"}) {
    shift.restart(week.users, member);
    week.run(200s);
  }
  week.reload();
  shift.wait_until(3'300s);
  week.shop.replace("s3", "s4");
  week.run(kDowntime);
  week.shop.start("s4");
  shift.wait_until(4'200s);
  week.ledger.repair_disk("l2");
}

void fill_the_database(Simulation& week, Shift& shift) {
  auto& shop = week.shop;
  const auto fill = [&](std::chrono::seconds at, double share) {
    shift.wait_until(at);
    shop.database.in_use = share * kQuota;
    shop.note_change();
  };
  week.begin("the database of shop fills up");
  fill(4'300s, 0.7);
  fill(4'800s, 0.8);
  shift.wait_until(4'950s);
  week.acknowledge("shop", "ann");
  fill(5'500s, 0.9);
  fill(6'000s, 0.97);
  fill(6'650s, 1);
  shift.wait_until(7'100s);
  shop.compact(300e6);
  for (const auto& member : shop.members()) {
    shop.defragment(member);
    week.run(5s);
    shop.finish_defragmentation(member);
  }
  shop.disarm();
}

void change_leaders_and_sleep(Simulation& week, Shift& shift) {
  week.begin("six leaders of ledger hang for 30 s each");
  for (int i = 0; i < 6; ++i) {
    shift.wait_until(7'600s + i * 90s);
    const auto leader = week.ledger.leader();
    week.ledger.hang(leader);
    week.run(30s);
    week.ledger.start(leader);
  }
  week.begin("u3 stops at night");
  week.check().mute({}, "users", kMonday + 8h + 17min, kMonday + 8h + 27min);
  shift.wait_until(8'420s);
  week.users.stop("u3");
  shift.wait_until(8'980s);
  week.users.start("u3");
}

void lose_members_and_quorum(Simulation& week, Shift& shift) {
  week.begin("s1 and u1 die, and the monitor restarts");
  shift.wait_until(9'400s);
  week.shop.stop("s1");
  week.users.stop("u1");
  shift.wait_until(10'000s);
  week.restart();
  shift.wait_until(10'800s);
  week.shop.start("s1");
  week.users.start("u1");
  week.begin("shop loses its quorum while PagerDuty refuses messages, and l3 stops");
  shift.wait_until(11'500s);
  week.refuse_pages(true);
  week.silence("cluster=ledger", 20min);
  week.ledger.stop("l3");
  week.shop.stop("s1");
  week.shop.stop("s2");
  shift.wait_until(12'900s);
  week.refuse_pages(false);
  shift.wait_until(13'300s);
  week.shop.start("s1");
  week.shop.start("s2");
  shift.wait_until(13'800s);
  week.ledger.start("l3");
  week.begin("nothing happens");
  shift.wait_until(18'000s);
}

TEST(OnCall, SendsEachFactOnce) {
  Simulation week;
  use_routes(week);
  Shift shift(week);
  lose_a_member_beside_a_slow_disk(week, shift);
  fill_the_database(week, shift);
  change_leaders_and_sleep(week, shift);
  lose_members_and_quorum(week, shift);

  const auto& inbox = week.inbox();
  if (const char* file = std::getenv("ETCDMON_WEEK_REPORT"))
    std::ofstream(file, std::ios::app) << inbox.summary() << inbox.report();
  // s3, s1 and u1 are down, the database of shop is nearly full and then full, and its quorum is
  // lost.
  EXPECT_LE(inbox.pages().size(), 6U) << inbox.summary();
  EXPECT_THAT(week.mistakes(), IsEmpty());
  EXPECT_THAT(inbox.services().still_open(), IsEmpty());
}

}  // namespace
}  // namespace etcdmon::week
