// What the history and the diagnosis say about a simulated storm, from the pulses to the sentence.
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "interfaces/testing/fake_views.hpp"
#include "net/resolver.hpp"
#include "prefixes/testing/write_minutes.hpp"
#include "prefixes/writes/leading.hpp"
#include "prefixes/writes/read_budget.hpp"
#include "prefixes/writes/write_evidence.hpp"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::prefixes {
namespace {

using namespace std::chrono_literals;
using test::kThree;
using testing::StartsWith;

constexpr bool kKeepsNoKeys = false;
const MemoryBudget kMemory;

/// A shop that writes 2 orders a second, and a sampler that gets a pulse in the middle of each
/// second. Times are seconds since 03:00.
// lint: allow(members): the public ones are settings of a test
class SampledShop : public interfaces::ConnectionSource {
 public:
  explicit SampledShop(int start) : second_(start) { pulse(); }

  void run_until(int end, int carts = 0, int orders = 2) {
    while (second_ < end) {
      revisions_.insert(revisions_.end(), static_cast<std::size_t>(orders), {"/orders/1", 0});
      revisions_.insert(revisions_.end(), static_cast<std::size_t>(carts), {"/carts/1", 0});
      ++second_;
      pulse();
    }
  }
  void delete_range(int keys) { revisions_.push_back({"/old/1", keys}); }

  std::span<const WritePeriod> minutes() const { return log_.recent(); }
  double writes(std::size_t minute, const std::string& group) const {
    auto groups = unpack(minutes())[minute].tally.groups;
    return groups[group].load.writes;
  }
  std::string summary() const {
    const auto saved = decode_periods(encode_periods(minutes())).value();
    return find_leading_writes(saved, kThree, now().wall).sentence;
  }
  Now now() const { return {SteadyTime(1h + second_ * 1s), kThree + second_ * 1s + 500ms}; }

  std::vector<alert::LeadingWrites> rises;  ///< as they were reported
  bool is_rising = false;
  bool has_named_the_future = false;

 private:
  struct Revision {
    std::string key;
    int deletes;
  };

  Result<etcd::ClusterConnectionOptions> connection_options(
      const std::string& /*cluster*/) const override {
    return Error{ErrorCode::kUnavailable, "the cluster is simulated"};
  }

  void pulse() {
    if (second_ % 10 == 0)
      evidence_.review(view_, now(), schedule_.pending_for() >= 2 * ReadBudget().interval());
    schedule_.add({.at = now(), .revision = std::ssize(revisions_)});
    if (!schedule_.is_due(ReadBudget().interval())) return;
    const auto plan = schedule_.take(0, 0);
    const auto estimate = estimate_writes(plan, read(plan), writers_);
    log_.add(plan, estimate, false);
    evidence_.add(plan);
    if (plan.pending > 0) evidence_.update(view_, now());
  }

  wire::WatchResponse read(const ReadPlan& plan) const {
    wire::WatchResponse response;
    for (auto number = plan.first; number <= plan.last; ++number) {
      const auto& revision = revisions_.at(static_cast<std::size_t>(number - 1));
      for (int i = 0; i < std::max(1, revision.deletes); ++i) {
        auto& event = *response.add_events();
        if (revision.deletes > 0) event.set_type(wire::Event::DELETE);
        event.mutable_kv()->set_key(revision.key);
        event.mutable_kv()->set_mod_revision(number);
      }
    }
    return response;
  }

  void on_report(const alert::LeadingWrites& recent) {
    is_rising = recent.has_risen && !recent.until;
    if (recent.has_risen) rises.push_back(recent);
    if (recent.until > now().wall) has_named_the_future = true;
  }

