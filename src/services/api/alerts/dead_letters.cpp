#include "api/alerts/dead_letters.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "api/http/parameters.hpp"
#include "api/rest/common.hpp"
#include "base/json_writer.hpp"

namespace etcdmon::api {

namespace {

using net::Request;
using net::Response;

constexpr std::size_t kDefaultLetters = 100;
constexpr std::size_t kMaxLetters = 1'000;
// The queues return their newest letters only, so later pages are cut from a longer list.
constexpr std::size_t kMaxListed = 10'000;

std::int64_t died_at(const store::DeadLetter& letter) {
  return std::chrono::nanoseconds(letter.died_at.time_since_epoch()).count();
}

std::string cursor_of(const store::DeadLetter& letter) {
  return fmt::format("{}.{}", died_at(letter), letter.id);
}

// Removes the letters of the previous pages. The last one of them may no longer exist, since the
// client may have retried or deleted it.
Result<void> skip_previous(std::vector<store::DeadLetter>& letters, std::string_view cursor) {
  ETCDMON_TRY(const auto position, parse_list_position(cursor));
  auto last = std::ranges::find(letters, position.second, &store::DeadLetter::id);
  if (last != letters.end()) {
    ++last;
  } else {
    last = std::ranges::find_if(
        letters, [&](const auto& letter) { return died_at(letter) <= position.first; });
  }
  letters.erase(letters.begin(), last);
  return {};
}

void write_letter(JsonWriter& out, const store::DeadLetter& letter) {
  const auto& notification = letter.notification;
  out.begin_object().member("id", letter.id).member("channel", notification.channel);
  out.member("why", letter.why).member("attempts", letter.attempts);
  rest::write_time(out, "died_at", letter.died_at);
  rest::write_time(out, "created_at", notification.created_at);
  out.member("message_id", message_id(notification)).member("dedup_key", notification.dedup_key);
  out.member("status", name_of(notification.status));
  out.member("severity", name_of(severity_of(notification)));
  out.key("alerts").begin_array();
  for (const auto& alert : notification.alerts) {
    out.begin_object().member("id", alert.id).member("cluster", alert.cluster);
    out.member("rule", alert.rule).member("subject", alert.subject);
    out.member("summary", alert.summary).end_object();
  }
  out.end_array().end_object();
}

}  // namespace

void DeadLetters::add_to(HttpRouter& router) {
  using auth::Action;
  router.add({"GET", "/api/v1/alerts/dead-letters", Access::monitor(Action::kRead),
              "notifications that could not be delivered"},
             this, &DeadLetters::list);
  router.add({"POST", "/api/v1/alerts/dead-letters/{id}/retry", Access::monitor(Action::kAlert),
              "retry a dead letter"},
             this, &DeadLetters::retry);
  router.add({"DELETE", "/api/v1/alerts/dead-letters/{id}", Access::monitor(Action::kAlert),
              "delete a dead letter"},
             this, &DeadLetters::drop);
}

Task<Response> DeadLetters::list(const Request& request) {
  const auto limit = limit_parameter(request, kDefaultLetters, kMaxLetters);
  if (!limit) co_return refusal(request, limit.error());
  const auto cursor = request.parameter("cursor").value_or("");
  auto letters = co_await service_.dead_letters(cursor.empty() ? *limit + 1 : kMaxListed);
  if (!letters) co_return refusal(request, letters.error());
  if (!cursor.empty()) {
    const auto found = skip_previous(*letters, cursor);
    if (!found) co_return refusal(request, found.error());
  }
  const bool more = letters->size() > *limit;
  if (more) letters->resize(*limit);
  JsonWriter out;
  out.begin_object().key("dead_letters").begin_array();
  for (const auto& letter : *letters) write_letter(out, letter);
  out.end_array().member_or_null("next_cursor", more ? cursor_of(letters->back()) : "");
  out.end_object();
  co_return json_response(200, out.take());
}

Task<Response> DeadLetters::retry(const Request& request, std::string id) {
  const auto revived = co_await service_.retry_dead_letter(std::move(id));
  if (!revived) co_return refusal(request, revived.error());
  co_return json_response(200, R"({"queued":true})");
}

Task<Response> DeadLetters::drop(const Request& request, std::string id) {
  const auto dropped = co_await service_.drop_dead_letter(std::move(id));
  if (!dropped) co_return refusal(request, dropped.error());
  co_return json_response(200, R"({"dropped":true})");
}

}  // namespace etcdmon::api
