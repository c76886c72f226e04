// prefixes/clients/expired_keys.hpp: the keys that were deleted with expired leases, and what is
// said about an expiry. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "alert/rules/rule_input.hpp"
#include "model/event.hpp"
#include "prefixes/clients/lease_expiry.hpp"
#include "prefixes/writes/tally.hpp"

namespace etcdmon::wire {
class WatchResponse;
}

namespace etcdmon::prefixes {

/// etcd holds up the writes of a member while it reads revisions: about 60 ms for the most.
bool is_cheap_to_read(const ExpiryRevisions& revisions);

/// etcd does not say why it has deleted a key. An expired lease is one revision that only deletes,
/// so such revisions are taken for the leases, unless there are too many of them. If there are more
/// revisions than leases, a group of keys that the surplus could account for is left out.
class ExpiredKeys {
 public:
  /// `read` has the events from `revisions.first` on.
  void add(const ExpiryRevisions& revisions, const wire::WatchResponse& read);
  /// Some revisions could not be read, so the number of keys is a lower bound.
  void add_gap() { has_gap_ = true; }

  /// "300 keys under /services/payments/"; empty: unknown.
  std::string describe(double expired_leases) const;

 private:
  WriteTally deleted_{};
  double revisions_ = 0;
  std::map<std::string, double> revisions_of_groups_{};
  bool has_gap_ = false;
};

/// For the rule LeasesExpired, whose value is 0 for leases that may have been meant to expire.
alert::Finding describe_expiry(const LeaseExpiry& expiry, const ExpiredKeys& keys,
                               std::string_view cluster);
model::Event event_of(const LeaseExpiry& expiry, const alert::Finding& finding,
                      const std::string& cluster);

}  // namespace etcdmon::prefixes
