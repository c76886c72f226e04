#include "api/stream/event_stream.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "api/testing/answer.hpp"
#include "api/testing/callers.hpp"
#include "api/testing/inflated.hpp"
#include "api/testing/views.hpp"
#include "base/testing/patterns.hpp"

namespace etcdmon::api {
namespace {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::EndsWith;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

struct MovingClock final : Clock {
  Now now() const override { return {steady, test::now().wall}; }
  SteadyTime steady{1h};
};

std::string received(net::EventSink& sink) {
  std::string text;
  while (const auto next = sink.take()) text += *next;
  return text;
}

// The id of the last message that has one.
std::string last_id(const std::string& text) {
  const auto at = text.rfind("id: ") + 4;
  return text.substr(at, text.find('\n', at) - at);
}

struct EventStreamTest : testing::Test {
  EventStreamTest() {
    views.set("prod", test::shared(test::example_view()));
    views.set("test", nullptr);
    stream.add_to(router);
  }

  net::Response ask(const std::string& query = {}, const std::string& last_event_id = {}) {
    auto request = test::request_to("GET", "/api/v1/stream" + query);
    if (takes_gzip) request.headers.push_back({"Accept-Encoding", "gzip"});
    if (!last_event_id.empty()) request.headers.push_back({"Last-Event-ID", last_event_id});
    return test::answer_of(router.dispatch(request, caller));
  }
  std::shared_ptr<net::EventSink> follow(const std::string& query = {},
                                         const std::string& last_event_id = {}) {
    auto response = ask(query, last_event_id);
    EXPECT_EQ(response.status, 200) << response.body;
    return response.events;
  }
  void publish_event(const std::string& text, const std::string& cluster = "prod") {
    model::Event event;
    event.cluster = cluster;
    event.text = text;
    stream.publish(event);
  }

