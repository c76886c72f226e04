#include "notify/sending/cluster_change.hpp"

#include <fmt/format.h>

#include "alert/engine/engine_state.hpp"

namespace etcdmon::notify {

model::Notification message_of(const ClusterChange& change, WallTime now) {
  model::Notification notification{.kind = model::NotificationKind::kNote, .created_at = now};
  auto& alert = notification.alerts.emplace_back();
  alert.id = alert::fingerprint(change.cluster, change.kind, change.subject);
  alert.cluster = change.cluster;
  alert.rule = change.kind;
  alert.subject = change.subject;
  alert.severity = model::Severity::kInfo;
  alert.summary = change.text;
  alert.starts_at = change.at;
  notification.group_key = alert.id;
  notification.dedup_key = alert.id;
  return notification;
}

std::optional<ClusterChange> change_of(const model::Event& event) {
  using enum model::EventKind;
  switch (event.kind) {
    case kMemberAdded:
    case kMemberRemoved:
    case kMemberPromoted:
    case kVersionChanged:
    case kDefragStarted:
    case kRepairStep:
    case kMaintenanceStarted:
    case kMaintenanceEnded:
      return ClusterChange{event.cluster, std::string(name_of(event.kind)), event.subject,
                           event.text, event.at};
    default:
      return std::nullopt;
  }
}

std::optional<ClusterChange> change_of(const alert::Silence& silence) {
  if (silence.matchers.size() != 1) return std::nullopt;
  const auto& matcher = silence.matchers.front();
  if (matcher.name() != "cluster" || matcher.op() != promql::LabelMatcher::Op::kEqual)
    return std::nullopt;
  return ClusterChange{
      .cluster = matcher.value(),
      .kind = "maintenance",
      .subject = {},
      .text = fmt::format("maintenance until {} by {}: {}", to_rfc3339(silence.ends_at),
                          silence.created_by, silence.comment),
      .at = silence.starts_at};
}

}  // namespace etcdmon::notify
