#include "prefixes/writes/leading.hpp"

#include <functional>

#include <gtest/gtest.h>

#include "prefixes/testing/write_minutes.hpp"

namespace etcdmon::prefixes {
namespace {

using namespace std::chrono_literals;
using test::kThree;
using test::WriteMinutes;

TEST(LeadingWrites, NameTheKeysWithOverHalfOfTheWritesOrOfTheirRise) {
  const auto with = [](WriteMinutes minutes, const std::function<void(WriteMinutes&)>& change) {
    change(minutes);
    return minutes;
  };
  const struct {
    const char* name;
    WriteMinutes minutes;
    std::chrono::minutes from;
    const char* sentence;
  } table[] = {
      {"Ended", WriteMinutes::storm(40), 0min,
       "Writes rose from 40 to 610 a second at 03:12 UTC, until 03:24 UTC. About 95 % of them went "
       "to "
       "widgets.example.com in the namespace shop, probably from widget-operator."},
      {"Lasts", WriteMinutes::storm(20), 19min,
       "Writes rose from 40 to 610 a second at 03:12 UTC. About 95 % of them went to "
       "widgets.example.com in the namespace shop, probably from widget-operator."},
      {"Afterwards", WriteMinutes::storm(40), 30min,
       "Nearly all of the writes went to leases in the namespace kube-node-lease, probably from "
       "kubelet."},
      {"BeganWithinAMinute", WriteMinutes(9).write(3, 4, 50, "/a/b/c").write(4, 9, 500, "/a/b/c"),
       0min, "Writes rose from 0 to 500 a second at 03:03 UTC. Nearly all of them went to /a/b/."},
      {"BeganBeforeTheMonitor", WriteMinutes(9).write(0, 9, 2, "/b/x").write(0, 3, 298, "/a/x"),
       0min,
       "Writes reached 300 a second from 03:00 UTC to 03:03 UTC, and then fell to 2. Nearly all of "
       "them "
       "went to /a/."},
      {"LargerValues",
       WriteMinutes(9).write(0, 9, 40, "/b/x").write(5, 9, 2, "/a/x", "", 1'000'000), 0min,
       "Written data rose from 4.2 kB to 2 MB a second at 03:05 UTC. Nearly all of it went to "
       "/a/."},
      {"SeveralNamespacesAndWriters",
       WriteMinutes(5)
           .write(0, 5, 5, "/registry/pods/a/x", "one")
           .write(0, 5, 5, "/registry/pods/b/x", "two")
           .write(0, 5, 4, "plain"),
       0min, "About 70 % of the writes went to pods."},
      {"EverythingRose",
       WriteMinutes(9).write(5, 9, 99, "/a/x").write(5, 9, 99, "/b/x").write(5, 9, 99, "/c/x"),
       0min, ""},
      {"EtcdCountedThreeTimesTheBytes",
       with(WriteMinutes::storm(20),
            [](WriteMinutes& m) {
              for (auto& each : m.all) each.missed_bytes = 2 * each.tally.total.bytes;
            }),
       0min, ""},
      {"Idle", WriteMinutes(5), 0min, ""},
      {"NotSampled", WriteMinutes(0), 0min, ""},
  };
  for (const auto& c : table) {
    const auto found = find_leading_writes(c.minutes.all, kThree + c.from, kThree + 1h);
    EXPECT_EQ(found.sentence, c.sentence) << c.name;
    EXPECT_EQ(found.group.empty(), found.sentence.empty()) << c.name;
  }
  const auto storm = find_leading_writes(WriteMinutes::storm(20).all, kThree, kThree + 48h);
  EXPECT_TRUE(storm.has_risen);
  EXPECT_EQ(storm.since, kThree + 12min);
  EXPECT_TRUE(
      storm.sentence.starts_with("Writes rose from 40 to 610 a second at 2026-03-02 03:12"));
}

TEST(LeadingWrites, TheAdditionOmitsWhatOnlyNamesTheGroup) {
  const struct {
    WriteMinutes minutes;
    const char* addition;
  } table[] = {
      {WriteMinutes(9).write(4, 9, 500, "/a/x"),
       "Writes rose from 0 to 500 a second at 03:04 UTC."},
      {WriteMinutes(9).write(4, 9, 500, "/a/x", "job"),
       "Writes rose from 0 to 500 a second at 03:04 UTC. Nearly all of them went to /a/, probably "
       "from job."},
      {WriteMinutes(9).write(0, 9, 5, "/a/x"), ""},
      {WriteMinutes(9).write(0, 9, 5, "/registry/pods/shop/x"),
       "Nearly all of the writes went to pods in the namespace shop."},
  };
  for (const auto& c : table)
    EXPECT_EQ(find_leading_writes(c.minutes.all, kThree, kThree + 1h).addition, c.addition);
}

TEST(LeadingWrites, ARiseWithinTheCurrentMinuteEndsInIt) {
  WriteMinutes minutes(1);
  auto& minute = minutes.write(0, 1, 4'550.0 / 60, "/a/x").all[0];
  minute.seconds = 40;
  for (const double rate : {2, 2, 300, 300, 300, 2, 2, 2})
    minute.slices.push_back({5, {.writes = 5 * rate}});
  const auto found = find_leading_writes(minutes.all, kThree, kThree + 41s);
  EXPECT_EQ(found.sentence,
            "Writes rose from 2 to 300 a second at 03:00 UTC, for less than a minute. Nearly all "
            "of them went to /a/.");
  EXPECT_EQ(found.until, WallTime(kThree + 25s));
}

TEST(LeadingWrites, AHeartbeatIsNotBlamedForADatabaseThatBurstsHaveFilled) {
  WriteMinutes minutes(30);
  minutes.write(0, 30, 5, "/service/heartbeat/a").write(10, 12, 2, "/jobs/report/1", "", 400'000);
  EXPECT_EQ(find_retained_writes(sum_of(minutes.all), 100e6, kThree + 1h).sentence,
            "Nearly all of the data written since 03:00 UTC went to /jobs/report/.");
  // The monitor has started after the bursts.
  const auto later = sum_of(std::span(minutes.all).subspan(15));
  EXPECT_EQ(find_retained_writes(later, 100e6, kThree + 1h), alert::LeadingWrites());
  EXPECT_FALSE(find_growing_group(later, 100e6));
}

TEST(GrowingGroup, HasTheMostBytes) {
  WriteMinutes minutes(1);
  minutes.write(0, 1, 100, "/registry/leases/kube-node-lease/n1", "kubelet", 365)
      .write(0, 1, 300, "/registry/events/payments/web.1", "payment-operator", 969)
      .write(0, 1, 1, "/registry/events/default/n1.17", "kubelet", 970);
  const auto find = [&minutes] {
    return find_growing_group(minutes.all[0], 1e6).value_or(alert::RapidGrowth{.prefix = "none"});
  };
  EXPECT_EQ(find().prefix, "/registry/events/");
  EXPECT_EQ(find().name_space, "payments");
  EXPECT_EQ(find().writer, "payment-operator");
  EXPECT_NEAR(find().share, 0.88, 0.01);
  minutes.write(0, 1, 1, "/registry/minions/node-1", "kubelet", 900'000);
  EXPECT_EQ(find().name_space, "") << "a node has none";
  minutes.write(0, 1, 2, "/app/config/colours", "", 1'000'000);
  EXPECT_EQ(find().prefix, "/app/config/");
  for (int user = 0; user < 9; ++user)
    minutes.write(0, 1, 1, "/users/" + std::to_string(user) + "/profile", "", 400'000);
  EXPECT_EQ(find().prefix, "/users/");
}

TEST(OtherRise, IsOneOfRequestsThatRoseInsteadOfTheWrites) {
  const struct {
    double writes, reads, failed;
    const char* start;
  } table[] = {{0, 2'000, 0, "Reads rose from 10 to 2,000 a second at 03:05 UTC. etcd does not"},
               {20, 100, 900, "Failed or read-only transactions rose from 0 to 900 a second"},
               {500, 500, 0, nullptr},
               {0, 30, 0, nullptr}};
  for (const auto& c : table) {
    WriteMinutes minutes(9);
    if (c.writes > 0) minutes.write(5, 9, c.writes, "/a/x");
    for (std::size_t i = 0; i < 9; ++i)
      minutes.all[i].requests = {60, 60 * (i < 5 ? 10 : c.reads), i < 5 ? 0 : 60 * c.failed};
    const auto found = find_other_rise(minutes.all, kThree, kThree + 1h);
    ASSERT_EQ(found.has_value(), c.start != nullptr) << c.reads;
    if (found) {
      EXPECT_TRUE(found->sentence.starts_with(c.start)) << found->sentence;
    }
  }
}

}  // namespace
}  // namespace etcdmon::prefixes
