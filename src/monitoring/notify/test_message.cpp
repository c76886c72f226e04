#include "notify/test_message.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <boost/asio/this_coro.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/engine/engine.hpp"
#include "net/http_client.hpp"
#include "net/mailer.hpp"
#include "notify/text.hpp"

namespace etcdmon::notify {

model::Notification make_test_message(std::string_view channel, std::string_view cluster,
                                      WallTime now) {
  model::Notification notification;
  notification.channel = channel;
  notification.kind = model::NotificationKind::kTest;
  notification.created_at = now;
  auto& alert = notification.alerts.emplace_back();
  alert.id = alert::fingerprint("", kTestRule, channel);
  alert.cluster = cluster;
  alert.rule = kTestRule;
  alert.severity = model::Severity::kWarning;
  alert.summary = fmt::format("etcd-monitor can send to {}. Nothing is wrong.", channel);
  alert.labels = {{"alertname", alert.rule},
                  {"cluster", alert.cluster},
                  {"instance", alert.cluster},
                  {"severity", "warning"}};
  alert.starts_at = now;
  notification.group_key = alert.id;
  notification.dedup_key = alert.id;
  return notification;
}

Task<Result<TestMessageResult>> send_test_message(const ConfiguredChannel& tested,
                                                  std::string external_url,
                                                  net::OutboundTransport& outbound,
                                                  model::Notification message, Deadline deadline) {
  std::vector<std::string> errors;
  for (const auto& error : tested.type->errors(*tested.options))
    errors.push_back(fmt::format("{}.{}: {}", tested.key, error.key, error.message));
  if (!errors.empty()) {
    co_return Error{ErrorCode::kInvalidArgument, fmt::format("{}", fmt::join(errors, "; ")),
                    Cause::kLocal};
  }
  const auto& common = tested.common();
  TestMessageResult result{
      .channel = tested.name, .message_id = message_id(message), .enabled = common.enabled};
  const SystemClock clock;
  const auto executor = co_await asio::this_coro::executor;
  net::HttpClient http(outbound, &result.steps);
  net::Mailer mail(outbound, &result.steps);
  const auto channel =
      tested.type->make(*tested.options, {http, mail, executor, clock, std::move(external_url)});
  const auto started = clock.now().steady;
  deadline = std::min<Deadline>(deadline, started + common.timeout);
  result.outcome = co_await channel->send(std::move(message), deadline);
  result.took = std::chrono::ceil<std::chrono::milliseconds>(clock.now().steady - started);
  co_return result;
}

}  // namespace etcdmon::notify
