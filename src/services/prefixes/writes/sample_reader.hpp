// prefixes/writes/sample_reader.hpp: the connection on which a cluster's writes are sampled, and
// the pauses after reads that went wrong.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "etcd/cluster_connection.hpp"
#include "prefixes/writes/sample.hpp"
#include "prefixes/writes/sampler_parts.hpp"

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

}  // namespace etcdmon::prefixes
