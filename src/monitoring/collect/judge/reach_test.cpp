// How a member's reach follows from its facts: a row each.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/etcd_error.hpp"
#include "collect/judge/judge.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using model::ConnectionFacts;
using model::MemberFacts;
using model::Reach;

constexpr SteadyTime kNow{1'000s};
constexpr SteadyTime kAsked = kNow - 910ms;

Error error(Cause cause, ErrorCode code = ErrorCode::kUnavailable, std::string message = "why") {
  if (cause == Cause::kNone) return etcd_error(code, std::move(message));
  return {code, std::move(message), cause};
}

void link(MemberFacts& facts, ConnectionFacts::State state, SteadyTime since = SteadyTime(500s)) {
  facts.connection.state = state;
  facts.connection.since = since;
  facts.connection.connects = 1;
}

void answered(MemberFacts& facts) {
  facts.pulse = model::ProbeOutcome{kAsked, kAsked + 2ms, {}};
  facts.status = model::StatusSample{};
  facts.status->sent = kAsked;
  facts.status->received = kAsked + 2ms;
  facts.status->member_id = facts.entry.id;
  facts.answers = 1;
}

void missed(MemberFacts& facts, std::uint32_t pulses, Error why) {
  facts.missed = pulses;
  facts.pulse = model::ProbeOutcome{kAsked, kNow, std::move(why)};
}

void failed_attempt(MemberFacts& facts, Cause cause, std::uint64_t failures = 1) {
  link(facts, ConnectionFacts::State::kDown, kNow - 10ms);
  facts.connection.failures = failures;
  facts.connection.last_error = error(cause);
}

struct Case {
  const char* name;
  void (*arrange)(MemberFacts&);
  Reach want;
  Cause cause = Cause::kNone;
  friend std::ostream& operator<<(std::ostream& os, const Case& c) { return os << c.name; }
};

const Case kCases[] = {
    {"NeverAsked", [](MemberFacts&) {}, Reach::kUnknown},
    {"Answered", [](MemberFacts& f) { link(f, ConnectionFacts::State::kUp), answered(f); },
     Reach::kReachable},
    {"AnsweredAndNextOneUnderWay",
     [](MemberFacts& f) {
       link(f, ConnectionFacts::State::kUp), answered(f), f.asked_since = kNow - 300ms;
     },
     Reach::kReachable},
    {"NextAnswerIsLate",
     [](MemberFacts& f) {
       link(f, ConnectionFacts::State::kUp), answered(f), f.asked_since = kNow - 900ms;
     },
     Reach::kSuspect, Cause::kTimeout},
    {"ConnectionEnded",
     [](MemberFacts& f) {
       answered(f);
       link(f, ConnectionFacts::State::kDown, kNow);
       f.connection.last_ended = kNow;
       f.connection.last_error = error(Cause::kReset);
     },
     Reach::kSuspect, Cause::kReset},
    {"EndedAndRedialUnderWay",
     [](MemberFacts& f) {
       answered(f);
       link(f, ConnectionFacts::State::kConnecting, kNow);
       f.connection.last_ended = kNow - 1ms;
       f.connection.last_error = error(Cause::kGoAway);
     },
     Reach::kSuspect, Cause::kGoAway},
    {"EndedAndRefused",
     [](MemberFacts& f) {
       answered(f);
       f.connection.last_ended = kNow - 20ms;
       failed_attempt(f, Cause::kRefused);
     },
     Reach::kUnreachable, Cause::kRefused},
    {"RefusedPulse", [](MemberFacts& f) { missed(f, 1, error(Cause::kRefused)); },
     Reach::kUnreachable, Cause::kRefused},
    {"NameDoesNotResolve", [](MemberFacts& f) { failed_attempt(f, Cause::kDns); },
     Reach::kUnreachable, Cause::kDns},
    {"TlsFails", [](MemberFacts& f) { failed_attempt(f, Cause::kTls); }, Reach::kUnreachable,
     Cause::kTls},
    {"NoRoute", [](MemberFacts& f) { failed_attempt(f, Cause::kUnreachable); }, Reach::kUnreachable,
     Cause::kUnreachable},
    {"NotEtcd", [](MemberFacts& f) { failed_attempt(f, Cause::kProtocol); }, Reach::kUnreachable,
     Cause::kProtocol},
    {"DialTimesOut", [](MemberFacts& f) { failed_attempt(f, Cause::kTimeout); },
     Reach::kUnreachable, Cause::kTimeout},
    {"OneResetDial",
     [](MemberFacts& f) {
       answered(f);
       f.connection.last_ended = kNow - 20ms;
       failed_attempt(f, Cause::kReset);
     },
     Reach::kSuspect, Cause::kReset},
    {"ManyResetDials", [](MemberFacts& f) { failed_attempt(f, Cause::kReset, 3); },
     Reach::kUnreachable, Cause::kReset},
    {"NoDescriptorsHere", [](MemberFacts& f) { failed_attempt(f, Cause::kLocal); },
     Reach::kUnknown},
    {"TwoMissed",
     [](MemberFacts& f) {
       link(f, ConnectionFacts::State::kUp), missed(f, 2, error(Cause::kTimeout));
     },
     Reach::kUnknown},
    {"ThreeMissed",
     [](MemberFacts& f) {
       link(f, ConnectionFacts::State::kUp), missed(f, 3, error(Cause::kTimeout));
     },
     Reach::kHung, Cause::kTimeout},
    {"ThreeMissedWithoutConnection",
     [](MemberFacts& f) {
       link(f, ConnectionFacts::State::kConnecting), missed(f, 3, error(Cause::kTimeout));
     },
     Reach::kUnreachable, Cause::kTimeout},
    {"MissedButMetricsAnswer",
     [](MemberFacts& f) {
       link(f, ConnectionFacts::State::kUp), missed(f, 5, error(Cause::kTimeout));
       f.scrape = model::ProbeOutcome{kAsked + 100ms, kAsked + 110ms, {}};
     },
     Reach::kBackendBusy, Cause::kTimeout},
    {"MissedAndMetricsAnsweredBefore",
     [](MemberFacts& f) {
       link(f, ConnectionFacts::State::kUp), missed(f, 3, error(Cause::kTimeout));
       f.scrape = model::ProbeOutcome{kAsked - 3s, kAsked - 2s, {}};
     },
     Reach::kHung, Cause::kTimeout},
    {"MissedAndDefragmenting",
     [](MemberFacts& f) {
       link(f, ConnectionFacts::State::kUp), missed(f, 5, error(Cause::kTimeout));
       f.scrape = model::ProbeOutcome{kAsked + 100ms, kAsked + 110ms, {}};
       f.metrics = model::MetricsFacts{};
       f.metrics->defrag_inflight = true;
     },
     Reach::kDefragmenting, Cause::kTimeout},
    {"MissedAndRefusesNewConnections",
     [](MemberFacts& f) {
       link(f, ConnectionFacts::State::kUp), missed(f, 1, error(Cause::kTimeout));
       f.second_probe = model::ProbeOutcome{kNow, kNow, error(Cause::kRefused)};
     },
     Reach::kUnreachable, Cause::kRefused},
    {"PermissionDenied",
     [](MemberFacts& f) {
       missed(f, 0,
              error(Cause::kNone, ErrorCode::kPermissionDenied, "etcdserver: permission denied"));
     },
     Reach::kNotAuthorised},
    {"NoToken",
     [](MemberFacts& f) {
       missed(f, 0,
              error(Cause::kNone, ErrorCode::kInvalidArgument, "etcdserver: user name is empty"));
     },
     Reach::kNotAuthorised},
    {"OldToken",
     [](MemberFacts& f) {
       missed(f, 0,
              error(Cause::kNone, ErrorCode::kUnauthenticated, "etcdserver: invalid auth token"));
     },
     Reach::kNotAuthorised},
    {"LearnerDoesNotDoThat",
     [](MemberFacts& f) {
       missed(f, 0,
              error(Cause::kNone, ErrorCode::kUnavailable,
                    "etcdserver: rpc not supported for learner"));
     },
     Reach::kReachable},
    {"AnotherMemberAnswers",
     [](MemberFacts& f) {
       link(f, ConnectionFacts::State::kUp), answered(f), f.status.reset(),
           f.answered_by = MemberId{9};
     },
     Reach::kMisAddressed},
    {"AnotherClusterAnswers",
     [](MemberFacts& f) {
       link(f, ConnectionFacts::State::kUp), answered(f), f.answered_by = MemberId{9},
                                                          f.answered_cluster = ClusterId{8};
     },
     Reach::kMisAddressed},
    {"NeverStarted", [](MemberFacts& f) { f.entry.name.clear(), f.endpoint.clear(); },
     Reach::kUnstarted},
    {"NamedAtBootstrapAndNeverStarted", [](MemberFacts& f) { f.endpoint.clear(); },
     Reach::kUnstarted},
};

class JudgeReach : public testing::TestWithParam<Case> {};

TEST_P(JudgeReach, Reads) {
  model::Observation observation;
  observation.at = Now{kNow, {}};
  observation.pulse_rounds = 10;
  // A second member answers, so that the monitor does not suspect its own network.
  for (std::uint64_t id = 1; id <= 2; ++id) {
    MemberFacts facts;
    facts.entry = {MemberId{id}, id == 1 ? "a" : "b", {"http://10.0.0.1:2380"}, {}, false};
    facts.endpoint = "http://10.0.0.1:2379";
    observation.membership.members.push_back(facts.entry);
    observation.members.push_back(facts);
  }
  observation.membership.cluster_id = ClusterId{7};
  link(observation.members[1], ConnectionFacts::State::kUp);
  answered(observation.members[1]);
  observation.members[1].scrape = model::ProbeOutcome{kAsked, kAsked, error(Cause::kRefused)};
  // Both members were judged before: after an answer, or without any.
  observation.members[0].connection.connects = 1;
  auto before = observation;
  before.at.steady = kNow - 2s;
  auto state = judge(make_judge_state(), before, MonitoringOptions{}).state;
  GetParam().arrange(observation.members[0]);
  // A page that knows nothing of the first member.
  if (observation.members[0].endpoint.empty()) observation.members[1].metrics.emplace();
  if (observation.members[0].entry.name.empty())
    observation.membership.members[0] = observation.members[0].entry;
  if (observation.members[0].status && GetParam().want == Reach::kSuspect) {
    auto well = before;
    link(well.members[0], ConnectionFacts::State::kUp);
    answered(well.members[0]);
    state = judge(std::move(state), well, MonitoringOptions{}).state;
  }
  const auto found = judge(std::move(state), observation, MonitoringOptions{});
  EXPECT_EQ(name_of(found.assessment.members[0].reach), name_of(GetParam().want));
  EXPECT_EQ(name_of(found.assessment.members[0].cause), name_of(GetParam().cause));
  EXPECT_EQ(found.assessment.members[1].reach, Reach::kReachable);
}

// A new member whose own address is refused.
model::Observation refused_at_first() {
  model::Observation observation;
  observation.at = Now{kNow, {}};
  MemberFacts facts;
  facts.entry = {MemberId{1}, "a", {}, {}, false};
  facts.endpoint = "http://10.0.0.1:2379";
  failed_attempt(facts, Cause::kRefused);
  observation.membership.members.push_back(facts.entry);
  observation.members.push_back(facts);
  return observation;
}

// It may still answer at an endpoint that was not tried yet.
TEST(JudgeReachAtFirst, WaitsForTheConfiguredEndpoints) {
  auto observation = refused_at_first();
  const auto reach = [&observation] {
    return judge(make_judge_state(), observation, MonitoringOptions{}).assessment.members[0].reach;
  };
  const auto endpoint = [&observation](std::string url, bool tried) {
    observation.endpoints.push_back({.url = std::move(url), .tried = tried});
  };
  endpoint("proxy:2379", false);
  EXPECT_EQ(reach(), Reach::kUnknown);
  observation.endpoints[0].tried = true;
  EXPECT_EQ(reach(), Reach::kUnreachable);
  endpoint("10.0.0.1:2379", true);
  endpoint("other:2379", false);
  EXPECT_EQ(reach(), Reach::kUnreachable) << "it was asked where it was said to be";
}

// Some endpoints never name a member, such as a proxy that answers with errors.
TEST(JudgeReachAtFirst, WaitsForEndpointsAtMostFiveSeconds) {
  auto observation = refused_at_first();
  observation.endpoints.push_back({.url = "proxy:2379"});
  auto first = judge(make_judge_state(), observation, MonitoringOptions{});
  EXPECT_EQ(first.assessment.members[0].reach, Reach::kUnknown);
  observation.at.steady += 5s;
  const auto later = judge(std::move(first.state), observation, MonitoringOptions{});
  EXPECT_EQ(later.assessment.members[0].reach, Reach::kUnreachable);
}

// Until the pages of the other members are there, they may show that it runs.
TEST(JudgeReachAtFirst, WaitsForTheFirstPagesOfTheOtherMembers) {
  auto observation = refused_at_first();
  MemberFacts other;
  other.entry = {MemberId{2}, "b", {}, {}, false};
  other.endpoint = "http://10.0.0.2:2379";
  link(other, ConnectionFacts::State::kUp);
  answered(other);
  observation.membership.members.push_back(other.entry);
  observation.members.push_back(other);
  const auto reach = [&observation] {
    return judge(make_judge_state(), observation, MonitoringOptions{}).assessment.members[0].reach;
  };
  EXPECT_EQ(reach(), Reach::kUnknown);
  observation.members[1].scrape = model::ProbeOutcome{kAsked, kNow, error(Cause::kTimeout)};
  EXPECT_EQ(reach(), Reach::kUnreachable);
}

INSTANTIATE_TEST_SUITE_P(Table, JudgeReach, testing::ValuesIn(kCases),
                         [](const auto& param) { return std::string(param.param.name); });

TEST(OwnIsolation, DoesNotEndWhenASilentConnectionTimesOut) {
  TestCluster cluster(3);
  cluster.run(30);
  for (const auto* name : {"a", "b", "c"}) cluster[name].mode = Mode::kBlackHoled;
  cluster.run(8);
  auto& facts = cluster.observation.members[0];
  facts.connection.state = model::ConnectionFacts::State::kDown;
  facts.connection.last_ended = facts.pulse->finished + std::chrono::milliseconds(1);
  facts.connection.last_error = facts.pulse->error;
  cluster.judge_again();
  cluster.run(10);
  EXPECT_TRUE(cluster.has(model::Check::kMonitorIsolated));
  EXPECT_EQ(cluster.assessment.healthy, std::nullopt);
}

}  // namespace
}  // namespace etcdmon::collect
