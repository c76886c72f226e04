#include "top/detail/poller.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <thread>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::top {

namespace {

using std::chrono::steady_clock;

// The dashboard has the same limits.
constexpr std::chrono::seconds kStaleAfter{5};
constexpr std::chrono::seconds kLateAfter{75};  // clusters are evaluated every minute at least

constexpr std::chrono::seconds kShortestHistoryInterval{10};
constexpr std::chrono::hours kKeepOwnHistory{24};

double seconds_of(SteadyTime::duration duration) {
  return std::chrono::duration<double>(duration).count();
}

}  // namespace

bool is_notable(model::EventKind kind) {
  using enum model::EventKind;
  constexpr std::array kOthers{kMemberReconnected, kMemberRenamed,  kDefragStarted,  kAuthRequired,
                               kVerdictRaised,     kVerdictCleared, kRepairProposed, kRepairStep,
                               kRepairEnded,       kCompacted,      kBackupMade,     kAnomalyFound};
  return std::ranges::find(kOthers, kind) == kOthers.end();
}

std::string notable_types() {
  std::string types =
      "alert_firing,alert_changed,alert_resolved,benchmark_ended,monitoring_resumed";
  for (std::uint8_t i = 0; i < static_cast<std::uint8_t>(model::EventKind::kCount); ++i) {
    const auto kind = static_cast<model::EventKind>(i);
    if (is_notable(kind)) types.append(",").append(name_of(kind));
  }
  return types;
}

std::optional<double> Answers::age(SteadyTime now) const {
  if (now - answered >= kStaleAfter) return seconds_of(now - answered);
  const bool has_pulse = pages->status.monitor.pulse_on == true;
  if (has_pulse && now - evaluated >= kLateAfter) return seconds_of(now - evaluated);
  return std::nullopt;
}

bool Answers::is_settled() const {
  return pages->status.state != "unknown" && pages->status.last_check;
}

template <class Page>
Page Poller::optional_page(const PageRequest& request) const {
  return openapi::read_result<Page>(fetch_(request)).value_or(Page());
}

Result<Pages> Poller::request_pages(const Choice& choice) {
  Pages pages;
  ETCDMON_TRY(pages.clusters,
              openapi::read_result<openapi::Clusters>(fetch_({.page = "clusters"})));
  pages.monitors = optional_page<openapi::Monitors>({.page = "monitors"});
  auto cluster = choice.cluster;
  const auto& clusters = pages.clusters.clusters;
  if (cluster.empty() && !clusters.empty()) cluster = clusters.front().name;
  ETCDMON_TRY(pages.status, openapi::read_result<openapi::ClusterStatus>(
                                fetch_({.page = "cluster/status", .cluster = cluster})));
  const auto request = [&]<class Page>(Page& page, const char* name) {
    page = optional_page<Page>({.page = name, .cluster = cluster});
  };
  request(pages.members, "cluster/members");
  request(pages.leader, "cluster/leader");
  request(pages.peers, "cluster/peers");
  request(pages.metrics, "metrics/current");
  request(pages.alerts, "alerts");
  if (!pages.alerts.alerts.empty()) {
    pages.acknowledgements = optional_page<openapi::Acknowledgements>({.page = "alerts/acks"});
    request(pages.incidents, "incidents");
  }
  if (const auto& id = pages.status.incident_id; !id.empty())
    pages.incident = optional_page<openapi::IncidentStory>({.page = "incidents/" + id});
  request(pages.maintenance, "maintenance");
  pages.events = optional_page<openapi::Events>(
      {.page = "events",
       .cluster = cluster,
       .parameters = fmt::format("from=24h&limit=200&type={}", notable_types())});
  request_history(choice, cluster, pages);
  return pages;
}

// Without a history, the charts begin with the first answer.
void Poller::request_history(const Choice& choice, const std::string& cluster, Pages& pages) {
  const auto now = steady_clock::now();
  if (answered_choice_ == choice) {
    pages.history = latest().pages->history;
    if (now < history_due_) return;
  }
  for (const auto metric : kChartMetrics) {
    const auto name = std::string(metric);
    auto answer =
        fetch_({.page = "metrics/history",
                .cluster = cluster,
                .parameters = fmt::format("metric={}&from={}s", name, choice.range.count())});
    if (!answer) {
      if (answer.error().code == ErrorCode::kNotFound)
        pages.history.record(pages.metrics, kKeepOwnHistory);
      return;
    }
    pages.history.add(name, openapi::read<openapi::MetricHistory>(*std::move(answer)));
  }
  history_due_ = now + std::max(kShortestHistoryInterval, choice.range / 240);
}

Result<void> Poller::refresh() {
  Choice choice;
  {
    const std::scoped_lock lock(mutex_);
    choice = requested_ = choice_;
  }
  auto pages = request_pages(choice);
  const auto now = steady_clock::now();
  const std::scoped_lock lock(mutex_);
  if (!pages) {
    latest_.problem = pages.error().message;
    return pages.error();
  }
  const bool same =
      pages->status.timestamp == latest_.pages->status.timestamp && answered_choice_ == choice;
  answered_choice_ = choice;
  if (!same) latest_.evaluated = now;
  latest_.answered = now;
  latest_.problem.clear();
  latest_.pages = std::make_shared<const Pages>(std::move(*pages));
  return {};
}

void Poller::run() {
  while (true) {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, interval_, [this] { return choice_ != requested_; });
    lock.unlock();
    // The problem is part of the answers.
    std::ignore = refresh();
  }
}

void Poller::start() {
  std::thread([this] { run(); }).detach();
}

void Poller::choose(const std::string& cluster, std::chrono::seconds range) {
  const std::scoped_lock lock(mutex_);
  const Choice choice{cluster, range};
  if (choice == choice_) return;
  choice_ = choice;
  changed_.notify_all();
}

Answers Poller::latest() const {
  const std::scoped_lock lock(mutex_);
  return latest_;
}

}  // namespace etcdmon::top
