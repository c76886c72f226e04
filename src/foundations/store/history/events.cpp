#include "store/history/events.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <random>
#include <utility>

namespace etcdmon::store {

namespace {

// An id is the time in milliseconds, followed by six digits that make it unique.
constexpr std::int64_t kIdsPerMs = 1'000'000;

bool is_empty_or_contains(const std::vector<std::string>& some, const std::string& text) {
  return some.empty() || std::ranges::find(some, text) != some.end();
}

}  // namespace

model::Severity parse_severity(std::string_view name) {
  for (const auto severity : {model::Severity::kInfo, model::Severity::kCritical}) {
    if (name_of(severity) == name) return severity;
  }
  return model::Severity::kWarning;
}

std::int64_t first_event_id(WallTime at) {
  return std::chrono::ceil<std::chrono::milliseconds>(at).time_since_epoch().count() * kIdsPerMs;
}

WallTime time_of_event(std::int64_t id) {
  return WallTime{} + std::chrono::milliseconds(id / kIdsPerMs);
}

std::pair<std::int64_t, std::int64_t> id_range(const EventQuery& query) {
  return {query.from ? first_event_id(*query.from) : 0,
          query.to ? std::min(first_event_id(*query.to), query.before) : query.before};
}

bool matches(const EventQuery& query, const EventLogEntry& event) {
  const auto [first, end] = id_range(query);
  return event.id >= first && event.id < end &&
         is_empty_or_contains(query.clusters, event.cluster) &&
         is_empty_or_contains(query.types, event.type) &&
         (query.subject.empty() || query.subject == event.subject);
}

EventIds::EventIds() : count_(std::random_device{}() % kIdsPerMs) {}

std::int64_t EventIds::next(WallTime at) {
  count_ = (count_ + 1) % kIdsPerMs;
  const auto ms = std::chrono::floor<std::chrono::milliseconds>(at);
  return ms.time_since_epoch().count() * kIdsPerMs + count_;
}

EventPage to_page(std::vector<EventLogEntry> found, std::size_t limit) {
  std::ranges::stable_sort(found, std::greater(), &EventLogEntry::id);
  const auto duplicates = std::ranges::unique(found, {}, &EventLogEntry::id);
  found.erase(duplicates.begin(), duplicates.end());
  EventPage page;
  const bool more = found.size() > limit;
  if (more) found.resize(limit);
  if (more && !found.empty()) page.next = found.back().id;
  page.events = std::move(found);
  return page;
}

}  // namespace etcdmon::store
