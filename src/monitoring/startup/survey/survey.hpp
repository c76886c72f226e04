// startup/survey/survey.hpp: takes the census of a cluster, and collects the facts about each site.
#pragma once

#include <string>
#include <vector>

#include "etcd/cluster_connection.hpp"
#include "net/tls.hpp"
#include "startup/facts.hpp"

namespace etcdmon::startup {

struct SurveyOptions {
  etcd::ClusterConnectionOptions connection{};
  net::TlsOptions tls{};
  std::string distribution{};  ///< empty: find out
  model::KnownCluster known{};
  std::vector<std::string> hosts{};  ///< besides those that the endpoints and the members name
  std::string run_with{};            ///< empty: ssh
  Duration timeout{};                ///< for each host
  bool is_local_only = false;        ///< only this machine is read, and without sudo
  bool are_endpoints_named = true;   ///< false: they are the default, and need not answer
};

/// Asks every member on its ports and reads its host, in rounds, since each may name others. It
/// changes nothing. The result lacks only its `commands`.
///
/// Threads: blocks, and runs a loop of its own.
StartFacts survey_cluster(SurveyOptions options);

/// For commands that would otherwise know only the member on this machine. If the first endpoint
/// refuses connections, returns the client URLs of the members that the same census finds and that
/// answer. Otherwise, returns none.
std::vector<std::string> find_other_members(SurveyOptions options);

}  // namespace etcdmon::startup
