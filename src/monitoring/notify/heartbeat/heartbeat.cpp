#include "notify/heartbeat/heartbeat.hpp"

#include <algorithm>
#include <utility>

#include "notify/common_options.hpp"
#include "notify/detail/json_text.hpp"
#include "notify/outcome.hpp"

namespace etcdmon::notify {

using config::field;
using config::Schema;
using config::ValidationError;
using detail::Json;

const Schema& HeartbeatOptions::schema() {
  using namespace std::chrono_literals;
  using T = HeartbeatOptions;
  static const auto kSchema = Schema::of<T>(
      "Alerts",
      {field("enabled", &T::enabled, "Send heartbeats while the monitor is working."),
       field("url", &T::url,
             "Receives a POST request for each heartbeat, and raises an alarm when they stop.")
           .rule(http_url_error)
           .env_named("HEARTBEAT_URL"),
       field("blind_url", &T::blind_url,
             "Receives the heartbeats instead while no cluster is responding. Empty: `url`.")
           .rule(http_url_error),
       field("interval", &T::interval, "Time between heartbeats.").min(5s).max(1h),
       field("timeout", &T::timeout, "Timeout for each heartbeat.").min(1s).max(1min),
       field("ca_file", &T::ca_file, kAboutCaFile)});
  return kSchema;
}

std::vector<ValidationError> HeartbeatOptions::check() const {
  return check_required(enabled, {{"url", url.empty()}});
}

std::string heartbeat_body(const std::vector<ClusterStatus>& clusters, WallTime now) {
  Json list = Json::array();
  for (const auto& status : clusters) {
    list.push_back(
        Json{{"cluster", status.cluster},
             {"state", name_of(status.state)},
             {"believed", status.at_fault.empty() ? Json(nullptr) : Json(status.at_fault)},
             {"why", status.why}});
  }
  return detail::text_of(Json{{"status", all_unknown(clusters) ? "blind" : "ok"},
                              {"at", to_rfc3339(now)},
                              {"clusters", std::move(list)}});
}

namespace {

// A process that crashes soon after each start sends no heartbeat.
constexpr std::chrono::milliseconds kFirstAfter{3'000};

metrics::Counter& count(metrics::Registry& registry, const char* outcome) {
  return registry.counter(
      "etcdmon_heartbeats_total",
      "Heartbeats by outcome. They are withheld while a cluster is not being monitored.",
      {{"outcome", outcome}});
}

}  // namespace

Heartbeat::Heartbeat(HeartbeatOptions options, net::OutboundTransport& outbound,
                     metrics::Registry& registry, const Logger& logger)
    : options_(std::move(options)),
      http_(outbound),
      logger_(logger),
      delivered_(count(registry, "heard")),
      failed_(count(registry, "failed")),
      withheld_(count(registry, "withheld")) {}

Task<> Heartbeat::run(std::function<std::vector<ClusterStatus>()> clusters) {
  clusters_ = std::move(clusters);
  co_await async::sleep_for(std::min(options_.interval, kFirstAfter));
  while (true) {
    const auto now = SystemClock{}.now();
    (void)co_await beat();  // it has logged the error
    co_await async::sleep_until(now.steady + options_.interval);
  }
}

Task<Result<void>> Heartbeat::beat() {
  const auto clusters = clusters_();
  const auto now = SystemClock{}.now();
  const auto unwatched =
      std::ranges::find(clusters, ClusterStatus::State::kUnwatched, &ClusterStatus::state);
  if (unwatched != clusters.end()) {
    withheld_.add();
    const auto why = unwatched->cluster + ": " + unwatched->why;
    log_change("no heartbeat is sent: a cluster is not being monitored", why);
    co_return Error{ErrorCode::kFailedPrecondition, "it was withheld because of " + why};
  }
  const bool use_blind_url = all_unknown(clusters) && !options_.blind_url.empty();
  net::HttpRequest request{.url = use_blind_url ? options_.blind_url : options_.url,
                           .tls = {.ca_file = options_.ca_file}};
  request.headers.emplace_back("Content-Type", Secret("application/json"));
  request.body = heartbeat_body(clusters, now.wall);
  const auto reply = co_await http_.send(std::move(request), now.steady + options_.timeout);
  const auto outcome = reply ? outcome_of_reply(*reply, now.wall) : outcome_of_error(reply.error());
  (outcome.delivered() ? delivered_ : failed_).add();
  log_change(outcome.delivered() ? nullptr : "heartbeats are failing", outcome.why);
  if (!outcome.delivered()) co_return Error{ErrorCode::kUnavailable, outcome.why};
  co_return Result<void>{};
}

void Heartbeat::log_change(const char* problem, const std::string& why) {
  if (std::exchange(problem_, problem) == problem) return;
  if (problem != nullptr) {
    logger_.warn(problem, {{"why", why}});
  } else {
    logger_.info("heartbeats are being accepted again");
  }
}

}  // namespace etcdmon::notify
