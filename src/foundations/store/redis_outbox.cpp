#include "store/redis_outbox.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "base/integer_text.hpp"
#include "os/machine.hpp"
#include "os/process.hpp"
#include "store/alert_json.hpp"
#include "store/detail/redis_client.hpp"
#include "store/detail/redis_scripts.hpp"

namespace etcdmon::store {

namespace {

using detail::RedisReply;
using model::Notification;

std::string default_consumer() {
  return fmt::format("{}-{}", os::host_name(), os::process_id());
}

std::int64_t since_epoch(WallTime time) {
  return time.time_since_epoch().count();
}

std::int64_t milliseconds(Duration duration) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(duration).count();
}

std::int64_t number_of(const std::string& text) {
  return leading_integer<std::int64_t>(text).value_or(0);
}

std::string_view name_of(Settlement::Kind kind) {
  switch (kind) {
    case Settlement::Kind::kDelivered:
      return "delivered";
    case Settlement::Kind::kRetry:
      return "retry";
    case Settlement::Kind::kDead:
      return "dead";
    case Settlement::Kind::kReleased:
      return "released";
  }
  return "released";
}

// `why` differs from that in `body` if this notification has replaced an older one.
Result<Notification> parse_entry(const std::string& body, const std::string& why) {
  auto notification = parse_notification(body);
  if (notification)
    notification->kind = model::parse_notification_kind(why).value_or(notification->kind);
  return notification;
}

// Two notifications of one key with the same content say the same.
std::string content_of(const Notification& notification) {
  std::string content;
  for (const auto& alert : notification.alerts) {
    // A known alert is news on another page.
    const auto id = notification.destination.empty()
                        ? alert.id
                        : fmt::format("{}/{}/{}", alert.id, alert.page, notification.destination);
    content += fmt::format("{} {} {};", id, model::name_of(alert.severity), alert.resolved);
  }
  return content;
}

Error unexpected_reply() {
  return {ErrorCode::kDataLoss, "Redis has an entry in the queue that etcd-monitor did not write"};
}

}  // namespace

struct RedisOutbox::State {
  State(net::Resolver& resolver, RedisOutboxOptions given)
      : options(std::move(given)),
        client(resolver, {.endpoint = options.endpoint,
                          .tls = options.tls,
                          .user = options.user,
                          .password = options.password,
                          .database = options.database}) {
    if (options.consumer.empty()) options.consumer = default_consumer();
  }

  // The braces put all keys into one slot of a Redis Cluster.
  std::string prefix() const { return fmt::format("{{{}}}:q:", options.prefix); }
  std::string channels() const { return fmt::format("{{{}}}:channels", options.prefix); }
  std::string dead_letters() const { return fmt::format("{{{}}}:dead", options.prefix); }
  std::string dead_letter_order() const { return fmt::format("{{{}}}:dead:order", options.prefix); }

  Task<Result<RedisReply>> script(const char* text, std::vector<std::string> keys,
                                  std::vector<std::string> arguments) {
    std::vector<std::string> command = {"EVAL", text, std::to_string(keys.size())};
    for (auto& key : keys) command.push_back(std::move(key));
    for (auto& argument : arguments) command.push_back(std::move(argument));
    return client.run(std::move(command));
  }

  RedisOutboxOptions options;
  detail::RedisClient client;
  std::uint64_t leases = 0;
};

RedisOutbox::RedisOutbox(net::Resolver& resolver, RedisOutboxOptions options)
    : state_(std::make_unique<State>(resolver, std::move(options))) {}
RedisOutbox::~RedisOutbox() = default;

Task<Result<void>> RedisOutbox::push(std::vector<Notification> notifications) {
  if (notifications.empty()) co_return Result<void>{};
  std::vector<std::string> arguments = {
      state_->prefix(), std::to_string(state_->options.max_waiting), state_->options.monitor,
      std::to_string(state_->options.monitor_expires_after.count())};
  for (const auto& notification : notifications) {
    arguments.push_back(notification.channel);
    arguments.push_back(notification.dedup_key);
    arguments.emplace_back(name_of(notification.status));
    arguments.emplace_back(name_of(notification.kind));
    arguments.push_back(to_json(notification));
    arguments.push_back(std::to_string(since_epoch(notification.created_at)));
    arguments.push_back(content_of(notification));
    arguments.push_back(std::to_string(milliseconds(notification.repeat_interval)));
  }
  auto pushing = state_->script(detail::kPushScript, {state_->channels()}, std::move(arguments));
  const auto reply = co_await std::move(pushing);
  if (!reply) co_return reply.error();
  if (reply->text == "ok") co_return Result<void>{};
  co_return Error{ErrorCode::kResourceExhausted,
                  fmt::format("{} notifications are already queued", state_->options.max_waiting)};
}

