#include "insight/incident/deliveries.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/texts.hpp"

namespace etcdmon::insight {

namespace {

using store::Attempt;

// Channels that receive the same news within this time are one entry.
constexpr std::chrono::minutes kNotifiedTogether{1};
// A longer delay is a part of the incident's story.
constexpr std::chrono::seconds kRetriedAtOnce{5};

/// What a message said. Both are empty if the event log does not have it.
struct MessageTopic {
  std::string alert{};  ///< "MemberUnreachable on m1"
  std::string news{};   ///< "firing", "repeat", "escalated", "acknowledged" or "resolved"

  bool operator==(const MessageTopic&) const = default;
};

struct DeliveredMessage {
  WallTime at;
  MessageTopic topic;
  std::vector<std::string> channels;
  bool is_first = true;  ///< for its first channel
  int times = 1;
};

// By channel and message id.
using MessageTopics = std::map<std::pair<std::string, std::string>, MessageTopic>;

MessageTopics topics_in(const std::vector<store::EventLogEntry>& events) {
  MessageTopics topics;
  for (const auto& event : events) {
    const auto detail = nlohmann::json::parse(event.detail, nullptr, false);
    const auto text = [&detail](const char* name) {
      const bool has_text = detail.contains(name) && detail[name].is_string();
      return has_text ? detail[name].get<std::string>() : std::string();
    };
    const auto subject = text("subject");
    topics[{event.subject, text("message_id")}] = {
        subject.empty() ? text("rule") : fmt::format("{} on {}", text("rule"), subject),
        text("news")};
  }
  return topics;
}

std::string describe_message(const DeliveredMessage& message) {
  const auto channels = model::join_names(message.channels);
  const auto& [name, news] = message.topic;
  if (name.empty()) return channels + (message.is_first ? " notified" : " notified again");
  if (news == "resolved" || news == "acknowledged")
    return fmt::format("{} notified that {} is {}", channels, name, news);
  if (news != "repeat")
    return fmt::format("{} notified of {}{}", channels, name,
                       news == "escalated" ? " (escalated)" : "");
  return fmt::format("{} reminded of {}{}", channels, name,
                     message.times > 1 ? fmt::format(" ({} times)", message.times) : "");
}

std::vector<DeliveredMessage> fold_reminders(std::vector<DeliveredMessage> messages) {
  std::vector<DeliveredMessage> folded;
  for (auto& message : messages) {
    const auto first = std::ranges::find_if(folded, [&message](const DeliveredMessage& other) {
      return message.topic.news == "repeat" && other.topic == message.topic &&
             std::ranges::is_permutation(other.channels, message.channels);
    });
    if (first == folded.end())
      folded.push_back(std::move(message));
    else
      ++first->times;
  }
  return folded;
}

// `attempts`: the oldest first.
std::vector<DeliveredMessage> delivered_messages(const model::Incident& incident,
                                                 const std::vector<const Attempt*>& attempts,
                                                 const MessageTopics& topics) {
  std::vector<DeliveredMessage> messages;
  std::set<std::string_view> notified;
  std::set<std::string_view> closed;
  for (const auto* const attempt : attempts) {
    if (attempt->outcome != "delivered" || closed.contains(attempt->channel)) continue;
    const auto known = topics.find({attempt->channel, attempt->message_id});
    auto topic = known == topics.end() ? MessageTopic() : known->second;
    // What follows the resolved notification belongs to the next incident of the same alert.
    if (attempt->at >= incident.ended_at.value_or(WallTime::max()) &&
        (topic.news.empty() || topic.news == "resolved"))
      closed.insert(attempt->channel);
    const bool is_first = notified.insert(attempt->channel).second;
    const auto same = std::ranges::find_if(messages, [&](const DeliveredMessage& message) {
      return message.topic == topic && attempt->at - message.at <= kNotifiedTogether &&
             std::ranges::count(message.channels, attempt->channel) == 0;
    });
    if (same == messages.end())
      messages.push_back({attempt->at, std::move(topic), {attempt->channel}, is_first});
    else
      same->channels.push_back(attempt->channel);
  }
  return fold_reminders(std::move(messages));
}

// The first failure since a channel's last delivery, unless a retry has made up for it at once.
std::vector<const Attempt*> missed_messages(const std::vector<const Attempt*>& attempts) {
  struct Failures {
    const Attempt* first = nullptr;
    bool has_rejection = false;
  };
  std::vector<const Attempt*> missed;
  std::map<std::string_view, Failures> failing;
  for (const auto* const attempt : attempts) {
    if (attempt->outcome != "delivered") {
      auto& failures = failing.try_emplace(attempt->channel, Failures{attempt}).first->second;
      failures.has_rejection |= attempt->outcome == "rejected";
    } else if (const auto over = failing.extract(attempt->channel); !over.empty()) {
      const auto& [first, has_rejection] = over.mapped();
      if (has_rejection || attempt->at - first->at > kRetriedAtOnce) missed.push_back(first);
    }
  }
  for (const auto& [channel, failures] : failing) missed.push_back(failures.first);
  return missed;
}

}  // namespace

std::vector<TimelineEntry> deliveries_of(const model::Incident& incident,
                                         const IncidentLogs& logs) {
  std::vector<const Attempt*> attempts;
  for (const auto& attempt : logs.attempts) {
    if (attempt.at >= incident.started_at) attempts.push_back(&attempt);
  }
  std::ranges::stable_sort(attempts, {}, &Attempt::at);
  std::vector<TimelineEntry> entries;
  for (const auto& message : delivered_messages(incident, attempts, topics_in(logs.messages))) {
    entries.push_back({.at = message.at,
                       .kind = TimelineEntry::Kind::kNotification,
                       .text = describe_message(message)});
  }
  for (const auto* const attempt : missed_messages(attempts)) {
    entries.push_back(
        {.at = attempt->at,
         .kind = TimelineEntry::Kind::kNotification,
         .severity = model::Severity::kWarning,
         .text = fmt::format("{} could not be notified: {}", attempt->channel, attempt->why)});
  }
  return entries;
}

}  // namespace etcdmon::insight
