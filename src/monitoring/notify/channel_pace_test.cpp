#include "notify/channel_pace.hpp"

#include <algorithm>
#include <functional>
#include <vector>

#include <gtest/gtest.h>

namespace etcdmon::notify {
namespace {

using namespace std::chrono_literals;

struct Waiting {
  std::string id;
  bool is_critical = false;
  SteadyTime due{};
  std::optional<SteadyTime> delivered{};
  int attempts = 0;
};

// Messages that wait for a service. Each attempt takes 50 ms of the manual clock.
struct Scene {
  using Service = std::function<Outcome(const Waiting&, Duration)>;

  Scene(std::size_t count, std::uint64_t seed) : pace({}, seed) {
    for (std::size_t i = 0; i < count; ++i) messages.push_back({.id = std::to_string(i)});
  }

  void run(const Service& service, Duration limit, std::size_t parallel = 1) {
    while (now < SteadyTime(limit)) {
      now = std::max(now, pace.next_attempt());
      std::vector<Waiting*> claimed;
      for (auto& message : messages) {
        if (!message.delivered && message.due <= now && claimed.size() < pace.claim_size(parallel))
          claimed.push_back(&message);
      }
      if (claimed.empty()) {
        if (std::ranges::all_of(messages, [](const auto& m) { return m.delivered.has_value(); }))
          return;
        now += 10ms;
        continue;
      }
      if (pace.is_failing()) claimed = {claimed.back()};
      for (std::size_t i = 0; i < claimed.size(); ++i) pace.start_attempt(now, min_interval);
      now += 50ms;
      for (auto* message : claimed) send(*message, service);
    }
  }

  void send(Waiting& message, const Service& service) {
    ++message.attempts;
    const auto outcome = service(message, now.time_since_epoch());
    if (outcome.delivered()) {
      message.delivered = now;
      pace.note_delivered(message.id);
    } else {
      message.due = now + pace.note_failed(message.id, outcome, message.is_critical, now);
    }
  }

  SteadyTime last_delivery() const {
    auto last = SteadyTime::min();
    for (const auto& message : messages)
      last = std::max(last, message.delivered.value_or(SteadyTime::max()));
    return last;
  }
  int attempts() const {
    int count = 0;
    for (const auto& message : messages) count += message.attempts;
    return count;
  }

  ChannelPace pace;
  std::vector<Waiting> messages;
  std::chrono::milliseconds min_interval{0};
  SteadyTime now{};
};

const Outcome kUnavailable{.kind = Outcome::Kind::kRetry, .status = 500, .why = "HTTP 500"};

Scene::Service down_for(Duration outage) {
  return [outage](const Waiting&, Duration at) { return at < outage ? kUnavailable : Outcome{}; };
}

TEST(ChannelPace, AfterAnOutageAllMessagesAreSentSoon) {
  struct Row {
    Duration outage;
    Duration late;  ///< after the service works again
    int most_attempts;
  };
  for (const auto& [outage, late, most_attempts] :
       {Row{1s, 2s, 20}, Row{10s, 5s, 40}, Row{20s, 7s, 40}, Row{10min, 32s, 90},
        Row{2h, 32s, 600}}) {
    for (const std::size_t parallel : {1U, 4U}) {
      for (std::uint64_t seed = 0; seed < 10; ++seed) {
        Scene scene(12, seed);
        scene.run(down_for(outage), outage + 1h, parallel);
        ASSERT_LE(scene.last_delivery().time_since_epoch(), outage + late) << outage / 1s;
        ASSERT_LE(scene.attempts(), most_attempts) << outage / 1s;
      }
    }
  }
}

// A service that recovers often refuses some requests at first.
TEST(ChannelPace, OneMoreFailureAfterALongOutageCostsSecondsOnly) {
  for (std::uint64_t seed = 0; seed < 10; ++seed) {
    Scene scene(2, seed);
    int accepted = 0;
    scene.run(
        [&](const Waiting&, Duration at) {
          if (at < 1h) return kUnavailable;
          return ++accepted == 2 ? kUnavailable : Outcome{};
        },
        2h);
    const auto between = scene.last_delivery() -
                         std::min(*scene.messages[0].delivered, *scene.messages[1].delivered);
    ASSERT_LE(between, 3s);
  }
}

TEST(ChannelPace, MessagesThatAreNeverAcceptedDoNotStopOthers) {
  for (std::uint64_t seed = 0; seed < 10; ++seed) {
    Scene scene(40, seed);
    const auto is_refused = [](const Waiting& message) {
      return message.id == "0" || message.id == "1";
    };
    scene.run([&](const Waiting& message,
                  Duration) { return is_refused(message) ? kUnavailable : Outcome{}; },
              1h);
    for (const auto& message : scene.messages) {
      if (is_refused(message)) {
        ASSERT_LE(message.attempts, 200) << "an hour without other messages";
        continue;
      }
      ASSERT_TRUE(message.delivered) << message.id;
      ASSERT_LE(message.delivered->time_since_epoch(), 30s) << message.id;
    }
  }
}

TEST(ChannelPace, RetryAfterAndTheShortestIntervalAreObserved) {
  Scene scene(5, 1);
  scene.min_interval = 2s;
  std::vector<Duration> attempts;
  scene.run(
      [&](const Waiting&, Duration at) {
        attempts.push_back(at);
        Outcome limited{.kind = Outcome::Kind::kRetry, .status = 429, .retry_after = 30s};
        return attempts.size() == 1 ? limited : Outcome{};
      },
      1h);
  ASSERT_EQ(attempts.size(), 6U);
  EXPECT_GE(attempts[1] - attempts[0], 30s);
  for (std::size_t i = 2; i < attempts.size(); ++i) EXPECT_GE(attempts[i] - attempts[i - 1], 2s);
}

TEST(ChannelPace, ACriticalMessageWaitsFiveMinutesAtMost) {
  const Outcome limited{.kind = Outcome::Kind::kRetry, .status = 429, .retry_after = 1h};
  ChannelPace pace({}, 1);
  const SteadyTime now{};
  EXPECT_EQ(pace.note_failed("warning", limited, false, now), 1h);
  EXPECT_EQ(pace.note_failed("critical", limited, true, now), 5min);
  EXPECT_EQ(pace.next_attempt(), now + 5min) << "the next message may be critical";
}

}  // namespace
}  // namespace etcdmon::notify
