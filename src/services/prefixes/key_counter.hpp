// prefixes/key_counter.hpp: counts the keys of each prefix of the clusters on a schedule.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "alert/rules/rule_input.hpp"
#include "async/semaphore.hpp"
#include "async/task_scope.hpp"
#include "interfaces/connection_source.hpp"
#include "interfaces/view_source.hpp"
#include "net/resolver.hpp"
#include "prefixes/counted_member.hpp"
#include "prefixes/history.hpp"
#include "prefixes/key_usage_source.hpp"
#include "prefixes/prefix_reader.hpp"
#include "prefixes/settings.hpp"
#include "store/state_writer.hpp"

namespace etcdmon::prefixes {

/// Counts the keys of each cluster when its CountSchedule says so, one cluster at a time, and keeps
/// the results in state.db. A count that was interrupted continues, also after a restart.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction.
class KeyCounter final : public KeyUsageSource {
 public:
  /// Everything outlives the counter.
  struct Parts {
    Executor executor;
    const KeyUsageSettings& settings;
    const interfaces::ViewSource& views;
    const interfaces::ConnectionSource& connections;
    net::Resolver& resolver;
    store::StateStore& store;
    store::StateWriter& writer;
    /// Other work on a cluster, such as "a repair is running". Empty: none.
    std::function<std::string(const std::string& cluster)> work_in_progress;
    /// Receives the findings of the rule PrefixGrowth.
    std::function<void(const std::string& cluster, std::vector<alert::Finding>)> on_findings;
    Logger logger;
  };

  explicit KeyCounter(Parts parts);
  ~KeyCounter() override;
  KeyCounter(const KeyCounter&) = delete;
  KeyCounter& operator=(const KeyCounter&) = delete;

  /// Applies the settings. Blocks while it loads the saved usage of clusters that are new.
  /// Errors: those of StateStore::load().
  Result<void> reload();
  Task<> remove(std::string name);
  Task<> stop();
  void add(const model::ClusterView& view);

  /// Whether the keys of this cluster are being read.
  bool is_counting(std::string_view cluster) const;
  KeyUsage key_usage(std::string_view cluster) const override;
  Result<void> request_count(std::string_view cluster) override;

 private:
  struct Cluster;

  Cluster* find(std::string_view name) const;
  Task<> run(Cluster& cluster);
  /// When the next measurement may begin; nullopt: never, with these settings.
  std::optional<WallTime> next_at(const Cluster& cluster) const;
  /// `current`: see choose_counted_member().
  CountedMember choose_member(const Cluster& cluster, MemberId current = {}) const;
  /// Begins a count, or continues an unfinished one.
  Task<> measure(Cluster& cluster);
  Task<Result<void>> read_keys(Cluster& cluster, CountedMember member);
  void begin_count(Cluster& cluster) const;
  void postpone(Cluster& cluster, const Error& why) const;
  /// Also saves the count from time to time.
  void report_progress(Cluster& cluster) const;
  void save_count(Cluster& cluster) const;
  /// Sets the findings of the rule PrefixGrowth.
  void judge(const Cluster& cluster) const;

  Parts parts_;
  std::map<std::string, std::unique_ptr<Cluster>, std::less<>> clusters_;  ///< by name
  async::Semaphore places_{1};
};

}  // namespace etcdmon::prefixes
