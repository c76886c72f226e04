#include "notify/webhook/webhook.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include <fmt/format.h>

#include "base/base64.hpp"
#include "base/digest.hpp"
#include "notify/detail/json_text.hpp"
#include "notify/http_channel.hpp"
#include "notify/text.hpp"
#include "notify/webhook/template.hpp"

template <>
struct etcdmon::config::EnumNames<etcdmon::notify::WebhookFormat> {
  using Format = etcdmon::notify::WebhookFormat;
  static constexpr std::array kNames{
      std::pair<std::string_view, Format>{"etcd-monitor", Format::kEtcdMonitor},
      std::pair<std::string_view, Format>{"alertmanager", Format::kAlertmanager}};
};

namespace etcdmon::notify {

namespace {

using config::ValueError;
using detail::Json;
using detail::text_of;
using model::Notification;
using model::NotifiedAlert;

constexpr std::string_view kSecretPrefix = "whsec_";

Json number_or_null(const std::optional<double>& number) {
  return number ? Json(*number) : Json(nullptr);
}

Json advice_json(const model::Advice& next) {
  if (next == model::Advice{}) return nullptr;
  return Json{{"text", next.text},
              {"host", next.host},
              {"command", next.command},
              {"touches", next.touches},
              {"where", next.lead_in()},
              {"then", next.then},
              {"then_command", next.then_command}};
}

Json alert_json(const NotifiedAlert& alert, std::string_view external_url) {
  return Json{{"id", alert.id},
              {"incident_key", alert.incident.empty() ? alert.id : alert.incident},
              {"status", alert.resolved ? "resolved" : "firing"},
              {"severity", model::name_of(alert.severity)},
              {"cluster", alert.cluster},
              {"rule", alert.rule},
              {"subject", alert.subject},
              {"summary", alert.summary},
              {"detail", alert.detail},
              {"value", number_or_null(alert.value)},
              {"threshold", number_or_null(alert.threshold)},
              {"labels", alert.labels},
              {"annotations", alert.annotations},
              {"next", advice_json(alert.next)},
              {"dashboard", dashboard_link(alert, external_url)},
              {"runbook", runbook_link(alert, external_url)},
              {"starts_at", to_rfc3339(alert.starts_at)},
              {"ends_at", alert.ends_at ? Json(to_rfc3339(*alert.ends_at)) : Json(nullptr)},
              {"acknowledged_by",
               alert.acknowledged_by.empty() ? Json(nullptr) : Json(alert.acknowledged_by)}};
}

Json notification_json(const Notification& notification, std::string_view external_url) {
  Json alerts = Json::array();
  for (const auto& alert : notification.alerts) alerts.push_back(alert_json(alert, external_url));
  return Json{{"version", "1"},
              {"id", message_id(notification)},
              {"channel", notification.channel},
              {"title", title(notification)},
              {"status", name_of(notification.status)},
              {"severity", model::name_of(severity_of(notification))},
              {"why", name_of(notification.kind)},
              {"reason", notification.reason},
              {"dedup_key", notification.dedup_key},
              {"group_key", notification.group_key},
              {"group_labels", notification.group_labels},
              {"created_at", to_rfc3339(notification.created_at)},
              {"external_url", external_url},
              {"alerts", std::move(alerts)}};
}

using Labels = std::map<std::string, std::string>;

// Removes what `labels` does not have with the same value.
void keep_common(Labels& common, const Labels& labels) {
  std::erase_if(common, [&](const auto& entry) {
    const auto it = labels.find(entry.first);
    return it == labels.end() || it->second != entry.second;
  });
}

std::pair<bool, model::Severity> urgency_of(const NotifiedAlert& alert) {
  return {!alert.resolved, alert.severity};
}

std::string signing_key(const Secret& secret) {
  std::string_view text = secret.reveal();
  if (text.starts_with(kSecretPrefix)) text.remove_prefix(kSecretPrefix.size());
  return decode_base64(text, Base64::kPadded).value_or("");
}

ValueError signing_secret_error(const Secret& secret) {
  constexpr std::size_t kMinBytes = 24;
  constexpr std::size_t kMaxBytes = 64;
  if (secret.empty()) return std::nullopt;
  const auto size = signing_key(secret).size();
  if (size >= kMinBytes && size <= kMaxBytes) return std::nullopt;
  return fmt::format("must be whsec_ and the base64 of {} to {} random bytes", kMinBytes,
                     kMaxBytes);
}

bool is_content_type(std::string_view header) {
  return std::ranges::equal(header, std::string_view("content-type"), [](char a, char b) {
    return std::tolower(static_cast<unsigned char>(a)) == b;
  });
}

// The Content-Type that the operator configured, or JSON.
std::string content_type(const std::vector<Secret>& headers) {
  for (const auto& header : headers) {
    const auto [name, value] = split_header(header);
    if (is_content_type(name)) return value.reveal();
  }
  return "application/json";
}

// For testing a template: a firing and a resolved alert, and characters that need escaping.
Notification example_notification() {
  Notification notification;
  auto& firing = notification.alerts.emplace_back();
  firing.summary = "one \"quoted\" line";
  firing.detail = "two\nlines";
  firing.value = 1.5;
  firing.labels = {{"cluster", "prod"}};
  auto& resolved = notification.alerts.emplace_back();
  resolved.resolved = true;
  resolved.ends_at = WallTime{};
  return notification;
}

ValueError body_error(const WebhookOptions& options) {
  const auto type = content_type(options.headers);
  const auto filled =
      fill_template(options.body.reveal(),
                    notification_json(example_notification(), "https://example.com"), type);
  if (!kHasTemplates) return filled.error().message;
  if (!filled) return "is not a valid template: " + filled.error().message;
  if (type.find("json") == std::string::npos || Json::accept(*filled)) return std::nullopt;
  return "does not produce valid JSON: put values in quotes, and commas between alerts "
         "({{^last}},{{/last}}); or set the Content-Type in `headers`";
}

std::string body_of(const WebhookOptions& options, const Notification& notification,
                    std::string_view external_url) {
  if (options.body.empty()) {
    return options.format == WebhookFormat::kAlertmanager
               ? alertmanager_body(notification, external_url)
               : webhook_body(notification, external_url);
  }
  // check() has tested the template.
  return fill_template(options.body.reveal(), notification_json(notification, external_url),
                       content_type(options.headers))
      .value_or(std::string());
}

void sign(net::HttpRequest& request, const WebhookOptions& options, const std::string& id,
          WallTime now) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(now).time_since_epoch().count();
  request.headers.emplace_back("webhook-id", Secret(id));
  request.headers.emplace_back("webhook-timestamp", Secret(fmt::format("{}", seconds)));
  std::string signatures;
  for (const auto* secret : {&options.signing_secret, &options.previous_signing_secret}) {
    if (secret->empty()) continue;
    const auto signature = webhook_signature(*secret, id, seconds, request.body);
    if (signature) signatures += (signatures.empty() ? "" : " ") + *signature;
  }
  if (!signatures.empty()) request.headers.emplace_back("webhook-signature", Secret(signatures));
}

}  // namespace

