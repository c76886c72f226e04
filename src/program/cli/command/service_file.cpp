#include "cli/command/service_file.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "os/paths.hpp"

namespace etcdmon::cli {

namespace {

bool may_exist(std::string_view path, const config::ReadFile& read_file) {
  const auto text = read_file(std::string(path));
  return text || text.error().code != ErrorCode::kNotFound;
}

bool is_set_in(const config::Environment& environment, const std::string& variable) {
  const auto found = environment.find(variable);
  return found != environment.end() && !found->second.empty();
}

Result<bool> can_read_service_file(const config::ReadFile& read_file) {
  const auto text = read_file(std::string(app::kServiceConfigFile));
  if (text) return true;
  if (text.error().code == ErrorCode::kPermissionDenied ||
      text.error().code == ErrorCode::kUnavailable) {
    return usage_error(
        "this user may not read the service's configuration, {}: run the command as root, or pass "
        "another file with --config",
        app::kServiceConfigFile);
  }
  return text.error();
}

}  // namespace

bool has_only_service_file(const config::ParsedFlags& given, const config::Environment& environment,
                           const config::ReadFile& read_file) {
  const auto is_set = [&](const config::FlagSpec& flag) {
    return given.last(flag.name) != nullptr || is_set_in(environment, flag.environment);
  };
  // Some settings have a variable, but no flag.
  const auto has_variable = [&environment](const config::Binding& binding) {
    return is_set_in(environment, binding.flag.environment);
  };
  return may_exist(app::kServiceConfigFile, read_file) &&
         !may_exist(app::kDefaultConfigFile, read_file) &&
         !is_set_in(environment, "STATE_DIRECTORY") &&
         std::ranges::none_of(app::settings_flags(), is_set) &&
         std::ranges::none_of(config::bindings_of(app::Settings::schema()), has_variable);
}

Result<bool> uses_service_file(std::string_view command, const Options& options,
                               const config::Environment& environment,
                               const config::ReadFile& read_file) {
  if (std::ranges::count(kCommandsThatNeedSettings, command) == 0) return false;
  if (command.starts_with("backup ") && options.given.last("server") != nullptr) return false;
  // A snapshot file is something to work on.
  const auto& arguments = options.arguments;
  if (command.starts_with("backup ") && !arguments.empty() &&
      (os::has_directory(arguments.front()) || os::file_status(arguments.front())))
    return false;
  if (!has_only_service_file(options.given, environment, read_file)) return false;
  return can_read_service_file(read_file);
}

Result<bool> finds_in_service_file(const std::string& cluster, const config::ParsedFlags& given,
                                   const config::Environment& environment,
                                   const config::ReadFile& read_file) {
  const auto is_given = [&given](const char* flag) { return given.last(flag) != nullptr; };
  if (std::ranges::any_of(std::array{"config", "endpoints", "discovery-srv"}, is_given) ||
      is_set_in(environment, "ETCD_MONITOR_ENDPOINTS") ||
      is_set_in(environment, "ETCD_MONITOR_DISCOVERY_SRV") ||
      !may_exist(app::kServiceConfigFile, read_file))
    return false;
  if (const auto readable = can_read_service_file(read_file); !readable) {
    return usage_error("unknown cluster \"{}\"; {}", printable_line(cluster),
                       readable.error().message);
  }
  // If the file is invalid, the command reports that when it loads it.
  const auto service =
      app::load_settings({{fmt::format("--config={}", app::kServiceConfigFile)}, {}, read_file});
  return std::ranges::count(service.settings.clusters, cluster, &app::ClusterSettings::name) > 0;
}

}  // namespace etcdmon::cli
