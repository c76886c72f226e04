// The delivery worker with a real store: notified channels, retries, and reports of failing
// channels.
#include <deque>
#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "net/testing/loop.hpp"
#include "notify/delivery_worker.hpp"
#include "notify/testing/samples.hpp"
#include "store/state_store.hpp"

namespace etcdmon::notify {
namespace {

using namespace std::chrono_literals;
using Kind = Outcome::Kind;

// Returns the outcomes one after the other; the last one repeats.
class ScriptedChannel final : public Channel {
 public:
  struct Script {
    std::deque<Outcome> outcomes{Outcome{}};
    bool hangs = false;
    std::vector<std::string> seen{};  ///< message ids
    std::vector<std::string> subjects{};
    std::vector<std::string> summaries{};
  };
  explicit ScriptedChannel(Script& script) : script_(script) {}

  Task<Outcome> send(model::Notification notification, Deadline deadline) override {
    script_.seen.push_back(message_id(notification));
    script_.subjects.push_back(notification.alerts.front().subject);
    script_.summaries.push_back(notification.alerts.front().summary);
    if (script_.hangs) co_await async::sleep_until(deadline);
    auto outcome = script_.outcomes.front();
    if (script_.outcomes.size() > 1) script_.outcomes.pop_front();
    co_return outcome;
  }

 private:
  Script& script_;
};

// A worker over a store in memory, run until `done` holds.
class DeliveryWorkerTest : public ::testing::Test {
 protected:
  void SetUp() override {
    auto opened = store::StateStore::open({.path = ":memory:"});
    ASSERT_TRUE(opened) << opened.error().message;
    store_ = *std::move(opened);
  }

  Task<bool> scene(std::vector<model::Notification> notifications, std::function<bool()> done) {
    DeliveryWorker worker(loop_.get_executor(), store_->outbox(), clock_, options_, Logger{});
    std::vector<DeliveryWorker::Lane> lanes;
    for (auto& [name, script] : scripts_)
      lanes.push_back({name, std::make_unique<ScriptedChannel>(script), 2s});
    worker.start(std::move(lanes), registry_);
    const auto pushed = co_await store_->outbox().push(std::move(notifications));
    worker.wake();
    const auto end = clock_.now().steady + 5s;
    while (!done() && clock_.now().steady < end) co_await async::sleep_for(1ms);
    const bool in_time = done();
    // Deliveries are recorded by then.
    co_await async::sleep_for(5ms);
    health_ = worker.health();
    co_await worker.stop(clock_.now().steady + 100ms);
    co_return in_time&& pushed.has_value();
  }
  bool play(std::vector<model::Notification> notifications, std::function<bool()> done) {
    const bool in_time = net::test::run(loop_, scene(std::move(notifications), std::move(done)));
    counts_ = net::test::run(loop_, store_->outbox().counts()).value();
    attempts_ = net::test::run(loop_, store_->attempts({.limit = 100})).value();
    return in_time;
  }
  static model::Notification to(const std::string& channel, const std::string& key = "k") {
    auto notification = test::firing();
    notification.channel = channel;
    notification.dedup_key = key;
    notification.created_at = SystemClock{}.now().wall;
    return notification;
  }

