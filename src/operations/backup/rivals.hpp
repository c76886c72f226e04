// backup/rivals.hpp: tells apart two clusters that have the same ID and share a folder. Pure.
//
// etcd derives the ID from the peer URLs and the token, so a copied installation has the same ID
// and members. Only the chains can show that there are two: one cluster cannot have two histories
// at the same time. Which of them is meant is known only to the monitor that wrote them.
#pragma once

#include <chrono>
#include <vector>

#include "backup/catalogue.hpp"

namespace etcdmon::backup {

/// Chains must overlap for longer than this, since the clocks of two monitors may differ.
inline constexpr std::chrono::seconds kShortestRivalry{30};

/// Whether the capture of `later` found that its cluster lacks the history of `earlier`. That is a
/// restore, unless `earlier` goes on.
bool denies(const Chain& later, const Chain& earlier);

struct Rivals {
  /// One foreign History for each shared ID. If `is_ambiguous`: one for each chain, none foreign.
  std::vector<History> histories{};
  bool is_ambiguous = false;
};

/// Once an ID is shown to be shared, moves its files from `files` to `foreign`, except for those
/// that are known to belong to `cluster`. If nothing is known about `cluster`, all of them stay.
Rivals separate_rivals(StoredFiles& files, StoredFiles& foreign, const ClusterIdentity& cluster);

}  // namespace etcdmon::backup
