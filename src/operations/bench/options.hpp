// bench/options.hpp: the options of a benchmark, which are flags of the command line and keys of
// the API.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "bench/spec.hpp"
#include "config/flags.hpp"
#include "config/loader.hpp"
#include "config/schema.hpp"

namespace etcdmon::bench {

struct LoadOptions {
  /// Unset: 10 in a closed loop, 500 in an open one.
  std::optional<std::uint32_t> clients;
  std::uint32_t connections = 0;  ///< 0: depends on the clients
  std::uint32_t threads = 1;
  double rate = 0;  ///< 0: closed loop
  Load::Arrivals arrivals = Load::Arrivals::kEven;
  double ramp_to = 0;
  Milliseconds patience{10'000};

  static const config::Schema& schema();
};

struct LengthOptions {
  /// Unset: no limit if there is a duration, otherwise the caller's default.
  std::optional<std::uint64_t> ops;
  Milliseconds duration{0};
  Milliseconds warm_up{0};
  Milliseconds timeout{10'000};

  static const config::Schema& schema();
};

struct SearchOptions {
  bool enabled = false;
  Search search;

  static const config::Schema& schema();
};

struct DataOptions {
  std::uint64_t key_space = 10'000;
  std::uint32_t key_size = 32;
  std::optional<Keys::Order> key_order;
  double skew = 0.99;
  SizeDistribution value_size;
  std::uint64_t seed = 1;
  std::string prefix = "/etcd-monitor/bench/";

  static const config::Schema& schema();
};

/// Protects clusters that are in use.
struct SafetyOptions {
  bool force = false;
  bool test_cluster = false;
  double busy_above = 500;  ///< limit of the cluster's other traffic, in requests a second
  std::optional<Milliseconds> abort_p99;
  std::optional<bool> abort_on_leader_change;  ///< unset: true except for test clusters
  bool clean_up = true;
  bool clear_prefix = false;
  bool compact = false;

  static const config::Schema& schema();
};

struct Options {
  LoadOptions load;
  LengthOptions length;
  SearchOptions search;
  DataOptions data;
  WorkloadOptions workload_options;
  LoadTarget target = LoadTarget::kAll;
  bool settle = true;
  RunSpec::Http2 http2 = RunSpec::Http2::kRaw;
  SafetyOptions safety;

  static const config::Schema& schema();
};

/// Creates a run without endpoints and authentication. `default_ops` applies if the options limit
/// neither the operations nor the duration.
RunSpec spec_of(const Options& options, std::string workload, std::uint64_t default_ops);

/// The flags of all options. They have no environment variables.
std::vector<config::FlagSpec> option_flags();
/// Applies the flags that are options and ignores others. Returns the errors.
std::vector<config::Issue> apply_flags(Options& options, std::span<const config::FlagValue> flags);
/// The name of each option's flag and its current value.
std::vector<std::pair<std::string, std::string>> settings_of(const Options& options);

/// A load of etcdctl's `check perf`.
struct Preset {
  std::string_view name;  ///< "s"
  double rate = 0;
  std::uint32_t clients = 0;
};
/// nullptr: unknown name.
const Preset* find_preset(std::string_view name);
/// Sets the load of the preset. Flags that are applied later override it.
void apply_preset(Options& options, const Preset& preset);

}  // namespace etcdmon::bench
