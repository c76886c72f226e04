// collect/scrape/failing_method.hpp: which gRPC method has most of a member's failed requests.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "collect/scrape/digest.hpp"

namespace etcdmon::collect {

/// The failed requests since the member's start. `row` is what Digest::fill() gave.
double count_failures(const Digest& digest, std::span<const double> row);

/// The series of a member sum the failures of all methods. So this class reads the lines of a page
/// again, but only if a request has failed since the previous page. The weight of a failure fades
/// within about a minute.
///
/// For one process of the member. Threads: one owner.
class FailingMethod {
 public:
  /// count_failures() of a page, with and without the monitor's own requests.
  struct Failures {
    SteadyTime at{};
    double all = 0;
    double of_clients = 0;
  };

  /// `slots`: the values of the page that `reader` has just read.
  void add(const PageReader& reader, std::span<const double> slots, const Failures& failures);
  /// Empty: no method has over half of the clients' latest failures.
  std::string_view name() const { return name_; }

 private:
  struct Method {
    double total = 0;
    double latest = 0;
  };

  std::vector<Method> methods_;  ///< by Meaning::method; empty until a request fails
  std::optional<Failures> last_;
  double latest_own_ = 0;
  std::string_view name_;
};

}  // namespace etcdmon::collect