  test::FakeViews views;
  MovingClock clock;
  metrics::Registry registry;
  EventStream stream{
      views, clock, registry, {.max_clients = 2, .max_unread = 4'000, .max_recent = 3}};
  HttpRouter router{views};
  Caller caller = Caller::unrestricted();
  bool takes_gzip = false;
};

TEST_F(EventStreamTest, BeginsWithTheCurrentState) {
  const auto response = ask();
  EXPECT_EQ(response.content_type, "text/event-stream");
  EXPECT_THAT(
      received(*response.events),
      AllOf(StartsWith("retry: 2000\n\nevent: status\ndata: {\"name\":\"prod\","),
            HasSubstr("\"view_version\":42,\"worst_since\":null,\"timestamp\":\"2025-10-11T"),
            HasSubstr("{\"name\":\"test\",\"state\":\"unknown\""),
            EndsWith("event: ready\ndata: {\"resumed\":false}\n\n")));
}

std::size_t count_of(const std::string& text, std::string_view part) {
  std::size_t count = 0;
  for (auto at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++count;
  return count;
}

TEST_F(EventStreamTest, RendersTheCurrentStateOnceAndInParts) {
  auto view = test::example_view();
  view.alerts = std::vector(1'000, std::make_shared<const model::Alert>());
  views.newest[0] = test::shared(std::move(view));
  const auto first = follow();
  const auto second = follow("?types=alert,status");
  const std::string ready = "event: ready";
  std::size_t alerts = 0;
  for (auto text = first->take(); text; text = first->take()) {
    const auto in_text = count_of(*text, "event: alert\n");
    EXPECT_LE(in_text, StateMessages::kMaxAlerts);
    alerts += in_text;
    const auto same = second->take();
    if (text->find(ready) == std::string::npos) {
      EXPECT_EQ(text, same) << "the same object";
    }
  }
  EXPECT_EQ(alerts, 1'000U);
  EXPECT_EQ(second->take(), nullptr);
}

TEST_F(EventStreamTest, CompressesEachTextOnceForAllClients) {
  const auto other = follow();
  const auto plain = received(*other);
  other->end();
  takes_gzip = true;
  const auto first = follow();
  const auto second = follow();
  std::string zipped = *first->take();
  EXPECT_EQ(zipped, *second->take());
  const auto state = first->take();
  EXPECT_EQ(state, second->take()) << "the same object";
  zipped += *state + received(*first);
  EXPECT_EQ(test::inflated(zipped, false), plain);

  publish_event("elected");
  const auto change = first->take();
  second->end();
  zipped += *change;
  EXPECT_THAT(test::inflated(zipped, false), HasSubstr("elected"));
  const auto resumed = received(*follow("", last_id(test::inflated(zipped, false))));
  EXPECT_THAT(test::inflated(resumed, false), HasSubstr(R"({"resumed":true})"));
}

TEST_F(EventStreamTest, ChangesDuringTheCurrentStateFollowIt) {
  const auto sink = follow();
  const auto begin = *sink->take();
  publish_event("meanwhile");
  EXPECT_THAT(begin + received(*sink),
              AllOf(StartsWith("retry: "), contains_pattern("event: ready\n.*\n\nid: "),
                    HasSubstr("\"text\":\"meanwhile\"")));
}

TEST_F(EventStreamTest, SendsAStatusIfMoreThanItsTimeChanged) {
  const auto sink = follow("?types=status");
  received(*sink);
  auto view = test::example_view();
  ++view.version;
  stream.publish(*test::shared(view));
  EXPECT_THAT(received(*sink), IsEmpty());
  view.assessment.healthy = false;
  stream.publish(*test::shared(view));
  EXPECT_THAT(received(*sink), AllOf(HasSubstr("event: status\n"), HasSubstr("\"unhealthy\"")));
}

TEST_F(EventStreamTest, SendsOnlyTheRequestedTypes) {
  const auto alerts = follow("?types=alert");
  const auto events = follow("?types=event,status&cluster=prod");
  received(*alerts);
  received(*events);
  model::AlertEvent alert;
  alert.alert.cluster = "prod";
  stream.publish(alert);
  publish_event("one");
  publish_event("two", "test");
  EXPECT_THAT(received(*alerts), AllOf(HasSubstr("event: alert\ndata: {\"what\":\"firing\""),
                                       Not(HasSubstr("event: event"))));
  EXPECT_THAT(received(*events), AllOf(HasSubstr("\"text\":\"one\""), Not(HasSubstr("two")),
                                       Not(HasSubstr("event: alert"))));
  EXPECT_EQ(ask("?types=alerts").status, 400);
  EXPECT_EQ(ask("?cluster=dev").status, 404);
}

TEST_F(EventStreamTest, SendsAFiringAlertWithTheIncidentThatItHasJoined) {
  const auto sink = follow("?types=alert");
  received(*sink);
  model::AlertEvent event;
  event.alert.id = "0a";
  event.alert.cluster = "prod";
  event.alert.state = model::AlertState::kFiring;
  event.alert.incident = "0b-1";
  stream.publish(event);
  EXPECT_THAT(received(*sink), HasSubstr(R"("incident_id":"0b-1")"));
  event.alert.incident.clear();
  stream.publish(event);
  EXPECT_THAT(received(*sink), HasSubstr(R"("incident_id":null)"));
}

TEST_F(EventStreamTest, ReportsOtherChangesToThoseWhoMaySeeTheirCluster) {
  caller = test::caller_on("test", {auth::Action::kRead});
  const auto sink = follow();
  received(*sink);
  stream.publish_refresh("prod");
  EXPECT_THAT(received(*sink), IsEmpty());
  stream.publish_refresh("test");
  EXPECT_THAT(received(*sink), EndsWith("event: refresh\ndata: {\"cluster\":\"test\"}\n\n"));
  stream.publish_refresh({});
  EXPECT_THAT(received(*sink), EndsWith("event: refresh\ndata: {\"cluster\":null}\n\n"));
}

TEST_F(EventStreamTest, ReportsEachChangeOfTheAlertsAboutTheMonitorOnce) {
  const auto sink = follow("?types=refresh");
  received(*sink);
  for (const char* const summary : {"The first error.", "The second error."}) {
    model::Alert alert;
    alert.summary = summary;
    const model::AlertList alerts = std::vector{std::make_shared<const model::Alert>(alert)};
    stream.publish(alerts);
    stream.publish(alerts);
    EXPECT_EQ(count_of(received(*sink), "event: refresh\n"), 1U) << summary;
  }
}

TEST_F(EventStreamTest, ResumesWithMissedMessages) {
  const auto first = follow();
  const auto seen = last_id(received(*first));
  first->end();
  stream.send_heartbeat();
  publish_event("one");
  publish_event("two");
  const auto second = follow("", seen);
  EXPECT_THAT(received(*second),
              AllOf(HasSubstr("one"), HasSubstr("two"), Not(HasSubstr("event: status")),
                    EndsWith("{\"resumed\":true}\n\n")));
  second->end();
  publish_event("three");
  publish_event("four");
  // Three messages are kept.
  EXPECT_THAT(received(*follow("", seen)), HasSubstr("{\"resumed\":false}"));
}

TEST_F(EventStreamTest, DoesNotResumeIfTooMuchWasMissed) {
  const auto first = follow();
  const auto seen = last_id(received(*first));
  first->end();
  for (int i = 0; i < 3; ++i) publish_event(std::string(1'500, 'x'));
  EXPECT_THAT(received(*follow("", seen)),
              AllOf(Not(HasSubstr("xxx")), HasSubstr("event: status"), EndsWith("false}\n\n")));
}

TEST_F(EventStreamTest, DoesNotResumeAfterALongTimeWithoutClients) {
  const auto first = follow();
  const auto seen = last_id(received(*first));
  first->end();
  stream.send_heartbeat();
  clock.steady += 1h;
  publish_event("missed");
  EXPECT_THAT(received(*follow("", seen)), HasSubstr("{\"resumed\":false}"));
  EXPECT_THAT(received(*follow("", "0-0")), HasSubstr("{\"resumed\":false}"));
}

TEST_F(EventStreamTest, DisconnectsSlowClients) {
  const auto slow = follow("?types=event");
  received(*slow);
  for (int i = 0; i < 5; ++i) publish_event(std::string(1'000, 'x'));
  EXPECT_TRUE(slow->ended());
  EXPECT_THAT(received(*slow), AllOf(StartsWith("event: dropped\n"), Not(HasSubstr("xxx"))));
  EXPECT_EQ(registry.counter("etcdmon_stream_dropped_clients_total", "").value(), 1U);
}

TEST_F(EventStreamTest, SendsHeartbeatsAndLimitsClients) {
  const auto first = follow();
  const auto second = follow();
  received(*first);
  stream.send_heartbeat();
  EXPECT_EQ(received(*first), ":\n\n");
  EXPECT_EQ(ask().status, 503);
  second->end();
  EXPECT_EQ(ask().status, 200);
}

TEST_F(EventStreamTest, HidesOtherClustersAndLimitsAuthenticatedConnections) {
  caller = test::caller_on("test", {auth::Action::kRead});
  const auto sink = follow();
  publish_event("secret");
  publish_event("known", "test");
  EXPECT_THAT(received(*sink),
              AllOf(Not(HasSubstr("prod")), Not(HasSubstr("secret")), HasSubstr("known")));
  clock.steady += 50s;
  stream.send_heartbeat();
  EXPECT_FALSE(sink->ended());
  clock.steady += 20s;
  stream.send_heartbeat();
  EXPECT_TRUE(sink->ended());
}

}  // namespace
}  // namespace etcdmon::api
