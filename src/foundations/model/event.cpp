#include "model/event.hpp"

#include <algorithm>
#include <array>

namespace etcdmon::model {

namespace {

// In the order of EventKind.
constexpr std::array<std::string_view, static_cast<std::size_t>(EventKind::kCount)> kNames = {
    "leader_changed",     "leader_lost",
    "member_down",        "member_up",
    "member_reconnected", "member_restarted",
    "member_added",       "member_removed",
    "member_promoted",    "member_renamed",
    "alarm_raised",       "alarm_cleared",
    "defrag_started",     "defrag_ended",
    "version_changed",    "auth_required",
    "verdict_raised",     "verdict_cleared",
    "clock_stepped",      "repair_proposed",
    "repair_step",        "repair_ended",
    "compacted",          "backup_made",
    "anomaly_found",      "configuration_changed",
    "cluster_restored",   "maintenance_started",
    "maintenance_ended",  "cause_found",
    "keys_deleted",       "cause_ended",
    "writes_rose",        "writes_fell",
    "reads_rose",         "reads_fell",
    "leases_expired",     "value_rose",
    "value_fell"};
static_assert(std::ranges::none_of(kNames, &std::string_view::empty), "an event has no name");

}  // namespace

std::string_view name_of(EventKind kind) {
  return kNames.at(static_cast<std::size_t>(kind));
}

std::span<const std::string_view> event_names() {
  return kNames;
}

}  // namespace etcdmon::model
