// The contract of every outbox backend.
#include "integration/outbox_fixture.hpp"

namespace etcdmon::test {
namespace {

TEST_P(OutboxContract, NotificationsAreClaimedInOrderAndUnchanged) {
  const auto first = note("slack", "a");
  push({first, note("slack", "b"), note("mail", "c")});
  const auto leases = claim("slack");
  ASSERT_EQ(leases.size(), 2U);
  EXPECT_EQ(leases[0].notification, first);
  EXPECT_EQ(leases[0].attempt, 1);
  EXPECT_EQ(leases[1].notification.dedup_key, "b");
  EXPECT_NE(leases[0].id, leases[1].id);
  EXPECT_THAT(keys("mail"), testing::ElementsAre("c"));
}

TEST_P(OutboxContract, NothingDueIsNoError) {
  const auto claimed = run(outbox().claim("slack", 10, 1s));
  ASSERT_TRUE(claimed);
  EXPECT_TRUE(claimed->leases.empty());
}

TEST_P(OutboxContract, ALeasedEntryIsNotClaimedAgain) {
  push({note("slack", "a")});
  EXPECT_THAT(keys("slack"), testing::ElementsAre("a"));
  EXPECT_THAT(keys("slack"), testing::IsEmpty());
}

TEST_P(OutboxContract, AnExpiredLeaseCannotBeSettledAndItsEntryIsClaimedAgain) {
  push({note("slack", "a")});
  const auto lost = claim("slack", 10, 50ms);
  ASSERT_EQ(lost.size(), 1U);
  pass(100ms);
  const auto again = claim("slack");
  ASSERT_EQ(again.size(), 1U);
  EXPECT_EQ(again[0].notification, lost[0].notification);
  const auto settled = settle(lost[0], {.kind = Settlement::Kind::kDelivered});
  ASSERT_FALSE(settled);
  EXPECT_EQ(settled.error().code, ErrorCode::kNotFound);
  EXPECT_TRUE(settle(again[0], {.kind = Settlement::Kind::kDelivered}));
}

TEST_P(OutboxContract, DeliveredEntriesAreRemoved) {
  push({note("slack", "a")});
  const auto leases = claim("slack");
  ASSERT_EQ(leases.size(), 1U);
  EXPECT_TRUE(settle(leases[0], {.kind = Settlement::Kind::kDelivered}));
  EXPECT_FALSE(settle(leases[0], {.kind = Settlement::Kind::kDelivered}));
  pass(100ms);
  EXPECT_THAT(keys("slack"), testing::IsEmpty());
}

TEST_P(OutboxContract, FailedEntriesAreClaimedAfterTheirBackoffWithTheNextAttempt) {
  push({note("slack", "a")});
  auto leases = claim("slack");
  ASSERT_EQ(leases.size(), 1U);
  ASSERT_TRUE(settle(leases[0], retry(300ms)));
  const auto claimed = run(outbox().claim("slack", 10, 1s));
  ASSERT_TRUE(claimed);
  EXPECT_TRUE(claimed->leases.empty());
  ASSERT_TRUE(claimed->next_in);
  EXPECT_LE(*claimed->next_in, 1s);
  pass(350ms);
  leases = claim("slack");
  ASSERT_EQ(leases.size(), 1U);
  EXPECT_EQ(leases[0].attempt, 2);
}

TEST_P(OutboxContract, ReleasedEntriesAreDueAtOnceWithTheSameAttempt) {
  push({note("slack", "a")});
  const auto leases = claim("slack");
  ASSERT_EQ(leases.size(), 1U);
  ASSERT_TRUE(settle(leases[0], {.kind = Settlement::Kind::kReleased}));
  const auto again = claim("slack");
  ASSERT_EQ(again.size(), 1U);
  EXPECT_EQ(again[0].attempt, 1);
}

TEST_P(OutboxContract, TheOrderOfAKeyIsKeptDuringABackoff) {
  push({note("slack", "a"), note("slack", "b"),
        note("slack", "a", model::NotificationKind::kResolved)});
  const auto leases = claim("slack");
  ASSERT_EQ(leases.size(), 2U);
  EXPECT_EQ(leases[0].notification.dedup_key, "a");
  EXPECT_EQ(leases[1].notification.dedup_key, "b");
  ASSERT_TRUE(settle(leases[0], retry(200ms)));
  EXPECT_THAT(keys("slack"), testing::IsEmpty());
  pass(250ms);
  const auto again = claim("slack");
  ASSERT_EQ(again.size(), 1U);
  EXPECT_EQ(again[0].notification.status, model::NotificationStatus::kFiring);
  ASSERT_TRUE(settle(again[0], {.kind = Settlement::Kind::kDelivered}));
  const auto last = claim("slack");
  ASSERT_EQ(last.size(), 1U);
  EXPECT_EQ(last[0].notification.status, model::NotificationStatus::kResolved);
}

TEST_P(OutboxContract, AReminderReplacesTheWaitingNotificationAndKeepsItsPlaceAndKind) {
  push({note("slack", "a"), note("slack", "b")});
  push({note("slack", "a", model::NotificationKind::kRepeat, 7)});
  const auto leases = claim("slack");
  ASSERT_EQ(leases.size(), 2U);
  EXPECT_EQ(leases[0].notification.dedup_key, "a");
  EXPECT_EQ(leases[0].notification.kind, model::NotificationKind::kNew);
  EXPECT_EQ(leases[0].notification.alerts.at(0).summary, "sent at 7");
}

TEST_P(OutboxContract, ASilentUpdateDoesNotMakeAWaitingNotificationSilent) {
  using enum model::NotificationKind;
  for (const auto kind : {kNew, kChanged, kRepeat, kEscalated}) {
    const std::string key(name_of(kind));
    auto waiting = note("slack", key, kind);
    waiting.got_worse = true;
    push({waiting});
    push({note("slack", key, kUpdated, 7)});
    const auto leases = claim("slack");
    ASSERT_EQ(leases.size(), 1U);
    const auto& sent = leases[0].notification;
    EXPECT_EQ(sent.kind, kind);
    EXPECT_TRUE(sent.got_worse);
    EXPECT_EQ(sent.alerts.at(0).summary, "sent at 7");
    ASSERT_TRUE(settle(leases[0], {.kind = Settlement::Kind::kDelivered}));
  }
  push({note("slack", "a", kUpdated)});
  push({note("slack", "a", kChanged, 7)});
  EXPECT_EQ(claim("slack").at(0).notification.kind, kChanged);
}

TEST_P(OutboxContract, CriticalAlertsAreSentFirst) {
  const auto critical = [](const std::string& key, model::NotificationKind kind) {
    auto notification = note("slack", key, kind);
    notification.alerts.front().severity = model::Severity::kCritical;
    return notification;
  };
  push({note("slack", "a"), note("slack", "b"), note("slack", "c")});
  push({critical("c", model::NotificationKind::kChanged),
        critical("d", model::NotificationKind::kNew),
        critical("e", model::NotificationKind::kResolved)});
  const auto first = claim("slack", 1);
  ASSERT_EQ(first.size(), 1U);
  EXPECT_EQ(first[0].notification.dedup_key, "c") << "a critical alert replaced the waiting one";
  ASSERT_TRUE(settle(first[0], retry(0ms)));
  push({critical("f", model::NotificationKind::kNew)});
  EXPECT_THAT(keys("slack"), testing::ElementsAre("c", "d", "f", "a", "b", "e"));
}

TEST_P(OutboxContract, AnAttemptMayChangeTheNotificationForTheNextOne) {
  push({note("slack", "a")});
  auto leases = claim("slack");
  ASSERT_EQ(leases.size(), 1U);
  auto changed = leases[0].notification;
  changed.reason = "one recipient is left";
  auto settlement = retry(0ms);
  settlement.notification = changed;
  ASSERT_TRUE(settle(leases[0], settlement));
  leases = claim("slack");
  ASSERT_EQ(leases.size(), 1U);
  EXPECT_EQ(leases[0].notification, changed);
  settlement.kind = Settlement::Kind::kDead;
  settlement.notification->reason = "none is left";
  ASSERT_TRUE(settle(leases[0], settlement));
  EXPECT_EQ(run(outbox().dead_letters(1))->at(0).notification.reason, "none is left");
}

TEST_P(OutboxContract, AResolvedMessageIsNotReplaced) {
  auto partly_resolved = note("slack", "a", model::NotificationKind::kChanged);
  partly_resolved.alerts.emplace_back().resolved = true;
  push({partly_resolved});
  push({note("slack", "a", model::NotificationKind::kRepeat, 5)});
  const auto first = claim("slack");
  ASSERT_EQ(first.size(), 1U);
  EXPECT_EQ(first[0].notification, partly_resolved);
  ASSERT_TRUE(settle(first[0], {.kind = Settlement::Kind::kDelivered}));
  EXPECT_THAT(keys("slack"), testing::ElementsAre("a"));
}

TEST_P(OutboxContract, AStartIsNotReplacedByItsEnd) {
  const auto start = note("slack", "a");
  auto end = note("slack", "a", model::NotificationKind::kChanged, 5);
  end.alerts.push_back(end.alerts.at(0));
  end.alerts.at(0).resolved = true;
  end.alerts.at(1).id = "remains";
  push({start});
  push({end});
  for (const auto& expected : {start, end}) {
    const auto next = claim("slack");
    ASSERT_EQ(next.size(), 1U);
    EXPECT_EQ(next[0].notification, expected);
    ASSERT_TRUE(settle(next[0], {.kind = Settlement::Kind::kDelivered}));
  }
}

TEST_P(OutboxContract, AWaitingPageIsOnlyReplacedByAMessageWithThatPage) {
  const auto paging = [](const char* page, int second) {
    auto message = note("pager", "a", model::NotificationKind::kChanged, second);
    message.destination = "service";
    message.alerts.at(0).page = page;
    return message;
  };
  push({paging("member", 1)});
  push({paging("outage", 2)});
  push({paging("outage", 3)});
  for (const auto* summary : {"sent at 1", "sent at 3"}) {
    const auto next = claim("pager");
    ASSERT_EQ(next.size(), 1U);
    EXPECT_EQ(next[0].notification.alerts.at(0).summary, summary);
    ASSERT_TRUE(settle(next[0], {.kind = Settlement::Kind::kDelivered}));
  }
  EXPECT_THAT(keys("pager"), testing::IsEmpty());
}

TEST_P(OutboxContract, ANotificationIsNotReplacedWhileItIsSent) {
  push({note("slack", "a")});
  const auto sending = claim("slack");
  ASSERT_EQ(sending.size(), 1U);
  push({note("slack", "a", model::NotificationKind::kChanged, 7)});
  ASSERT_TRUE(settle(sending[0], {.kind = Settlement::Kind::kDelivered}));
  const auto next = claim("slack");
  ASSERT_EQ(next.size(), 1U);
  EXPECT_EQ(next[0].notification.kind, model::NotificationKind::kChanged);
}

TEST_P(OutboxContract, ADeadLetterIsKeptUntilItIsRequeued) {
  push({note("slack", "a")});
  const auto leases = claim("slack");
  ASSERT_EQ(leases.size(), 1U);
  Settlement dead{.kind = Settlement::Kind::kDead};
  dead.attempt = store::Attempt{.channel = "slack", .outcome = "rejected", .why = "HTTP 404"};
  ASSERT_TRUE(settle(leases[0], dead));
  EXPECT_THAT(keys("slack"), testing::IsEmpty());
  const auto letters = run(outbox().dead_letters(10));
  ASSERT_TRUE(letters);
  ASSERT_EQ(letters->size(), 1U);
  EXPECT_EQ(letters->at(0).notification, leases[0].notification);
  EXPECT_EQ(letters->at(0).attempts, 1);
  EXPECT_EQ(letters->at(0).why, "HTTP 404");
  ASSERT_TRUE(run(outbox().requeue(letters->at(0).id)));
  EXPECT_THAT(keys("slack"), testing::ElementsAre("a"));
  const auto again = run(outbox().requeue(letters->at(0).id));
  ASSERT_FALSE(again);
  EXPECT_EQ(again.error().code, ErrorCode::kNotFound);
}

TEST_P(OutboxContract, ARequeuedLetterReplacesNoNewerNotification) {
  push({note("slack", "a")});
  const auto leases = claim("slack");
  ASSERT_EQ(leases.size(), 1U);
  ASSERT_TRUE(settle(leases[0], {.kind = Settlement::Kind::kDead}));
  push({note("slack", "a", model::NotificationKind::kChanged, 7)});
  ASSERT_TRUE(run(outbox().requeue(run(outbox().dead_letters(1))->at(0).id)));
  for (const auto* summary : {"sent at 7", "sent at 0"}) {
    const auto next = claim("slack");
    ASSERT_EQ(next.size(), 1U);
    EXPECT_EQ(next[0].notification.alerts.at(0).summary, summary);
    ASSERT_TRUE(settle(next[0], {.kind = Settlement::Kind::kDelivered}));
  }
}

TEST_P(OutboxContract, DroppedDeadLettersAreDeleted) {
  push({note("slack", "a")});
  const auto leases = claim("slack");
  ASSERT_EQ(leases.size(), 1U);
  ASSERT_TRUE(settle(leases[0], {.kind = Settlement::Kind::kDead}));
  const auto letters = run(outbox().dead_letters(10));
  ASSERT_TRUE(letters);
  ASSERT_EQ(letters->size(), 1U);
  ASSERT_TRUE(run(outbox().drop(letters->at(0).id)));
  EXPECT_TRUE(run(outbox().dead_letters(10))->empty());
  const auto again = run(outbox().drop(letters->at(0).id));
  ASSERT_FALSE(again);
  EXPECT_EQ(again.error().code, ErrorCode::kNotFound);
  EXPECT_THAT(keys("slack"), testing::IsEmpty());
}

TEST_P(OutboxContract, CountsIncludeWaitingAndDeadEntries) {
  push({note("mail", "x", model::NotificationKind::kNew, 5),
        note("slack", "a", model::NotificationKind::kNew, 9),
        note("slack", "b", model::NotificationKind::kNew, 8)});
  const auto leases = claim("mail");
  ASSERT_EQ(leases.size(), 1U);
  ASSERT_TRUE(settle(leases[0], {.kind = Settlement::Kind::kDead}));
  const auto counts = run(outbox().counts());
  ASSERT_TRUE(counts);
  ASSERT_EQ(counts->size(), 2U);
  EXPECT_EQ(counts->at(0).channel, "mail");
  EXPECT_EQ(counts->at(0).waiting, 0U);
  EXPECT_EQ(counts->at(0).dead, 1U);
  EXPECT_EQ(counts->at(1).waiting, 2U);
  EXPECT_EQ(counts->at(1).oldest, WallTime(8s));
}

TEST_P(OutboxContract, AClaimObservesItsLimit) {
  push({note("slack", "a"), note("slack", "b"), note("slack", "c")});
  EXPECT_THAT(keys("slack", 2), testing::ElementsAre("a", "b"));
  EXPECT_THAT(keys("slack", 2), testing::ElementsAre("c"));
}

}  // namespace
}  // namespace etcdmon::test
