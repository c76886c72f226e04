// notify/pagerduty/pagerduty.hpp: sends alerts to PagerDuty through its Events API v2.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/secret.hpp"
#include "notify/channel.hpp"
#include "notify/common_options.hpp"

namespace etcdmon::notify {

struct PagerDutyOptions : HttpServiceOptions {
  Secret routing_key;
  std::string url = "https://events.pagerduty.com/v2/enqueue";
  bool changes = true;

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
  PagerIdentity pager() const { return {.destination = destination_of("pagerduty", routing_key)}; }
};

/// Sends one event for each incident. Its key is the deduplication key, so that a repeated attempt,
/// or a second monitor, updates the same incident.
std::unique_ptr<Channel> make_pagerduty(const PagerDutyOptions& options,
                                        const ChannelDependencies& dependencies);

/// The bodies of all events. A test is a trigger and a resolve event; a note is a change event.
std::vector<std::string> pagerduty_bodies(const PagerDutyOptions& options,
                                          const model::Notification& notification,
                                          std::string_view external_url);

}  // namespace etcdmon::notify
