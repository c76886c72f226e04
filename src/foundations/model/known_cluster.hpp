// model/known_cluster.hpp: what the monitor remembers of a cluster after its own restart.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "model/member.hpp"

namespace etcdmon::model {

struct KnownCluster {
  /// A configured endpoint, and the members that have answered there.
  struct Endpoint {
    std::string url;
    std::vector<MemberId> answered;

    bool operator==(const Endpoint&) const = default;
  };

  /// A cluster that answered under this name until another one, which was not restored from it,
  /// took its place. It may return, for example when a wrong endpoint is corrected.
  struct Displaced {
    ClusterId id{};
    std::int64_t revision = 0;
    std::uint64_t applied = 0;
    WallTime at{};
    bool lacked_data = false;  ///< a loss or a rollback was being reported for it

    bool operator==(const Displaced&) const = default;
  };

  ClusterId id{};
  std::vector<MemberEntry> members{};  ///< empty: nothing is known
  std::vector<Endpoint> endpoints{};
  std::string distribution{};
  std::int64_t revision = 0;           ///< that all answering voters had
  std::uint64_t applied = 0;           ///< their lowest applied index at that time; 0: unknown
  std::vector<Displaced> displaced{};  ///< the oldest first

  /// False if the name now stands for entirely different endpoints, and so perhaps another cluster.
  bool is_of(const std::vector<std::string>& configured) const {
    return configured.empty() || std::ranges::any_of(endpoints, [&](const Endpoint& endpoint) {
             return std::ranges::count(configured, endpoint.url) > 0;
           });
  }
  bool operator==(const KnownCluster&) const = default;
};

}  // namespace etcdmon::model