  Loop loop_{1};
  SystemClock clock_;
  metrics::Registry registry_;
  DeliveryWorker::Options options_{.retry = {.first = 1ms, .longest = 4ms}};
  std::map<std::string, ScriptedChannel::Script> scripts_;
  std::unique_ptr<store::StateStore> store_;
  std::vector<ChannelHealth> health_;
  std::vector<store::QueueCount> counts_;
  std::vector<store::Attempt> attempts_;
};

TEST_F(DeliveryWorkerTest, DeliversAndRecordsIt) {
  auto& slack = scripts_["slack"];
  ASSERT_TRUE(play({to("slack", "a"), to("slack", "b")}, [&] { return slack.seen.size() == 2; }));
  EXPECT_TRUE(counts_.empty());
  ASSERT_EQ(attempts_.size(), 2U);
  EXPECT_EQ(attempts_[0].outcome, "delivered");
  EXPECT_EQ(health_.at(0).delivered, 2U);
  EXPECT_FALSE(health_.at(0).failing_since);
}

TEST_F(DeliveryWorkerTest, RetriesUntilItIsAccepted) {
  auto& slack = scripts_["slack"];
  const Outcome unavailable{.kind = Kind::kRetry, .status = 503, .why = "HTTP 503"};
  slack.outcomes = {unavailable, unavailable, unavailable, Outcome{}};
  ASSERT_TRUE(play({to("slack")}, [&] { return slack.seen.size() == 4; }));
  EXPECT_THAT(std::set<std::string>(slack.seen.begin(), slack.seen.end()), ::testing::SizeIs(1));
  ASSERT_EQ(attempts_.size(), 4U);
  EXPECT_EQ(attempts_[0].number, 4);
  EXPECT_EQ(attempts_[1].why, "HTTP 503");
  EXPECT_EQ(health_.at(0).failed, 3U);
  EXPECT_EQ(health_.at(0).last_error, "HTTP 503");
}

TEST_F(DeliveryWorkerTest, ACriticalAlertWaitsFiveMinutesAtMost) {
  for (const auto severity : {model::Severity::kWarning, model::Severity::kCritical}) {
    const std::string channel(model::name_of(severity));
    auto& script = scripts_[channel];
    script.outcomes = {Outcome{.kind = Kind::kRetry, .status = 429, .retry_after = 1h}};
    auto notification = to(channel);
    notification.alerts.front().severity = severity;
    ASSERT_TRUE(play({notification}, [&] { return script.seen.size() == 1; }));
    const auto next = net::test::run(loop_, store_->outbox().claim(channel, 1, 1s));
    ASSERT_TRUE(next) << next.error().message;
    ASSERT_TRUE(next->next_in);
    const auto longest = severity == model::Severity::kCritical ? 5min : 60min;
    EXPECT_LE(*next->next_in, longest);
    EXPECT_GT(*next->next_in, longest - 1min);
  }
}

TEST_F(DeliveryWorkerTest, APartlyDeliveredMailIsSavedWithItsRemainingRecipients) {
  auto& email = scripts_["email"];
  email.outcomes = {Outcome{.kind = Kind::kRetry, .undelivered = {{"late@example.com", ""}}}};
  options_.retry = {.first = 10min, .longest = 10min};
  ASSERT_TRUE(play({to("email")}, [&] { return email.seen.size() == 1; }));
  // Ends the wait, as a restart does.
  ASSERT_TRUE(net::test::run(loop_, store_->make_due(false)));
  const auto next = net::test::run(loop_, store_->outbox().claim("email", 1, 1s));
  ASSERT_TRUE(next) << next.error().message;
  ASSERT_EQ(next->leases.size(), 1U);
  EXPECT_THAT(next->leases[0].notification.undelivered,
              ::testing::ElementsAre(::testing::Pair("late@example.com", "")));
}

TEST_F(DeliveryWorkerTest, ChannelsReceiveNamesWithoutControlCharacters) {
  auto& slack = scripts_["slack"];
  auto notification = to("slack");
  notification.alerts.front().subject = "x\nFIRING\x1b[31m";
  ASSERT_TRUE(play({notification}, [&] { return slack.seen.size() == 1; }));
  EXPECT_EQ(slack.subjects.at(0), "x FIRING [31m");
}

TEST_F(DeliveryWorkerTest, AMessageThatWaitedHasPresentValues) {
  options_.present = [](const std::string& id) {
    auto alert = test::firing().alerts.front();
    EXPECT_EQ(id, alert.id);
    alert.summary = "reads take 400 ms";
    return std::optional(alert);
  };
  auto& slack = scripts_["slack"];
  auto old = to("slack", "a");
  old.created_at -= 1min;
  ASSERT_TRUE(play({old}, [&] { return slack.seen.size() == 1; }));
  ASSERT_TRUE(play({to("slack", "b")}, [&] { return slack.seen.size() == 2; }));
  EXPECT_THAT(slack.summaries,
              ::testing::ElementsAre("reads take 400 ms", old.alerts.front().summary));
}

TEST_F(DeliveryWorkerTest, AChannelThatHangsDelaysNoOther) {
  scripts_["mail"].hangs = true;
  auto& slack = scripts_["slack"];
  std::vector<model::Notification> notifications = {to("mail", "a"), to("mail", "b")};
  for (int i = 0; i < 20; ++i) notifications.push_back(to("slack", std::to_string(i)));
  const auto begun = clock_.now().steady;
  ASSERT_TRUE(play(notifications, [&] { return slack.seen.size() == 20; }));
  EXPECT_LT(clock_.now().steady - begun, 1s);
}

TEST_F(DeliveryWorkerTest, AChannelThatFailsIsProbedWithOneMessageAndThenReceivesAll) {
  auto& slack = scripts_["slack"];
  constexpr std::size_t kFailures = 9;
  slack.outcomes.assign(kFailures, Outcome{.kind = Kind::kRetry, .why = "HTTP 500"});
  slack.outcomes.emplace_back();
  std::vector<model::Notification> notifications;
  for (int i = 0; i < 12; ++i) notifications.push_back(to("slack", std::to_string(i)));
  ASSERT_TRUE(play(notifications, [&] { return slack.seen.size() == kFailures + 12; }));
  EXPECT_TRUE(counts_.empty());
  const std::set<std::string> probes(slack.seen.begin(), slack.seen.begin() + kFailures);
  EXPECT_GT(probes.size(), 4U) << "the service may refuse one message for its content";
}

TEST_F(DeliveryWorkerTest, APermanentRefusalBreaksTheChannelUntilTheNextSuccess) {
  auto& slack = scripts_["slack"];
  slack.outcomes = {Outcome{.kind = Kind::kRejected, .status = 404, .why = "HTTP 404"}, Outcome{}};
  ASSERT_TRUE(play({to("slack", "a")}, [&] { return slack.seen.size() == 1; }));
  ASSERT_EQ(counts_.size(), 1U);
  EXPECT_EQ(counts_[0].dead, 1U);
  EXPECT_TRUE(health_.at(0).broken);
  EXPECT_EQ(health_.at(0).last_error, "HTTP 404");
  slack.outcomes.push_front(Outcome{.kind = Kind::kRejected, .status = 404, .why = "HTTP 404"});
  ASSERT_TRUE(play({to("slack", "b"), to("slack", "c")}, [&] { return slack.seen.size() == 3; }));
  EXPECT_FALSE(health_.at(0).broken);
}

TEST_F(DeliveryWorkerTest, ALastingFailureBreaksTheChannel) {
  auto& slack = scripts_["slack"];
  slack.outcomes = {Outcome{.kind = Kind::kRetry, .why = "connection refused"}};
  options_.broken_after = 10ms;
  ASSERT_TRUE(play({to("slack")}, [&] { return slack.seen.size() > 15; }));
  EXPECT_TRUE(health_.at(0).broken);
}

TEST_F(DeliveryWorkerTest, OldNotificationsAreGivenUp) {
  auto& slack = scripts_["slack"];
  slack.outcomes = {Outcome{.kind = Kind::kRetry, .why = "connection refused"}};
  auto old = to("slack");
  old.created_at -= 25h;
  ASSERT_TRUE(play({old}, [&] { return slack.seen.size() == 1; }));
  EXPECT_EQ(counts_.at(0).dead, 1U);
  EXPECT_THAT(attempts_.at(0).why, ::testing::HasSubstr("gave up after 1 attempts"));
}

TEST_F(DeliveryWorkerTest, AStopDuringAnAttemptKeepsTheNotification) {
  auto& slack = scripts_["slack"];
  slack.hangs = true;
  ASSERT_TRUE(play({to("slack")}, [&] { return slack.seen.size() == 1; }));
  ASSERT_EQ(counts_.size(), 1U);
  EXPECT_EQ(counts_[0].waiting, 1U);
  EXPECT_TRUE(attempts_.empty());
  const auto next = net::test::run(loop_, store_->outbox().claim("slack", 1, 1s));
  ASSERT_TRUE(next) << next.error().message;
  EXPECT_EQ(next->leases.size(), 1U) << "the worker after a reload must not wait for the lease";
}

}  // namespace
}  // namespace etcdmon::notify
