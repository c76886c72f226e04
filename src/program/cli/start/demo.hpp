// cli/start/demo.hpp: the parts of `demo`: its application, and the control of its members.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "base/result.hpp"
#include "etcd/cluster_connection.hpp"
#include "launcher/local_etcd.hpp"

namespace etcdmon::cli {

// demo_workload.cpp: a small shop, whose keys are below /shop/.

/// Small enough to fill within seconds.
inline constexpr std::uint64_t kDemoQuota = std::uint64_t{64} << 20U;

/// Writes the keys that never change.
Task<Result<void>> seed_demo_keys(etcd::ClusterConnection& connection);
/// Reads products and writes orders until it is cancelled. Ignores errors.
Task<> run_demo_workload(etcd::ClusterConnection& connection);
/// Overwrites one large value until etcd raises NOSPACE, so that a compaction frees the space.
Task<Result<void>> fill_demo_database(etcd::ClusterConnection& connection);
/// Rewrites the keys below /shop/carts/ about 300 times a second, as a client in a loop does.
/// Returns the number of writes. Errors: the first one of a write.
Task<Result<std::int64_t>> run_demo_storm(etcd::ClusterConnection& connection, Duration duration);

// demo_control.cpp: requests to a running demo, through a socket in its private folder.

struct DemoRequest {
  std::string action;    ///< kill, hang, misconfigure, start, log or describe
  std::string member{};  ///< a name; not for describe
  int lines = 0;         ///< of the log
};

struct DemoReply {
  std::string text;         ///< for standard output
  std::string note;         ///< for standard error, so that a pipe does not hide it
  std::string directory;    ///< has kDemoConfigFile
  std::string monitor_url;  ///< "http://localhost:8080"
  std::vector<std::string> endpoints;
};

inline constexpr const char* kDemoConfigFile = "config.yaml";

/// Listens at once, and returns the task that answers until it is cancelled.
/// Lifetime: `etcd` outlives the task.
Result<Task<>> listen_for_demo_requests(Executor executor, launcher::LocalEtcd& etcd,
                                        std::string monitor_url);

/// Blocks. `api_port` chooses among several demos of this user. Errors: kInvalidArgument: there is
/// no such member, or several demos run; kNotFound: none runs; kUnavailable.
Result<DemoReply> ask_demo(const DemoRequest& request, std::optional<std::uint16_t> api_port);

}  // namespace etcdmon::cli
