// etcdlog/origin.hpp: which member wrote a log, and how its etcd is run.
#pragma once

#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "distribution/distribution.hpp"
#include "etcdlog/line.hpp"

namespace etcdmon::etcdlog {

/// A member's name for each file: the pod, or the part of the path in which the files differ.
/// Rotated files get the name of the current one. All are empty if the files are one log.
std::vector<std::string> members_of_files(std::span<const std::string> paths);

/// The host in the peer URL that etcd logs when it starts. Empty: the line has none.
std::string_view peer_host_in(std::string_view line);

/// Collects what the lines prove about the distribution.
class DistributionEvidence {
 public:
  void add_prefix(const LogLine& line);
  /// `line`: one that etcd writes when it starts.
  void add_settings(std::string_view line);
  /// unknown() without evidence, or if it is contradictory.
  const distribution::Distribution& result() const;

 private:
  std::set<std::string_view> by_prefix_;
  std::set<std::string_view> by_settings_;
};

}  // namespace etcdmon::etcdlog
