#include "store/history/shared_events.hpp"

#include <algorithm>
#include <cctype>
#include <iterator>
#include <string_view>
#include <tuple>

#include <nlohmann/json.hpp>

namespace etcdmon::store {

namespace {

constexpr std::size_t kMostKnown = 10'000;

// What this monitor did, not what it noticed.
bool is_own_action(const EventLogEntry& event) {
  return event.cluster.empty() || event.type.starts_with("notification_") ||
         event.type == kBenchmarkEnded;
}

// Without numbers, except in names: monitors may measure different values.
std::string words_of(std::string_view text) {
  std::string words;
  bool in_name = false;
  for (const char c : text) {
    const bool is_digit = std::isdigit(static_cast<unsigned char>(c)) != 0;
    const bool is_letter = std::isalpha(static_cast<unsigned char>(c)) != 0;
    in_name = is_letter || (in_name && (is_digit || c == '-' || c == '_' || c == '.'));
    if (in_name || !is_digit) words += c;
  }
  return words;
}

// Differs between two events of one type and subject.
std::string content_of(const EventLogEntry& event) {
  const auto detail = nlohmann::json::parse(event.detail, nullptr, false);
  if (detail.is_object() && detail.contains("alert_id")) return detail["alert_id"].dump();
  return words_of(event.text);
}

auto key_of(const EventLogEntry& event) {
  return std::tuple(std::string_view(event.type), std::string_view(event.cluster), event.member,
                    std::string_view(event.subject), content_of(event));
}

}  // namespace

std::vector<EventLogEntry> SharedEvents::find_new(std::span<const EventLogEntry> events,
                                                  std::span<const EventLogEntry> stored) {
  std::multimap<decltype(key_of(events.front())), const EventLogEntry*> by_key;
  for (const auto& event : stored) by_key.emplace(key_of(event), &event);
  std::vector<EventLogEntry> found;
  for (const auto& event : events) {
    const auto is_same = [&](const auto& candidate) {
      const auto& other = *candidate.second;
      const auto apart = std::chrono::abs(other.at - event.at);
      const auto known = known_.find(other.id);
      return apart < kApart && (known == known_.end() || known->second == event.id);
    };
    const auto [first, end] = by_key.equal_range(key_of(event));
    const auto same = is_own_action(event) ? end : std::find_if(first, end, is_same);
    known_[same == end ? event.id : same->second->id] = event.id;
    if (same == end) found.push_back(event);
  }
  while (known_.size() > kMostKnown) known_.erase(known_.begin());
  return found;
}

}  // namespace etcdmon::store
