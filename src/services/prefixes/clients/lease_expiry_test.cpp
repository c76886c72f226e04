#include "prefixes/clients/lease_expiry.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "prefixes/clients/expired_keys.hpp"
#include "wire/watch.pb.h"

namespace etcdmon::prefixes {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;

// Two members, which are scraped every ten seconds.
class LeasedCluster {
 public:
  explicit LeasedCluster(std::optional<double> leases) {
    for (const auto id : {1U, 2U}) {
      auto& member = seen_.members.emplace_back();
      member.entry.id = MemberId{id};
      // What was counted before the monitor started.
      member.metrics = model::MetricsFacts{.is_leader = id == 1,
                                           .leases = leases,
                                           .revision = 100,
                                           .put_bytes = 5e9,
                                           .leases_expired = 7'000,
                                           .leases_renewed = 90'000};
    }
  }

  // The numbers are of each scrape.
  LeasedCluster& run(Duration time, double expired, double renewed) {
    for (; time > 0s; time -= 10s) {
      auto& page = *seen_.members[leader_].metrics;
      *page.leases_expired += expired;
      *page.leases_renewed += renewed;
      advance(10s, true);
      for (auto& member : seen_.members) {
        member.metrics->at = seen_.at.steady;
        *member.metrics->revision += 50 + expired;
      }
      expiries_.add(seen_, judged_);
      if (const auto read = expiries_.take_revisions()) reads.emplace_back(read->first, read->last);
      if (const auto expiry = expiries_.take_ended()) {
        const auto finding = describe_expiry(*expiry, {}, "prod");
        were_renewed = expiry->were_renewed;
        reports.push_back(fmt::format("{} {:.0f}{}", finding.summary, *finding.value,
                                      expiry->stall ? " stall" : ""));
      }
    }
    return *this;
  }
  LeasedCluster& stall(Duration time) {
    for (; time > 0s; time -= 1s) {
      advance(1s, false);
      expiries_.add(seen_, judged_);
    }
    return *this;
  }
  LeasedCluster& grant(double leases) {
    for (auto& member : seen_.members) *member.metrics->leases += leases;
    return *this;
  }
  LeasedCluster& change_leader() {
    seen_.members[leader_].metrics->is_leader = false;
    seen_.members[leader_].metrics->leases_expired = 0;  // it restarts
    leader_ = 1 - leader_;
    seen_.members[leader_].metrics->is_leader = true;
    return *this;
  }

  std::vector<std::string> reports;  ///< with the value of the rule
  std::optional<bool> were_renewed;  ///< of the last report
  std::vector<std::pair<std::int64_t, std::int64_t>> reads;

 private:
  void advance(Duration time, bool works) {
    seen_.at.steady += time;
    judged_.at = seen_.at;
    judged_.service.reads = works;
  }

  model::Observation seen_;
  model::Assessment judged_;
  std::size_t leader_ = 0;
  LeaseExpiries expiries_;
};

TEST(LeaseExpiries, AreReportedIfTheyAreUnusual) {
  using Cluster = LeasedCluster;
  const struct {
    const char* name;
    std::optional<double> leases;
    void (*play)(Cluster&);
    std::vector<std::string> reports;
  } table[] = {
      {"a host stops renewing",
       40,
       [](Cluster& c) { c.run(100s, 0, 100).run(20s, 0, 25).run(20s, 15, 25).run(1min, 0, 25); },
       {"30 of 40 leases expired in prod. 75"}},
      {"twice in a row",
       40,
       [](Cluster& c) {
         c.run(100s, 0, 100).run(10s, 20, 20).run(1min, 0, 100).run(10s, 20, 20).run(10s, 0, 100);
       },
       {"20 of 40 leases expired in prod. 50", "20 of 40 leases expired in prod. 50"}},
      {"one client stops",
       40,
       [](Cluster& c) { c.run(100s, 0, 100).run(10s, 2, 95).run(1min, 0, 95); },
       {}},
      {"a small share",
       5'000,
       [](Cluster& c) { c.run(100s, 0, 9e3).run(10s, 200, 8e3).run(1min, 0, 8e3); },
       {}},
      {"the leases of Kubernetes",
       70,
       [](Cluster& c) { c.run(1h, 3, 0).stall(20s).run(10s, 9, 0).run(5min, 3, 0); },
       {}},
      {"keys reach their time to live",
       400,
       [](Cluster& c) { c.run(100s, 0, 0).run(10s, 300, 0).run(10s, 0, 0); },
       {"300 of 400 leases expired in prod. 0"}},
      {"the same beside clients that renew",
       400,
       [](Cluster& c) { c.run(100s, 0, 200).run(10s, 300, 200).run(10s, 0, 200); },
       {"300 of 400 leases expired in prod. 0"}},
      {"the same beside clients that renew in waves",
       400,
       [](Cluster& c) {
         for (int i = 0; i < 4; ++i) c.run(10s, 0, 200).run(20s, 0, 100);
         c.run(10s, 0, 200).run(10s, 0, 100).run(10s, 300, 100).run(10s, 0, 200);
       },
       {"300 of 400 leases expired in prod. 0"}},
      {"the same after a stall",
       400,
       [](Cluster& c) {
         c.run(100s, 0, 200).stall(30s).run(50s, 0, 200).run(10s, 300, 200).run(10s, 0, 200);
       },
       {"300 of 400 leases expired in prod. 0"}},
      {"a host stops renewing leases that have survived a stall",
       40,
       [](Cluster& c) {
         c.run(100s, 0, 100)
             .stall(30s)
             .run(40s, 0, 100)
             .run(20s, 0, 25)
             .run(10s, 30, 25)
             .run(10s, 0, 25);
       },
       {"30 of 40 leases expired in prod. 75"}},
      {"clients have replaced the leases that they lost in a stall",
       4,
       [](Cluster& c) {
         c.run(100s, 0, 10).stall(30s).grant(2).run(50s, 0, 10).run(10s, 2, 10).run(10s, 0, 10);
       },
       {"2 of 6 leases expired in prod. 33 stall"}},
      {"a new steady rate",
       400,
       [](Cluster& c) { c.run(100s, 0, 0).run(1h, 20, 0); },
       {"180 of 400 leases expired in prod. 0"}},
      {"a stall ends a leader's lease",
       4,
       [](Cluster& c) { c.run(100s, 0, 10).stall(30s).run(10s, 2, 40).run(10s, 0, 10); },
       {"2 of 4 leases expired in prod. 50 stall"}},
      {"long after a stall",
       4,
       [](Cluster& c) {
         c.run(100s, 0, 10).stall(30s).run(3min, 0, 10).run(10s, 2, 5).run(10s, 0, 5);
       },
       {}},
      {"an election",
       4,
       [](Cluster& c) {
         c.run(100s, 0, 10).stall(2s).change_leader().run(10s, 1, 10).run(10s, 0, 10);
       },
       {}},
      {"under a new leader",
       40,
       [](Cluster& c) { c.run(100s, 0, 100).change_leader().run(10s, 30, 25).run(10s, 0, 25); },
       {"30 of 40 leases expired in prod. 75"}},
      {"leases may not be listed",
       {},
       [](Cluster& c) { c.run(100s, 0, 100).run(10s, 30, 25).run(10s, 0, 25); },
       {"30 leases expired in prod. 0"}},
      {"a broken page",
       40,
       [](Cluster& c) { c.run(100s, 0, 100).run(10s, 1e300, 25).run(10s, 0, 25); },
       {}},
  };
  for (const auto& row : table) {
    Cluster cluster(row.leases);
    row.play(cluster);
    EXPECT_EQ(cluster.reports, row.reports) << row.name;
    if (row.reports.empty()) EXPECT_THAT(cluster.reads, testing::IsEmpty()) << row.name;
  }
}

TEST(LeaseExpiries, MissNoRenewalsOnlyIfThoseWereCountedForAMinute) {
  for (const auto& [before, expected] : {std::pair(50s, std::optional<bool>()), {300s, false}}) {
    LeasedCluster cluster(200);
    cluster.run(before, 0, 100).run(10s, 150, 100).run(2min, 0, 100);
    ASSERT_EQ(cluster.reports.size(), 1U);
    EXPECT_EQ(cluster.were_renewed, expected);
  }
}

TEST(LeaseExpiries, HaveEachOfTheirRevisionsReadOnce) {
  LeasedCluster cluster(40);
  cluster.run(100s, 0, 100).run(10s, 4, 25).run(20s, 13, 25).run(1min, 0, 25);
  EXPECT_THAT(cluster.reads, ElementsAre(std::pair(601, 717), std::pair(718, 780)));
  EXPECT_TRUE(is_cheap_to_read({.first = 601, .last = 717}));
  EXPECT_FALSE(is_cheap_to_read({.first = 601, .last = 9'000}));
  EXPECT_FALSE(is_cheap_to_read({.first = 601, .last = 717, .put_bytes = 5e7}));
  EXPECT_FALSE(is_cheap_to_read({.first = 601, .last = 717, .put_bytes = {}}));
}

TEST(ExpiredKeys, AreNamedByTheirPrefixes) {
  struct Deletions {
    const char* prefix;
    int revisions;
    int keys;  ///< in each
    bool were_just_created = false;
  };
  const struct {
    std::vector<Deletions> deleted;
    const char* text;
  } table[] = {
      {{{"/services/payments/", 30, 10}}, "300 keys under /services/payments/"},
      {{{"/services/a/", 20, 1}, {"/services/b/", 10, 1}},
       "30 keys under /services/a/ and /services/b/"},
      {{{"/s/a/", 6, 1}, {"/s/b/", 6, 1}, {"/s/c/", 6, 1}, {"/s/d/", 6, 1}, {"/s/e/", 6, 1}},
       "30 keys under /s/"},
      {{{"by-dev/meta/session/", 30, 1}}, "30 keys under by-dev/meta/session/"},
      {{{"/tokens/", 30, 1}}, "30 keys under /tokens/"},
      {{{"secret", 30, 1}}, ""},
      {{{"/services/a/", 30, 1}, {"/locks/x/", 200, 1, true}}, "30 keys under /services/a/"},
      {{{"/services/a/", 30, 1}, {"/queue/x/", 200, 1}}, ""},
      {{{"/services/a/", 30, 1}, {"/config/", 1, 30}}, "30 keys under /services/a/"},
      {{}, ""},
  };
  for (const auto& row : table) {
    wire::WatchResponse read;
    std::int64_t revision = 0;
    const auto add = [&](const std::string& key, bool is_put) {
      auto& event = *read.add_events();
      event.set_type(is_put ? wire::Event::PUT : wire::Event::DELETE);
      event.mutable_kv()->set_key(key);
      event.mutable_kv()->set_mod_revision(revision);
      event.mutable_kv()->set_version(is_put ? 1 : 0);
    };
    for (const auto& deletions : row.deleted) {
      for (int i = 0; i < deletions.revisions * deletions.keys; ++i) {
        const auto key = fmt::format("{}{}", deletions.prefix, i);
        if (i % deletions.keys == 0) ++revision;
        if (deletions.were_just_created) {
          add(key, true);
          ++revision;
        }
        add(key, false);
      }
    }
    ExpiredKeys keys;
    keys.add({.first = 1, .last = revision}, read);
    EXPECT_EQ(keys.describe(30), row.text);
  }
}

}  // namespace
}  // namespace etcdmon::prefixes
