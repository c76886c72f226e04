// api/rest/setup.hpp: POST /api/v1/setup and /api/v1/cluster/permissions: what only the monitor's
// own process can say about its set-up.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "api/http/http_router.hpp"
#include "base/result.hpp"

namespace etcdmon::api {

/// The configuration in effect, and the process that runs it.
struct SetupFacts {
  std::string file{};  ///< empty: none was read
  /// Never sent, because they cover secrets. A client only learns which of its own are among them.
  std::set<std::string> digests{};
  int pid = 0;
  bool uses_proxy = false;
  bool has_backup_location = false;
  bool schedules_backups = false;
  bool verifies_backups = false;
  bool has_routes = false;
  std::vector<std::string> unmet_routes{};
};

/// The result of one request to a server that the monitor is configured to use.
struct ServerTest {
  std::string server{};  ///< "heartbeat", "postgres", "redis" or "bucket"
  std::string error{};   ///< empty: it works
};

/// Whether etcd allows the calls of one feature.
struct FeaturePermission {
  std::string feature{};
  bool is_required = true;  ///< false: it is on by default, and the monitor can do without it
  std::string user{};       ///< empty: no login
  std::optional<bool> is_allowed{};  ///< nullopt: etcd did not answer
  std::string why{};
  std::string remedy{};
};

/// Threads: the loop only.
class SetupService {
 public:
  virtual ~SetupService() = default;

  virtual SetupFacts facts() const = 0;
  virtual Task<std::vector<ServerTest>> test_servers() = 0;
  /// Asks etcd about each feature that is turned on. Errors: no connection can be attempted.
  virtual Task<Result<std::vector<FeaturePermission>>> permissions(std::string cluster) = 0;
};

class RestApi;

/// `service` outlives `api`.
void add_setup(RestApi& api, SetupService& service);

}  // namespace etcdmon::api
