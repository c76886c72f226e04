// prefixes/clients/renewal_rates.hpp: how often clients have renewed leases lately. Pure.
#pragma once

#include <cstddef>
#include <vector>

#include "base/clock.hpp"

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

}  // namespace etcdmon::prefixes
