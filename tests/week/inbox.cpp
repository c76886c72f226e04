#include "week/inbox.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "notify/text.hpp"

namespace etcdmon::week {

namespace {

using model::Notification;

constexpr std::size_t kMostText = 3'000;

bool is_digest(const Notification& notification) {
  return notification.kind == model::NotificationKind::kDigest;
}

// "Mon 08:12:31"
std::string time_text(WallTime at) {
  constexpr std::array kDays{"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
  const auto day = std::chrono::floor<std::chrono::days>(at);
  const std::chrono::hh_mm_ss time(std::chrono::floor<std::chrono::seconds>(at - day));
  return fmt::format("{} {:02}:{:02}:{:02}", kDays.at(std::chrono::weekday(day).c_encoding()),
                     time.hours().count(), time.minutes().count(), time.seconds().count());
}

// What a message shows below its title.
std::string text_of(const Notification& notification, const std::string& external_url) {
  std::string text;
  const auto add = [&text](std::string_view name, std::string_view value) {
    if (!value.empty()) text += fmt::format("    {}{}\n", name, value);
  };
  for (const auto& part : notify::parts_of(notification, external_url, kMostText)) {
    add("", part.headline);
    add("next: ", part.next.text);
    add("  on ", part.next.host);
    add("  $ ", part.next.command);
    add("  touches: ", part.next.touches);
    add("", part.list_title);
    for (const auto& line : part.list) add("  - ", line);
    add("detail: ", part.detail);
    add("", notify::small_print(part));
  }
  return text;
}

}  // namespace

void Inbox::receive(const app::AlertSettings& settings, Notification notification, WallTime at) {
  services_.receive(settings, notification, at);
  auto title = notify::title(notification);
  auto text = text_of(notification, settings.external_url);
  messages_.push_back({event_, std::move(notification), std::move(title), std::move(text)});
}

std::vector<std::string> Inbox::shown_on(std::string_view channel) const {
  std::vector<std::string> lines;
  for (const auto& message : messages_) {
    if (message.notification.channel == channel && !is_digest(message.notification))
      lines.push_back(message.title);
  }
  return lines;
}

std::vector<std::string> Inbox::timeline(std::string_view channel) const {
  std::vector<std::string> lines;
  for (const auto& message : messages_) {
    if (message.notification.channel == channel)
      lines.push_back(time_text(message.notification.created_at) + " " + message.title);
  }
  return lines;
}

std::vector<const Notification*> Inbox::notifications(std::string_view channel) const {
  std::vector<const Notification*> found;
  for (const auto& message : messages_) {
    if (message.notification.channel == channel && !is_digest(message.notification))
      found.push_back(&message.notification);
  }
  return found;
}

std::vector<std::string> Inbox::digests(std::string_view channel) const {
  std::vector<std::string> lines;
  for (const auto& message : messages_) {
    const auto& notification = message.notification;
    if (notification.channel == channel && is_digest(notification))
      lines.push_back(time_text(notification.created_at) + " " + message.title);
  }
  return lines;
}

std::vector<std::string> Inbox::pages() const {
  std::vector<std::string> pages;
  for (const auto& incident : services_.incidents()) {
    if (incident.service == "pagerduty") pages.push_back(incident.title);
  }
  return pages;
}

std::vector<std::string> Inbox::duplicates() const {
  std::vector<std::string> found;
  std::map<std::string, WallTime> last;
  for (const auto& message : messages_) {
    const auto line = message.notification.channel + ": " + message.title;
    const auto at = message.notification.created_at;
    const auto known = last.find(line);
    if (known != last.end() && at - known->second < std::chrono::hours(1)) found.push_back(line);
    last[line] = at;
  }
  return found;
}

std::map<std::string, int> Inbox::counts(const std::string& event) const {
  std::map<std::string, int> counts;
  for (const auto& message : messages_) {
    if (event.empty() || message.event == event) ++counts[message.notification.channel];
  }
  return counts;
}

std::string Inbox::summary() const {
  std::string summary;
  const auto add = [&](std::string_view name, const std::string& event) {
    summary += fmt::format("{:50}", name);
    for (const auto& [channel, count] : counts(event))
      summary += fmt::format(" {} {:2} ", channel, count);
    summary += "\n";
  };
  std::string last;
  for (const auto& message : messages_) {
    if (message.event != last) add(message.event, message.event);
    last = message.event;
  }
  add("all", "");
  for (const auto& incident : services_.incidents()) {
    if (incident.service == "pagerduty")
      summary +=
          fmt::format("incident at PagerDuty: {}{}{}\n", incident.is_critical ? "CRITICAL " : "",
                      incident.title, incident.is_open ? " (STILL OPEN)" : "");
  }
  return summary;
}

std::string Inbox::report() const {
  std::string report;
  std::string event;
  for (std::size_t i = 0; i < messages_.size(); ++i) {
    const auto& first = messages_[i];
    // One paragraph for all channels that received the same.
    const auto is_same = [&first](const Message& other) {
      return other.notification.created_at == first.notification.created_at &&
             other.title == first.title && other.text == first.text;
    };
    if (std::any_of(messages_.begin(), messages_.begin() + static_cast<long>(i), is_same)) continue;
    if (std::exchange(event, first.event) != first.event)
      report += fmt::format("\n== {}\n", first.event);
    std::string channels;
    for (std::size_t k = i; k < messages_.size(); ++k) {
      if (is_same(messages_[k])) channels += " " + messages_[k].notification.channel;
    }
    report += fmt::format("{} ({}){}: {}\n{}", time_text(first.notification.created_at),
                          name_of(first.notification.kind), channels, first.title, first.text);
  }
  return report;
}

}  // namespace etcdmon::week