  int second_;
  std::vector<Revision> revisions_;
  Loop loop_;
  KeyUsageSettings settings_;
  interfaces::test::FakeViews views_;
  net::Resolver resolver_{loop_.get_executor()};
  std::unique_ptr<store::StateStore> store_ = store::StateStore::open({.path = ":memory:"}).value();
  store::StateWriter writer_{loop_.get_executor(), *store_, {}, Logger{}};
  SamplerParts parts_{
      .executor = loop_.get_executor(),
      .settings = settings_,
      .keeps_keys = kKeepsNoKeys,
      .views = views_,
      .connections = *this,
      .resolver = resolver_,
      .store = *store_,
      .writer = writer_,
      .observer = {},
      .work_in_progress = {},
      .on_leading_writes = [this](const std::string&, const alert::LeadingWrites& recent,
                                  const alert::LeadingWrites&) { on_report(recent); },
      .on_rapid_growth = {},
      .logger = Logger{}};
  async::TaskScope scope_{loop_.get_executor(), Logger{}};
  WriteLog log_{"prod", *store_, writer_, kMemory, Logger{}};
  WriteEvidence evidence_{"prod", parts_, log_, scope_};
  model::ClusterView view_;
  SampleSchedule schedule_;
  snapshot::WriterClock writers_;
};

TEST(Storm, HasTheSameRatesInTheSummaryAndInEachReport) {
  // The storm begins in the first minute of the history, or later; early or late in its minute.
  for (const auto& [start, begin] :
       {std::pair(185, 212), {201, 212}, {175, 212}, {10, 212}, {10, 181}, {10, 234}}) {
    SCOPED_TRACE(testing::Message() << "sampled from " << start << ", storm from " << begin);
    const std::string rise = "Writes rose from 2 to 300 a second at 03:03 UTC";
    SampledShop shop(start);
    shop.run_until(begin);
    shop.run_until(begin + 40, 298);
    EXPECT_THAT(shop.summary(), StartsWith(rise + ". "));
    shop.run_until(begin + 60, 298);
    shop.run_until(begin + 200);
    EXPECT_THAT(shop.summary(), StartsWith(rise + ", until 03:04 UTC. "));
    EXPECT_FALSE(shop.rises.empty());
    for (const auto& each : shop.rises) ASSERT_THAT(each.sentence, StartsWith(rise));
    EXPECT_LE(std::chrono::abs(shop.rises.front().began - (kThree + begin * 1s)), 7s);
  }
}

TEST(Storm, ItsFirstSampleIsNotItsRate) {
  SampledShop shop(5);
  shop.run_until(28);
  shop.run_until(29, 400);
  EXPECT_THAT(shop.summary(), testing::Not(testing::HasSubstr("to 400")));
  shop.run_until(55, 298);
  ASSERT_FALSE(shop.rises.empty());
  EXPECT_THAT(shop.rises.front().sentence, StartsWith("Writes rose from 2 to 300 a second"));
}

TEST(Storm, AShortOneIsReportedWithALowerBound) {
  for (const int orders : {0, 2}) {
    SampledShop shop(10);
    shop.run_until(176, 0, orders);
    shop.run_until(179, 1'000, orders);
    shop.run_until(300, 0, orders);
    EXPECT_THAT(shop.summary(),
                testing::HasSubstr("to at least 600 a second at 03:02 UTC, until 03:03 UTC."));
    EXPECT_FALSE(shop.rises.empty()) << orders;
    EXPECT_FALSE(shop.is_rising) << orders;
  }
}

TEST(Storm, DoesNotEndInTheFuture) {
  for (const int begin : {1, 12}) {
    SampledShop shop(1);
    shop.run_until(begin, 0, 0);
    shop.run_until(begin + 16, 300, 0);
    for (int second = begin + 17; second < 60; ++second) {
      shop.run_until(second, 0, 30);
      EXPECT_THAT(shop.summary(), testing::Not(testing::HasSubstr("03:01")));
    }
    EXPECT_FALSE(shop.has_named_the_future) << begin;
  }
}

TEST(Storm, IsNotCountedInTheMinuteBeforeIt) {
  // With 60 a second, the first sample also reads revisions of the earlier minute.
  for (const int carts : {60, 298}) {
    SampledShop shop(30);
    shop.run_until(120);
    shop.run_until(150, carts);
    EXPECT_EQ(shop.writes(1, "/carts/"), 0) << carts;
    EXPECT_NEAR(shop.minutes()[1].tally.total.writes, 120, 0.01) << carts;
    EXPECT_THAT(shop.summary(), testing::HasSubstr("at 03:02 UTC"));
  }
}

TEST(Storm, IsNotDatedToTheMinuteOfThePreviousPulse) {
  SampledShop shop(30);
  shop.run_until(119);
  shop.run_until(150, 298);
  EXPECT_THAT(shop.summary(), StartsWith("Writes rose from 2 to 300 a second at 03:02 UTC."));
}

TEST(Storm, ARangeDeletionCountsOnceAndInItsOwnMinute) {
  for (const auto& [orders, at, keys] : {std::tuple(2, 65, 500), {2, 65, 100}, {20, 73, 100}}) {
    SampledShop shop(0);
    shop.run_until(at, 0, orders);
    shop.delete_range(keys);
    shop.run_until(200, 0, orders);
    EXPECT_EQ(shop.writes(0, "/old/"), 0) << orders;
    EXPECT_NEAR(shop.writes(1, "/old/"), keys, 0.01) << orders;
    EXPECT_NEAR(shop.writes(1, "/orders/"), 60 * orders, 1) << orders;
  }
}

TEST(Storm, IsWithdrawnBeforeTheMinutesShowItsEnd) {
  // The next sample is overdue after 30 s, but is taken only after a minute.
  for (const int orders : {0, 1}) {
    SampledShop shop(10);
    shop.run_until(130, 0, orders);
    shop.run_until(205, 298, orders);
    EXPECT_TRUE(shop.is_rising) << orders;
    shop.run_until(241, 0, orders);
    EXPECT_FALSE(shop.is_rising) << orders;
    const auto reports = shop.rises.size();
    shop.run_until(400, 0, orders);
    EXPECT_EQ(shop.rises.size(), reports) << "it must not be recorded again";
    shop.run_until(460, 298, orders);
    EXPECT_TRUE(shop.is_rising) << "the next storm is reported";
    ASSERT_FALSE(shop.rises.empty());
    EXPECT_EQ(shop.rises.back().before_per_second, orders) << "without the earlier storm";
  }
}

}  // namespace
}  // namespace etcdmon::prefixes
