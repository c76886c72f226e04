// week/inbox.hpp: what the users and services behind the channels received.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "app/settings.hpp"
#include "model/notification.hpp"
#include "week/services.hpp"

namespace etcdmon::week {

class Inbox {
 public:
  /// Messages from now on belong to this event.
  void begin(std::string_view event) { event_ = event; }
  void receive(const app::AlertSettings& settings, model::Notification notification, WallTime at);

  /// One line for each message to this channel, as a phone shows it. Without digests.
  std::vector<std::string> shown_on(std::string_view channel) const;
  /// The same with their times.
  std::vector<std::string> timeline(std::string_view channel) const;
  /// The same with all their fields.
  std::vector<const model::Notification*> notifications(std::string_view channel) const;
  /// The daily summaries: "Tue 09:00:00 Daily summary: …".
  std::vector<std::string> digests(std::string_view channel) const;
  Services& services() { return services_; }
  const Services& services() const { return services_; }
  /// Titles of the incidents at PagerDuty, in the order in which they were opened.
  std::vector<std::string> pages() const;
  /// Messages that a channel received twice within an hour.
  std::vector<std::string> duplicates() const;

  /// How many messages each event caused.
  std::string summary() const;
  /// Each message with its time, its channels and its complete text.
  std::string report() const;

 private:
  struct Message {
    std::string event;
    model::Notification notification;
    std::string title;
    std::string text;  ///< below the title
  };

  std::map<std::string, int> counts(const std::string& event) const;

  std::string event_;
  std::vector<Message> messages_;
  Services services_;
};

}  // namespace etcdmon::week