Task<Result<void>> RedisOutbox::report_firing(std::vector<SeenIncident> incidents) {
  if (incidents.empty() || state_->options.monitor.empty()) co_return Result<void>{};
  std::vector<std::string> arguments = {
      state_->prefix(), state_->options.monitor,
      std::to_string(state_->options.monitor_expires_after.count())};
  for (auto& incident : incidents) {
    const auto ends_in = incident.acknowledged_for.value_or(std::chrono::milliseconds(-1));
    arguments.push_back(std::move(incident.dedup_key));
    arguments.push_back(std::to_string(ends_in.count()));
    arguments.push_back(std::to_string(incident.channels.size()));
    std::ranges::move(incident.channels, std::back_inserter(arguments));
  }
  auto reporting =
      state_->script(detail::kReportFiringScript, {state_->channels()}, std::move(arguments));
  const auto reply = co_await std::move(reporting);
  if (!reply) co_return reply.error();
  co_return Result<void>{};
}

Task<Result<SharedAcknowledgements>> RedisOutbox::share_acknowledgements(
    std::vector<SharedAcknowledgement> own, std::int64_t known) {
  std::vector<std::string> arguments = {
      std::to_string(known), std::to_string(state_->options.monitor_expires_after.count())};
  for (auto& acknowledgement : own) {
    arguments.push_back(std::move(acknowledgement.alert_id));
    arguments.push_back(std::to_string(since_epoch(acknowledgement.at)));
    arguments.push_back(std::move(acknowledgement.body));
  }
  const auto key = fmt::format("{{{}}}:acknowledgements", state_->options.prefix);
  auto sharing = state_->script(detail::kAcknowledgementsScript, {key, key + ":version"},
                                std::move(arguments));
  const auto reply = co_await std::move(sharing);
  if (!reply) co_return reply.error();
  const auto& list = reply->list;
  if (list.size() % 3 != 1) co_return unexpected_reply();
  SharedAcknowledgements shared{.version = list[0].number};
  for (std::size_t i = 1; i < list.size(); i += 3)
    shared.all.push_back({.alert_id = list[i].text,
                          .at = WallTime(Duration(number_of(list[i + 1].text))),
                          .body = list[i + 2].text});
  co_return shared;
}

Task<Result<ClaimResult>> RedisOutbox::claim(std::string channel, std::size_t limit,
                                             std::chrono::milliseconds hold) {
  const auto token = fmt::format("{}:{}", state_->options.consumer, ++state_->leases);
  const auto started = std::chrono::steady_clock::now();
  std::vector<std::string> arguments = {state_->prefix() + channel,
                                        std::to_string(limit),
                                        std::to_string(hold.count()),
                                        state_->options.consumer,
                                        token,
                                        state_->prefix()};
  auto claiming = state_->script(detail::kClaimScript, {state_->channels()}, std::move(arguments));
  const auto reply = co_await std::move(claiming);
  if (!reply) co_return reply.error();
  const auto& list = reply->list;
  if (list.empty() || list.size() % 4 != 1) co_return unexpected_reply();
  ClaimResult claimed;
  if (list[0].number >= 0) claimed.next_in = std::chrono::milliseconds(list[0].number);
  for (std::size_t i = 1; i < list.size(); i += 4) {
    auto notification = parse_entry(list[i + 1].text, list[i + 2].text);
    if (!notification) co_return std::move(notification).error();
    claimed.leases.push_back({.id = fmt::format("{}|{}|{}", list[i].text, token, channel),
                              .notification = *std::move(notification),
                              .attempt = static_cast<int>(number_of(list[i + 3].text)) + 1,
                              .expires = started + hold});
  }
  co_return claimed;
}

