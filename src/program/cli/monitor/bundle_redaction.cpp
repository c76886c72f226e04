// What a bundle leaves out. Both functions list what may stay, so that a new field or option is
// redacted until someone decides otherwise.
#include <algorithm>
#include <array>

#include "alert/rules/rule.hpp"
#include "app/settings.hpp"
#include "base/rfc3339.hpp"
#include "cli/monitor/bundle.hpp"
#include "config/describe.hpp"

namespace etcdmon::cli {

namespace {

// Their values are words of this program, or ids.
constexpr auto kPlainApiFields = std::to_array<std::string_view>(
    {"id",       "alert_id",    "incident_id", "cause",        "alerts",    "rule",
     "check",    "type",        "kind",        "state",        "what",      "tone",
     "severity", "certainty",   "unit",        "metric",       "status",    "build",
     "version",  "version_min", "version_max", "distribution", "cluster_id"});
// The collector makes them, and it reads no keys.
constexpr auto kCollectedApiFields =
    std::to_array<std::string_view>({"verdicts", "partition", "endpoints", "alarms"});
constexpr auto kCollectedEventTypes = std::to_array<std::string_view>(
    {"leader_", "member_", "alarm_", "defrag_", "verdict_", "version_changed", "clock_stepped",
     "compacted", "cluster_restored"});

bool is_collected_event(const nlohmann::json& object) {
  const auto type = object.find("type");
  return type != object.end() && type->is_string() &&
         std::ranges::any_of(kCollectedEventTypes, [&type](std::string_view start) {
           return type->get_ref<const std::string&>().starts_with(start);
         });
}

void redact_api_value(nlohmann::json& value, std::string_view field,
                      const std::set<std::string>& names) {
  if (value.is_array()) {
    for (auto& element : value) redact_api_value(element, field, names);
  } else if (value.is_object() && !is_collected_event(value)) {
    for (const auto& [name, member] : value.items()) {
      if (std::ranges::count(kCollectedApiFields, name) == 0) redact_api_value(member, name, names);
    }
  } else if (value.is_string()) {
    const auto& text = value.get_ref<const std::string&>();
    const bool is_plain = text.empty() || std::ranges::count(kPlainApiFields, field) > 0 ||
                          field.ends_with("_hex") || names.contains(text) ||
                          alert::find_rule(text) != nullptr || parse_rfc3339(text).has_value();
    if (!is_plain) value = kRedacted;
  }
}

// Paths of options and sections whose free text stays. Their URLs cannot contain a password.
constexpr auto kDescriptiveOptions =
    std::to_array<std::string_view>({"clusters.name.",
                                     "clusters.endpoints.",
                                     "clusters.discovery_srv.",
                                     "clusters.data_dir.",
                                     "clusters.distribution.",
                                     "clusters.tls.",
                                     "clusters.remediation.",
                                     "clusters.rules.name.",
                                     "clusters.rules.alert.",
                                     "alerts.rules.name.",
                                     "alerts.rules.alert.",
                                     "alerts.channels.name.",
                                     "alerts.delivery.",
                                     "alerts.routing.channels.",
                                     "alerts.routing.group_by.",
                                     "alerts.routing.mute_times.",
                                     "alerts.routing.routes.name.",
                                     "alerts.routing.routes.channels.",
                                     "api.host.",
                                     "api.tls.",
                                     "storage.directory.",
                                     "backup.directory."});

bool is_free_text(const config::TypeDoc& type) {
  const bool is_scalar = type.json == "integer" || type.json == "number" || type.json == "boolean";
  return !is_scalar && type.pattern.empty() && type.choices.empty();
}

// `usual`: the default of the option. `path`: "alerts.slack.channel.".
void redact_option(config::Node& value, const config::Field* field, const config::Node* usual,
                   const std::string& path);

void redact_section(config::Node& section, const config::Schema& schema, const std::string& path) {
  const auto defaults = config::dump(schema, schema.make_default().get());
  for (auto& option : section.children) {
    const auto field = std::ranges::find(schema.fields(), option.key, &config::Field::name);
    redact_option(option, field == schema.fields().end() ? nullptr : &*field,
                  defaults.find(option.key), path + option.key + ".");
  }
}

// `field` is null if only the version of the running monitor has this option.
void redact_option(config::Node& value, const config::Field* field, const config::Node* usual,
                   const std::string& path) {
  using Kind = config::Node::Kind;
  if (value.kind == Kind::kMap && field != nullptr && field->nested != nullptr)
    return redact_section(value, field->nested(), path);
  for (std::size_t i = 0; i < value.children.size(); ++i) {
    const bool has_default = usual != nullptr && i < usual->children.size();
    redact_option(value.children[i], field, has_default ? &usual->children[i] : nullptr, path);
  }
  if (value.text.empty() || (usual != nullptr && usual->text == value.text)) return;
  const bool is_descriptive = std::ranges::any_of(
      kDescriptiveOptions, [&path](std::string_view start) { return path.starts_with(start); });
  if (field != nullptr && !field->secret && (is_descriptive || !is_free_text(field->type))) return;
  value.kind = Kind::kText;
  value.text = kRedacted;
}

}  // namespace

nlohmann::json redact_api_texts(nlohmann::json page, const std::set<std::string>& names) {
  redact_api_value(page, {}, names);
  return page;
}

config::Node redact_configuration(const config::Node& settings) {
  auto redacted = settings;
  redact_section(redacted, app::Settings::schema(), {});
  return redacted;
}

}  // namespace etcdmon::cli
