#include "cli/start/etcdctl_variables.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/command/exit.hpp"

namespace etcdmon::cli {

namespace {

struct EtcdctlSetting {
  const char* flag;
  const char* variable;    ///< without ETCDCTL_ or ETCD_MONITOR_
  std::string_view group;  ///< the settings of a group must come from the same source
};

constexpr auto kEtcdctlSettings = std::to_array<EtcdctlSetting>({
    {"endpoints", "ENDPOINTS", "cluster"},
    {"discovery-srv", "DISCOVERY_SRV", "cluster"},
    {"discovery-srv-name", "DISCOVERY_SRV_NAME", "service"},
    {"cacert", "CACERT", "trust"},
    {"insecure-skip-tls-verify", "INSECURE_SKIP_TLS_VERIFY", "trust"},
    {"cert", "CERT", "certificate"},
    {"key", "KEY", "certificate"},
    {"user", "USER", "login"},
    {"password", "PASSWORD", "login"},
});

}  // namespace

std::string flag_else_variable(const config::ParsedFlags& flags, const char* flag,
                               const config::Environment& environment, const char* variable) {
  if (const auto* const value = flags.last(flag)) return *value;
  const auto found = environment.find(variable);
  return found == environment.end() ? std::string() : found->second;
}

std::vector<std::string> import_etcdctl_variables(const config::ParsedFlags& flags,
                                                  const config::Environment& environment) {
  const auto own = [&](const char* flag, const char* variable) {
    return flag_else_variable(flags, flag, environment,
                              fmt::format("ETCD_MONITOR_{}", variable).c_str());
  };
  const bool has_password_file = !own("password-file", "PASSWORD_FILE").empty();
  const auto is_overridden = [&](std::string_view group) {
    return std::ranges::any_of(kEtcdctlSettings, [&](const EtcdctlSetting& each) {
      return each.group == group && !own(each.flag, each.variable).empty();
    });
  };
  // The credentials of one cluster must not be sent to another.
  if (is_overridden("cluster")) return {};
  std::vector<std::string> words;
  std::vector<std::string> names;
  for (const auto& [flag, variable, group] : kEtcdctlSettings) {
    const auto found = environment.find(fmt::format("ETCDCTL_{}", variable));
    if (found == environment.end() || found->second.empty() || is_overridden(group) ||
        (group == "login" && has_password_file))
      continue;
    words.push_back(fmt::format("--{}={}", flag, found->second));
    names.push_back(found->first);
  }
  if (!names.empty()) print_warning("using {}", fmt::join(names, ", "));
  return words;
}

}  // namespace etcdmon::cli
