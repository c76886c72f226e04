// notify/webhook/webhook.hpp: posts alerts as JSON to any HTTP server.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/secret.hpp"
#include "notify/channel.hpp"
#include "notify/client_tls.hpp"
#include "notify/common_options.hpp"

namespace etcdmon::notify {

enum class WebhookFormat : std::uint8_t { kEtcdMonitor, kAlertmanager };

struct WebhookOptions : CommonOptions {
  Secret url;
  WebhookFormat format = WebhookFormat::kEtcdMonitor;
  /// Mustache template to use instead of `format`; empty: none. Some services take a token in it.
  Secret body;
  std::vector<Secret> headers;  ///< "Name: value"
  std::string username;
  Secret password;
  Secret signing_secret;
  Secret previous_signing_secret;
  ClientTlsOptions tls;

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

std::unique_ptr<Channel> make_webhook(const WebhookOptions& options,
                                      const ChannelDependencies& dependencies);

/// The body that docs/reference/channels.md describes.
std::string webhook_body(const model::Notification& notification, std::string_view external_url);
/// The body of Alertmanager's webhook, version 4.
std::string alertmanager_body(const model::Notification& notification,
                              std::string_view external_url);

/// The value of the webhook-signature header for one secret, "whsec_" and base64, as the Standard
/// Webhooks specification defines it. Errors: kInvalidArgument when the secret is not valid.
Result<std::string> webhook_signature(const Secret& secret, std::string_view id,
                                      std::int64_t timestamp, std::string_view body);

}  // namespace etcdmon::notify
