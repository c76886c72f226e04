#include "app/invocations.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/shell_word.hpp"
#include "os/machine.hpp"

namespace etcdmon::app {

namespace {

constexpr auto kPathFlags = std::to_array<std::string_view>(
    {"cacert", "cert", "key", "api-cert", "api-key", "backup-directory", "storage-directory"});
constexpr auto kCtlFlags = std::to_array<std::string_view>(
    {"endpoints", "discovery-srv", "discovery-srv-name", "cacert", "cert", "key",
     "insecure-skip-tls-verify", "user", "password-file", "backup-directory"});

// An option that a flag or a variable has set.
struct GivenOption {
  config::FlagSpec spec{};
  std::string value{};  // empty for a secret
  bool is_secret = false;
  bool is_variable = false;
  bool is_required = false;  // the file is invalid without it

  bool is_for_cluster() const { return spec.group == "Connection"; }
  bool is_for_backups() const { return spec.group == "Backup"; }
};
using GivenOptions = std::vector<GivenOption>;

using model::CommandFamily;

config::FlagSpec connection_flag(const char* name, const char* variable) {
  return {name, {}, {}, {}, variable, "Connection"};
}

std::string absolute_in(const StartPlace& place, const std::string& path) {
  return (std::filesystem::path(place.directory) / path).lexically_normal().string();
}

bool is_given(const GivenOptions& options, std::string_view flag) {
  return std::ranges::any_of(options, [flag](const auto& each) { return each.spec.name == flag; });
}

std::string variable_in(const LoadRequest& request, const std::string& name) {
  const auto found = request.environment.find(name);
  return found == request.environment.end() ? std::string() : found->second;
}

// Empty: none was read, or another process cannot read it, as /dev/stdin.
std::string config_file_of(const LoadRequest& request, const Loaded& loaded) {
  auto file = variable_in(request, "ETCD_MONITOR_CONFIG");
  if (file.empty()) file = kDefaultConfigFile;
  if (const auto* const flag = loaded.flags.last("config")) file = *flag;
  const bool is_stream = file == "/dev/null" || file == "/dev/stdin" ||
                         file.starts_with("/dev/fd/") || file.starts_with("/proc/self/");
  return std::ranges::count(loaded.files, file) > 0 && !is_stream ? file : std::string();
}

// Empty: not given.
std::string flag_value(const config::Binding& binding, const Loaded& loaded) {
  const bool is_list = binding.field().shape == config::Field::Shape::kValues;
  std::string text;
  for (const auto& [name, value] : loaded.flags.values) {
    if (name != binding.flag.name) continue;
    text = is_list && !text.empty() ? fmt::format("{},{}", text, value) : value;
  }
  return text;
}

GivenOptions given_options(const LoadRequest& request, const Loaded& loaded,
                           const StartPlace& place) {
  GivenOptions options;
  for (const auto& binding : config::bindings_of(Settings::schema())) {
    auto value = flag_value(binding, loaded);
    const bool is_variable = value.empty();
    if (is_variable) value = variable_in(request, binding.flag.environment);
    if (value.empty()) continue;
    GivenOption option{.spec = binding.flag,
                       .is_secret = binding.field().secret && !binding.reads_file,
                       .is_variable = is_variable};
    const bool is_path = binding.reads_file || std::ranges::count(kPathFlags, option.spec.name) > 0;
    if (!option.is_secret) option.value = is_path ? absolute_in(place, value) : value;
    // "name:password", as in etcdctl.
    if (option.spec.name == "user" && value != loaded.settings.clusters.front().user) {
      option.value = loaded.settings.clusters.front().user;
      options.push_back({.spec = connection_flag("password", "ETCD_MONITOR_PASSWORD"),
                         .is_secret = true,
                         .is_variable = is_variable});
    }
    options.push_back(std::move(option));
  }
  return options;
}

// Values that would otherwise be defaults: `ctl` has other ones.
void add_connection(const ClusterSettings& cluster, const StartPlace& place,
                    GivenOptions& options) {
  const auto add = [&options](const char* flag, const std::string& value) {
    if (value.empty() || is_given(options, flag)) return;
    options.push_back({.spec = connection_flag(flag, ""), .value = value});
  };
  if (cluster.name != ClusterSettings{}.name) add("cluster-name", cluster.name);
  add("distribution", cluster.distribution);
  add("endpoints", fmt::format("{}", fmt::join(cluster.endpoints, ",")));
  for (const auto& [flag, file] : {std::pair("cacert", cluster.tls.ca_file),
                                   {"cert", cluster.tls.cert_file},
                                   {"key", cluster.tls.key_file}}) {
    if (!file.empty()) add(flag, absolute_in(place, file));
  }
}

bool is_valid_without(const std::vector<GivenOption*>& omitted, LoadRequest request,
                      const Loaded& loaded) {
  auto flags = loaded.flags.values;
  for (const auto* const option : omitted) {
    request.environment.erase(option->spec.environment);
    std::erase_if(flags, [option](const auto& flag) { return flag.name == option->spec.name; });
  }
  request.arguments.clear();
  for (const auto& [name, value] : flags)
    request.arguments.push_back(fmt::format("--{}={}", name, value));
  return load_settings(request).issues.empty();
}

// For example, the file enables a channel whose secret is in a variable.
void mark_required(const LoadRequest& request, const Loaded& loaded, GivenOptions& options) {
  std::vector<GivenOption*> others;
  for (auto& option : options)
    if (!option.is_for_cluster() && !option.is_for_backups()) others.push_back(&option);
  if (others.empty() || is_valid_without(others, request, loaded)) return;
  for (auto* const option : others)
    option->is_required = !is_valid_without({option}, request, loaded);
}

bool has_relative_path(const Loaded& loaded, const std::string& config_file,
                       const GivenOptions& options, const StartPlace& place) {
  auto paths = loaded.files;
  std::erase(paths, config_file);
  paths.push_back(loaded.settings.backup.directory);
  for (const auto& cluster : loaded.settings.clusters) {
    paths.insert(paths.end(), {cluster.tls.ca_file, cluster.tls.cert_file, cluster.tls.key_file,
                               cluster.backup_directory});
  }
  return std::ranges::any_of(paths, [&](const std::string& path) {
    return !path.empty() && std::filesystem::path(path).is_relative() &&
           std::ranges::count(options, absolute_in(place, path), &GivenOption::value) == 0;
  });
}

// `ctl` has no flags for the privileged login.
bool is_only_variable(CommandFamily family, const GivenOption& option) {
  const auto& name = option.spec.name;
  return name.empty() || (family == CommandFamily::kCtl && name.starts_with("privileged-"));
}

bool is_used_by(CommandFamily family, const GivenOption& option, const ClusterSettings& cluster) {
  if (option.is_required) return true;
  if (option.is_for_backups()) {
    return family == CommandFamily::kBackup ||
           (family == CommandFamily::kCtl && option.spec.name != "backup-etcd-dir");
  }
  if (!option.is_for_cluster()) return false;
  // `ctl` asks for the password itself.
  if (family == CommandFamily::kCtl)
    return is_only_variable(family, option) ? !option.is_secret
                                            : std::ranges::count(kCtlFlags, option.spec.name) > 0;
  return option.spec.name != "password" || cluster.privileged.user.empty();
}

// Variables are exported, so that the commands which this one prints have them too.
void add_options(CommandFamily family, const GivenOptions& options, const ClusterSettings& cluster,
                 const StartPlace& place, alert::Invocation& out) {
  const bool asks_for_password = family == CommandFamily::kCtl && is_given(options, "password");
  for (const auto& option : options) {
    if (!is_used_by(family, option, cluster)) continue;
    const auto& name = option.spec.name;
    const auto& variable = option.spec.environment;
    if (name == "user" && asks_for_password) {
      // Restoring keys needs more rights than monitoring.
      const auto& root = cluster.privileged.user;
      out.login.push_back(model::flag(name, root.empty() ? "root" : root));
    } else if (!option.is_secret && !option.is_required && !is_only_variable(family, option)) {
      const bool is_login =
          family == CommandFamily::kCtl && (name == "user" || name == "password-file");
      (is_login ? out.login : out.flags).push_back(model::flag(name, option.value));
    } else if (place.is_container) {
      continue;
    } else if (!option.is_secret) {
      out.setup += fmt::format("export {}={} && ", variable, shell_word(option.value));
    } else if (std::ranges::count(out.secrets, variable) == 0) {
      out.secrets.push_back(variable);
    }
  }
}

// These commands have other flags with the names of etcd's certificates, so they cannot use the
// file. With authentication, `etcd-monitor login` has saved the address together with the token.
model::Arguments api_flags(const api::ApiSettings& api, const StartPlace& place) {
  constexpr auto kFoundByDefault =
      std::to_array<std::string_view>({"", "0.0.0.0", "::", "127.0.0.1", "localhost"});
  if (api.auth.enabled || api.port == 0) return {};
  model::Arguments flags;
  if (std::ranges::count(kFoundByDefault, api.host) == 0)
    flags.push_back(model::flag("api-host", api.host));
  if (api.port != api::ApiSettings{}.port)
    flags.push_back(model::flag("api-port", fmt::to_string(api.port)));
  if (api.tls.cert_file.empty()) return flags;
  flags.push_back(model::flag("api-cert", absolute_in(place, api.tls.cert_file)));
  flags.push_back(model::flag("api-key", absolute_in(place, api.tls.key_file)));
  return flags;
}

// The files of a service are readable only by root.
std::string place_of(const alert::Invocations& all, const LoadRequest& request,
                     const StartPlace& place) {
  if (place.is_container) return {};
  const bool is_service =
      all.is_service_file || !variable_in(request, "CREDENTIALS_DIRECTORY").empty();
  return fmt::format("{}{}", is_service ? " as root" : "",
                     place.is_monitor ? " on the monitor's host" : "");
}

}  // namespace

alert::Invocations invocations_of(const LoadRequest& request, const Loaded& loaded,
                                  const StartPlace& place) {
  const auto file = config_file_of(request, loaded);
  // Flags and variables for a cluster are accepted only if there is just one.
  const auto& cluster = loaded.settings.clusters.front();
  auto options = given_options(request, loaded, place);
  if (!file.empty()) mark_required(request, loaded, options);
  // A command in the container inherits them.
  if (!file.empty() && place.is_container)
    std::erase_if(options, [](const GivenOption& option) { return option.is_variable; });
  if (file.empty() || is_given(options, "cluster-name")) add_connection(cluster, place, options);

  alert::Invocations all{.api = {.flags = api_flags(loaded.settings.api, place)}};
  all.has_one_cluster = loaded.settings.clusters.size() == 1;
  if (!file.empty()) {
    all.config_file = absolute_in(place, file);
    all.cluster.flags = {model::flag("config", all.config_file)};
  }
  all.is_service_file = !place.is_container && all.config_file == kServiceConfigFile;
  all.place = place_of(all, request, place);
  if (!place.is_container && has_relative_path(loaded, file, options, place))
    all.cluster.setup = fmt::format("cd {} && ", shell_word(place.directory));
  all.backup = all.ctl = all.cluster;
  add_options(CommandFamily::kCluster, options, cluster, place, all.cluster);
  add_options(CommandFamily::kBackup, options, cluster, place, all.backup);
  add_options(CommandFamily::kCtl, options, cluster, place, all.ctl);
  // Without a cluster in the file, only the name says which folder of the backups is meant.
  const bool names_folder = loaded.settings.backup.is_configured() &&
                            (is_given(options, "endpoints") || loaded.has_default_endpoint);
  all.backup.needs_name = names_folder && !is_given(options, "cluster-name");
  // `ctl` reads the monitor's variables only if it gets a file or a name.
  all.ctl.needs_name = names_folder || (file.empty() && !cluster.privileged.user.empty());
  return all;
}

// The image has no shell, so commands are typed outside. The Helm chart names the pod.
std::string command_to_enter_container() {
  const char* const pod = std::getenv("POD_NAME");
  const char* const space = std::getenv("POD_NAMESPACE");
  if (pod != nullptr && space != nullptr)
    return fmt::format("kubectl -n {} exec -it {} -- ", shell_word(space), shell_word(pod));
  std::error_code unknown;
  const bool is_in_docker = std::filesystem::exists("/.dockerenv", unknown) &&
                            !std::filesystem::exists("/bin/sh", unknown);
  return is_in_docker ? fmt::format("docker exec -it {} ", shell_word(os::host_name()))
                      : std::string();
}

}  // namespace etcdmon::app