Task<Result<void>> RedisOutbox::settle(std::string lease_id, Settlement settlement) {
  const auto first = lease_id.find('|');
  const auto second = lease_id.find('|', first == std::string::npos ? first : first + 1);
  if (second == std::string::npos) co_return Error{ErrorCode::kNotFound, "no such lease"};
  const auto channel = lease_id.substr(second + 1);
  const bool attempted = settlement.attempt.has_value();
  std::vector<std::string> arguments = {
      state_->prefix() + channel,
      lease_id.substr(0, first),
      lease_id.substr(first + 1, second - first - 1),
      std::string(name_of(settlement.kind)),
      std::to_string(settlement.backoff.count()),
      std::to_string(since_epoch(SystemClock{}.now().wall)),
      attempted ? settlement.attempt->why : std::string(),
      attempted ? "1" : "0",
      channel,
      settlement.notification ? to_json(*settlement.notification) : std::string()};
  auto settling =
      state_->script(detail::kSettleScript, {state_->dead_letters(), state_->dead_letter_order()},
                     std::move(arguments));
  const auto reply = co_await std::move(settling);
  if (!reply) co_return reply.error();
  if (reply->number == 1) co_return Result<void>{};
  co_return Error{
      ErrorCode::kNotFound,
      "the lease has expired, and another worker has the notification or has settled it"};
}

Task<Result<std::vector<DeadLetter>>> RedisOutbox::dead_letters(std::size_t limit) {
  auto asking = state_->script(detail::kDeadLettersScript,
                               {state_->dead_letters(), state_->dead_letter_order()},
                               {std::to_string(limit)});
  const auto reply = co_await std::move(asking);
  if (!reply) co_return reply.error();
  std::vector<DeadLetter> letters;
  for (const auto& row : reply->list) {
    if (row.list.size() != 6) co_return unexpected_reply();
    auto notification = parse_entry(row.list[1].text, row.list[2].text);
    if (!notification) co_return std::move(notification).error();
    letters.push_back({.id = row.list[0].text,
                       .notification = *std::move(notification),
                       .attempts = static_cast<int>(number_of(row.list[3].text)),
                       .died_at = WallTime(std::chrono::nanoseconds(number_of(row.list[4].text))),
                       .why = row.list[5].text});
  }
  co_return letters;
}

Task<Result<void>> RedisOutbox::requeue(std::string dead_letter_id) {
  auto asking =
      state_->script(detail::kReviveScript,
                     {state_->dead_letters(), state_->dead_letter_order(), state_->channels()},
                     {state_->prefix(), std::move(dead_letter_id)});
  const auto reply = co_await std::move(asking);
  if (!reply) co_return reply.error();
  if (reply->number == 1) co_return Result<void>{};
  co_return Error{ErrorCode::kNotFound, "no such dead letter"};
}

Task<Result<void>> RedisOutbox::drop(std::string dead_letter_id) {
  auto asking =
      state_->script(detail::kDropScript, {state_->dead_letters(), state_->dead_letter_order()},
                     {std::move(dead_letter_id)});
  const auto reply = co_await std::move(asking);
  if (!reply) co_return reply.error();
  if (reply->number == 1) co_return Result<void>{};
  co_return Error{ErrorCode::kNotFound, "no such dead letter"};
}

Task<Result<std::vector<QueueCount>>> RedisOutbox::counts() {
  auto asking = state_->script(detail::kCountsScript, {state_->dead_letters(), state_->channels()},
                               {state_->prefix()});
  const auto reply = co_await std::move(asking);
  if (!reply) co_return reply.error();
  std::vector<QueueCount> counts;
  for (const auto& row : reply->list) {
    if (row.list.size() != 4) co_return unexpected_reply();
    auto& count = counts.emplace_back();
    count.channel = row.list[0].text;
    count.waiting = static_cast<std::uint64_t>(row.list[1].number);
    count.dead = static_cast<std::uint64_t>(row.list[2].number);
    if (!row.list[3].text.empty())
      count.oldest = WallTime(std::chrono::nanoseconds(number_of(row.list[3].text)));
  }
  std::ranges::sort(counts, {}, &QueueCount::channel);
  co_return counts;
}

}  // namespace etcdmon::store
