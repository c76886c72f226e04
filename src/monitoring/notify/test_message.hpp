// notify/test_message.hpp: a message that tests whether a channel works.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "model/notification.hpp"
#include "net/outbound_transport.hpp"
#include "net/transfer_trace.hpp"
#include "notify/channel_list.hpp"
#include "notify/outcome.hpp"

namespace etcdmon::notify {

struct TestMessageResult {
  std::string channel;
  std::string message_id;
  bool enabled = false;  ///< false: the monitor does not use this channel
  Outcome outcome{};
  std::chrono::milliseconds took{0};
  net::TransferTrace steps{};  ///< of all requests; empty if the channel runs a program
};

model::Notification make_test_message(std::string_view channel, std::string_view cluster,
                                      WallTime now);

/// Sends the message once, without the outbox and without retries, even if the channel is disabled.
/// `external_url` is the monitor's own. `deadline` shortens the channel's timeout. The references
/// must stay valid until it has ended.
/// Errors: kInvalidArgument: options of the channel are missing. A message that the receiver did
/// not accept is not an error.
Task<Result<TestMessageResult>> send_test_message(const ConfiguredChannel& tested,
                                                  std::string external_url,
                                                  net::OutboundTransport& outbound,
                                                  model::Notification message,
                                                  Deadline deadline = Deadline::max());

}  // namespace etcdmon::notify
