#include "cli/command/options.hpp"

#include <algorithm>
#include <iterator>

namespace etcdmon::cli {

bool has_flag(const std::vector<config::FlagSpec>& flags, std::string_view name) {
  return std::ranges::find(flags, name, &config::FlagSpec::name) != flags.end();
}

std::vector<config::FlagSpec> settings_and_general_flags() {
  auto flags = app::settings_flags();
  flags.push_back(
      {"help-all", "", "Print the help with all flags and details, and exit.", "", "", "General"});
  return flags;
}

bool Options::uses(std::string_view settings) const {
  return std::ranges::find(settings_, settings) != settings_.end();
}

bool Options::has_format(const std::string& name) const {
  return std::ranges::any_of(
      flags_, [&name](const AnyFlag* flag) { return flag->name() == "w" && flag->accepts(name); });
}

std::vector<config::FlagSpec> Options::own_flags() const {
  std::vector<config::FlagSpec> specs;
  for (const auto* const flag : flags_) specs.push_back(flag->spec_);
  std::ranges::stable_partition(specs, [](const auto& each) { return each.group == "Flags"; });
  return specs;
}

std::vector<config::FlagSpec> Options::settings_flags() const {
  const auto is_used = [this, own = own_flags()](const config::FlagSpec& flag) {
    if (has_flag(own, flag.name)) return false;
    if (flag.group == "General") return flag.name != "config" || !settings_.empty();
    return uses(kAllSettings) || uses(flag.name) ||
           (uses(flag.group) && flag.name != "run-benchmark");
  };
  auto specs = settings_and_general_flags();
  std::erase_if(specs, std::not_fn(is_used));
  return specs;
}

std::vector<config::FlagSpec> Options::flags() const {
  auto specs = own_flags();
  std::ranges::move(settings_flags(), std::back_inserter(specs));
  return specs;
}

Words Options::main_flags() const {
  Words names;
  for (const auto& flag : own_flags())
    if (flag.group != kServerFlags) names.push_back(flag.name);
  for (const auto& flag : settings_flags())
    if (uses(flag.name)) names.push_back(flag.name);
  return names;
}

Issues Options::read(config::Environment environment) {
  Issues issues;
  start.request.environment = std::move(environment);
  if (!settings_.empty()) {
    const auto used = settings_flags();
    for (const auto& [name, value] : given.values)
      if (name != "help-all" && has_flag(used, name))
        start.request.arguments.push_back(fmt::format("--{}={}", name, value));
    adjust(start.request);
    start.loaded = app::load_settings(start.request);
    issues = start.loaded.issues;
  }
  for (auto* const flag : flags_) {
    for (const auto& [name, value] : given.values)
      if (name == flag->name()) flag->typed_.push_back(value);
    if (!flag->is_given() && flag->text().empty()) continue;
    if (const auto parsed = flag->parse(); !parsed)
      issues.push_back(flag->issue(parsed.error().message));
  }
  check(issues);
  return issues;
}

SettingsFlags::SettingsFlags(Options& owner, std::initializer_list<const char*> names) {
  owner.settings_.insert(owner.settings_.end(), names.begin(), names.end());
}

AnyFlag::AnyFlag(Options& owner, FlagText text)
    : spec_{std::move(text.name),          std::move(text.value),    std::move(text.doc),
            std::move(text.default_value), std::move(text.variable), std::move(text.group)} {
  owner.flags_.push_back(this);
}

config::Issue AnyFlag::issue(std::string message) const {
  return {{"--" + name(), 0}, {}, std::move(message)};
}

Switch::Switch(Options& owner, std::string name, std::string doc, std::string group)
    : AnyFlag(owner, {std::move(name), "", std::move(doc), "", "", std::move(group)}) {}

OutputFlag::OutputFlag(Options& owner, const Words& formats)
    : TextFlag(owner,
               {"w", "format", fmt::format("Output format: {}.", alternatives(formats)),
                formats.front()},
               one_of("format", formats)) {}

ClusterFlag::ClusterFlag(Options& owner, Default usual)
    : TextFlag(owner, {"cluster", "name",
                       usual == Default::kAll ? "Only this cluster. Default: all."
                                              : "Name of the cluster, if there are several."}) {}

}  // namespace etcdmon::cli
