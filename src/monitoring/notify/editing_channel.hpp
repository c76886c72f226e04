// notify/editing_channel.hpp: a channel for chat services that can edit messages.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/secret.hpp"
#include "notify/channel.hpp"
#include "notify/http_channel.hpp"

namespace etcdmon::notify {

/// Posts one message for each group, and edits it until the group is resolved. Chat services notify
/// no user of an edit, so news is also posted as a short reply.
///
/// The ids of messages are not stored. After a restart, and on another monitor with the same queue,
/// the next news about a group is a new message.
class EditingChannel final : public Channel {
 public:
  using Context = HttpChannel::Context;
  struct Service {
    std::function<net::HttpRequest(const model::Notification&, const Context&)> post;
    /// The id in the answer to `post`; empty: the message cannot be edited.
    std::function<std::string(std::string_view body)> id_of;
    std::function<net::HttpRequest(const model::Notification&, const Context&,
                                   const std::string& id)>
        edit;
    std::function<net::HttpRequest(const model::Notification&, const std::string& id)> reply;
    std::function<Outcome(const net::HttpReply&, WallTime now)> outcome_of =
        [](const net::HttpReply& reply, WallTime now) { return outcome_of_reply(reply, now); };
    std::chrono::milliseconds min_send_interval{1'000};
  };

  EditingChannel(const ChannelDependencies& dependencies, Service service)
      : dependencies_(dependencies), service_(std::move(service)) {}

  Task<Outcome> send(model::Notification notification, Deadline deadline) override;
  std::chrono::milliseconds min_send_interval() const override {
    return service_.min_send_interval;
  }

 private:
  struct Answer {
    Outcome outcome;
    std::string id;
  };

  Context context() const { return {dependencies_.external_url, dependencies_.clock.now().wall}; }
  Task<Answer> call(net::HttpRequest request, Deadline deadline);
  Task<Outcome> post(model::Notification notification, Deadline deadline);

  ChannelDependencies dependencies_;
  Service service_;
  std::map<std::string, std::string> messages_;  ///< ids, by the deduplication key of the group
};

/// The text of a reply: the title, and what to do about alerts that fire.
std::string reply_text(const model::Notification& notification);

}  // namespace etcdmon::notify
