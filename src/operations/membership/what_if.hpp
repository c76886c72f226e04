// membership/what_if.hpp: what a cluster could still do if some of its members were down.
#pragma once

#include <string>
#include <vector>

#include "base/result.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::membership {

struct Outlook {
  std::vector<std::string> down;          ///< the members that the question is about
  std::vector<std::string> already_down;  ///< others, which are down now
  int voters = 0;
  int quorum_size = 0;
  int available = 0;                  ///< voters that would be up
  std::vector<std::string> can_lead;  ///< voters that reach a quorum; empty: there is none
  bool needs_election = false;        ///< the leader is among those that are down
  int failures_tolerated = 0;         ///< how many more voters may fail
  bool writes = false;
  bool linearizable_reads = false;
  bool serializable_reads = false;  ///< at the members that are up; may return outdated data
  std::string summary;              ///< all of this, in sentences
};

/// `down`: names or ids of members; empty: what works now. A link between members that is cut now
/// remains cut.
///
/// Errors: kUnavailable: the members are not known yet; kInvalidArgument: no member has this name.
Result<Outlook> what_if(const model::ClusterView& view, const std::vector<std::string>& down);

}  // namespace etcdmon::membership
