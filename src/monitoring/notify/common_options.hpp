// notify/common_options.hpp: options that all channels have, and functions to declare a channel's
// own ones.
#pragma once

#include <chrono>
#include <concepts>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/secret.hpp"
#include "config/schema.hpp"
#include "model/severity_names.hpp"

namespace etcdmon::notify {

/// Where a pager sends its pages.
struct PagerIdentity {
  std::string destination{};  ///< as Notification::destination; empty: it is no pager
  bool shares_keys = false;   ///< as alert::ChannelFilter::shares_keys
};
/// A short digest, from which the credential cannot be recovered. The URL is no part of it: another
/// URL may lead to the same pages.
std::string destination_of(std::string_view service, const Secret& credential);

/// Base of each channel's options.
struct CommonOptions {
  bool enabled = false;
  std::optional<model::Severity> min_severity;
  bool send_resolved = true;
  std::chrono::milliseconds timeout{15'000};

  /// What `config check` and the start report about valid options. A channel may hide this function
  /// by its own.
  std::vector<config::ValidationError> warnings() const { return {}; }
  /// The channel shows a kUpdated notification without notifying any user, for example by editing a
  /// message. A channel may hide this function by its own.
  bool takes_updates() const { return false; }
  /// A pager hides this function by its own.
  PagerIdentity pager() const { return {}; }
};

/// Base of the options of a channel that sends HTTP requests, unless it has a section `tls`.
struct HttpServiceOptions : CommonOptions {
  std::string ca_file;
};

inline constexpr const char* kAboutCaFile =
    "CA certificates for verifying the server (PEM). Empty: the system's CAs.";

/// The options of CommonOptions. `description` is that of `enabled`.
std::vector<config::Field> common_fields(std::string description);

/// The common options, then the channel's own.
template <class T>
config::Schema channel_schema(std::string description, std::vector<config::Field> own) {
  auto fields = config::inherited<T, CommonOptions>(common_fields(std::move(description)));
  for (auto& field : own) fields.push_back(std::move(field));
  if constexpr (std::derived_from<T, HttpServiceOptions>) {
    fields.push_back(
        config::field("ca_file", static_cast<std::string T::*>(&T::ca_file), kAboutCaFile));
  }
  return config::Schema::of<T>("Alerts", std::move(fields));
}

struct RequiredKey {
  std::string_view key;
  bool empty;
};
/// An error for each key that is empty while the channel is enabled.
std::vector<config::ValidationError> check_required(bool enabled,
                                                    std::initializer_list<RequiredKey> keys);

// Rules for options. Their errors do not contain the value, which may hold a secret.

/// Accepts http:// and https:// URLs, and an empty one.
config::ValueError http_url_error(const Secret& url);
/// Accepts one word of ASCII characters, as services issue their keys and tokens, and an empty one.
config::ValueError token_error(const Secret& token);
/// Accepts "Name: value".
config::ValueError header_error(const Secret& header);

std::pair<std::string, Secret> split_header(const Secret& header);

/// Options of a chat service that takes messages at the URL of an incoming webhook.
struct ChatWebhookOptions : HttpServiceOptions {
  Secret webhook_url;

  std::vector<config::ValidationError> check() const;
};
template <class T>
config::Field webhook_url_field(std::string description, std::string environment) {
  return config::field("webhook_url", static_cast<Secret T::*>(&T::webhook_url),
                       std::move(description))
      .rule(http_url_error)
      .env_named(std::move(environment));
}

}  // namespace etcdmon::notify
