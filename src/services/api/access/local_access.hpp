// api/access/local_access.hpp: gives the monitor's own user access, without any set-up.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "api/access/local_token.hpp"
#include "api/settings.hpp"
#include "auth/api_token.hpp"
#include "base/log.hpp"
#include "base/secret.hpp"

namespace etcdmon::api {

/// How to run a command so that it finds the local token.
struct LocalCommand {
  std::string program = "etcd-monitor";  ///< "sudo etcd-monitor"
  std::string flags{};                   ///< " --api-port=9090"

  /// `words`: "open".
  std::string line(std::string_view words) const;
};

/// The local token of one server, from its start to its end.
///
/// Threads: the loop only.
class LocalAccess {
 public:
  /// `enter`: what precedes a command that must run in the monitor's container, or empty.
  explicit LocalAccess(std::string enter = {}) : enter_(std::move(enter)) {}

  /// Writes the file for a server that listens at `address`. A failure is only logged: the monitor
  /// must still notify. Blocks.
  void publish(const ApiSettings& api, std::string_view address, const Logger& logger);
  void withdraw() { file_.remove(); }

  const Secret& token() const { return token_; }
  const LocalCommand& command() const { return command_; }

 private:
  std::string enter_;
  Secret token_ = auth::make_api_token();
  LocalCommand command_;
  LocalTokenFile file_;
};

}  // namespace etcdmon::api
