#include "prefixes/writes/write_sampler.hpp"

#include <chrono>
#include <utility>

#include "prefixes/writes/cluster_sampler.hpp"

namespace etcdmon::prefixes {

WriteSampler::WriteSampler(SamplerParts parts)
    : parts_(std::move(parts)),
      memory_(parts_.has_state_file),
      scope_(parts_.executor, parts_.logger) {}

WriteSampler::~WriteSampler() = default;

void WriteSampler::reload() {
  if (scope_.size() == 0) scope_.spawn("retention of writes", delete_expired());
  budget_.set_clusters(parts_.views.clusters().size());
  memory_.set_clusters(parts_.views.clusters().size());
  for (const auto& [name, cluster] : clusters_) cluster->reload();
  for (const auto& name : parts_.views.clusters()) {
    if (!clusters_.contains(name))
      clusters_.emplace(name, std::make_shared<ClusterSampler>(name, parts_, budget_, memory_));
  }
}

Task<> WriteSampler::delete_expired() {
  using namespace std::chrono_literals;
  co_await async::sleep_for(1min);
  while (true) {
    const auto deleted = co_await delete_expired_writes(parts_.store, parts_.writer, memory_);
    if (!deleted)
      parts_.logger.warn("old records of the history of writes cannot be deleted",
                         {{"why", deleted.error().message}});
    co_await async::sleep_for(1h);
  }
}

Task<> WriteSampler::remove(std::string name) {
  const auto found = clusters_.find(name);
  if (found == clusters_.end()) co_return;
  const auto cluster = found->second;
  co_await cluster->stop();
  clusters_.erase(name);
}

Task<> WriteSampler::stop() {
  co_await scope_.close();
  while (!clusters_.empty()) co_await remove(clusters_.begin()->first);
}

void WriteSampler::add(const model::ClusterView& view) {
  if (const auto found = clusters_.find(view.cluster); found != clusters_.end())
    found->second->add(view);
}

Task<Result<std::vector<WritePeriod>>> WriteSampler::periods(std::string cluster, WallMinute from,
                                                             WallMinute to,
                                                             std::chrono::minutes length) const {
  const auto found = clusters_.find(cluster);
  if (found == clusters_.end()) co_return std::vector<WritePeriod>();
  const auto sampler = found->second;
  co_return co_await sampler->log().load(from, to, length);
}

std::string WriteSampler::problem(std::string_view cluster) const {
  const auto found = clusters_.find(cluster);
  return found == clusters_.end() ? "the cluster has not been checked yet"
                                  : found->second->problem();
}

}  // namespace etcdmon::prefixes
