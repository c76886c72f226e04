// cli/target/target.hpp: which monitor and which cluster a command works on.
// docs/reference/cli.md has the order of precedence.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "app/load_settings.hpp"
#include "base/result.hpp"
#include "cli/target/saved_login.hpp"

namespace etcdmon::cli {

inline constexpr std::string_view kServerVariable = "ETCD_MONITOR_SERVER";
inline constexpr std::string_view kTokenVariable = "ETCD_MONITOR_TOKEN";
inline constexpr std::string_view kAuthorityVariable = "ETCD_MONITOR_SERVER_CACERT";

/// What the command line says about the monitor.
struct MonitorChoice {
  std::optional<std::string> server{};
  std::optional<std::string> token{};
  std::optional<std::string> ca_file{};
  std::string cert_file{};
  std::string key_file{};
  std::optional<bool> insecure_skip_verify{};
  Duration timeout = std::chrono::seconds(10);  ///< of each request
  std::optional<std::string> cluster{};
  config::ParsedFlags flags{};  ///< to name them in errors
  std::string words{};          ///< the command without the flags that reach the monitor, or empty
};

struct MonitorTarget {
  MonitorAddress address;
  /// By --server, its variable or a login. Otherwise it is only where a local monitor would listen.
  bool is_named = false;
};

/// Takes the first of: --server, its variable, the configuration, the saved login, the default
/// port. The credentials of the login are only used for its own URL. If the configuration names
/// no host, the file of the local token says where the monitor on that port listens.
/// Errors: the login is damaged, or the configured certificate of the API cannot be read.
Result<MonitorTarget> resolve_target(const MonitorChoice& choice, const app::Loaded& loaded,
                                     const config::Environment& environment,
                                     const config::ReadFile& read_file = config::read_file);

/// `monitor` with the token and the TLS files of the flags and variables.
MonitorAddress with_given_credentials(MonitorAddress monitor, const MonitorChoice& choice,
                                      const config::Environment& environment);

/// With a scheme, and without a slash at the end.
std::string normalised_url(std::string url);

/// The index of `wanted` in `names`; for nullptr that of the only cluster. `flag` selects one.
/// Errors: kInvalidArgument.
Result<std::size_t> select_cluster(const std::vector<std::string>& names, const std::string* wanted,
                                   std::string_view flag = "--cluster");
Result<std::size_t> select_cluster(const app::Settings& settings, const std::string* wanted,
                                   std::string_view flag = "--cluster");

}  // namespace etcdmon::cli
