#include "store/history/event_journal.hpp"

#include <charconv>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace etcdmon::store {

namespace {

using Json = nlohmann::json;

Record to_record(const EventLogEntry& event) {
  const Json body{{"type", event.type},       {"severity", name_of(event.severity)},
                  {"cluster", event.cluster}, {"member", to_hex(event.member)},
                  {"subject", event.subject}, {"text", event.text},
                  {"detail", event.detail}};
  return {.kind = Kind::kEvent,
          .key = fmt::to_string(event.id),
          .body = body.dump(-1, ' ', false, Json::error_handler_t::replace)};
}

Result<EventLogEntry> parse_event(const Record& record) {
  EventLogEntry event;
  const auto* const end = record.key.data() + record.key.size();
  const auto body = Json::parse(record.body, nullptr, false);
  if (std::from_chars(record.key.data(), end, event.id).ptr != end || !body.is_object())
    return Error{ErrorCode::kDataLoss, fmt::format("event {} cannot be read", record.key)};
  const auto text = [&body](const char* name) {
    const auto found = body.find(name);
    return found != body.end() && found->is_string() ? found->get<std::string>() : std::string();
  };
  event.at = time_of_event(event.id);
  event.type = text("type");
  event.severity = parse_severity(text("severity"));
  event.cluster = text("cluster");
  event.member = MemberId{parse_hex(text("member")).value_or(0)};
  event.subject = text("subject");
  event.text = text("text");
  event.detail = text("detail");
  return event;
}

}  // namespace

EventJournal::EventJournal(HistoryStore& log, bool is_stored, Save save)
    : log_(log), is_stored_(is_stored), save_(std::move(save)) {
  log_.on_events_stored([this](std::span<const EventLogEntry> stored) { remove(stored); });
}

Result<void> EventJournal::restore(StateStore& state) {
  ETCDMON_TRY(const auto records, state.load(Kind::kEvent));
  Change outdated;
  for (const auto& record : records) {
    auto event = parse_event(record);
    if (event && is_stored_)
      kept_.insert(event->id);
    else
      outdated.remove.push_back({record.kind, record.key});
    if (event) log_.record(*std::move(event));
  }
  save_(std::move(outdated));
  return {};
}

void EventJournal::record(EventLogEntry event, Change& change) {
  event.id = log_.record(event);
  if (!is_stored_) return;
  kept_.insert(event.id);
  change.render.emplace_back([event = std::make_shared<const EventLogEntry>(std::move(event))] {
    return to_record(*event);
  });
}

void EventJournal::remove(std::span<const EventLogEntry> stored) {
  Change change;
  for (const auto& event : stored) {
    if (kept_.erase(event.id) > 0)
      change.remove.push_back({Kind::kEvent, fmt::to_string(event.id)});
  }
  save_(std::move(change));
}

}  // namespace etcdmon::store
