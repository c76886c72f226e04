#include "openapi/rejected_requests.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/units.hpp"

namespace etcdmon::openapi {

std::string rejected_requests_text(const CurrentMetrics& metrics) {
  constexpr std::size_t kNamed = 2;
  const double share = metrics.rejected_ratio.value_or(0);
  if (metrics.rejections_matter == false) return {};
  if (share <= 0 || !metrics.rejected || metrics.rejected->empty()) return {};
  const auto& all = *metrics.rejected;
  std::vector<std::string> kinds;
  for (std::size_t i = 0; i < std::min(all.size(), kNamed); ++i)
    kinds.push_back(fmt::format("{} {} {}", all[i].method, all[i].code,
                                human_rate(all[i].per_second.value_or(0))));
  if (all.size() > kNamed) kinds.push_back(fmt::format("{} more", all.size() - kNamed));
  const auto& failed = metrics.error_ratio;
  return fmt::format("Requests: {}{} rejected ({})",
                     failed ? human_percent(100 * *failed) + " failed, " : "",
                     human_percent(100 * share), fmt::join(kinds, ", "));
}

}  // namespace etcdmon::openapi
