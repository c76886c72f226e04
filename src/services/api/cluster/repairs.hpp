// api/cluster/repairs.hpp: endpoints that show, request, approve, reject and stop repairs of the
// clusters.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/http/http_router.hpp"
#include "async/task.hpp"
#include "base/result.hpp"
#include "repair/pauses.hpp"
#include "repair/plan.hpp"
#include "repair/preview.hpp"
#include "repair/settings.hpp"
#include "repair/stop_switch.hpp"

namespace etcdmon::api {

struct ClusterRepairs {
  std::string cluster;
  repair::Mode mode = repair::Mode::kOff;
  /// Why a repair that is needed does not begin or continue; empty: nothing waits.
  std::string waiting_for{};
  std::vector<std::string> next_steps{};  ///< of the current repair
  /// The other monitor that repairs this cluster; empty: this one does, or none.
  std::string repaired_by{};
  repair::Memory memory{};
  std::vector<repair::Pause> pauses{};
};

/// What would be done about a cluster now.
struct ClusterPreview {
  std::string cluster;
  repair::Mode mode = repair::Mode::kOff;
  std::vector<repair::Preview> repairs{};  ///< empty: the cluster has not been judged yet
};

/// Who decides about a repair, and why.
struct RepairDecision {
  std::string by{};
  std::string reason{};  ///< may be empty
};

/// Threads: the loop only.
class RepairService {
 public:
  virtual ~RepairService() = default;

  virtual std::vector<ClusterRepairs> repairs() const = 0;
  virtual bool is_repairing(std::string_view cluster) const = 0;
  /// Starts a repair that was proposed. Errors: kNotFound; kFailedPrecondition: it is not waiting
  /// for an approval.
  virtual Result<repair::Plan> approve(std::string_view id, RepairDecision decision) = 0;
  /// Rejects a repair, or ends it after its current step. Errors: kNotFound; kFailedPrecondition:
  /// it has ended.
  virtual Result<repair::Plan> reject(std::string_view id, RepairDecision decision) = 0;
  /// Moves the leader off a member, by name or id, which is going to be restarted. With
  /// `needs_keep_alive`, the request is withdrawn when the calls of keep_alive() stop.
  /// Errors: kInvalidArgument: no such member; kFailedPrecondition: repairs are off, or one runs.
  virtual Result<repair::Plan> move_leader(std::string_view cluster, std::string_view member,
                                           std::string by, bool needs_keep_alive) = 0;
  virtual void keep_alive(std::string_view cluster, std::string_view id) = 0;

  virtual std::vector<ClusterPreview> preview() const = 0;
  /// Lets the next repair of a cluster begin without the pause after earlier ones.
  /// Errors: kNotFound; kFailedPrecondition: it is not known which monitor repairs the cluster.
  virtual Result<void> resume(std::string_view cluster, RepairDecision decision) = 0;
  /// Stops all repairs of all clusters, or allows them again. The state is saved when this returns.
  /// Errors: it could not be saved, and ends with this process.
  virtual Task<Result<void>> stop_all(bool is_stopped, RepairDecision decision) = 0;
  virtual repair::StopState stop_state() const = 0;
};

/// Lifetime: outlives the router that it was added to; so does `service`.
class Repairs {
 public:
  static constexpr std::string_view kPath = "/api/v1/repairs";

  explicit Repairs(RepairService& service) : service_(service) {}

  void add_to(HttpRouter& router);

 private:
  using Change = Result<repair::Plan> (RepairService::*)(std::string_view id,
                                                         RepairDecision decision);

  net::Response list(const net::Request& request, const Caller& caller);
  net::Response preview(const Caller& caller) const;
  net::Response request_repair(const net::Request& request, const Caller& caller);
  net::Response resume(const net::Request& request, const Caller& caller);
  Task<net::Response> stop_all(bool is_stopped, const net::Request& request, const Caller& caller);
  /// Sets `cluster` to the only one that the caller sees if it is empty. Returns a refusal if there
  /// is no such cluster, or if the caller may not change it.
  std::optional<net::Response> choose_cluster(const net::Request& request, const Caller& caller,
                                              std::string& cluster) const;
  net::Response change(const net::Request& request, const Caller& caller, std::string_view id,
                       Change change);

  RepairService& service_;
};

}  // namespace etcdmon::api
