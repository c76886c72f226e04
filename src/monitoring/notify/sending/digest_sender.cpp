#include "notify/sending/digest_sender.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/rfc3339.hpp"
#include "notify/sending/daily_digest.hpp"
#include "notify/sending/digest_time.hpp"

namespace etcdmon::notify {

namespace {

using namespace std::chrono_literals;

constexpr std::string_view kLastDigest = "last_digest";
// The wall clock may be changed, so there is no timer until the next digest.
constexpr std::chrono::seconds kCheckEvery{10};
constexpr std::chrono::minutes kRetryAfter{10};
constexpr std::chrono::days kLongestPeriod{7};

bool has_digest(const alert::RoutingOptions& routing) {
  return std::ranges::any_of(routing.channels, [](const auto& channel) {
    return channel.second.enabled && channel.second.has_digest;
  });
}

}  // namespace

Task<> DigestSender::run(Logger logger) {
  while (true) {
    const auto sent = co_await send_if_due(SystemClock{}.now().wall);
    if (!sent)
      logger.warn("the daily digest could not be created: retrying in 10 minutes",
                  {{"why", sent.error().message}});
    co_await (sent ? async::sleep_until_tick(kCheckEvery) : async::sleep_for(kRetryAfter));
  }
}

Task<Result<void>> DigestSender::send_if_due(WallTime now) {
  const auto options = options_;
  if (!options.time_of_day || !has_digest(router_.options())) co_return Result<void>{};
  if (!last_) {
    const auto records = co_await store_.records(store::Kind::kMonitor);
    if (!records) co_return records.error();
    const auto saved = std::ranges::find(*records, kLastDigest, &store::Record::key);
    if (saved != records->end()) last_ = parse_rfc3339(saved->body).value_or(now);
  }
  const auto time_before = [&options](WallTime at) {
    return last_digest_time(*options.time_of_day, options.zone, at - 1ns);
  };
  if (last_ && *last_ >= time_before(now)) co_return Result<void>{};
  store::Change change{.put = {{store::Kind::kMonitor, std::string(kLastDigest), to_rfc3339(now)}}};
  // After the first start there is no digest of the time before.
  if (last_) {
    const DigestInput input{.routing = router_.options(),
                            .silences = router_.silences(),
                            .last = std::max(*last_, now - kLongestPeriod),
                            .previous = time_before};
    const auto events = co_await history(history_start(input));
    if (!events) co_return events.error();
    change.notifications = make_digest(input, *events, now);
  }
  last_ = now;
  writer_.add(std::move(change));
  co_return Result<void>{};
}

Task<Result<std::vector<model::AlertEvent>>> DigestSender::history(WallTime from) {
  std::vector<model::AlertEvent> events;
  store::AlertHistoryQuery query{.from = from};
  while (true) {
    auto page = co_await store_.history(query);
    if (!page) co_return page.error();
    std::ranges::move(page->events, std::back_inserter(events));
    if (page->events.size() < query.limit) co_return events;
    query.before = page->last;
  }
}

}  // namespace etcdmon::notify
