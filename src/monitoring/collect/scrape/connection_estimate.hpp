// collect/scrape/connection_estimate.hpp: how many clients are connected to a member.
#pragma once

#include <limits>
#include <optional>
#include <span>
#include <string_view>

#include "collect/scrape/digest.hpp"

namespace etcdmon::collect {

/// etcd does not count connections, so they are the descriptors above a baseline. The baseline
/// depends on the version, the listeners and the log files. It is measured while the member has no
/// clients; until then a typical one is assumed.
///
/// For one process of the member. Threads: one owner.
class ConnectionEstimate {
 public:
  /// `row`: a page without the monitor's requests. nullopt: it has no descriptors.
  std::optional<double> add(const Digest& digest, std::span<const double> row);
  /// How the last result was found, for the API.
  std::string_view source() const;

 private:
  static constexpr double kNone = std::numeric_limits<double>::quiet_NaN();

  /// Without peers, and with the monitor's two connections. Members with one client listener have
  /// 12 to 18.
  double baseline_ = 16;
  std::optional<double> idle_goroutines_;  ///< nullopt: the baseline was not measured
  double last_descriptors_ = kNone;
  double last_calls_ = kNone;
};

}  // namespace etcdmon::collect
