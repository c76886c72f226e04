#include "bench/settings.hpp"

#include <string_view>

#include "bench/options.hpp"

namespace etcdmon::bench {

using config::field;
using config::Schema;
using config::ValidationError;
using namespace std::chrono_literals;

namespace {

// A run is compared with those of the last 30 days, so they must not be too far apart.
template <class T>
config::Field interval_field(std::string_view about) {
  return field("interval", &T::interval, std::string(about))
      .off_or_min(10min)
      .max(7 * 24h)
      .applies_live();
}

}  // namespace

const Schema& BenchmarkSettings::schema() {
  using T = BenchmarkSettings;
  static const auto kSchema = Schema::of<T>(
      "Benchmark",
      {field("type", &T::type,
             "Default workload, such as write, read or mixed; `etcd-monitor bench --help` lists "
             "them.")
           .rule([](const std::string& name) -> config::ValueError { return workload_error(name); })
           .applies_live()
           .flag_named("benchmark-type"),
       field("ops", &T::ops, "Operations to measure when neither --ops nor --duration is set.")
           .min(1)
           .applies_live()
           .flag_named("benchmark-ops"),
       field("slo", &T::targets,
             "Service level objectives that each benchmark is checked against."),
       interval_field<T>("Interval between scheduled benchmarks of each cluster, which show "
                         "whether it has become slower; 0: no scheduled benchmarks."),
       // A comparison needs at least 20 whole seconds.
       field("duration", &T::duration, "Measurement duration of a scheduled benchmark.")
           .min(30s)
           .max(1h)
           .applies_live(),
       field("rate", &T::rate,
             "Operations per second in a scheduled benchmark; 0: as many as 10 clients can send.")
           .min(0)
           .max(1e6)
           .applies_live()});
  return kSchema;
}

std::vector<ValidationError> BenchmarkSettings::schedule_errors() const {
  Options options;
  options.load.rate = rate;
  options.length.duration = duration;
  auto spec = spec_of(options, type, ops);
  spec.endpoints = {net::Endpoint{.host = "localhost", .port = 1}};
  std::vector<ValidationError> errors;
  for (const auto& error : validation_errors(spec))
    errors.push_back({"type", "cannot run as a scheduled benchmark: " + error});
  return errors;
}

const Schema& BenchmarkOverrides::schema() {
  using T = BenchmarkOverrides;
  static const auto kSchema = Schema::of<T>(
      "Benchmark", {interval_field<T>("Overrides `benchmark.interval` for this cluster.")});
  return kSchema;
}

}  // namespace etcdmon::bench
