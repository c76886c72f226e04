// prefixes/writes/write_sampler.hpp: keeps a history of the sampled writes of all clusters.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "async/task_scope.hpp"
#include "prefixes/writes/memory_budget.hpp"
#include "prefixes/writes/read_budget.hpp"
#include "prefixes/writes/sampler_parts.hpp"
#include "prefixes/writes/write_source.hpp"

namespace etcdmon::prefixes {

class ClusterSampler;

/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction.
class WriteSampler final : public WriteSource {
 public:
  explicit WriteSampler(SamplerParts parts);
  ~WriteSampler() override;
  WriteSampler(const WriteSampler&) = delete;
  WriteSampler& operator=(const WriteSampler&) = delete;

  /// Applies the settings, and begins with the clusters that are new.
  void reload();
  Task<> remove(std::string name);
  Task<> stop();
  void add(const model::ClusterView& view);

  Task<Result<std::vector<WritePeriod>>> periods(std::string cluster, WallMinute from,
                                                 WallMinute to,
                                                 std::chrono::minutes length) const override;
  std::string problem(std::string_view cluster) const override;
  bool keeps_keys() const override { return parts_.keeps_keys; }

 private:
  Task<> delete_expired();

  SamplerParts parts_;
  ReadBudget budget_{};
  MemoryBudget memory_;
  /// By name. Shared with the requests that read a history.
  std::map<std::string, std::shared_ptr<ClusterSampler>, std::less<>> clusters_{};
  async::TaskScope scope_;
};

}  // namespace etcdmon::prefixes
