// collect/scrape/rejection_counter.hpp: the requests that a member rejects, by code and method, and
// which gRPC method has most of its failed requests.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "collect/scrape/digest.hpp"
#include "model/rejections.hpp"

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

/// The series of a member sum the rejections of all codes and methods. So this class reads the
/// lines of a page again, but only if that sum has changed. It subtracts the monitor's own
/// requests, which are all rejected if its user lacks a permission.
///
/// Threads: one owner.
class RejectionCounter {
 public:
  /// A request of the monitor has ended with this error.
  void on_own_error(std::string_view method, ErrorCode code);
  /// The counters of etcd begin at 0 again.
  void on_restart();
  /// Sets the column of Group::kRejected in `row` to the clients' part. `slots`: the values of the
  /// page that `reader` has just read.
  void count(const PageReader& reader, std::span<const double> slots, const Digest& digest,
             std::span<double> row);
  /// After count(), with the same `row`. Rates begin at the page that is nearest to `window` before
  /// `at`. nullptr: the page does not count requests.
  std::shared_ptr<const model::Rejections> describe(const Digest& digest,
                                                    std::span<const double> row, SteadyTime at,
                                                    Duration window);

 private:
  struct Kind {
    ErrorCode code;
    std::uint8_t method;
    double on_page = 0;
    double own = 0;      ///< rejections of the monitor that no page has had yet
    double overdue = 0;  ///< the part of `own` that the last page lacked too
    double of_clients = 0;
  };
  struct Page {
    SteadyTime at;
    double answers = 0;
    std::vector<double> of_clients{};  ///< by index in kinds_
  };

  std::size_t index_of(ErrorCode code, std::uint8_t method);

  std::vector<Kind> kinds_;  ///< those that have occurred; it only grows
  std::vector<Page> pages_;  ///< of the window, oldest first
  double last_sum_ = 0;      ///< of the last page, with the monitor's own
  bool is_first_page_ = true;
};

}  // namespace etcdmon::collect
