#include "backup/recorded_retention.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/printable_text.hpp"
#include "config/describe.hpp"
#include "config/loader.hpp"
#include "config/yaml.hpp"

namespace etcdmon::backup {

namespace {

// The section of a key in `root`, which is null if it is missing, and the key's name in it.
template <class Node>
std::pair<Node*, std::string_view> locate_key(Node& root, std::string_view key) {
  const auto dot = key.find('.');
  if (dot == std::string_view::npos) return {&root, key};
  const auto section = std::ranges::find(root.children, key.substr(0, dot), &config::Node::key);
  return {section == root.children.end() ? nullptr : &*section, key.substr(dot + 1)};
}

RetentionValues retention_in(const config::Node& root) {
  RetentionValues values;
  for (const auto key : kRetentionKeys) {
    const auto [section, name] = locate_key(root, key);
    const auto* const value = section == nullptr ? nullptr : section->find(name);
    if (value != nullptr && value->kind != config::Node::Kind::kNull) values[key] = value->text;
  }
  return values;
}

// `dumped` has all keys.
config::Node& node_of(config::Node& dumped, std::string_view key) {
  const auto [section, name] = locate_key(dumped, key);
  return *std::ranges::find(section->children, name, &config::Node::key);
}

Result<BackupSettings> settings_with(const RetentionValues& values) {
  BackupSettings settings;
  config::Loader loader(settings, config::read_file);
  loader.apply_yaml(to_yaml_text(values), "retention");
  loader.check();
  if (loader.issues().empty()) return settings;
  const auto& issue = loader.issues().front();
  return Error{ErrorCode::kInvalidArgument, fmt::format("{}: {}", issue.path, issue.message)};
}

}  // namespace

RetentionValues stated_retention(const BackupSettings& settings) {
  auto defaults = retention_in(config::dump(BackupSettings{}));
  auto values = retention_in(config::dump(settings));
  std::erase_if(values, [&](const auto& each) {
    return !settings.stated_keys.contains(each.first) && each.second == defaults[each.first];
  });
  return values;
}

void omit_unstated_retention(const BackupSettings& settings, config::Node& dumped) {
  const auto stated = stated_retention(settings);
  for (const auto key : kRetentionKeys) {
    const auto place = locate_key(dumped, key);
    if (stated.contains(key) || place.first == nullptr) continue;
    std::erase_if(place.first->children,
                  [&place](const config::Node& each) { return each.key == place.second; });
  }
}

std::string to_yaml_text(const RetentionValues& values) {
  auto root = config::Node::map();
  for (const auto& [key, value] : values) {
    if (locate_key(root, key).first == nullptr)
      root.set(std::string(key.substr(0, key.find('.'))), config::Node::map());
    const auto [section, name] = locate_key(root, key);
    section->set(std::string(name), config::Node::plain(value));
  }
  return config::to_yaml(root);
}

Result<RetentionValues> parse_retention(std::string_view text) {
  const auto root = config::parse_yaml(text);
  if (!root) return Error{ErrorCode::kInvalidArgument, root.error().message};
  auto values = retention_in(*root);
  if (values.empty()) return Error{ErrorCode::kInvalidArgument, "it has no limit of retention"};
  return values;
}

Result<BackupSettings> with_recorded_retention(BackupSettings settings,
                                               const RetentionValues& recorded) {
  auto all = stated_retention(settings);
  const auto stated = all.size();
  all.insert(recorded.begin(), recorded.end());
  if (all.size() == stated) return settings;
  ETCDMON_TRY(const auto limits, settings_with(all));
  settings.take_retention_from(limits);
  return settings;
}

std::vector<std::string> show_applied_retention(const BackupSettings& settings,
                                                std::span<const FolderRetention> folders,
                                                config::Node& dumped) {
  auto configured = retention_in(dumped);
  std::vector<std::string> notes;
  bool is_first = true;
  for (const auto& [cluster, location, recorded] : folders) {
    const auto applied = recorded ? with_recorded_retention(settings, *recorded) : recorded.error();
    if (!applied) {
      notes.push_back(printable_line(
          fmt::format("the retention of {} is unknown: {}", cluster, applied.error().message)));
      continue;
    }
    auto own = config::dump(*applied);
    for (const auto key : kRetentionKeys) {
      auto& shown = node_of(dumped, key);
      if (is_first) shown = node_of(own, key);
      if (shown != node_of(own, key)) shown = {.key = shown.key};
    }
    is_first = false;
    auto changed = retention_in(own);
    std::erase_if(changed, [&](const auto& each) { return configured[each.first] == each.second; });
    if (changed.empty()) continue;
    notes.push_back(printable_line(
        fmt::format("the backups of {} use {{{}}}, as recorded in {}/{}; to change a limit, set it "
                    "under `backup`",
                    cluster, describe_retention(changed), location, kRetentionNote)));
  }
  return notes;
}

std::string describe_retention(const RetentionValues& values) {
  std::vector<std::string> parts;
  for (const auto& [key, value] : values) parts.push_back(fmt::format("{}: {}", key, value));
  return fmt::format("{}", fmt::join(parts, ", "));
}

}  // namespace etcdmon::backup
