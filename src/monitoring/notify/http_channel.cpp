#include "notify/http_channel.hpp"

#include <algorithm>

#include "base/url.hpp"

namespace etcdmon::notify {

namespace {

void redact(std::string& text, std::string_view secret) {
  constexpr std::size_t kMinLength = 4;  // a shorter one would also match inside ordinary words
  if (secret.size() < kMinLength) return;
  for (auto at = text.find(secret); at != std::string::npos; at = text.find(secret, at))
    text.replace(at, secret.size(), "<secret>");
}

// Redacts the parts of `source` that look like keys, not like words.
void redact_keys(std::string& text, std::string_view source, std::string_view separators) {
  constexpr std::size_t kLongWord = 16;
  constexpr std::size_t kWordWithDigits = 6;
  while (!source.empty()) {
    const auto part = source.substr(0, source.find_first_of(separators));
    const bool has_digits = part.find_first_of("0123456789") != std::string_view::npos;
    if (part.size() >= kLongWord || (has_digits && part.size() >= kWordWithDigits))
      redact(text, part);
    source.remove_prefix(std::min(source.size(), part.size() + 1));
  }
}

}  // namespace

void redact_secrets(std::string& text, const net::HttpRequest& request,
                    const std::vector<Secret>& secrets) {
  for (const auto& secret : secrets) redact(text, secret.reveal());
  redact(text, request.password.reveal());
  for (const auto& [name, value] : request.headers) {
    if (name != "Content-Type") redact_keys(text, value.reveal(), " ");
  }
  redact_keys(text, split_url(request.url.reveal()).target, "/?&=#");
}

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
    auto reply = co_await dependencies_.send(request, deadline);
    if (reply) redact_secrets(reply->body, request, options_.secrets);
    outcome = reply ? options_.outcome_of(*reply, dependencies_.clock.now().wall)
                    : outcome_of_error(reply.error());
    redact_secrets(outcome.why, request, options_.secrets);
    if (!outcome.delivered()) break;
  }
  if (outcome.kind == Outcome::Kind::kRetry && next > 0 && accepted_.size() < kMaxRemembered)
    accepted_.emplace(message_id(notification), next);
  co_return outcome;
}

}  // namespace etcdmon::notify
