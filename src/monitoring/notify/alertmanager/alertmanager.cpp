#include "notify/alertmanager/alertmanager.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "async/when_all.hpp"
#include "notify/detail/json_text.hpp"
#include "notify/http_channel.hpp"
#include "notify/text.hpp"

namespace etcdmon::notify {

namespace {

using namespace std::chrono_literals;
using detail::Json;
using model::NotifiedAlert;

constexpr std::chrono::minutes kResendResolvedFor{5};
// Alertmanager resolves a firing alert after this many missed resends.
constexpr int kMissedResends = 4;

config::ValueError base_url_error(const std::string& url) {
  return url.empty() ? config::ValueError("must not be empty") : http_url_error(Secret(url));
}

// Alertmanager refuses labels without a value.
std::map<std::string, std::string> labels_of(const NotifiedAlert& alert) {
  auto labels = alert.labels;
  labels.try_emplace("alertname", alert.rule);
  labels.try_emplace("cluster", alert.cluster);
  labels.try_emplace("severity", model::name_of(alert.severity));
  std::erase_if(labels, [](const auto& label) { return label.second.empty(); });
  return labels;
}

Json alert_json(const NotifiedAlert& alert, std::string_view external_url, WallTime fires_until) {
  // Alertmanager refuses an end before the start, which a corrected clock can cause.
  const auto ends_at =
      std::max(alert.starts_at, alert.resolved ? alert.ends_at.value_or(fires_until) : fires_until);
  Json out{{"labels", labels_of(alert)},
           {"annotations", annotations_of(alert, external_url)},
           {"startsAt", to_rfc3339(alert.starts_at)},
           {"endsAt", to_rfc3339(ends_at)}};
  if (is_url(external_url)) out["generatorURL"] = dashboard_link(alert, external_url);
  return out;
}

class Alertmanager final : public Channel {
 public:
  Alertmanager(AlertmanagerOptions options, const ChannelDependencies& dependencies)
      : options_(std::move(options)), dependencies_(dependencies) {}

  Task<Outcome> send(model::Notification notification, Deadline deadline) override {
    // Alertmanager does its own grouping: for it, these alerts have not changed.
    std::erase_if(notification.alerts, [](const auto& alert) { return alert.fires_elsewhere; });
    if (notification.alerts.empty()) co_return Outcome{};
    for (const auto& alert : notification.alerts) {
      if (alert.resolved)
        resolved_[alert.id] = {alert, dependencies_.clock.now().steady + kResendResolvedFor};
      else
        resolved_.erase(alert.id);
    }
    auto alerts = notification.alerts;
    if (notification.kind == model::NotificationKind::kTest) {
      for (auto& alert : alerts) alert.ends_at = dependencies_.clock.now().wall + 1min;
      for (auto& alert : alerts) alert.resolved = true;
    }
    auto pushing = push(std::move(alerts), deadline);
    co_return co_await std::move(pushing);
  }

  std::chrono::milliseconds refresh_interval() const override { return options_.resend_every; }
  Task<Outcome> refresh(std::vector<NotifiedAlert> firing, Deadline deadline) override {
    const auto now = dependencies_.clock.now().steady;
    std::erase_if(resolved_, [now](const auto& entry) { return entry.second.resend_until < now; });
    for (const auto& [id, entry] : resolved_) firing.push_back(entry.alert);
    if (firing.empty()) co_return Outcome{};
    auto pushing = push(std::move(firing), deadline);
    co_return co_await std::move(pushing);
  }

 private:
  struct ResolvedAlert {
    NotifiedAlert alert;
    SteadyTime resend_until;
  };

  Task<Outcome> push(std::vector<NotifiedAlert> alerts, Deadline deadline) {
    const auto now = dependencies_.clock.now().wall;
    const auto body = alertmanager_push_body(alerts, dependencies_.external_url,
                                             now + kMissedResends * options_.resend_every);
    std::vector<Task<Result<net::HttpReply>>> posts;
    for (const auto& url : options_.urls) {
      auto request = json_request(Secret(alertmanager_push_url(url)), body);
      request.user = options_.username;
      request.password = options_.password;
      posts.push_back(dependencies_.send(std::move(request), deadline));
    }
    const auto replies = co_await async::when_all(std::move(posts));
    Outcome failure;
    for (const auto& reply : replies) {
      auto outcome = reply ? outcome_of_reply(*reply, now) : outcome_of_error(reply.error());
      if (outcome.delivered()) co_return outcome;
      if (failure.kind != Outcome::Kind::kRetry) failure = std::move(outcome);
    }
    co_return failure;
  }

  AlertmanagerOptions options_;
  ChannelDependencies dependencies_;
  std::map<std::string, ResolvedAlert> resolved_;  ///< by alert id
};

}  // namespace

const config::Schema& AlertmanagerOptions::schema() {
  using T = AlertmanagerOptions;
  using config::field;
  static const auto kSchema = channel_schema<T>(
      "Send alerts to an Alertmanager.",
      {field("urls", &T::urls, "URL of each instance, not of a load balancer in front of them.")
           .rule(base_url_error),
       field("username", &T::username, "User for Basic authentication. Empty: none."),
       field("password", &T::password, "Password of that user."),
       field("resend_every", &T::resend_every,
             "Interval at which all firing alerts are resent. Alertmanager resolves an alert "
             "that it "
             "has not received for four times as long.")
           .min(5s)
           .max(10min)});
  return kSchema;
}

std::vector<config::ValidationError> AlertmanagerOptions::check() const {
  return check_required(enabled, {{"urls", urls.empty()}});
}

std::string alertmanager_push_url(std::string_view url) {
  constexpr std::string_view kPath = "/api/v2/alerts";
  while (url.ends_with('/')) url.remove_suffix(1);
  if (url.ends_with(kPath)) url.remove_suffix(kPath.size());
  return fmt::format("{}{}", url, kPath);
}

std::string alertmanager_push_body(const std::vector<NotifiedAlert>& alerts,
                                   std::string_view external_url, WallTime fires_until) {
  Json body = Json::array();
  for (const auto& alert : alerts) body.push_back(alert_json(alert, external_url, fires_until));
  return detail::text_of(body);
}

std::unique_ptr<Channel> make_alertmanager(const AlertmanagerOptions& options,
                                           const ChannelDependencies& dependencies) {
  return std::make_unique<Alertmanager>(options, dependencies);
}

}  // namespace etcdmon::notify
