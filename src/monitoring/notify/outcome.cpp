#include "notify/outcome.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "base/calendar.hpp"
#include "base/integer_text.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::notify {

namespace {

using std::chrono::seconds;

constexpr std::array kTemporaryErrors = {408, 425, 429};
constexpr seconds kMaxRetryAfter{3'600};

}  // namespace

std::string one_line(std::string_view text) {
  constexpr std::size_t kMaxLine = 200;
  const auto line = printable_line(text.substr(0, kMaxLine));
  const auto begin = line.find_first_not_of(' ');
  if (begin == std::string::npos) return {};
  return line.substr(begin, line.find_last_not_of(' ') - begin + 1);
}

std::string_view name_of(Outcome::Kind kind) {
  switch (kind) {
    case Outcome::Kind::kDelivered:
      return "delivered";
    case Outcome::Kind::kRetry:
      return "retry";
    case Outcome::Kind::kRejected:
      return "rejected";
  }
  return "rejected";
}

std::optional<seconds> parse_retry_after(std::string_view value, WallTime now) {
  if (const auto count = parse_integer<std::int64_t>(value)) {
    if (*count < 0) return std::nullopt;
    return seconds(*count);
  }
  const auto when = parse_calendar_text(std::string(value), "%a, %d %b %Y %H:%M:%S GMT");
  const auto from = std::chrono::floor<seconds>(now);
  if (!when || *when <= from) return std::nullopt;
  return *when - from;
}

Outcome outcome_of_reply(const net::HttpReply& reply, WallTime now) {
  Outcome outcome{.status = reply.status};
  if (reply.status >= 200 && reply.status < 300) return outcome;
  const bool temporary = reply.status >= 500 || std::ranges::find(kTemporaryErrors, reply.status) !=
                                                    kTemporaryErrors.end();
  outcome.kind = temporary ? Outcome::Kind::kRetry : Outcome::Kind::kRejected;
  outcome.why = fmt::format("HTTP {}", reply.status);
  if (reply.status >= 300 && reply.status < 400) outcome.why += " (redirects are not followed)";
  outcome.answer = reply.body;
  if (temporary) outcome.retry_after = parse_retry_after(reply.header("retry-after"), now);
  return outcome;
}

Outcome outcome_of_error(const Error& error) {
  return {.kind = Outcome::Kind::kRetry, .why = error.message};
}

std::chrono::milliseconds backoff(const RetryOptions& options, int attempt, const Outcome& outcome,
                                  async::Random& random) {
  const async::RetryPolicy policy{.base = options.first, .cap = options.longest};
  const auto wait = policy.next(attempt, random).value_or(options.longest);
  if (!outcome.retry_after) return wait;
  return std::max<std::chrono::milliseconds>(wait, std::min(*outcome.retry_after, kMaxRetryAfter));
}

}  // namespace etcdmon::notify
