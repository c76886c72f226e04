// How full databases, disks and tables of descriptors are, and when they will be full.
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "insight/report/parts.hpp"
#include "model/forecast.hpp"

namespace etcdmon::insight {

using model::Metric;

namespace {

struct Limited {
  std::string_view what;
  Metric used;
  Metric limit;
  bool is_free;  ///< `used` is the part that is left
  std::string_view unit;
  std::optional<model::LimitForecast> model::Forecasts::* forecast;
  std::string_view participle;
  std::string_view source;
};
constexpr std::array<Limited, 3> kLimited{
    {{"database", Metric::kDbSize, Metric::kDbQuota, false, "bytes", &model::Forecasts::db_full,
      "full", "db_size_bytes and db_quota_bytes of etcd"},
     {"disk", Metric::kDiskFree, Metric::kDiskTotal, true, "bytes", &model::Forecasts::disk_full,
      "full", "disk_free_bytes and disk_total_bytes of node_exporter"},
     {"file descriptors", Metric::kOpenFds, Metric::kMaxFds, false, "descriptors",
      &model::Forecasts::fd_limit, "used up", "open_fds and max_fds of etcd"}}};

}  // namespace

std::vector<CapacityReport> report_capacity(const ReportFacts& facts) {
  std::vector<CapacityReport> all;
  for (const auto& cluster : facts.clusters) {
    if (!cluster.view) continue;
    const auto& view = *cluster.view;
    for (const auto& kind : kLimited) {
      std::optional<CapacityReport> fullest;
      for (std::size_t i = 0; i < view.members.size(); ++i) {
        const auto used = view.members[i].values.get(kind.used);
        const auto limit = view.members[i].values.get(kind.limit);
        if (!used || !limit || *limit <= 0) continue;
        CapacityReport member{.cluster = cluster.name,
                              .what = std::string(kind.what),
                              .member = view.observation.members[i].entry.name,
                              .used = kind.is_free ? *limit - *used : *used,
                              .limit = *limit,
                              .unit = std::string(kind.unit),
                              .source = std::string(kind.source)};
        if (!fullest || member.percent() > fullest->percent()) fullest = std::move(member);
      }
      if (!fullest) continue;
      if (const auto& forecast = view.forecasts.*kind.forecast)
        fullest->forecast = model::describe(*forecast, facts.now, kind.participle);
      all.push_back(*std::move(fullest));
    }
  }
  return all;
}

}  // namespace etcdmon::insight
