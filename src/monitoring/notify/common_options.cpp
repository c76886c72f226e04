#include "notify/common_options.hpp"

#include <algorithm>

#include "base/digest.hpp"

namespace etcdmon::notify {

std::string destination_of(std::string_view service, const Secret& credential) {
  constexpr std::size_t kDigits = 12;
  return sha256_hex(std::string(service) + ":" + credential.reveal()).substr(0, kDigits);
}

std::vector<config::Field> common_fields(std::string description) {
  using config::field;
  using namespace std::chrono_literals;
  using T = CommonOptions;
  return {
      field("enabled", &T::enabled, std::move(description)),
      field("min_severity", &T::min_severity,
            "Less severe alerts are not sent to this channel. If unset: `warning`, and chat and "
            "email channels get a daily digest of info alerts."),
      field("send_resolved", &T::send_resolved, "Also send a message when an alert is resolved."),
      field("timeout", &T::timeout, "Timeout for each delivery attempt.").min(1s).max(2min)};
}

std::vector<config::ValidationError> check_required(bool enabled,
                                                    std::initializer_list<RequiredKey> keys) {
  std::vector<config::ValidationError> errors;
  for (const auto& [key, empty] : keys) {
    if (enabled && empty)
      errors.push_back({std::string(key), "is required when the channel is enabled"});
  }
  return errors;
}

std::vector<config::ValidationError> ChatWebhookOptions::check() const {
  return check_required(enabled, {{"webhook_url", webhook_url.empty()}});
}

config::ValueError http_url_error(const Secret& url) {
  const std::string& text = url.reveal();
  if (text.empty()) return std::nullopt;
  if (!text.starts_with("http://") && !text.starts_with("https://"))
    return "must begin with http:// or https://";
  if (text.find_first_of(" \t\r\n") != std::string::npos) return "must not contain spaces";
  return std::nullopt;
}

config::ValueError token_error(const Secret& token) {
  const std::string_view text = token.reveal();
  const auto has = [text](std::string_view characters) {
    return text.find_first_of(characters) != std::string_view::npos;
  };
  if (has("\r\n")) return "has several lines; it must contain only the value";
  if (has(" \t\"'")) return "must not contain spaces or quotes";
  if (std::ranges::any_of(text, [](char c) { return c < '!' || c > '~'; }))
    return "contains an invisible or non-ASCII character; copy it again as plain text";
  if (text.find("://") != std::string_view::npos) return "must not be a URL";
  // Base64 has "=" only at its end.
  if (text.find_first_not_of('=', text.find('=')) != std::string_view::npos)
    return "must contain only the value, not NAME=VALUE";
  return std::nullopt;
}

config::ValueError header_error(const Secret& header) {
  constexpr std::string_view kAllowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
  const std::string_view line = header.reveal();
  const auto name = line.substr(0, line.find(':'));
  const bool fine = !name.empty() && name.size() < line.size() &&
                    name.find_first_not_of(kAllowed) == std::string_view::npos &&
                    line.find_first_of("\r\n") == std::string_view::npos;
  return fine ? std::nullopt : config::ValueError("is not a valid header; use \"Name: value\"");
}

std::pair<std::string, Secret> split_header(const Secret& header) {
  const std::string_view line = header.reveal();
  const auto colon = line.find(':');
  auto value = line.substr(colon + 1);
  while (value.starts_with(' ')) value.remove_prefix(1);
  return {std::string(line.substr(0, colon)), Secret(std::string(value))};
}

}  // namespace etcdmon::notify
