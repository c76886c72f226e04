// prefixes/growth_findings.hpp: joins the findings of PrefixGrowth from counted keys and from
// sampled writes.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "alert/rule_input.hpp"

namespace etcdmon::prefixes {

/// Each setter returns all findings of the cluster. Rapid growth replaces the daily growth of the
/// same prefix.
class GrowthFindings {
 public:
  std::vector<alert::Finding> set_daily(const std::string& cluster,
                                        std::vector<alert::Finding> findings) {
    clusters_[cluster].daily = std::move(findings);
    return joined(cluster);
  }
  std::vector<alert::Finding> set_rapid(const std::string& cluster,
                                        std::optional<alert::Finding> finding) {
    clusters_[cluster].rapid = std::move(finding);
    return joined(cluster);
  }
  void remove(const std::string& cluster) { clusters_.erase(cluster); }

 private:
  struct Found {
    std::vector<alert::Finding> daily{};
    std::optional<alert::Finding> rapid{};
  };

  std::vector<alert::Finding> joined(const std::string& cluster) const {
    auto found = clusters_.at(cluster);
    if (!found.rapid) return std::move(found.daily);
    std::erase_if(found.daily, [&found](const alert::Finding& finding) {
      return finding.subject == found.rapid->subject;
    });
    found.daily.push_back(*std::move(found.rapid));
    return std::move(found.daily);
  }

  std::map<std::string, Found> clusters_{};
};

}  // namespace etcdmon::prefixes
