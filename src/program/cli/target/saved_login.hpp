// cli/target/saved_login.hpp: the file in which `login` remembers a monitor.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "api/access/local_token.hpp"
#include "base/result.hpp"
#include "base/secret.hpp"
#include "config/loader.hpp"
#include "net/tls.hpp"

namespace etcdmon::cli {

/// A monitor and the credentials for it.
struct MonitorAddress {
  std::string url{};  ///< "http://127.0.0.1:8080", without a slash at the end
  net::TlsOptions tls{};
  Secret token{};  ///< empty: none
  /// Where the local token may be, for requests without `token`. It is read for each request, since
  /// it changes when the monitor restarts.
  std::vector<api::TokenPlace> token_places{};
};

/// Empty: the environment names no home directory.
std::string login_path(const config::Environment& environment);

/// nullopt: there is no file that this user can read. Errors: kInvalidArgument: it is damaged.
Result<std::optional<MonitorAddress>> read_saved_login(const config::Environment& environment,
                                                       const config::ReadFile& read_file);

/// Replaces the file in one step. Only its owner can read it.
Result<void> save_login(const std::string& path, const MonitorAddress& monitor);

}  // namespace etcdmon::cli
