// backup/distribution/distribution.hpp: how to restore etcd for each way to run it.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "backup/restore_plan.hpp"
#include "distribution/distribution.hpp"

namespace etcdmon::backup {

/// What `etcd-monitor check` may need to reach the new cluster, and was not given.
struct CheckLacks {
  bool tls = false;          ///< it has plain URLs that no configuration has proven
  bool certificate = false;  ///< it uses TLS, but has no client certificate
};

/// What the commands of a plan contain.
struct PlanFacts {
  std::vector<model::MemberEntry> voters{};  ///< not empty; each has a name and a peer URL
  std::vector<std::string> learners{};       ///< names
  std::string backup{};                      ///< name of the snapshot file
  WallTime taken_at{};
  std::string snapshot{};  ///< its path on the machine that runs the first commands
  std::string download{};  ///< command that creates it; empty: it exists
  std::string sha256{};    ///< empty: unknown
  std::uint64_t bytes = 0;
  bool has_checksum = true;       ///< at its end, as a snapshot has
  std::string data_dir{};         ///< as configured; the installation is inspected too
  bool is_data_dir_set = false;   ///< false: `data_dir` is only the default
  std::string etcd_version{};     ///< of the programs on the hosts; empty: unknown
  bool is_release_known = false;  ///< false: `etcd_version` is a guess
  std::string needed_release{};   ///< the oldest etcd that reads the backup: "3.7"; empty: any
  bool spares_old_hosts = false;  ///< so the clients of the old cluster are not affected
  const RealCluster* rehearsal = nullptr;  ///< null: it is a real restore
  bool is_kubernetes = false;
  bool has_login = false;  ///< authentication is enabled in the backup
  /// It has the objects of Kubernetes, not only its events or leases. nullopt: unknown.
  std::optional<bool> is_main_etcd{};
  std::int64_t revision = 0;      ///< of the backup
  std::int64_t newest_entry = 0;  ///< the revision that a restore raises
  std::int64_t keys = 0;
  std::uint64_t bump = 0;          ///< added to the revision
  std::uint64_t safe_bump = 0;     ///< would raise it above any that a client can have seen
  std::int64_t last_revision = 0;  ///< the highest one that the cluster is known to have had
  std::string token{};             ///< of the new cluster
  std::string check_flags{};       ///< how `etcd-monitor check` reaches it; begins with a space
  CheckLacks check_lacks{};
  std::string new_endpoints{};  ///< of the new cluster; empty: the configured ones
  const distribution::Distribution* run_by = &distribution::unknown();
};

/// Errors: kFailedPrecondition: the procedure might replace the wrong data.
using PlanSteps = Result<std::vector<PlanStep>>;

struct Distribution {
  std::string_view name;           ///< value of --distribution
  std::string_view documentation;  ///< URL of the procedure that the steps follow
  bool is_rehearsed;               ///< a test runs the commands
  std::string_view lacks;          ///< what the procedure needs besides the snapshot
  /// What keeps a member that the restore leaves out from starting.
  std::string_view keep_stopped = "Reset or reinstall each host before it rejoins the network.";
  bool takes_database = true;  ///< the procedure also accepts a member/snap/db
  PlanSteps (*steps)(const PlanFacts& facts);
  std::vector<PlanStep> (*rollback)(const PlanFacts& facts) = nullptr;  ///< null: there is none
};

std::span<const Distribution> distributions();
/// nullptr: there is none with this name.
const Distribution* find_distribution(std::string_view name);

/// Recognises the distribution by the keys of a cluster.
class DistributionFinder {
 public:
  void add(std::string_view key);
  /// Empty: unknown, or no cluster of Kubernetes.
  std::string_view name() const;
  /// Whether the namespaces of Kubernetes are among the keys, below any prefix.
  bool has_namespaces() const { return has_namespaces_; }

 private:
  bool has_namespaces_ = false;
  std::size_t row_ = distribution::all().size();
};

/// Needs `facts.run_by->containers`.
PlanSteps container_steps(const PlanFacts& facts);
std::vector<PlanStep> container_rollback(const PlanFacts& facts);
PlanSteps systemd_steps(const PlanFacts& facts);
std::vector<PlanStep> systemd_rollback(const PlanFacts& facts);
PlanSteps kubeadm_steps(const PlanFacts& facts);
std::vector<PlanStep> kubeadm_rollback(const PlanFacts& facts);
PlanSteps k3s_steps(const PlanFacts& facts);
PlanSteps rke2_steps(const PlanFacts& facts);
PlanSteps talos_steps(const PlanFacts& facts);
PlanSteps openshift_steps(const PlanFacts& facts);
PlanSteps kops_steps(const PlanFacts& facts);

}  // namespace etcdmon::backup
