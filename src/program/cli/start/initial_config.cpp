#include "cli/start/initial_config.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "cli/start/etcdctl_variables.hpp"
#include "config/describe.hpp"
#include "config/secret_text.hpp"
#include "config/yaml.hpp"
#include "distribution/presets.hpp"

namespace etcdmon::cli {

namespace {

constexpr auto kSimpleChannels = std::to_array<SimpleChannel>({
    {"slack", "webhook_url", "URL", "Send alerts to this Slack webhook."},
    {"teams", "webhook_url", "URL", "Send alerts to this Microsoft Teams workflow."},
    {"discord", "webhook_url", "URL", "Send alerts to this Discord webhook."},
    {"mattermost", "webhook_url", "URL", "Send alerts to this Mattermost webhook."},
    {"pagerduty", "routing_key", "key", "Send alerts to PagerDuty, with this integration key."},
    {"opsgenie", "api_key", "key", "Send alerts to Opsgenie, with this API key."},
    {"ntfy", "topic", "topic", "Send alerts to this ntfy.sh topic."},
    {"webhook", "url", "URL", "Post alerts as JSON to this URL."},
});

constexpr std::string_view kChannelExample = R"(# alerts:
#   slack:
#     enabled: true
#     webhook_url: https://hooks.slack.com/services/...
)";

// The monitor may be started in another directory.
config::Node absolute_path_node(const std::string& path) {
  std::error_code ignored;
  return config::Node::text_of(
      std::filesystem::absolute(path, ignored).lexically_normal().string());
}

config::Node without_defaults(const config::Node& section, const config::Node& defaults) {
  auto changed = config::Node::map();
  for (const auto& option : section.children) {
    const auto& usual = *defaults.find(option.key);
    if (option == usual) continue;
    const bool is_section = option.kind == config::Node::Kind::kMap;
    changed.set(option.key, is_section                      ? without_defaults(option, usual)
                            : option.key.ends_with("_file") ? absolute_path_node(option.text)
                                                            : option);
  }
  return changed;
}

}  // namespace

InitOptions::InitOptions() {
  for (const auto& channel : kSimpleChannels) channels.emplace_back(*this, channel);
}

Words InitOptions::main_flags() const {
  auto names = PrintOptions::main_flags();
  for (const auto* const rare : {"storage-directory", "backup-etcd-dir", "api-host"})
    std::erase(names, rare);
  return names;
}

void InitOptions::check(Issues& issues) {
  if (privileged_user && !privileged_password_file)
    issues.push_back(privileged_user.issue("requires --privileged-password-file"));
  if (privileged_password_file && !privileged_user)
    issues.push_back(privileged_password_file.issue("requires --privileged-user"));
}

void InitOptions::adjust(app::LoadRequest& request) const {
  if (const auto* const name = chosen_cluster())
    request.arguments.push_back("--cluster-name=" + *name);
  std::ranges::move(import_etcdctl_variables(given, request.environment),
                    std::back_inserter(request.arguments));
  request.arguments.emplace_back(kNoConfigFile);  // it is written, not read
}

config::Node privileged_section(const InitOptions& options) {
  auto login = config::Node::map();
  login.key = "privileged";
  login.set("user", config::Node::text_of(*options.privileged_user));
  login.set("password_file", absolute_path_node(options.privileged_password_file.text()));
  return login;
}

config::Node initial_cluster_section(const InitOptions& options, app::ClusterSettings cluster) {
  const auto& start = options.start;
  const auto& flags = start.loaded.flags;
  const auto file = flag_else_variable(flags, "password-file", start.request.environment,
                                       "ETCD_MONITOR_PASSWORD_FILE");
  const auto in_file = file.empty() ? Result<std::string>("") : config::read_file(file);
  // A password flag overrides the variable, and a pipe cannot be read again.
  const bool keeps_file =
      !cluster.password.empty() && in_file && config::decode_secret(*in_file) == cluster.password;
  if (keeps_file) cluster.password = {};
  app::ClusterSettings defaults;
  defaults.name.clear();
  if (const auto* const preset = distribution::find_preset(cluster.distribution))
    defaults.metrics_url = preset->metrics_url;
  auto section =
      without_defaults(config::dump(cluster, config::Secrets::kShown), config::dump(defaults));
  if (keeps_file) section.set("password_file", absolute_path_node(file));
  if (options.privileged_user) section.set("privileged", privileged_section(options));
  return section;
}

config::Node initial_channels(const InitOptions& options) {
  auto channels = config::Node::map();
  for (const auto& value : options.channels) {
    if (!value) continue;
    const auto& channel = value.channel;
    auto section = config::Node::map();
    section.set("enabled", config::Node::boolean(true));
    if (value->starts_with('@')) {
      section.set(fmt::format("{}_file", channel.key), absolute_path_node(value->substr(1)));
    } else {
      section.set(channel.key, config::Node::text_of(*value));
    }
    channels.set(channel.name, std::move(section));
  }
  return channels;
}

void add_monitor_sections(const app::Settings& settings, config::Node& root) {
  const auto section_with = [](const char* key, config::Node value) {
    auto section = config::Node::map();
    section.set(key, std::move(value));
    return section;
  };
  if (settings.api.host != app::Settings().api.host)
    root.set("api", section_with("host", config::Node::text_of(settings.api.host)));
  if (!settings.storage.directory.empty())
    root.set("storage", section_with("directory", absolute_path_node(settings.storage.directory)));
  auto backup = config::Node::map();
  if (!settings.backup.directory.empty())
    backup.set("directory", absolute_path_node(settings.backup.directory));
  auto programs = config::Node::list();
  for (const auto& path : settings.backup.verify.etcd_dir) programs.add(absolute_path_node(path));
  if (!programs.children.empty()) backup.set("verify", section_with("etcd_dir", programs));
  if (!backup.children.empty()) root.set("backup", std::move(backup));
}

std::string initial_configuration(const InitOptions& options, const app::ClusterSettings& cluster,
                                  const config::Node& channels) {
  auto clusters = config::Node::list();
  clusters.add(initial_cluster_section(options, cluster));
  auto root = config::Node::map();
  root.set("clusters", std::move(clusters));
  add_monitor_sections(options.settings(), root);
  if (!channels.children.empty()) root.set("alerts", channels);
  return fmt::format("# `etcd-monitor config docs` describes every key.\n{}{}",
                     config::to_yaml(root), channels.children.empty() ? kChannelExample : "");
}

app::Loaded load_initial_configuration(const std::string& text) {
  auto loaded = app::load_settings(
      {.arguments = {}, .environment = {}, .read_file = [&text](const std::string& path) {
         return path == app::kDefaultConfigFile ? Result<std::string>(text)
                                                : config::read_file(path);
       }});
  // The user has typed flags, and has not seen the file.
  for (auto& issue : loaded.issues) {
    issue.origin = {};
    if (issue.path.ends_with("privileged.password_file")) issue.path = "--privileged-password-file";
    for (const auto& channel : kSimpleChannels) {
      if (issue.path.starts_with(fmt::format("alerts.{}.", channel.name)))
        issue.path = fmt::format("--{}", channel.name);
    }
  }
  return loaded;
}

}  // namespace etcdmon::cli
