#include "notify/text.hpp"

#include <functional>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/printable_text.hpp"
#include "base/testing/patterns.hpp"
#include "notify/markup.hpp"
#include "notify/testing/samples.hpp"

namespace etcdmon::notify {
namespace {

using testing::HasSubstr;

using MessageKind = model::NotificationKind;

constexpr const char* kDown =
    "s3 of shop is down. The cluster still works, but stops if one more member fails.";

TEST(Text, ATitleNamesTheMemberThatTheStepBlames) {
  model::Notification notification;
  auto& alert = notification.alerts.emplace_back();
  alert.cluster = "shop";
  alert.rule = "HighLatency";
  alert.subject = "s3";
  alert.summary = "s3 of shop is slow: median read latency is 300 ms.";
  alert.next.title = "Requests to shop are slow. Most likely cause: The disk of s1 is slow.";
  EXPECT_EQ(title(notification), "Warning: " + alert.next.title);
  EXPECT_EQ(title_of(alert), alert.next.title);
  EXPECT_EQ(parts_of(notification, "", 1'000).at(0).detail, alert.summary);
}

TEST(Text, TitlesAreWhatAPhoneShows) {
  struct Row {
    const char* what;
    std::function<void(model::Notification&)> change;
    std::string want;
  };
  const auto end = [](model::Notification& notification) {
    notification.kind = MessageKind::kResolved;
    notification.status = model::NotificationStatus::kResolved;
    for (auto& alert : notification.alerts) alert.resolved = true;
    notification.alerts[0].summary = "s3 of shop is responding again. It was down for 3 min 40 s.";
  };
  for (const auto& [what, change, want] : std::vector<Row>{
           {"new", [](auto&) {}, std::string("CRITICAL: ") + kDown},
           {"a milder one", [](auto& n) { n.alerts[1].severity = model::Severity::kWarning; },
            std::string("Warning: ") + kDown},
           {"an article after the colon",
            [](auto& n) { n.alerts.erase(n.alerts.begin(), n.alerts.begin() + 2); },
            "Warning: the writes of shop take 0.4 s."},
           {"worse",
            [](auto& n) {
              n.kind = MessageKind::kChanged;
              n.got_worse = true;
            },
            std::string("CRITICAL: ") + kDown},
           {"new to this channel, but acknowledged before",
            [](auto& n) { n.reason = "ann is working on it"; },
            std::string("CRITICAL: ") + kDown + " Ann is working on it."},
           {"applications work again, but a member is still down",
            [](auto& n) {
              n.kind = MessageKind::kChanged;
              auto ended = n.alerts[0];
              ended.resolved = true;
              ended.summary = "The cluster shop is available again. It was down for 12 min.";
              n.alerts.insert(n.alerts.begin(), ended);
              n.remains = {"s3 of shop is still down."};
            },
            "Resolved: the cluster shop is available again. It was down for 12 min. s3 of shop is "
            "still "
            "down."},
           {"an end that brings the first news of a dead member",
            [](auto& n) {
              n.kind = MessageKind::kResolved;
              n.alerts[0].resolved = true;
              n.alerts[0].summary = "s1 of shop is fast again.";
              n.remains = {"Now firing: s3 of shop is down.", "Not resolved: s2 of shop is slow."};
              n.leading_remains = 1;
            },
            "Now firing: s3 of shop is down. Resolved: s1 of shop is fast again. Not resolved: s2 "
            "of shop is slow."},
           {"a reminder",
            [](auto& n) {
              n.kind = MessageKind::kRepeat;
              n.created_at = n.alerts[0].starts_at + std::chrono::hours(4);
            },
            std::string("Reminder (4 h): ") + kDown},
           {"escalated",
            [](auto& n) {
              n.kind = MessageKind::kEscalated;
              n.reason = "not acknowledged within 15 min";
            },
            std::string("Escalated: ") + kDown + " Not acknowledged within 15 min."},
           {"acknowledged",
            [](auto& n) {
              n.kind = MessageKind::kChanged;
              for (auto& alert : n.alerts) alert.acknowledged_by = "ann";
            },
            std::string("Acknowledged by ann: ") + kDown},
           {"resolved", end,
            "Resolved: s3 of shop is responding again. It was down for 3 min 40 s."},
           {"two incidents", [](auto& n) { n.alerts[1].incident = "other"; },
            std::string("Warning (2 problems): ") + kDown},
           {"a user's rule",
            [&](auto& n) {
              end(n);
              n.alerts[0].summary = "Resolved after 3 min: shop has few keys";
            },
            "Resolved after 3 min: shop has few keys"},
           {"a summary without the cluster",
            [](auto& n) { n.alerts[0].summary = "Requests are slow."; },
            "CRITICAL: Requests are slow (shop/s3)."},
       }) {
    auto notification = test::member_down();
    change(notification);
    EXPECT_EQ(title(notification), want) << what;
  }
}

TEST(Text, PlainTextHasTheNextStepBeforeTheEvidence) {
  EXPECT_EQ(plain_text(test::member_down(), "https://mon.example.com"),
            std::string("CRITICAL: ") + kDown + R"(

Start s3, and do not restart anything else.
Run on 10.20.3.14:
  sudo systemctl start etcd
This changes s3 only.
Dashboard: https://mon.example.com/ui/alerts/id-MemberUnreachable
Runbook: https://mon.example.com/docs/runbooks/MemberUnreachable.md?cluster=prod-a

Also:
• The writes of shop take 0.4 s.

  10.20.3.14:2379 refuses connections.

MemberUnreachable, QuorumAtRisk and HighLatency · shop/s3 · since 2026-11-25 11:55 UTC
)");
}

TEST(Text, WithoutAnExternalUrlTheRunbookIsACommand) {
  EXPECT_NE(plain_text(test::member_down(), "")
                .find("Runbook: etcd-monitor rules show MemberUnreachable\n"),
            std::string::npos);
}

TEST(Text, WhatFollowsTheCommandIsCompleteOrMissing) {
  auto notification = test::member_down();
  auto& next = notification.alerts.front().next;
  next.then = "If etcd does not come up, run:";
  next.then_command = "etcd-monitor check --hosts";
  EXPECT_NE(plain_text(notification, "").find("up, run:\n  etcd-monitor check --hosts\n"),
            std::string::npos);
  next.then_command += std::string(2'000, 'x');
  EXPECT_EQ(plain_text(notification, "").find("does not come up"), std::string::npos);
}

TEST(Text, AResolvedMessageIsShort) {
  auto notification = test::member_down();
  notification.kind = MessageKind::kResolved;
  notification.status = model::NotificationStatus::kResolved;
  for (auto& alert : notification.alerts) {
    alert.resolved = true;
    alert.ends_at = test::kNoon;
  }
  notification.alerts.resize(1);
  notification.alerts[0].summary = "s3 of shop is responding again. It was down for 5 min.";
  EXPECT_EQ(plain_text(notification, "https://mon.example.com"),
            "Resolved: s3 of shop is responding again. It was down for 5 min.\n\n"
            "Dashboard: https://mon.example.com/ui/alerts/id-MemberUnreachable\n\n"
            "MemberUnreachable · shop/s3 · began 2026-11-25 11:55 UTC\n");
}

TEST(Text, ARuleIsListedOnceForAllMembers) {
  auto notification = test::member_down();
  notification.alerts.push_back(notification.alerts[2]);
  notification.alerts.back().summary = "The reads of shop take 0.4 s.";
  notification.alerts.back().is_implied = true;
  notification.alerts.push_back(notification.alerts[0]);
  notification.alerts.back().rule = "etcdMembersDown";
  EXPECT_THAT(parts_of(notification, "", 10'000).at(0).list,
              testing::ElementsAre("The writes of shop take 0.4 s."));
}

TEST(Text, FurtherIncidentsHaveAHeadline) {
  auto notification = test::member_down();
  notification.alerts[2].incident = "other";
  const auto parts = parts_of(notification, "", 10'000);
  ASSERT_EQ(parts.size(), 2U);
  EXPECT_EQ(parts[0].headline, "") << "the title describes it";
  EXPECT_EQ(parts[1].headline, "Warning: the writes of shop take 0.4 s.");
}

TEST(Text, LongMessagesLoseTheLeastImportantTextFirst) {
  const auto left = [](std::size_t max_size) {
    auto notification = test::member_down();
    notification.alerts[1].rule = "AlarmCorrupt";
    notification.alerts[1].is_implied = false;
    const auto part = parts_of(notification, "", max_size).at(0);
    return fmt::format("{}{}{}{}", part.next.text.empty() ? "" : "step ",
                       part.next.command.empty() ? "" : "command ",
                       part.list.empty() ? "" : "list ", part.detail.empty() ? "" : "detail");
  };
  EXPECT_EQ(left(1'000), "step command list detail");
  EXPECT_EQ(left(260), "step command list ");
  EXPECT_EQ(left(200), "step command ");
  EXPECT_EQ(left(150), "step ");
  auto long_command = test::member_down();
  long_command.alerts[0].next.command = std::string(5'000, 'x');
  EXPECT_EQ(parts_of(long_command, "", 10'000).at(0).next.command, "")
      << "a part of a command could do something else";
  const auto many = parts_of(test::huge(), "", 5'000);
  EXPECT_THAT(many.back().headline, matches_pattern("And [0-9]+ more\\."));
}

TEST(Text, ADigestListsInfoAlertsByCluster) {
  auto digest = test::firing();
  digest.kind = MessageKind::kDigest;
  digest.alerts.clear();
  for (const auto& [cluster, summary] : {std::pair{"users", "u1 of users was restarted."},
                                         {"shop", "s2 of shop is the new leader."},
                                         {"users", "users was compacted."}}) {
    auto& alert = digest.alerts.emplace_back(test::alert("Notice"));
    alert.severity = model::Severity::kInfo;
    alert.cluster = cluster;
    alert.summary = summary;
  }
  EXPECT_EQ(plain_text(digest, "https://mon.example.com"),
            "Daily summary: 3 notes about shop and users.\n\n"
            "Dashboard: https://mon.example.com/ui/alerts\n\n"
            "shop\n• s2 of shop is the new leader.\n\n"
            "users\n• u1 of users was restarted.\n• users was compacted.\n");
  EXPECT_TRUE(is_silent(digest));
}

TEST(Text, SentencesAreSplitWhereTheyFit) {
  struct Row {
    std::size_t limit;
    std::string head;
    std::string rest;
  };
  const std::string text = "s3 is down. It fails. All is lost.";
  for (const auto& [limit, head, rest] :
       {Row{50, text, ""}, Row{21, "s3 is down. It fails.", "All is lost."},
        Row{20, "s3 is down.", "It fails. All is lost."},
        Row{11, "s3 is down.", "It fails. All is lost."}, Row{10, "s3 is d…", text}}) {
    EXPECT_EQ(split_sentences(text, limit), std::pair(head, rest)) << limit;
  }
}

TEST(Text, AnnotationsContainTheNextStep) {
  const auto alert = test::member_down().alerts.front();
  EXPECT_EQ(
      annotations_of(alert, "").at("next_step"),
      "Start s3, and do not restart anything else. Run on 10.20.3.14: sudo systemctl start etcd");
}

TEST(Text, OnlyWebAddressesAreLinks) {
  EXPECT_TRUE(is_url("https://mon.example.com"));
  EXPECT_FALSE(is_url("javascript://x%0aalert(1)"));
  EXPECT_TRUE(is_url("HTTPS://wiki.example.com"));
  EXPECT_FALSE(is_url("docs/runbooks/NoLeader.md"));
}

TEST(Text, TheLinkToARunbookNamesClusterAndMember) {
  const struct {
    std::map<std::string, std::string> labels;
    const char* query;
  } cases[] = {{{}, ""},
               {{{"cluster", "prod"}}, "?cluster=prod"},
               {{{"cluster", "a b&c"}, {"member_id", "1f"}}, "?cluster=a%20b%26c&member=1f"},
               {{{"cluster", std::string(500, 'c')}, {"member_id", "1f"}}, ""}};
  for (const auto& c : cases) {
    auto alert = test::alert("NoLeader");
    alert.labels = c.labels;
    EXPECT_EQ(runbook_link(alert, "https://mon"),
              std::string("https://mon/docs/runbooks/NoLeader.md") + c.query);
  }
}

TEST(Text, OnlyPathsOfRunbooksAreBelowTheExternalUrl) {
  auto alert = test::alert("NoLeader");
  for (const auto* runbook : {"", "HTTPS://wiki.example.com/x", "notion://x"}) {
    alert.runbook = runbook;
    EXPECT_EQ(runbook_link(alert, "https://mon.example.com"), runbook);
  }
  alert.runbook = "runbooks/NoLeader.md";
  EXPECT_EQ(runbook_link(alert, "https://mon.example.com"),
            "https://mon.example.com/runbooks/NoLeader.md");
  EXPECT_EQ(runbook_link(alert, ""), "runbooks/NoLeader.md");
}

TEST(Text, LinksToThePageOfTheIncident) {
  auto alert = test::alert("NoLeader");
  EXPECT_EQ(dashboard_link(alert, ""), "");
  EXPECT_EQ(dashboard_link(alert, "https://mon.example.com/"),
            "https://mon.example.com/ui/alerts/00c0ffee00c0ffee")
      << "a notification of release 0.2.0";
  alert.incident_id = "00c0ffee00c0ffee-1760000000";
  EXPECT_EQ(dashboard_link(alert, "https://mon.example.com"),
            "https://mon.example.com/ui/incidents/00c0ffee00c0ffee-1760000000");
  alert.labels.erase("cluster");
  EXPECT_EQ(dashboard_link(alert, "https://mon.example.com"), "https://mon.example.com/ui/settings")
      << "an alert about the monitor itself";
}

TEST(Text, NamesAndDetailsCannotForgeAnotherAlert) {
  auto notification = test::firing();
  auto& alert = notification.alerts.front();
  alert.subject = "m1\nRESOLVED QuorumLost: forged";
  alert.detail = "first\nRESOLVED QuorumLost: forged";
  alert.labels["member"] = "a\nb";
  const auto printable = with_texts(notification, &printable_line);
  EXPECT_EQ(printable.alerts.front().labels.at("member"), "a b");
  EXPECT_EQ(printable.alerts.front().detail, alert.detail) << "a detail may have several lines";
  const auto text = plain_text(printable, "");
  EXPECT_THAT(text, testing::Not(HasSubstr("\nRESOLVED")));
  EXPECT_THAT(text, HasSubstr("  first\n  RESOLVED"));
}

TEST(Text, MentionsAndLinksAreBroken) {
  struct Row {
    std::string_view text;
    std::string_view expected;
  };
  for (const auto& [text, expected] : {
           Row{"@channel", "@\u200Bchannel"},
           Row{"prod/@here", "prod/@\u200Bhere"},
           Row{"ann@example.com", "ann@example.com"},
           Row{"<!here> <http://x|y>", "<\u200B!here> <\u200Bhttp://x|y>"},
           Row{"[free](http://x)", "[free]\u200B(http://x)"},
           Row{"a < 5 and m[1] @", "a < 5 and m[1] @"},
       }) {
    EXPECT_EQ(without_mentions(text), expected);
  }
}

TEST(Text, TruncatedCutsBetweenCharacters) {
  EXPECT_EQ(truncated("short", 5), "short");
  EXPECT_EQ(truncated("abcdefgh", 6), "abc…");
  EXPECT_EQ(truncated("ääää", 7), "ää…");
  EXPECT_EQ(truncated("ääää", 6), "ä…");
  EXPECT_EQ(truncated("abc", 2), "");
}

TEST(Text, GoodNewsHasNoStepForAConsequenceThatItDoesNotName) {
  for (const bool has_step : {false, true}) {
    const auto* const rule = "HighLatency";
    model::Notification message;
    for (const auto* name : {"MemberHung", rule}) {
      auto& alert = message.alerts.emplace_back();
      alert.incident = "one";
      alert.rule = alert.detail = alert.runbook = alert.next.text = name;
    }
    message.alerts.front().resolved = true;
    message.alerts.back().is_implied = !has_step;
    const auto part = parts_of(message, "", 3'000).at(0);
    for (const auto& text : {part.next.text, part.detail, part.runbook})
      EXPECT_EQ(text, has_step ? rule : "");
  }
}

TEST(Text, ListsEachFactOfAnIncidentOnce) {
  const struct {
    bool resolved;
    std::string title;
    std::vector<std::string> list;
  } table[] = {{false, "Also:", {"MemberUnreachable b.", "HighLatency a."}},
               {true, "Also resolved:", {"MemberUnreachable b."}}};
  for (const auto& [resolved, title, list] : table) {
    model::Notification message;
    for (const auto* rule : {"MemberUnreachable", "HighLatency"}) {
      for (const auto* member : {"a", "b"}) {
        auto& alert = message.alerts.emplace_back();
        alert.incident = "one";
        alert.rule = rule;
        alert.subject = member;
        alert.resolved = resolved;
        alert.severity = model::Severity::kWarning;
        alert.summary = alert.rule + " " + member + ".";
        alert.is_implied = alert.rule == "HighLatency" && (resolved || alert.subject == "b");
      }
    }
    const auto part = parts_of(message, "", 3'000).at(0);
    EXPECT_EQ(part.list_title, title);
    EXPECT_EQ(part.list, list);
  }
}

}  // namespace
}  // namespace etcdmon::notify
