// recovery/notices/object_watch.hpp: watches the namespaces and custom resource definitions of
// Kubernetes.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <string>

#include "async/event.hpp"
#include "async/task_scope.hpp"
#include "etcd/cluster_connection.hpp"
#include "recovery/notices/deletion.hpp"

namespace etcdmon::recovery {

/// Whether clients have as many watches as an API server, without which no object is deleted.
bool may_have_api_server(const model::ClusterView& view);
/// A member that serves watches and local reads, preferably a follower; null: there is none.
const model::MemberFacts* serving_member(const model::ClusterView& view);

/// Reports an object when it gets its `deletionTimestamp`, since its key goes only after its
/// contents. Uses one connection with two watches. They end when those of the API servers do, so
/// they cannot hide WatchesLost, and when their member begins to shut down, which waits for them.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction.
class ObjectWatch {
 public:
  using Connection = std::unique_ptr<etcd::ClusterConnection>;
  struct Parts {
    Executor executor;
    std::string cluster;
    std::function<Result<Connection>(const std::string& endpoint)> connect;
    std::function<void(const NoticedDeletion&)> on_deletion;  ///< may get a deletion twice
    Logger logger;
  };

  explicit ObjectWatch(Parts parts);

  /// Takes each view of the cluster.
  void follow(const model::ClusterView& view, std::int64_t keys);
  /// Connects again, since the login may have changed.
  void reload();
  Task<> stop();
  /// See find_kubernetes_root(); also empty until that has answered.
  const std::string& root() const { return root_; }

 private:
  /// A revision of the watched member. A watch without events does not tell how far it has come, so
  /// the next one would have etcd read up to ten minutes of all writes. It starts here instead,
  /// once the events up to this revision have had time to arrive.
  struct Reached {
    std::int64_t revision = 0;
    SteadyTime at{};
  };

  Task<> run(std::int64_t keys);
  Task<> watch(std::string prefix, std::string kind, std::int64_t& position);
  void log_refusal(const std::string& prefix, const Error& error) const;

  Parts parts_;
  async::TaskScope scope_;
  std::unique_ptr<async::TaskScope> watches_;
  Connection connection_;  ///< null: nothing is watched
  async::Event ended_;
  MemberId member_{};
  std::string root_;
  std::array<std::int64_t, 2> resume_at_{};  ///< the next revision of each watch
  Reached reached_;
  SteadyTime not_before_{};
  /// A cluster without namespaces is checked again only when its keys have doubled.
  std::int64_t fewest_keys_ = 0;
};

}  // namespace etcdmon::recovery
