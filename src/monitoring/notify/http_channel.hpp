// notify/http_channel.hpp: a channel for services that take notifications as HTTP requests.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/secret.hpp"
#include "notify/channel.hpp"

namespace etcdmon::notify {

/// Sends the requests that a pure function makes of a notification: several where a service takes
/// one alert at a time. The first one that fails ends the attempt, and the next attempt continues
/// with it; otherwise a service with a rate limit would never receive the last ones. After a
/// restart all are sent again, which is harmless because each carries its own key.
class HttpChannel final : public Channel {
 public:
  struct Context {
    std::string_view external_url;  ///< ChannelDependencies::external_url
    WallTime now;
  };
  struct Options {
    std::function<std::vector<net::HttpRequest>(const model::Notification&, const Context&)>
        requests;
    std::vector<std::pair<std::string, Secret>> headers{};  ///< of every request
    std::function<Outcome(const net::HttpReply&, WallTime now)> outcome_of =
        [](const net::HttpReply& reply, WallTime now) { return outcome_of_reply(reply, now); };
    std::size_t max_parallel_sends = 1;
    std::chrono::milliseconds min_send_interval{0};
  };

  HttpChannel(const ChannelDependencies& dependencies, Options options)
      : dependencies_(dependencies), options_(std::move(options)) {}

  Task<Outcome> send(model::Notification notification, Deadline deadline) override;
  std::size_t max_parallel_sends() const override { return options_.max_parallel_sends; }
  std::chrono::milliseconds min_send_interval() const override {
    return options_.min_send_interval;
  }

 private:
  ChannelDependencies dependencies_;
  Options options_;
  std::map<std::string, std::size_t> accepted_;  ///< by message id: requests that were delivered
};

/// Makes the JSON body of a request.
using BodyFunction =
    std::function<std::string(const model::Notification&, std::string_view external_url)>;

/// Posts one JSON body for each notification.
HttpChannel::Options post_json(Secret url, BodyFunction body);

net::HttpRequest json_request(Secret url, std::string body);

}  // namespace etcdmon::notify
