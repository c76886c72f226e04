// collect/request_counter.hpp: tells OwnRequests about the calls and watches of a connection.
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "collect/scrape/own_requests.hpp"
#include "etcd/watch_observer.hpp"

namespace etcdmon::collect {

class RequestCounter final : public etcd::WatchObserver {
 public:
  explicit RequestCounter(std::shared_ptr<OwnRequests> requests) : requests_(std::move(requests)) {}

  void on_started(std::string_view path) override { requests_->on_started(path); }
  void on_ended(std::string_view path, bool sent, std::optional<ErrorCode> error) override {
    requests_->on_ended(path, sent, error);
  }
  void on_watch_started() override { requests_->on_watch_started(); }
  void on_watch_response(std::size_t events, std::size_t bytes) override {
    requests_->on_watch_response(events, bytes);
  }
  void on_watch_ended() override { requests_->on_watch_ended(); }

 private:
  std::shared_ptr<OwnRequests> requests_;
};

}  // namespace etcdmon::collect
