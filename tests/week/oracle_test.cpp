// Tests of the oracle itself: it must reject false messages, and notice missing ones.
#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "week/known_failures.hpp"
#include "week/sentences.hpp"

namespace etcdmon::week {
namespace {

using enum Action;
using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

void fill_for_three_hours(Simulation& week) {
  auto& shop = week.shop;
  shop.database.is_compacted = false;
  shop.database.growth = 160e3;
  for (int i = 0; i < 180; ++i) week.run(1min);
  shop.database.growth = 0;
  shop.database.is_compacted = true;
  shop.compact(300e6);
  week.run(1min);
  apply({0s, kFreeSpace}, week);
}

// Each fault once, for ten minutes and while s1 leads, as in the examples of the claims.
void play_every_fault(Simulation& week) {
  const auto during = [&week](Duration time, const Steps& steps) {
    for (const auto& step : steps) apply(step, week);
    week.run(time);
  };
  const auto endure = [&](const Steps& faults, const Steps& repairs) {
    during(10min, faults);
    during(20min, repairs);
    during(1min, {{0s, kElect, 1}});
  };
  fill_for_three_hours(week);
  for (const int member : {2, 1, 2, 1}) during(1min, {{0s, kElect, member}});
  const Steps start_all{{0s, kStart, 1}, {0s, kStart, 2}, {0s, kStart, 3}};
  endure({{0s, kHang, 3}, {0s, kAcknowledge}}, start_all);
  endure({{0s, kStop, 3}}, start_all);
  endure({{0s, kStop, 3}, {0s, kStop, 2}}, start_all);
  endure({{0s, kStop, 3}, {0s, kStop, 2}, {0s, kStop, 1}}, start_all);
  for (int i = 0; i < 3; ++i) {
    during(30s, {{0s, kStop, 3}});
    during(30s, start_all);
  }
  endure({{0s, kIsolate, 3}}, {{0s, kHealNetwork}});
  endure({{0s, kIsolate, 2}, {0s, kIsolate, 3}}, {{0s, kHealNetwork}});
  endure({{0s, kSlowDisk, 1}}, {{0s, kRepairDisk, 1}});
  endure({{0s, kSlowDisk, 1}, {0s, kSlowDisk, 2}}, {{0s, kRepairDisk, 1}, {0s, kRepairDisk, 2}});
  endure({{0s, kFailRequests, 20}}, {{0s, kFailRequests, 0}});
  endure({{0s, kFill, 100}}, {{0s, kFreeSpace}});
  during(90min, {{0s, kExpire, 90}});
  endure({}, {{0s, kRenew}});
  during(1min, {{0s, kCorrupt, 3}, {0s, kFill, 100}});
  during(10min, {{0s, kRaiseCorrupt}});
  week.shop.disarm();
  during(1min, {{0s, kStop, 3}});
  week.shop.replace("s3", "s4");
  endure({}, start_all);
}

// For each value of a sentence, the same sentence with other values in its place.
std::vector<std::vector<Statement>> falsifications(const Statement& example) {
  std::vector<std::vector<Statement>> all;
  const auto add = [&](const auto& change) { change(all.back().emplace_back(example).details); };
  const auto& said = example.details;
  for (const auto list : {&Details::members, &Details::others}) {
    if ((said.*list).empty()) continue;
    all.emplace_back();
    add([list](Details& details) { details.*list = {"s9"}; });
  }
  for (const auto name : {&Details::cluster, &Details::user}) {
    if ((said.*name).empty()) continue;
    all.emplace_back();
    add([name](Details& details) { details.*name = "other"; });
  }
  for (std::size_t i = 0; i < said.numbers.size(); ++i) {
    all.emplace_back();
    for (const double factor : {20.0, 0.01})
      add([&](Details& details) { details.numbers[i] *= factor; });
  }
  return all;
}

// What the check of a sentence does not prove. Empty: it proves everything.
std::string weakness_of(const Statement& example, const std::vector<Past>& times) {
  const auto is_true = [](const Statement& statement, const Past& past) {
    return find_mistake(statement, past).empty();
  };
  const auto example_is_true = [&](const Past& past) { return is_true(example, past); };
  if (std::ranges::none_of(times, example_is_true)) return "it is never true";
  if (std::ranges::all_of(times, example_is_true)) return "it is never false";
  for (const auto& variants : falsifications(example)) {
    const auto shows_lie = [&](const Past& past) {
      return is_true(example, past) &&
             !std::ranges::all_of(variants, [&](const auto& lie) { return is_true(lie, past); });
    };
    if (std::ranges::none_of(times, shows_lie)) return "one of its values is not checked";
  }
  return {};
}

TEST(Oracle, ChecksEveryClaimAndEveryValueInIt) {
  Simulation week("shop", 1);
  play_every_fault(week);
  const auto& history = week.truth().history("shop");
  const auto start = history.front().since;
  std::set<WallTime> moments;
  for (const auto& moment : history) moments.insert(moment.since + 1s);
  for (auto at = start; at < week.now(); at += 2min) moments.insert(at);
  std::vector<Past> times;
  for (const auto at : moments) times.push_back({"shop", history, at, start, start});

  // What "it" may refer to.
  const std::vector<std::vector<std::string>> antecedents{{"s3"}, {"s1"}, {"s4"}};
  for (const auto* claim : all_claims()) {
    auto example = read_sentence(example_of(*claim));
    EXPECT_EQ(example.pattern(), claim->pattern) << "another claim matches first, or none";
    std::string weakness;
    for (const auto& antecedent : antecedents) {
      example.details.antecedent = antecedent;
      const auto found = weakness_of(example, times);
      if (found.empty()) {
        weakness.clear();
        break;
      }
      weakness.append(found).append("; ");
    }
    EXPECT_EQ(weakness, "") << claim->pattern;
  }
}

struct Message {
  std::chrono::seconds at;
  std::string text;
};

// The kinds of mistakes in these messages, and of those that are missing at `until`.
std::vector<std::string> judge(const Steps& steps, const std::vector<Message>& messages,
                               std::chrono::seconds until) {
  Simulation week("shop", 1);
  const auto start = week.now();
  for (const auto& step : steps) {
    week.run(start + step.at - week.now());
    apply(step, week);
  }
  week.run(start + until - week.now());
  MessageCheck check(week.truth(), {{.channels = {"chat"}}});
  for (const auto& [at, text] : messages) {
    model::Notification message;
    message.channel = "chat";
    message.created_at = start + at;
    auto& alert = message.alerts.emplace_back();
    alert.id = alert.incident = "1";
    alert.cluster = "shop";
    alert.summary = text;
    check.receive(message, message.created_at);
  }
  std::vector<std::string> kinds;
  for (const auto& mistake : check.mistakes(week.now())) kinds.push_back(mistake.kind);
  return kinds;
}

struct Lie {
  std::string name;
  Steps steps;
  std::chrono::seconds at;
  std::string truth;
  std::string lie;
  std::string mistake = "untrue";
  std::vector<Message> earlier{};
};

const Steps kTwoMembersStop{{0s, kStop, 3}, {300s, kStop, 2}, {900s, kStart, 2}};

const Lie kLies[] = {
    {"WrongMember", {{0s, kStop, 3}}, 60s, "s3 of shop is down.", "s2 of shop is down."},
    {"UnknownSentence",
     {{0s, kStop, 3}},
     60s,
     "s3 of shop is down.",
     "s3 of shop is down. If so, all is well.",
     "no claim"},
    {"WrongCount",
     {{0s, kStop, 3}},
     60s,
     "Only 2 of the 3 members of shop are up.",
     "Only 1 of the 3 members of shop are up."},
    {"TooLong",
     {{0s, kStop, 3}, {600s, kStart, 3}},
     620s,
     "s3 of shop is responding again. It was down for 10 min.",
     "s3 of shop is responding again. It was down for 12 min."},
    {"TooShort",
     {{0s, kStop, 3}, {600s, kStart, 3}},
     620s,
     "s3 of shop is responding again. It was down for 10 min.",
     "s3 of shop is responding again. It was down for 9 min."},
    {"DurationOfAMemberForTheCluster", kTwoMembersStop, 920s,
     "The cluster shop is available again. It was down for 10 min.",
     "The cluster shop is available again. It was down for 15 min."},
    {"StillWithoutAMessage",
     {{0s, kStop, 3}},
     60s,
     "s3 of shop is down.",
     "s3 of shop is still down.",
     "\"still\""},
    {"StillAboutANewProblem",
     {{0s, kStop, 3}, {300s, kStop, 2}},
     400s,
     "s3 of shop is still down.",
     "s2 of shop is still down.",
     "\"still\"",
     {{60s, "s3 of shop is down."}}},
    {"NotResolvedAboutANewProblem",
     {{0s, kStop, 3}, {300s, kStop, 2}},
     400s,
     "Not resolved: s3 of shop is down.",
     "Not resolved: s2 of shop is down.",
     "\"still\"",
     {{60s, "s3 of shop is down."}}},
    {"StillAboutAProblemThatEnded",
     kTwoMembersStop,
     1000s,
     "s3 of shop is still down.",
     "s2 of shop is still down.",
     "untrue",
     {{400s, "s2 and s3 of shop are down."}}},
    {"StillWorksAfterAnOutage",
     kTwoMembersStop,
     1000s,
     "The cluster shop is available again.",
     "s3 of shop is down. The cluster still works.",
     "\"still\"",
     {{400s, "s2 and s3 of shop are down."}}},
    {"NotAcknowledged",
     {{0s, kStop, 3}, {100s, kAcknowledge}},
     200s,
     "s3 of shop is down. Ann is working on it.",
     "s3 of shop is down. Bob is working on it."},
    {"IsolatedMemberIsNotDown",
     {{0s, kIsolate, 3}},
     60s,
     "Network fault in shop: s3 is cut off from s1 and s2.",
     "s3 of shop is down."},
    {"OneLinkIsNotIsolation",
     {{0s, kCutLink, 2}},
     60s,
     "Network fault in shop: s2 and s3 cannot reach each other.",
     "Network fault in shop: s3 is cut off from s1 and s2."},
    {"NoSpareMemberWithACutLink",
     {{0s, kCutLink, 2}},
     60s,
     "The cluster shop is available again.",
     "The cluster shop can tolerate a member failure again."},
    {"NoQuorumWithAllLinksCut",
     {{0s, kIsolate, 1}, {0s, kIsolate, 2}},
     60s,
     "Network fault in shop: s1 | s2 | s3 cannot reach each other. The cluster is not accepting "
     "writes.",
     "Network fault in shop: s1 | s2 | s3 cannot reach each other. The cluster still works."},
    {"WrongCorruptMember",
     {{0s, kCorrupt, 3}},
     60s,
     "Keep clients away from s3, and do not restart it. The cluster shop is available again.",
     "Keep clients away from s2, and do not restart it. The cluster shop is available again."},
    {"CorruptAlarmIsNotAFullDatabase",
     {{0s, kCorrupt, 3}, {10s, kRaiseCorrupt}},
     60s,
     "The members of shop have different data, so etcd refuses all writes.",
     "The database of shop is full, so etcd refuses all writes."},
};

class FalseMessage : public testing::TestWithParam<Lie> {};

TEST_P(FalseMessage, IsRejected) {
  const auto& row = GetParam();
  const auto mistakes_in = [&row](const std::string& text) {
    auto messages = row.earlier;
    messages.push_back({row.at, text});
    auto kinds = judge(row.steps, messages, row.at);
    // The rows leave out other messages.
    std::erase_if(kinds, [](const std::string& kind) {
      return kind.starts_with("not sent") || kind.starts_with("no end") ||
             kind.starts_with("nothing new");
    });
    return kinds;
  };
  EXPECT_THAT(mistakes_in(row.truth), IsEmpty());
  EXPECT_THAT(mistakes_in(row.lie), ElementsAre(StartsWith(row.mistake)));
}

INSTANTIATE_TEST_SUITE_P(Table, FalseMessage, testing::ValuesIn(kLies),
                         [](const auto& lie) { return lie.param.name; });

TEST(Oracle, RequiresAMessageAboutACutLink) {
  const Steps steps{{0s, kCutLink, 2}};
  EXPECT_THAT(judge(steps, {}, 300s), Contains("not sent: a link is cut"));
  EXPECT_THAT(
      judge(steps, {{30s, "Network fault in shop: s2 and s3 cannot reach each other."}}, 300s),
      IsEmpty());
}

TEST(Oracle, AcceptsASlowMemberBesideADeadOneOnlyOnce) {
  const Steps steps{{0s, kStop, 3}, {100s, kSlowDisk, 1}};
  const std::string slow = "s1 of shop is slow: median read latency is 0.18 s (limit 0.1 s).";
  std::vector<Message> messages{{60s, "s3 of shop is down."}, {300s, slow}};
  EXPECT_THAT(judge(steps, messages, 500s), Not(Contains(StartsWith("nothing new"))));
  messages.push_back({400s, slow});
  EXPECT_THAT(judge(steps, messages, 500s), Contains(StartsWith("nothing new")));
}

TEST(Oracle, RequiresSeparateMessagesAboutWrongDataAndFailingWrites) {
  const Message differs{600s,
                        "The data of s3 of shop differs from the other members, so its clients may "
                        "read wrong values."};
  EXPECT_THAT(judge({{0s, kCorrupt, 3}}, {}, 900s),
              ElementsAre("not sent: the hash of a member differs"));
  EXPECT_THAT(judge({{0s, kCorrupt, 3}, {700s, kStop, 1}, {700s, kStop, 2}}, {differs}, 900s),
              ElementsAre("not sent: the quorum is lost"));
  const Message full{10s, "The database of shop is full, so etcd refuses all writes."};
  EXPECT_THAT(judge({{0s, kCorrupt, 3}, {0s, kFill, 100}, {60s, kRaiseCorrupt}}, {full}, 300s),
              ElementsAre("not sent: etcd has found wrong data"));
}

TEST(Oracle, ExcusesAKnownFailureOnlyWithItsKindAndItsFaults) {
  const std::vector<KnownFailure> known{
      {.kind = "kind", .steps = from_code("{{0s, kStop, 1}, {0s, kIsolate, 2}}")},
      {.kind = "other", .seeds = {1}}};
  const Steps both{{0s, kCutLink, 1}, {60s, kHang, 3}};
  EXPECT_THAT(without_known_failures({{"kind", ""}}, both, known), IsEmpty());
  EXPECT_THAT(without_known_failures({{"other", ""}}, both, known), Not(IsEmpty()));
  EXPECT_THAT(without_known_failures({{"kind", ""}}, {{0s, kStop, 1}}, known), Not(IsEmpty()));
}

}  // namespace
}  // namespace etcdmon::week
