// prefixes/clients/lease_expiry.hpp: notices when many more leases expire than usual. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/clock.hpp"
#include "model/observation.hpp"
#include "model/verdict.hpp"

namespace etcdmon::prefixes {

/// Renewals per second during the last five minutes. The clients of one host renew in waves, so
/// each rate covers two scrapes, and only a rate below all those waves means that some are missing.
class RenewalRates {
 public:
  /// The renewals between two consecutive scrapes.
  void add(SteadyTime from, SteadyTime until, double renewals);
  void clear() { scraped_.clear(); }

  /// The highest rate that was kept up for a minute, or for all the time that is known.
  double steady_before(SteadyTime at) const;
  /// Of the rates that end after `at`; infinite: there is none.
  double lowest_after(SteadyTime at) const;
  /// Of the rates that cover no other time; minus infinite: there is none.
  double highest_within(SteadyTime from, SteadyTime until) const;
  bool has_any() const;
  /// Whether the minute before `at` was counted.
  bool covers_time_before(SteadyTime at) const;

 private:
  struct Interval {
    SteadyTime from{};
    SteadyTime until{};
    double renewals = 0;
  };

  /// Of the interval `last` and the one before.
  double rate_until(std::size_t last) const;

  std::vector<Interval> scraped_;
};

/// Leases that expired together.
struct LeaseExpiry {
  Now from{};   ///< the last scrape before
  Now until{};  ///< the last scrape that counted any
  double expired = 0;
  std::optional<double> leases_before{};  ///< nullopt: the monitor may not list them
  /// How long the cluster was slow or unavailable just before; nullopt: it worked.
  std::optional<Duration> stall{};
  /// Clients were keeping them alive. False: they may have been meant to expire. nullopt: the
  /// renewals were counted too briefly to tell.
  std::optional<bool> were_renewed{};

  /// Of `leases_before`; 0 if that is unknown.
  double percent() const;
};

/// The revisions in which leases expired.
struct ExpiryRevisions {
  std::int64_t first = 0;
  std::int64_t last = 0;
  std::optional<double> put_bytes = 0;  ///< of all writes in them; nullopt: unknown
};

/// Many applications let leases expire all day, as Kubernetes does with those of Events. So each
/// scrape of the leader is compared with the usual rate of the cluster. Consecutive scrapes with
/// more than twice that rate are one expiry, which is reported when it ends, if it is large or
/// follows a stall.
///
/// etcd does not say which leases were renewed. So they count as lost only if renewals are missing,
/// and as lost in a stall only if clients have not simply gone on renewing them after it.
///
/// Threads: one owner.
class LeaseExpiries {
 public:
  /// Takes each view of the cluster.
  void add(const model::Observation& seen, const model::Assessment& assessment);

  /// Those since the last call, once the present expiry is large enough to be reported.
  std::optional<ExpiryRevisions> take_revisions();
  std::optional<LeaseExpiry> take_ended();

 private:
  /// The last page of a member. Only a leader counts, so all members together have counted all.
  struct Page {
    MemberId member{};
    SteadyTime at{};
    double expired = 0;
    double renewed = 0;
    std::optional<double> put_bytes{};
  };
  /// What has happened between two scrapes of the leader.
  struct Interval {
    Now until{};
    double expired = 0;
    double renewed = 0;
    std::optional<double> put_bytes{};
    std::optional<double> leases{};  ///< at `until`
    std::int64_t revision = 0;       ///< at `until`; 0: unknown
  };
  struct UsualRate {
    Duration covered{0};
    double expiries = 0;  ///< per second
  };
  struct Stall {
    SteadyTime since{};
    SteadyTime until{};
    std::optional<double> leases_before{};
  };

  void follow_service(const model::Assessment& assessment);
  /// False: the member has no new page.
  bool count(const model::MemberFacts& member);
  void end_interval(const Interval& before, const Interval& last);
  void extend(const Interval& before, const Interval& last);
  void end_expiry();
  /// Sets `stall` and `were_renewed`.
  void find_reason(LeaseExpiry& expiry) const;
  bool is_worth_reporting(const LeaseExpiry& expiry) const;

  std::vector<Page> pages_;
  Interval counting_{};
  std::optional<Interval> last_{};
  UsualRate usual_{};
  RenewalRates renewals_{};
  std::optional<Stall> stall_{};  ///< the last one
  std::optional<LeaseExpiry> present_{};
  std::optional<ExpiryRevisions> revisions_{};
  std::optional<LeaseExpiry> ended_{};
};

}  // namespace etcdmon::prefixes
