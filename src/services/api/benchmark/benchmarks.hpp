// api/benchmark/benchmarks.hpp: endpoints that start, show and cancel benchmarks.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "api/http/http_router.hpp"
#include "async/blocking_pool.hpp"
#include "benchmarks/run.hpp"
#include "interfaces/view_source.hpp"

namespace etcdmon::api {

using benchmarks::BenchmarkParameters;
using benchmarks::BenchmarkRun;
using benchmarks::BenchmarkRunner;

/// Lifetime: outlives the router that it was added to; so do `runner` and `views`.
class Benchmarks {
 public:
  static constexpr std::string_view kPath = benchmarks::kRunsPath;

  Benchmarks(BenchmarkRunner& runner, interfaces::ViewSource& views)
      : runner_(runner), views_(views) {}

  void add_to(HttpRouter& router);

 private:
  net::Response start(const net::Request& request, const Caller& caller);
  net::Response list(const Caller& caller) const;
  Task<net::Response> show(const net::Request& request, const Caller& caller, std::string_view id);
  net::Response cancel(const net::Request& request, const Caller& caller, std::string_view id);
  /// Null: there is none that the caller may see.
  const BenchmarkRun* find(std::string_view id, const Caller& caller) const;
  /// The same, also for older runs. Errors: those of BenchmarkRunner::find_recorded().
  Task<Result<BenchmarkRun>> load(std::string id, const Caller& caller);
  std::optional<net::Response> choose_benchmark_cluster(const net::Request& request,
                                                        const Caller& caller,
                                                        std::string& name) const;

  BenchmarkRunner& runner_;
  interfaces::ViewSource& views_;
  std::optional<async::BlockingPool> comparisons_;  ///< set when the first one is requested
};

}  // namespace etcdmon::api
