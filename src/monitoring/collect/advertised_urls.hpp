// collect/advertised_urls.hpp: whether a member that is asked at another address also responds at
// the client URLs that it advertises.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "collect/member_connection.hpp"
#include "collect/watch_context.hpp"
#include "model/member.hpp"

namespace etcdmon::collect {

/// Updates `fallback` and `fallback_reason` of the member's facts.
///
/// Threads:  the loop only.
/// Lifetime: context, facts and connection outlive it.
class AdvertisedUrls {
 public:
  AdvertisedUrls(WatchContext& context, model::MemberFacts& facts, MemberConnection& connection)
      : context_(context), facts_(facts), connection_(connection) {}

  /// See WatchTarget::own_addresses.
  void set_own_addresses(std::vector<std::string> urls) { own_addresses_ = std::move(urls); }
  /// Once for each list of URLs, and again from time to time while none of them works.
  Task<> check();
  /// True if the member was asked at another endpoint during the last check.
  bool is_outdated() const { return !checked_.empty() && checked_for_ != facts_.endpoint; }
  void forget();

 private:
  Task<std::string> problem_with(std::string advertised);

  WatchContext& context_;
  model::MemberFacts& facts_;
  MemberConnection& connection_;
  std::vector<std::string> own_addresses_;
  std::vector<std::string> checked_;
  std::string checked_for_;  ///< the endpoint at that time
  SteadyTime checked_at_;
};

}  // namespace etcdmon::collect
