// bench/spec.hpp: the description of a benchmark run.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "base/secret.hpp"
#include "net/endpoint.hpp"
#include "net/tls.hpp"

namespace etcdmon::bench {

using Milliseconds = std::chrono::milliseconds;

/// Which members of RunSpec::endpoints receive the load.
enum class LoadTarget : std::uint8_t { kAll, kLeader, kFollowers };

struct Load {
  std::uint32_t clients = 1;  ///< one operation each at a time
  std::uint32_t connections = 1;
  std::uint32_t threads = 1;
  /// Operations a second. Each has a due time, independent of the responses: an open loop. 0: a
  /// closed loop, in which each client sends its next operation after the last response.
  double rate = 0;
  enum class Arrivals : std::uint8_t { kEven, kPoisson };
  Arrivals arrivals = Arrivals::kEven;
  /// The rate changes linearly from `rate` to this value over `duration`; 0: it is constant.
  double ramp_to = 0;
  /// Open loop: an operation without a free client is dropped and counted after this time.
  Milliseconds patience{10'000};
};

/// Searches for the highest rate with an acceptable P99: doubles the rate, then bisects. Replaces
/// the `rate`, `ops` and `duration` of the run.
struct Search {
  double from = 1'000;
  Milliseconds step{5'000};  ///< how long each rate is tried
  Milliseconds p99{100};     ///< a rate is sustained if its P99 is below
  double precision = 0.05;   ///< ends when the gap is below this share of the rate
  double max = 1'000'000;
};

/// Bytes, constant or random for each value.
struct SizeDistribution {
  enum class Kind : std::uint8_t {
    kFixed,
    kUniform,    ///< between min and max
    kLogNormal,  ///< median min, limited to max: similar to Kubernetes objects
  };
  Kind kind = Kind::kFixed;
  std::uint32_t min = 256;
  std::uint32_t max = 256;
  bool operator==(const SizeDistribution&) const = default;
};

struct Keys {
  enum class Order : std::uint8_t { kSequential, kUniform, kZipfian };
  /// Unset: sequential for workloads that write, uniform for those that read.
  std::optional<Order> order;
  std::uint64_t space = 10'000;  ///< number of keys
  std::uint32_t size = 32;       ///< bytes after the prefix; at least 8
  double skew = 0.99;            ///< exponent of the zipfian order
};

/// Options of single workloads.
struct WorkloadOptions {
  double reads = 0.7;         ///< mixed, txn-mixed: share of operations that read
  bool serializable = false;  ///< reads without quorum
  std::uint32_t limit = 100;  ///< range, kubernetes: keys per page
  bool count_only = false;
  bool keys_only = false;
  std::uint32_t txn_ops = 1;  ///< txn: keys per transaction
  /// txn, lock: keys that all clients share; 0: each client has its own.
  std::uint32_t contended = 0;
  std::uint32_t watchers = 10;  ///< watch-latency, kubernetes: in the whole run
  std::uint32_t events = 8;     ///< watch-get: past events per operation
  std::chrono::seconds lease_ttl{60};
  std::uint32_t steps = 20;  ///< scale: number of samples
};

/// Limits that end a run. The result contains the measurement until then.
struct AbortLimits {
  std::optional<Milliseconds> p99;  ///< exceeded in three consecutive seconds
  bool leader_change = false;
  bool no_space = true;
  /// Bytes, of the largest member. The run does not send a write that could exceed it; 0: no limit.
  std::uint64_t db_size = 0;
  bool is_quota_known = true;  ///< false: `db_size` is a precaution
};

/// Ends the messages about that precaution.
inline constexpr const char* kHowToLiftTheLimit =
    "for a larger run, set --metrics-url, or --test-cluster if the cluster is not in use";

struct RunSpec {
  std::string workload = "mixed";  ///< a name of workloads()

  std::vector<net::Endpoint> endpoints;
  std::optional<net::TlsOptions> tls;  ///< required if an endpoint uses TLS
  std::string user;                    ///< empty: no authentication
  Secret password;
  Milliseconds dial_timeout{5'000};
  LoadTarget target = LoadTarget::kAll;

  Load load;
  /// Keys or leases a second that the preparation writes and the cleanup deletes; 0: no limit.
  double setup_rate = 0;
  std::optional<Search> search;
  Milliseconds warm_up{0};       ///< with the same load, before the measurement
  std::uint64_t ops = 10'000;    ///< to measure; 0: no limit. scale: number of keys
  Milliseconds duration{0};      ///< 0: no limit. The run ends at the first limit
  Milliseconds timeout{10'000};  ///< of one operation

  Keys keys;
  SizeDistribution values;
  WorkloadOptions workload_options;
  std::string prefix = "/etcd-monitor/bench/";  ///< of all keys
  std::uint64_t seed = 1;                       ///< the same seed produces the same requests

  AbortLimits abort;
  bool clean_up = true;  ///< delete all keys under `prefix` afterwards
  /// Before reads are measured, wait until etcd 3.4 has released its buffer of recent writes, which
  /// makes reads twice as expensive.
  bool settle = true;

  enum class Http2 : std::uint8_t {
    kRaw,        ///< optimised for measurements
    kReference,  ///< rpc::Http2Session, for comparison
  };
  Http2 http2 = Http2::kRaw;
};

struct WorkloadEntry {
  std::string_view name;
  std::string_view about;  ///< one line of help
  bool writes = false;     ///< changes keys during the measurement
};
/// In the order of the help text.
const std::vector<WorkloadEntry>& workloads();

/// Why `name` is not a workload, with a suggestion; nullopt: it is one, or one of
/// `other_words`.
std::optional<std::string> workload_error(const std::string& name,
                                          std::vector<std::string> other_words = {});

/// Why `spec` cannot be run; empty: it can. Each error says what to change.
std::vector<std::string> validation_errors(const RunSpec& spec);
/// That etcd may refuse the largest requests of the run; nullopt: they are within its default
/// limit.
std::optional<std::string> size_warning(const RunSpec& spec);

/// Accepts "256", "128-4096" (uniform) and "lognormal:1024-65536" (median and maximum), with the
/// units of parse_bytes().
Result<SizeDistribution> parse_size_distribution(std::string_view text);
std::string to_string(const SizeDistribution& sizes);

/// "all", "leader", "followers".
std::string_view name_of(LoadTarget target);
/// "sequential", "uniform", "zipfian".
std::string_view name_of(Keys::Order order);

}  // namespace etcdmon::bench
