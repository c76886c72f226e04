// collect/distribution_check.hpp: recognises how etcd is run by the keys of Kubernetes.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "collect/member_watches.hpp"

namespace etcdmon::collect {

/// Costs one local read for each distribution, seven in all. They are repeated every hour while the
/// distribution is unknown.
///
/// Threads: the loop only.
class DistributionCheck {
 public:
  /// `known`: the result of an earlier run; may be empty.
  void restore(std::string known) { found_ = std::move(known); }
  Task<> run(std::vector<WatchPtr> watches);
  /// Empty: the keys do not show it.
  const std::string& found() const { return found_; }

 private:
  std::string found_;
  std::optional<SteadyTime> read_at_;
};

}  // namespace etcdmon::collect
