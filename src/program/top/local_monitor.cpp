#include "top/local_monitor.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "api/rest/pages.hpp"
#include "app/cluster_monitor.hpp"
#include "app/cluster_options.hpp"
#include "top/detail/poller.hpp"

namespace etcdmon::top {

namespace {

using nlohmann::json;

constexpr std::size_t kKeptEvents = 200;

struct ViewPage {
  std::string_view name;
  std::string (*render)(const model::ClusterView&);
};
constexpr std::array kViewPages =
    std::to_array<ViewPage>({{"cluster/status", &api::rest::status_page},
                             {"cluster/members", &api::rest::members_page},
                             {"cluster/leader", &api::rest::leader_page},
                             {"cluster/peers", &api::rest::peers_page},
                             {"metrics/current", &api::rest::current_metrics_page},
                             {"alerts", &api::rest::alerts_page}});

/// What the loop's thread publishes. Threads: any.
class PublishedState {
 public:
  explicit PublishedState(std::vector<std::string> names)
      : names_(std::move(names)), views_(names_.size()), events_(names_.size(), json::array()) {}

  void set_view(std::size_t cluster, model::ClusterViewPtr view) {
    const std::scoped_lock lock(mutex_);
    views_[cluster] = std::move(view);
  }

  void add_event(std::size_t cluster, json event) {
    const std::scoped_lock lock(mutex_);
    auto& events = events_[cluster];
    events.insert(events.begin(), std::move(event));
    if (events.size() > kKeptEvents) events.erase(kKeptEvents);
  }

  Result<json> answer(const PageRequest& request) const {
    std::unique_lock lock(mutex_);
    const auto views = views_;
    const auto index =
        static_cast<std::size_t>(std::ranges::find(names_, request.cluster) - names_.begin());
    if (request.page == "events" && index < names_.size()) return json{{"events", events_[index]}};
    lock.unlock();
    if (request.page == "clusters") return json::parse(api::rest::clusters_page(names_, views));
    const auto page = std::ranges::find(kViewPages, request.page, &ViewPage::name);
    if (page == kViewPages.end() || index >= names_.size())
      return Error{ErrorCode::kNotFound,
                   fmt::format("there is no page {} of {}", request.page, request.cluster)};
    static const model::ClusterView kNoneYet;
    return json::parse(page->render(views[index] ? *views[index] : kNoneYet));
  }

 private:
  const std::vector<std::string> names_;
  mutable std::mutex mutex_;  ///< for the members below
  std::vector<model::ClusterViewPtr> views_;
  std::vector<json> events_;  ///< the newest first
};

json to_json(const model::Event& event) {
  return {{"at", to_rfc3339(event.at)},
          {"type", model::name_of(event.kind)},
          {"severity", model::name_of(event.severity)},
          {"member", event.subject},
          {"subject", event.subject},
          {"text", event.text}};
}

json to_json(const model::AlertEvent& event) {
  return {{"at", to_rfc3339(event.at)},
          {"type", fmt::format("alert_{}", model::name_of(event.what))},
          {"severity", model::name_of(event.alert.severity)},
          {"subject", event.alert.rule},
          {"text", event.alert.summary}};
}

/// Everything that runs in the loop's thread.
struct LocalClusters {
  Loop loop{1};
  net::Resolver resolver{loop.get_executor()};
  collect::Schedule schedule{loop.get_executor()};
  async::TaskScope scope;
  PublishedState state;
  std::vector<std::unique_ptr<app::ClusterMonitor>> clusters;

  LocalClusters(std::vector<std::string> names, const Logger& logger)
      : scope(loop.get_executor(), logger), state(std::move(names)) {}

  void start() {
    scope.spawn("schedule", schedule.run());
    for (std::size_t i = 0; i < clusters.size(); ++i) {
      app::ClusterMonitor::Listener listener;
      listener.on_view = [this, i](const model::ClusterViewPtr& view) { state.set_view(i, view); };
      listener.on_event = [this, i](const model::Event& event) {
        if (is_notable(event.kind)) state.add_event(i, to_json(event));
      };
      listener.on_alert = [this, i](const model::AlertEvent& event) {
        if (event.what != model::AlertEvent::What::kPending) state.add_event(i, to_json(event));
      };
      clusters[i]->start(std::move(listener));
    }
    std::thread([this] { loop.run(); }).detach();
  }
};

}  // namespace

Result<FetchPage> monitor_endpoints(const app::Settings& settings, const Logger& logger) {
  std::vector<std::string> names;
  for (const auto& cluster : settings.clusters) names.push_back(cluster.name);
  // Not stopped, since the process ends with it.
  auto& local = *new LocalClusters(std::move(names), logger);
  for (const auto& cluster : settings.clusters) {
    std::vector<std::string> warnings;
    ETCDMON_TRY(auto options, cluster_options(settings, cluster, warnings));
    options.collect.monitoring.write_probe = false;
    local.clusters.push_back(std::make_unique<app::ClusterMonitor>(
        local.loop.get_executor(), local.resolver, local.schedule, std::move(options), logger));
  }
  local.start();
  return FetchPage([&local](const PageRequest& request) { return local.state.answer(request); });
}

}  // namespace etcdmon::top
