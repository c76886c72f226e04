#include "notify/sending/digest_sender.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing/run.hpp"
#include "base/rfc3339.hpp"

namespace etcdmon::notify {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

class DigestSenderTest : public testing::Test {
 protected:
  DigestSenderTest() {
    alert::RoutingOptions routing;
    routing.root.channels = {"slack"};
    routing.channels["slack"].has_digest = true;
    router_.emplace(std::move(routing));
  }

  // An info alert, then a monitor that is started at this time. Returns what it has sent so far.
  std::vector<std::string> start(const std::string& at, const std::string& info = {}) {
    return async::test::run(loop_, run(parse_rfc3339(at).value(), info));
  }
  Task<std::vector<std::string>> run(WallTime now, std::string info) {
    store::StateWriter writer(loop_.get_executor(), *store_, {}, Logger{});
    writer.start({});
    if (!info.empty()) {
      model::AlertEvent event{.at = now - 1min};
      event.alert.id = event.alert.rule = event.alert.summary = info;
      event.alert.severity = model::Severity::kInfo;
      event.alert.state = model::AlertState::kFiring;
      writer.add(store::Change{.history = {event}});
      co_await writer.flush(std::chrono::steady_clock::now() + 10s);
    }
    DigestSender sender(*store_, writer, *router_, {.time_of_day = time_, .zone = TimeZone::utc()});
    for (int i = 0; i < 2; ++i) {
      const auto sent = co_await sender.send_if_due(now);
      EXPECT_TRUE(sent);
    }
    co_await writer.flush(std::chrono::steady_clock::now() + 10s);
    co_await writer.stop(std::chrono::steady_clock::now() + 10s);
    const auto claimed = co_await store_->outbox().claim("slack", 10, 1h);
    for (const auto& lease : claimed.value().leases) {
      for (const auto& alert : lease.notification.alerts) sent_.push_back(alert.summary);
    }
    co_return sent_;
  }

  Loop loop_;
  std::unique_ptr<store::StateStore> store_ = store::StateStore::open({.path = ":memory:"}).value();
  std::optional<alert::NotificationRouter> router_;
  std::optional<std::chrono::minutes> time_ = 9h;
  std::vector<std::string> sent_;
};

TEST_F(DigestSenderTest, EachDayHasOneDigestAlsoAfterRestarts) {
  EXPECT_THAT(start("2026-12-21T08:00:00Z", "a"), IsEmpty()) << "the first start";
  EXPECT_THAT(start("2026-12-21T08:59:00Z"), IsEmpty());
  EXPECT_THAT(start("2026-12-21T11:00:00Z", "b"), ElementsAre("b"))
      << "the monitor did not run at 09:00";
  EXPECT_THAT(start("2026-12-21T11:01:00Z", "c"), ElementsAre("b"));
  EXPECT_THAT(start("2026-12-22T08:00:00Z"), ElementsAre("b"));
  EXPECT_THAT(start("2026-12-22T09:00:01Z"), ElementsAre("b", "c"));
  EXPECT_THAT(start("2026-12-23T09:00:01Z"), ElementsAre("b", "c")) << "nothing happened";
  EXPECT_THAT(start("2026-12-24T09:00:01Z", "d"), ElementsAre("b", "c", "d"));
}

TEST_F(DigestSenderTest, ItCanBeSwitchedOff) {
  start("2026-12-21T08:00:00Z");
  time_.reset();
  EXPECT_THAT(start("2026-12-22T10:00:00Z", "a"), IsEmpty());
}

}  // namespace
}  // namespace etcdmon::notify
