#include "model/notification.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::model {

namespace {

constexpr auto kKinds = std::to_array<std::pair<NotificationKind, std::string_view>>({
    {NotificationKind::kNew, "new"},
    {NotificationKind::kChanged, "changed"},
    {NotificationKind::kUpdated, "updated"},
    {NotificationKind::kRepeat, "repeat"},
    {NotificationKind::kResolved, "resolved"},
    {NotificationKind::kEscalated, "escalated"},
    {NotificationKind::kDigest, "digest"},
    {NotificationKind::kNote, "note"},
    {NotificationKind::kTest, "test"},
});

constexpr auto kStatuses = std::to_array<std::pair<NotificationStatus, std::string_view>>({
    {NotificationStatus::kFiring, "firing"},
    {NotificationStatus::kAcknowledged, "acknowledged"},
    {NotificationStatus::kResolved, "resolved"},
});

template <class Table, class Enum>
std::string_view name_in(const Table& table, Enum value) {
  for (const auto& [known, name] : table) {
    if (known == value) return name;
  }
  return table.front().second;
}

template <class Table>
auto find_in(const Table& table, std::string_view text)
    -> std::optional<decltype(table.front().first)> {
  for (const auto& [value, name] : table) {
    if (name == text) return value;
  }
  return std::nullopt;
}

}  // namespace

std::string_view name_of(NotificationKind kind) {
  return name_in(kKinds, kind);
}
std::optional<NotificationKind> parse_notification_kind(std::string_view name) {
  return find_in(kKinds, name);
}

std::string_view name_of(NotificationStatus status) {
  return name_in(kStatuses, status);
}

const std::string& page_key(const NotifiedAlert& alert) {
  if (!alert.page.empty()) return alert.page;
  return alert.incident.empty() ? alert.id : alert.incident;
}

std::string message_id(const Notification& notification) {
  return fmt::format("{}-{}-{:x}", notification.dedup_key, name_of(notification.kind),
                     notification.created_at.time_since_epoch().count());
}

Severity severity_of(const Notification& notification) {
  auto worst = Severity::kInfo;
  auto worst_resolved = Severity::kInfo;
  bool fires = false;
  for (const auto& alert : notification.alerts) {
    auto& of_kind = alert.resolved ? worst_resolved : worst;
    of_kind = std::max(of_kind, alert.severity);
    fires = fires || !alert.resolved;
  }
  return fires ? worst : worst_resolved;
}

}  // namespace etcdmon::model
