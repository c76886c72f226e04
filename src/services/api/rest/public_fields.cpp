// Only states, figures, and the names of clusters and members belong here. A sentence does not: a
// headline, a cause or a next step can name keys, writers, files and settings.
#include "api/rest/public_fields.hpp"

#include <algorithm>
#include <array>

#include <nlohmann/json.hpp>

namespace etcdmon::api::rest {

namespace {

using OrderedJson = nlohmann::ordered_json;

bool has_field_below(PublicFields fields, const std::string& prefix) {
  return std::ranges::any_of(fields,
                             [&](std::string_view field) { return field.starts_with(prefix); });
}

bool is_listed(PublicFields fields, std::string_view path) {
  return std::ranges::find(fields, path) != fields.end();
}

// `prefix`: the path of `part` with a dot at its end, or empty.
OrderedJson copy_listed(const OrderedJson& part, const std::string& prefix, PublicFields fields) {
  if (part.is_array()) {
    auto items = OrderedJson::array();
    for (const auto& item : part) items.push_back(copy_listed(item, prefix, fields));
    return items;
  }
  if (!part.is_object()) return nullptr;
  const bool has_all_numbers = is_listed(fields, prefix + "*");
  auto copy = OrderedJson::object();
  for (const auto& [name, value] : part.items()) {
    const auto path = prefix + name;
    if ((has_all_numbers && (value.is_number() || value.is_null())) ||
        (value.is_primitive() && is_listed(fields, path)))
      copy[name] = value;
    else if (has_field_below(fields, path + "."))
      copy[name] = copy_listed(value, path + ".", fields);
  }
  return copy;
}

}  // namespace

PublicFields public_status_fields() {
  // clang-format off
  static constexpr auto kFields = std::to_array<std::string_view>({
      "cluster", "view_version", "timestamp", "cluster_id", "cluster_id_hex",
      "healthy", "state", "last_check", "version_min", "version_max",
      "leader", "leader_id", "leader_id_hex", "has_leader", "leader_changes",
      "last_leader_change", "leader_disputed", "split_brain",
      "member_count", "quorum_size", "has_quorum", "failures_tolerated",
      "voters", "learners", "available", "network_partition", "partition.kind",
      "alarms.member", "alarms.member_id", "alarms.member_id_hex", "alarms.type",
      "service.reads", "service.writes", "service.impact",
      "verdicts.check", "verdicts.severity", "verdicts.member_id", "verdicts.member_id_hex",
      "verdicts.since", "verdicts.since_seconds"});
  // clang-format on
  return kFields;
}

PublicFields public_leader_fields() {
  // clang-format off
  static constexpr auto kFields = std::to_array<std::string_view>({
      "cluster", "view_version", "timestamp", "leader_id", "leader_id_hex", "name",
      "has_leader", "term", "since", "disputed", "split_brain", "changes", "changes_1h",
      "history.from", "history.from_id", "history.from_id_hex", "history.term",
      "history.to", "history.to_id", "history.to_id_hex", "history.at"});
  // clang-format on
  return kFields;
}

PublicFields public_metrics_fields() {
  // clang-format off
  static constexpr auto kFields = std::to_array<std::string_view>({
      "cluster", "view_version", "timestamp", "request_rate", "error_ratio",
      "read_latency_p50", "read_latency_p95", "read_latency_p99",
      "write_latency_p50", "write_latency_p95", "write_latency_p99",
      "db_size", "db_size_in_use", "db_quota", "db_growth_bytes_per_second",
      "rejected_ratio", "failing.reads", "failing.writes", "windows.*", "totals.*",
      "members.id", "members.id_hex", "members.name", "members.metrics.*",
      "members.failing.reads", "members.failing.writes"});
  // clang-format on
  return kFields;
}

PublicFields public_latency_fields() {
  // clang-format off
  static constexpr auto kFields = std::to_array<std::string_view>({
      "cluster", "view_version", "timestamp", "read.source", "read.*", "write.source", "write.*",
      "members.id", "members.id_hex", "members.name",
      "members.operations.operation", "members.operations.source", "members.operations.*"});
  // clang-format on
  return kFields;
}

std::string public_part(std::string_view page, PublicFields fields) {
  return copy_listed(OrderedJson::parse(page, nullptr, false), {}, fields).dump();
}

}  // namespace etcdmon::api::rest
