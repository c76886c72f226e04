#include "store/fallback_outbox.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing/run.hpp"

namespace etcdmon::store {
namespace {

using namespace std::chrono_literals;
using model::Notification;
using model::NotificationStatus;
using testing::ElementsAre;
using testing::IsEmpty;

Notification message(NotificationStatus status, int second) {
  Notification notification{.channel = "slack", .dedup_key = "no-leader", .status = status};
  notification.alerts.emplace_back().resolved = status == NotificationStatus::kResolved;
  notification.created_at = WallTime(std::chrono::seconds(second));
  return notification;
}
Notification firing(int second) {
  return message(NotificationStatus::kFiring, second);
}
Notification resolved(int second) {
  return message(NotificationStatus::kResolved, second);
}

class FallbackOutboxTest : public testing::Test {
 protected:
  static std::unique_ptr<StateStore> open() {
    return StateStore::open({.path = ":memory:"}).value();
  }
  template <class T>
  T run(Task<T> task) {
    return async::test::run(loop_, std::move(task));
  }
  /// Claims what is due in `queue`, reports `outcome` for it, and returns when it was created.
  std::vector<int> send(Outbox& queue, Settlement::Kind outcome = Settlement::Kind::kDelivered) {
    std::vector<int> sent;
    // A result that is settled by the next claim makes the next notification due.
    for (int i = 0; i < 3; ++i) {
      const auto claimed = run(queue.claim("slack", 10, 1min));
      for (const auto& lease : claimed.value().leases) {
        const auto created = lease.notification.created_at.time_since_epoch();
        sent.push_back(static_cast<int>(std::chrono::floor<std::chrono::seconds>(created).count()));
        EXPECT_TRUE(run(queue.settle(lease.id, {.kind = outcome, .backoff = 1h})));
      }
    }
    return sent;
  }

  Loop loop_{1};
  std::unique_ptr<StateStore> store_ = open();
  FallbackOutbox queue_{store_->outbox(), open(), {}};
};

// Otherwise a restart would lose them: their alerts are saved as notified.
TEST_F(FallbackOutboxTest, SavesNotificationsThatWaitForTheirNextAttempt) {
  ASSERT_TRUE(run(queue_.push_unsaved({firing(1)})));
  EXPECT_THAT(send(queue_, Settlement::Kind::kRetry), ElementsAre(1));
  EXPECT_TRUE(run(queue_.save_unsaved()));
  EXPECT_THAT(send(store_->outbox()), ElementsAre(1));
}

TEST_F(FallbackOutboxTest, CloseSavesNotificationsThatAreStillLeased) {
  ASSERT_TRUE(run(queue_.push_unsaved({firing(1)})));
  ASSERT_EQ(run(queue_.claim("slack", 10, 1min)).value().leases.size(), 1U);
  EXPECT_FALSE(run(queue_.save_unsaved()));
  EXPECT_TRUE(run(queue_.close(std::chrono::steady_clock::now() + 10s)));
  EXPECT_THAT(send(store_->outbox()), ElementsAre(1));
}

// A commit that hangs may succeed after its notifications were sent from memory. The service would
// then show an incident as open whose resolved message it has received.
TEST_F(FallbackOutboxTest, SkipsSavedNotificationsThatAreOlderThanWhatWasSent) {
  ASSERT_TRUE(run(queue_.push_unsaved({firing(1)})));
  EXPECT_THAT(send(queue_), ElementsAre(1));
  ASSERT_TRUE(run(queue_.push_unsaved({resolved(2)})));
  EXPECT_THAT(send(queue_), ElementsAre(2));
  ASSERT_TRUE(run(queue_.push({firing(1)})));
  ASSERT_TRUE(run(queue_.push({resolved(2)})));
  ASSERT_TRUE(run(queue_.push({firing(3)})));
  EXPECT_THAT(send(queue_), ElementsAre(3));
  EXPECT_THAT(run(store_->outbox().counts()).value(), IsEmpty());
}

}  // namespace
}  // namespace etcdmon::store
