// backup/restore/rehearsal.hpp: a restore on test hosts that leaves the real cluster alone. Pure.
#pragma once

#include <string>
#include <vector>

#include "backup/record.hpp"

namespace etcdmon::backup {

struct TestHosts {
  std::vector<std::string> names{};  ///< each is HOST, HOST:PORT or a client URL
  bool uses_tls = false;             ///< for a name without a scheme
  /// From --initial-cluster, in the same order. Empty: each peer URL is the client URL with port
  /// 2380.
  std::vector<model::MemberEntry> peers{};
};

/// The members of the rehearsed cluster. Errors: kInvalidArgument.
Result<std::vector<model::MemberEntry>> test_members(const TestHosts& hosts);

/// Where the real cluster is, as far as that is known without asking it.
class RealCluster {
 public:
  void add_endpoints(const std::vector<std::string>& endpoints);
  void add_members(const std::vector<model::MemberEntry>& members);

  /// Without those that lead to the machine that uses them.
  const std::vector<std::string>& urls() const { return urls_; }
  std::vector<std::string> hosts() const;
  /// It is reached at, or advertises, only loopback addresses, so it may run on this machine.
  bool may_be_local() const { return has_local_url_; }

  /// Compares the names. The script also compares their addresses, and inspects the hosts.
  /// Errors: kFailedPrecondition.
  Result<void> require_separate(const std::vector<model::MemberEntry>& tested) const;

 private:
  void add(const std::vector<std::string>& urls);

  std::vector<std::string> urls_;
  bool has_local_url_ = false;
};

/// What a real restore of this data would have lost at `now`. `taken_at`: the backup's time,
/// formatted for the user.
std::string describe_exposure(const BackupRecord& backup, const std::string& taken_at,
                              WallTime now);

}  // namespace etcdmon::backup