const config::Schema& WebhookOptions::schema() {
  using T = WebhookOptions;
  using config::field;
  static const auto kSchema = channel_schema<T>(
      "Post alerts as JSON.",
      {field("url", &T::url, "URL to post to.").rule(http_url_error).env_named("WEBHOOK_URL"),
       field("format", &T::format,
             "Format of the body: etcd-monitor, or alertmanager (its webhook, version 4)."),
       field("body", &T::body,
             "A custom body, as a Mustache template with the fields of the etcd-monitor "
             "format: {\"text\": \"{{title}}\"}."),
       field("headers", &T::headers, "Headers to add, as \"Name: value\".").rule(header_error),
       field("username", &T::username, "User for Basic authentication. Empty: none."),
       field("password", &T::password, "Password of that user."),
       field("signing_secret", &T::signing_secret,
             "Secret that signs each request, as defined by Standard Webhooks: whsec_ and base64.")
           .rule(signing_secret_error),
       field("previous_signing_secret", &T::previous_signing_secret,
             "Second secret that signs each request, for use during secret rotation.")
           .rule(signing_secret_error),
       field("tls", &T::tls, "TLS for https:// URLs.")});
  return kSchema;
}

std::vector<config::ValidationError> WebhookOptions::check() const {
  auto errors = check_required(enabled, {{"url", url.empty()}});
  if (signing_secret.empty() && !previous_signing_secret.empty())
    errors.push_back({"previous_signing_secret", "needs `signing_secret`"});
  if (!body.empty()) {
    if (auto error = body_error(*this)) errors.push_back({"body", *std::move(error)});
  }
  return errors;
}

