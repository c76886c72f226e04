#include "api/push/push.hpp"

#include <algorithm>
#include <random>

#include "notify/common_options.hpp"
#include "notify/secret_mask.hpp"
#include "os/machine.hpp"

namespace etcdmon::api {

using config::field;
using config::Schema;

namespace {

constexpr std::size_t kMaxWaiting = 32U << 20U;
// Enough for the first health check of the clusters.
constexpr std::chrono::milliseconds kFirstPush{5'000};

}  // namespace

const Schema& PushOptions::schema() {
  using namespace std::chrono_literals;
  using T = PushOptions;
  static const auto kSchema = Schema::of<T>(
      "Export",
      {field("enabled", &T::enabled, "Push all metrics from /metrics."),
       field("url", &T::url,
             "URL of the receiver, such as http://host:9090/api/v1/write for remote write, or "
             "http://host:4318/v1/metrics for OTLP.")
           .rule(notify::http_url_error),
       field("instance", &T::instance,
             "Name of this monitor at the receiver: its instance label. Empty: the host name."),
       field("headers", &T::headers, "Additional request headers, as \"Name: value\".")
           .rule(notify::header_error),
       field("username", &T::username, "User for Basic authentication. Empty: none."),
       field("password", &T::password, "Password of the user."),
       field("tls", &T::tls, "TLS for https:// receivers."),
       field("interval", &T::interval, "Interval between requests.").min(1s).max(1h),
       field("timeout", &T::timeout, "Request timeout.").min(1s).max(2min)});
  return kSchema;
}

std::vector<config::ValidationError> PushOptions::check() const {
  std::vector<config::ValidationError> complaints;
  if (enabled && url.empty()) complaints.push_back({"url", "must not be empty if this is enabled"});
  return complaints;
}

Push::Push(PushOptions options, PushFormat format, Parts parts)
    : options_(std::move(options)),
      format_(std::move(format)),
      parts_(std::move(parts)),
      dropped_(parts_.registry.counter("etcdmon_push_dropped_requests_total",
                                       "Push requests dropped because too many were queued.",
                                       {{"target", format_.name}})),
      random_(std::random_device{}()) {
  if (options_.instance.empty()) options_.instance = os::host_name();
  parts_.registry.gauge(
      "etcdmon_push_waiting_bytes", "Size of the metrics that the receiver has not accepted yet.",
      {{"target", format_.name}}, [this] { return static_cast<double>(waiting_bytes_); });
}

Task<> Push::run() {
  auto next = std::chrono::steady_clock::now() + std::min(options_.interval, kFirstPush);
  while (true) {
    co_await async::sleep_until(next);
    co_await collect();
    if (std::chrono::steady_clock::now() >= retry_at_) co_await send();
    next = std::max(next + options_.interval, std::chrono::steady_clock::now());
  }
}

Task<> Push::collect() {
  const auto writer = format_.writer({SystemClock{}.now().wall, options_.instance, started_at_});
  co_await parts_.write_series(*writer);
  auto bodies = writer->take();
  for (auto& body : bodies) {
    waiting_bytes_ += body.size();
    waiting_.push_back(std::move(body));
  }
  // One push of a large fleet may exceed the limit, and must still be sent completely.
  while (waiting_bytes_ > kMaxWaiting && waiting_.size() > bodies.size()) {
    waiting_bytes_ -= waiting_.front().size();
    waiting_.pop_front();
    dropped_.add();
  }
}

Task<> Push::send() {
  notify::Outcome failure;  // the first one
  while (!waiting_.empty()) {
    auto request = request_of(waiting_.front());
    const auto now = SystemClock{}.now();
    const auto reply = co_await parts_.http.send(std::move(request), now.steady + options_.timeout);
    const auto outcome = outcome_of(reply, now.wall);
    count(outcome);
    if (failure.delivered()) failure = outcome;
    if (outcome.kind == notify::Outcome::Kind::kRetry) {
      back_off(outcome);
      break;
    }
    failures_ = 0;
    waiting_bytes_ -= waiting_.front().size();
    waiting_.pop_front();
  }
  log_change(failure);
}

notify::Outcome Push::outcome_of(const Result<net::HttpReply>& reply, WallTime now) const {
  if (!reply) return notify::outcome_of_error(reply.error());
  auto outcome = notify::SecretMask(options_).apply(notify::outcome_of_reply(*reply, now));
  // A body that the receiver never accepts must not delay the later ones.
  if (!outcome.delivered() && !format_.is_temporary(reply->status))
    outcome.kind = notify::Outcome::Kind::kRejected;
  return outcome;
}

void Push::back_off(const notify::Outcome& outcome) {
  constexpr std::chrono::milliseconds kLongest = std::chrono::minutes(5);
  const notify::RetryOptions delays{.first = options_.interval,
                                    .longest = std::max(options_.interval, kLongest)};
  retry_at_ =
      std::chrono::steady_clock::now() + notify::backoff(delays, ++failures_, outcome, random_);
}

net::HttpRequest Push::request_of(const std::string& body) const {
  net::HttpRequest request{.url = options_.url, .body = body, .tls = options_.tls.to_tls()};
  for (const auto& [name, value] : format_.headers)
    request.headers.emplace_back(name, Secret(value));
  for (const auto& header : options_.headers)
    request.headers.push_back(notify::split_header(header));
  request.user = options_.username;
  request.password = options_.password;
  return request;
}

void Push::count(const notify::Outcome& outcome) {
  parts_.registry
      .counter("etcdmon_push_requests_total", "Push requests, by outcome.",
               {{"target", format_.name}, {"outcome", std::string(name_of(outcome.kind))}})
      .add();
}

void Push::log_change(const notify::Outcome& outcome) {
  const bool failing = !outcome.delivered();
  if (std::exchange(failing_, failing) == failing) return;
  if (failing) {
    parts_.logger.warn("cannot push metrics", {{"target", format_.name}, {"why", outcome.why}});
  } else {
    parts_.logger.info("the receiver is accepting pushed metrics again",
                       {{"target", format_.name}});
  }
}

}  // namespace etcdmon::api
