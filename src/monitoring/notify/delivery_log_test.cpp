#include "notify/delivery_log.hpp"

#include <gtest/gtest.h>

namespace etcdmon::notify {
namespace {

using namespace std::chrono_literals;

TEST(DeliveryLog, HasOnlyWhatAChannelWasSentAboutTheProblem) {
  constexpr WallTime kFired{1'760'000'000s};
  struct Sent {
    const char* rule;
    const char* outcome;
    Duration after = 1s;
    bool is_resolved = false;
  };
  const struct {
    const char* name;
    std::vector<Sent> messages;
    std::optional<Delivery> result;
  } table[] = {
      {"nothing", {}, std::nullopt},
      {"delivered", {{"QuorumLost", "retry"}, {"QuorumLost", "delivered"}}, Delivery::kReceived},
      {"a reminder fails",
       {{"QuorumLost", "delivered"}, {"QuorumLost", "rejected"}},
       Delivery::kReceived},
      {"only another problem arrived",
       {{"QuorumLost", "rejected"}, {"BackupAge", "delivered"}},
       Delivery::kFailed},
      {"under another rule", {{"NoLeader", "delivered"}}, Delivery::kReceived},
      {"in an earlier incident", {{"QuorumLost", "delivered", -1h}}, std::nullopt},
      {"it has returned since its end was sent",
       {{"QuorumLost", "delivered"}, {"QuorumLost", "delivered", 1min, true}},
       std::nullopt}};
  for (const auto& row : table) {
    DeliveryLog log;
    for (const auto& sent : row.messages) {
      model::Notification message;
      auto& alert = message.alerts.emplace_back();
      alert.id = alert.rule = sent.rule;
      alert.resolved = sent.is_resolved;
      log.add(message, {.channel = "slack", .at = kFired + sent.after, .outcome = sent.outcome});
    }
    model::Alert alert;
    alert.id = alert.rule = "QuorumLost";
    model::Incident incident;
    alert.firing_since = incident.started_at = kFired;
    incident.alerts = {"NoLeader", "QuorumLost", "BackupAge"};
    const auto results = log.of(alert, &incident);
    EXPECT_EQ(results.empty() ? std::nullopt : std::optional(results.at("slack")), row.result)
        << row.name;
  }
}

}  // namespace
}  // namespace etcdmon::notify
