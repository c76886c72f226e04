// notify/alertmanager/alertmanager.hpp: sends alerts to a Prometheus Alertmanager through its API
// v2.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/secret.hpp"
#include "notify/channel.hpp"
#include "notify/common_options.hpp"

namespace etcdmon::notify {

struct AlertmanagerOptions : HttpServiceOptions {
  std::vector<std::string> urls;
  std::string username;
  Secret password;
  std::chrono::milliseconds resend_every{60'000};

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
  bool takes_updates() const { return true; }
};

/// Alertmanager resolves a firing alert that it does not receive again, and has no alerts after a
/// restart. So all firing alerts are sent every `resend_every`, and resolved ones for another five
/// minutes. A notification goes to all instances, and is delivered when one of them accepts it.
std::unique_ptr<Channel> make_alertmanager(const AlertmanagerOptions& options,
                                           const ChannelDependencies& dependencies);

/// Where alerts are posted, for one of `urls`.
std::string alertmanager_push_url(std::string_view url);
/// The body of POST /api/v2/alerts. Alertmanager resolves firing alerts at `fires_until`.
std::string alertmanager_push_body(const std::vector<model::NotifiedAlert>& alerts,
                                   std::string_view external_url, WallTime fires_until);

}  // namespace etcdmon::notify
