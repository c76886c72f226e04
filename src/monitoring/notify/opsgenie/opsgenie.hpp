// notify/opsgenie/opsgenie.hpp: sends alerts to Opsgenie, or to Jira Service Management, which has
// the same API for alerts.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/secret.hpp"
#include "notify/channel.hpp"
#include "notify/common_options.hpp"
#include "notify/notified_incident.hpp"

namespace etcdmon::notify {

struct OpsgenieOptions : HttpServiceOptions {
  Secret api_key;
  std::string api_url = "https://api.opsgenie.com";

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
  std::vector<config::ValidationError> warnings() const;
  /// An alias is unique in the whole account, and not only in one integration.
  PagerIdentity pager() const {
    return {.destination = destination_of("opsgenie", api_key), .shares_keys = true};
  }
};

/// Opens one alert in Opsgenie for each incident. Its alias contains the key of the incident, so
/// that later messages find it.
std::unique_ptr<Channel> make_opsgenie(const OpsgenieOptions& options,
                                       const ChannelDependencies& dependencies);

/// The requests that open, acknowledge and close alerts, without the API key.
std::vector<net::HttpRequest> opsgenie_requests(const OpsgenieOptions& options,
                                                const model::Notification& notification,
                                                std::string_view external_url);

/// The body that opens an alert.
std::string opsgenie_body(const NotifiedIncident& incident, std::string_view external_url);

}  // namespace etcdmon::notify
