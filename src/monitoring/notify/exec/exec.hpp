// notify/exec/exec.hpp: runs a program for each notification.
#pragma once

#include <memory>
#include <vector>

#include "base/secret.hpp"
#include "notify/channel.hpp"
#include "notify/common_options.hpp"

namespace etcdmon::notify {

struct ExecOptions : CommonOptions {
  std::vector<Secret> command;  ///< any argument may hold a token

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

/// The program receives the JSON of the webhook channel on its standard input. Exit code 0:
/// delivered; 65 (EX_DATAERR): rejected for good; any other code, a signal or a timeout: tried
/// again.
std::unique_ptr<Channel> make_exec(const ExecOptions& options,
                                   const ChannelDependencies& dependencies);

}  // namespace etcdmon::notify
