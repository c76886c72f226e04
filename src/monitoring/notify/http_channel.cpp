#include "notify/http_channel.hpp"

namespace etcdmon::notify {

net::HttpRequest json_request(Secret url, std::string body) {
  net::HttpRequest request{.url = std::move(url), .body = std::move(body)};
  request.headers.emplace_back("Content-Type", Secret("application/json"));
  return request;
}

HttpChannel::Options post_json(Secret url, BodyFunction body) {
  return {.requests = [url = std::move(url), body = std::move(body)](
                          const model::Notification& notification,
                          const HttpChannel::Context& context) {
    return std::vector{json_request(url, body(notification, context.external_url))};
  }};
}

Task<Outcome> HttpChannel::send(model::Notification notification, Deadline deadline) {
  constexpr std::size_t kMaxRemembered = 1'000;
  auto requests =
      options_.requests(notification, {dependencies_.external_url, dependencies_.clock.now().wall});
  const auto accepted = accepted_.extract(message_id(notification));
  std::size_t next = accepted.empty() ? 0 : accepted.mapped();
  Outcome outcome;
  for (; next < requests.size(); ++next) {
    auto& request = requests[next];
    request.headers.insert(request.headers.end(), options_.headers.begin(), options_.headers.end());
    const auto reply = co_await dependencies_.send(std::move(request), deadline);
    outcome = reply ? options_.outcome_of(*reply, dependencies_.clock.now().wall)
                    : outcome_of_error(reply.error());
    if (!outcome.delivered()) break;
  }
  if (outcome.kind == Outcome::Kind::kRetry && next > 0 && accepted_.size() < kMaxRemembered)
    accepted_.emplace(message_id(notification), next);
  co_return outcome;
}

}  // namespace etcdmon::notify
