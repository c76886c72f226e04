// backup/restored_members.hpp: how the members of a restored cluster differ from the old ones.
// Pure.
#pragma once

#include <string>
#include <vector>

#include "model/observation.hpp"

namespace etcdmon::backup {

/// Members are compared by host, since a restore replaces the data of a host under any name.
class RestoredMembers {
 public:
  /// Each of `restored` has a peer URL.
  RestoredMembers(std::vector<model::MemberEntry> old, std::vector<model::MemberEntry> restored);

  /// Names the voters that keep their old data, and the risk. Empty: there are none.
  std::string about_left_out() const;
  /// Whether the old voters are known, and the restore changes none of their hosts.
  bool leaves_out_all() const { return !old_.empty() && left_out_.size() == old_.size(); }
  /// One for each restored member. A new host is assumed to use the scheme and port of the old
  /// ones.
  std::vector<std::string> client_urls() const;
  /// False: all of them are guessed from the peer URLs.
  bool knows_client_urls() const;
  /// Adds the new hosts, and drops the endpoints that only lead to the old cluster.
  std::vector<std::string> replace_endpoints(const std::vector<std::string>& configured) const;

 private:
  std::string client_url(const model::MemberEntry& member) const;

  std::vector<model::MemberEntry> old_;
  std::vector<model::MemberEntry> restored_;
  std::vector<model::MemberEntry> left_out_;
};

}  // namespace etcdmon::backup
