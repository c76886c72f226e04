// notify/ntfy/ntfy.hpp: sends alerts as push messages to phones, through ntfy.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/secret.hpp"
#include "notify/channel.hpp"
#include "notify/common_options.hpp"

namespace etcdmon::notify {

struct NtfyOptions : HttpServiceOptions {
  std::string url = "https://ntfy.sh";
  Secret topic;
  Secret token;

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
  std::vector<config::ValidationError> warnings() const;
};

std::unique_ptr<Channel> make_ntfy(const NtfyOptions& options,
                                   const ChannelDependencies& dependencies);

std::string ntfy_body(const NtfyOptions& options, const model::Notification& notification,
                      std::string_view external_url);

}  // namespace etcdmon::notify
