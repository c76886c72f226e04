// top/detail/poller.hpp: requests the pages of the API again and again.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include <nlohmann/json.hpp>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "model/event.hpp"
#include "top/detail/pages.hpp"

namespace etcdmon::top {

struct PageRequest {
  std::string page;          ///< "cluster/status"
  std::string cluster{};     ///< empty: the page concerns the whole monitor
  std::string parameters{};  ///< "limit=50"; already encoded for a URL
};
/// Blocks. Errors: kNotFound: there is no such page.
using FetchPage = std::function<Result<nlohmann::json>(const PageRequest&)>;

/// Whether the screen lists events of this kind: not if they repeat often, or if an alert or a
/// later event reports the same.
bool is_notable(model::EventKind kind);
/// All notable types, as the API's parameter `type`.
std::string notable_types();

/// The newest answers.
struct Answers {
  std::shared_ptr<const Pages> pages;  ///< never null
  SteadyTime answered;                 ///< when the monitor last answered
  SteadyTime evaluated;                ///< when it last answered with a newer evaluation
  std::string problem;                 ///< why the last request failed; empty: it did not

  /// Seconds; nullopt: the answers are up to date.
  std::optional<double> age(SteadyTime now) const;
  /// Whether the monitor has determined the state of the cluster.
  bool is_settled() const;
};

/// Threads:  any. Lifetime: until the process ends, since its thread may wait for an answer.
class Poller {
 public:
  Poller(FetchPage fetch, std::chrono::milliseconds interval)
      : fetch_(std::move(fetch)), interval_(interval) {}

  /// Requests all pages once. Errors: the monitor does not answer, or refuses.
  Result<void> refresh();
  /// Calls refresh() in each interval, in a thread of its own.
  void start();

  /// The cluster (empty: the first one) and the time that the charts cover.
  void choose(const std::string& cluster, std::chrono::seconds range);
  Answers latest() const;

 private:
  struct Choice {
    std::string cluster;
    std::chrono::seconds range{std::chrono::hours(1)};

    bool operator==(const Choice&) const = default;
  };
  [[noreturn]] void run();
  Result<Pages> request_pages(const Choice& choice);
  void request_history(const Choice& choice, const std::string& cluster, Pages& pages);
  template <class Page>
  Page optional_page(const PageRequest& request) const;

  const FetchPage fetch_;
  const std::chrono::milliseconds interval_;
  // Of the thread that calls refresh().
  std::optional<Choice> answered_choice_;  ///< of the newest pages
  SteadyTime history_due_;

  mutable std::mutex mutex_;  ///< for the members below
  std::condition_variable changed_;
  Choice choice_;
  Choice requested_;  ///< that of the newest request
  Answers latest_{.pages = std::make_shared<const Pages>()};
};

}  // namespace etcdmon::top
