// prefixes/writes/cluster_sampler.hpp: samples the writes of one cluster, and follows its reads and
// its expired leases.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "async/task_scope.hpp"
#include "etcd/cluster_connection.hpp"
#include "model/cluster_view.hpp"
#include "prefixes/clients/expired_keys.hpp"
#include "prefixes/clients/missing_clients.hpp"
#include "prefixes/clients/read_rise.hpp"
#include "prefixes/writes/byte_check.hpp"
#include "prefixes/writes/read_budget.hpp"
#include "prefixes/writes/sample.hpp"
#include "prefixes/writes/sample_schedule.hpp"
#include "prefixes/writes/sampler_parts.hpp"
#include "prefixes/writes/write_evidence.hpp"
#include "prefixes/writes/write_log.hpp"

namespace etcdmon::prefixes {

/// Threads:  the loop only; one read() or close() at a time.
/// Lifetime: close() must have completed before destruction; `parts` outlives it.
class SampleReader {
 public:
  SampleReader(std::string cluster, const SamplerParts& parts);

  /// nullopt: the revisions could not be read, and are a gap.
  Task<std::optional<WriteEstimate>> read(ReadPlan plan, MemberId member, std::string endpoint);
  /// All events of the revisions, also during a pause. Null: they could not be read.
  Task<std::shared_ptr<const wire::WatchResponse>> read_events(ReadPlan plan, MemberId member,
                                                               std::string endpoint);
  Task<> close();
  /// Ends a pause, and connects again for the next read: the monitor may have another user now.
  void reload();

  bool is_paused(SteadyTime now) const { return now < paused_until_; }
  /// The connection has not been used for some minutes.
  bool is_unused(SteadyTime now) const;
  /// Why the last read failed or caused a pause; empty: it did not.
  const std::string& problem() const { return problem_; }

 private:
  Result<void> connect(MemberId member, const std::string& endpoint);
  void pause(Duration duration, std::string problem);
  void on_failure(const Error& error);

  std::string cluster_;
  const SamplerParts& parts_;
  std::unique_ptr<etcd::ClusterConnection> connection_{};
  std::shared_ptr<etcd::WatchObserver> observer_{};
  MemberId member_{};
  std::string endpoint_{};  ///< empty: the next read connects
  SteadyTime used_at_{};
  SteadyTime paused_until_{};
  std::string problem_{};
  snapshot::WriterClock writers_{};
};

/// Views drive it: it has no timer, and sends nothing to a cluster whose revision stands still. It
/// never catches up: after a pause, a compaction or a restore it starts at the present.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction; the references outlive it.
class ClusterSampler {
 public:
  ClusterSampler(const std::string& cluster, const SamplerParts& parts, ReadBudget& budget,
                 const MemoryBudget& memory);

  void add(const model::ClusterView& view);
  /// After a change of the settings.
  void reload();
  /// Also saves the history.
  Task<> stop();

  const WriteLog& log() const { return log_; }
  /// Why no writes are being sampled; empty: they are.
  std::string problem() const;

 private:
  /// The member whose pulses are followed.
  struct Source {
    MemberId member{};
    ClusterId cluster{};
    SteadyTime page_at{};
    std::string_view obstacle = "the cluster has not been checked yet";
  };

  /// What etcd's metrics show of the clients, also while sampling is disabled.
  struct Clients {
    ReadRise reads{};
    LeaseExpiries leases{};
    ExpiredKeys expired_keys{};  ///< of the present expiry
    MissingClients missing{};
  };

  Task<> restore();
  /// Takes its turn with the connection before the next sample.
  void follow_leases(const model::ClusterView& view);
  Task<> read_expired_keys(ExpiryRevisions revisions, MemberId member, std::string endpoint,
                           ReadBudget::Permit permit);
  /// False: `status` is not new.
  bool follow(const model::StatusSample& status, Now now);
  void follow_page(const model::MemberFacts& member, Now now);
  void sample_if_due(const model::ClusterView& view, const model::MemberFacts& member);
  Task<> sample(ReadPlan plan, MemberId member, std::string endpoint, ReadBudget::Permit permit);
  Task<> disconnect();
  /// Every few seconds.
  void maintain(const model::ClusterView& view);

  std::string cluster_;
  const SamplerParts& parts_;
  ReadBudget& budget_;
  async::TaskScope scope_;
  WriteLog log_;
  WriteEvidence evidence_;
  SampleReader reader_;
  SampleSchedule schedule_{};
  ByteCheck check_{};
  Source source_{};
  Clients clients_{};
  bool is_busy_ = false;  ///< `reader_` is reading or closing
  SteadyTime maintained_at_{};
  SteadyTime saved_at_;
};

}  // namespace etcdmon::prefixes
