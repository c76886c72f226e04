// prefixes/growth_findings.hpp: joins the findings of PrefixGrowth from counted keys and from
// sampled writes.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "alert/rules/rule_input.hpp"
#include "base/key_prefix.hpp"

namespace etcdmon::prefixes {

/// Each setter returns all findings of the cluster. Rapid growth replaces the daily growth of the
/// same prefix.
class GrowthFindings {
 public:
  /// A benchmark is planned work, stops below the quota and deletes its keys. So the first path
  /// segment of `benchmark_prefix`, which scheduled benchmarks also use, has no findings.
  explicit GrowthFindings(std::string_view benchmark_prefix)
      : own_keys_(path_prefix(benchmark_prefix, "", 1)) {}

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
    if (found.rapid) {
      std::erase_if(found.daily, [&found](const alert::Finding& finding) {
        return finding.subject == found.rapid->subject;
      });
      found.daily.push_back(*std::move(found.rapid));
    }
    std::erase_if(found.daily, [this](const alert::Finding& finding) {
      return finding.subject.starts_with(own_keys_);
    });
    return std::move(found.daily);
  }

  std::string own_keys_;
  std::map<std::string, Found> clusters_{};
};

}  // namespace etcdmon::prefixes