std::string webhook_body(const Notification& notification, std::string_view external_url) {
  return text_of(notification_json(notification, external_url));
}

std::string alertmanager_body(const Notification& notification, std::string_view external_url) {
  Json alerts = Json::array();
  std::optional<Labels> common_labels;
  std::optional<Labels> common_annotations;
  auto group_labels = notification.group_labels;
  // Receivers take the title and the priority from the common labels, and expect one rule in a
  // group. Here a group is an incident, so these describe only its worst problem.
  const auto worst = std::ranges::max_element(notification.alerts, {}, &urgency_of);
  for (const auto& alert : notification.alerts) {
    const auto annotations = annotations_of(alert, external_url);
    if (alert.rule == worst->rule && urgency_of(alert) == urgency_of(*worst)) {
      if (!common_labels) common_labels = alert.labels;
      if (!common_annotations) common_annotations = annotations;
      keep_common(*common_labels, alert.labels);
      keep_common(*common_annotations, annotations);
    }
    alerts.push_back(
        Json{{"status", alert.resolved ? "resolved" : "firing"},
             {"labels", alert.labels},
             {"annotations", annotations},
             {"startsAt", to_rfc3339(alert.starts_at)},
             {"endsAt", alert.ends_at ? to_rfc3339(*alert.ends_at) : "0001-01-01T00:00:00Z"},
             {"generatorURL", dashboard_link(alert, external_url)},
             {"fingerprint", alert.id}});
  }
  for (auto& [name, value] : group_labels) {
    if (common_labels && common_labels->contains(name)) value = common_labels->at(name);
  }
  const bool resolved = notification.status == model::NotificationStatus::kResolved;
  return text_of(Json{{"version", "4"},
                      {"groupKey", notification.group_key},
                      {"truncatedAlerts", 0},
                      {"status", resolved ? "resolved" : "firing"},
                      {"receiver", notification.channel},
                      {"groupLabels", group_labels},
                      {"commonLabels", common_labels.value_or(Labels{})},
                      {"commonAnnotations", common_annotations.value_or(Labels{})},
                      {"externalURL", external_url},
                      {"notification_reason", name_of(notification.kind)},
                      {"alerts", std::move(alerts)}});
}

Result<std::string> webhook_signature(const Secret& secret, std::string_view id,
                                      std::int64_t timestamp, std::string_view body) {
  const auto key = signing_key(secret);
  if (key.empty())
    return Error{ErrorCode::kInvalidArgument, "the signing secret is not valid base64",
                 Cause::kLocal};
  const auto content = fmt::format("{}.{}.{}", id, timestamp, body);
  return fmt::format("v1,{}", encode_base64(hmac_sha256(key, content), Base64::kPadded));
}

std::unique_ptr<Channel> make_webhook(const WebhookOptions& options,
                                      const ChannelDependencies& dependencies) {
  HttpChannel::Options http;
  http.requests = [options](const Notification& notification, const HttpChannel::Context& context) {
    net::HttpRequest request{.url = options.url};
    request.body = body_of(options, notification, context.external_url);
    request.headers.emplace_back("Content-Type", Secret(content_type(options.headers)));
    for (const auto& header : options.headers) {
      auto name_and_value = split_header(header);
      if (!is_content_type(name_and_value.first))
        request.headers.push_back(std::move(name_and_value));
    }
    request.user = options.username;
    request.password = options.password;
    request.tls = options.tls.to_tls();
    sign(request, options, message_id(notification), context.now);
    return std::vector{std::move(request)};
  };
  http.max_parallel_sends = 4;
  return std::make_unique<HttpChannel>(dependencies, std::move(http));
}

}  // namespace etcdmon::notify
