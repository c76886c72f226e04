#include "bench/options.hpp"

#include <algorithm>
#include <array>
#include <chrono>

#include "base/units.hpp"

namespace etcdmon::config {

template <>
struct EnumNames<bench::Load::Arrivals> {
  using E = bench::Load::Arrivals;
  static constexpr std::array kNames{std::pair<std::string_view, E>{"even", E::kEven},
                                     std::pair<std::string_view, E>{"poisson", E::kPoisson}};
};

template <>
struct EnumNames<bench::Keys::Order> {
  using E = bench::Keys::Order;
  static constexpr std::array kNames{std::pair<std::string_view, E>{"sequential", E::kSequential},
                                     std::pair<std::string_view, E>{"uniform", E::kUniform},
                                     std::pair<std::string_view, E>{"zipfian", E::kZipfian}};
};

template <>
struct EnumNames<bench::LoadTarget> {
  using E = bench::LoadTarget;
  static constexpr std::array kNames{std::pair<std::string_view, E>{"all", E::kAll},
                                     std::pair<std::string_view, E>{"leader", E::kLeader},
                                     std::pair<std::string_view, E>{"followers", E::kFollowers}};
};

template <>
struct EnumNames<bench::RunSpec::Http2> {
  using E = bench::RunSpec::Http2;
  static constexpr std::array kNames{std::pair<std::string_view, E>{"raw", E::kRaw},
                                     std::pair<std::string_view, E>{"reference", E::kReference}};
};

template <>
struct Codec<bench::SizeDistribution> {
  static TypeDoc type() {
    return {"size", "string", R"(^((lognormal:)?[0-9.]+ ?[KMGiB]*(-[0-9.]+ ?[KMGiB]*)?)$)", {}};
  }
  static Result<bench::SizeDistribution> parse(const Node& node) {
    ETCDMON_TRY(const auto text, detail::any_text(node));
    return bench::parse_size_distribution(text);
  }
  static Node to_node(const bench::SizeDistribution& sizes) {
    return Node::plain(bench::to_string(sizes));
  }
};

template <>
struct SchemaOf<bench::WorkloadOptions> {
  static const Schema& schema() {
    using T = bench::WorkloadOptions;
    static const auto kSchema = Schema::of<T>(
        "Workload",
        {field("reads", &T::reads, "mixed, txn-mixed: fraction of operations that are reads.")
             .min(0)
             .max(1)
             .flag_named("reads"),
         field("serializable", &T::serializable,
               "Read without quorum: faster, but results may be stale.")
             .flag_named("serializable"),
         field("limit", &T::limit, "range, kubernetes: keys per page.").flag_named("limit"),
         field("count_only", &T::count_only, "range: request only the number of keys.")
             .flag_named("count-only"),
         field("keys_only", &T::keys_only, "range: request keys without values.")
             .flag_named("keys-only"),
         field("txn_ops", &T::txn_ops, "txn: keys that each transaction compares and writes.")
             .min(1)
             .max(128)
             .flag_named("txn-ops"),
         field("contended", &T::contended,
               "txn, lock: number of keys that all clients share; 0: each client has its own.")
             .flag_named("contended"),
         field("watchers", &T::watchers, "watch-latency, kubernetes: number of watchers.")
             .min(1)
             .flag_named("watchers"),
         field("events", &T::events, "watch-get: past events that each operation reads.")
             .min(1)
             .flag_named("events"),
         field("lease_ttl", &T::lease_ttl, "TTL of the granted leases.")
             .min(std::chrono::seconds(1))
             .flag_named("lease-ttl"),
         field("steps", &T::steps, "scale: number of latency and memory samples.")
             .min(1)
             .max(1'000)
             .flag_named("steps")});
    return kSchema;
  }
};

template <>
struct SchemaOf<bench::Search> {
  static const Schema& schema() {
    using T = bench::Search;
    static const auto kSchema = Schema::of<T>(
        "Search", {field("from", &T::from, "Initial rate, in operations per second.")
                       .min(1)
                       .flag_named("search-from"),
                   field("step", &T::step, "How long each rate is measured.")
                       .min(std::chrono::seconds(1))
                       .flag_named("search-step"),
                   field("p99", &T::p99, "A rate is sustained if its P99 is below this value.")
                       .min(std::chrono::milliseconds(1))
                       .flag_named("search-p99"),
                   field("precision", &T::precision,
                         "Stop when the highest sustained rate and the lowest failed rate differ "
                         "by less than this fraction.")
                       .min(0.01)
                       .max(0.5)
                       .flag_named("search-precision"),
                   field("max", &T::max, "Highest rate to try.").min(1).flag_named("search-max")});
    return kSchema;
  }
};

}  // namespace etcdmon::config

namespace etcdmon::bench {

using config::field;
using config::Schema;
using namespace std::chrono_literals;

namespace {

constexpr std::uint32_t kClients = 10;
constexpr std::uint32_t kOpenClients = 500;
constexpr std::uint32_t kClientsPerConnection = 16;
constexpr std::uint32_t kMostAutomaticConnections = 64;

// As in etcdctl's `check perf`, with one connection per client, for one minute.
constexpr std::array kPresets{Preset{"s", 150, 50}, Preset{"m", 1'000, 200},
                              Preset{"l", 8'000, 500}, Preset{"xl", 15'000, 1'000}};
constexpr std::uint32_t kPresetKey = 256;
constexpr std::uint32_t kPresetValue = 1'024;

// For both sides, more streams on a connection are cheaper than more connections.
std::uint32_t connections_for(std::uint32_t clients) {
  return std::clamp((clients + kClientsPerConnection - 1) / kClientsPerConnection,
                    std::min(clients, 4U), kMostAutomaticConnections);
}

}  // namespace

const Schema& LoadOptions::schema() {
  using T = LoadOptions;
  static const auto kSchema = Schema::of<T>(
      "Load",
      {field(
           "clients", &T::clients,
           "Maximum number of concurrent operations. Unset: 10; 500 with --rate or --search, where "
           "too few clients would limit the rate.")
           .min(1)
           .flag_named("clients"),
       field("connections", &T::connections,
             "Connections that the clients share; 0: one per 16 clients, at least 4.")
           .flag_named("connections"),
       field("threads", &T::threads, "Threads that generate the load.")
           .min(1)
           .flag_named("threads"),
       field("rate", &T::rate,
             "Operations per second (open loop): each operation is scheduled, and its latency is "
             "measured from the scheduled time. 0: closed loop: each client sends its next "
             "operation after the previous response.")
           .min(0)
           .flag_named("rate"),
       field("arrivals", &T::arrivals,
             "Open loop: even intervals, or poisson: random ones, like those of independent users.")
           .flag_named("arrivals"),
       field("ramp_to", &T::ramp_to,
             "Open loop: rate at the end of the duration; it changes linearly. 0: constant rate.")
           .min(0)
           .flag_named("ramp-to"),
       field("patience", &T::patience,
             "Open loop: drop and count operations that wait this long for a free client.")
           .min(1ms)
           .flag_named("patience")});
  return kSchema;
}

const Schema& LengthOptions::schema() {
  using T = LengthOptions;
  static const auto kSchema = Schema::of<T>(
      "Length",
      {field("ops", &T::ops,
             "Operations to measure; 0: no limit. Default without --duration: --benchmark-ops.")
           .flag_named("ops"),
       field(
           "duration", &T::duration,
           "Time to measure; 0: no limit. With --ops, the run ends at whichever limit comes first.")
           .flag_named("duration"),
       field("warm_up", &T::warm_up, "How long to apply the same load before measuring.")
           .flag_named("warm-up"),
       field("timeout", &T::timeout,
             "Timeout of an operation, which then fails with DeadlineExceeded.")
           .min(10ms)
           .flag_named("timeout")});
  return kSchema;
}

const Schema& SearchOptions::schema() {
  using T = SearchOptions;
  static const auto kSchema = Schema::of<T>(
      "Search", {field("enabled", &T::enabled,
                       "Search for the highest rate with a P99 below --search-p99 (open loop).")
                     .flag_named("search"),
                 field("plan", &T::search, "Parameters of the search.")});
  return kSchema;
}

const Schema& DataOptions::schema() {
  using T = DataOptions;
  static const auto kSchema = Schema::of<T>(
      "Keys and values",
      {field("key_space", &T::key_space, "Number of distinct keys.").min(1).flag_named("key-space"),
       field("key_size", &T::key_size, "Key size in bytes, excluding the prefix.")
           .min(8)
           .flag_named("key-size"),
       field("key_order", &T::key_order, "Order of the keys. Unset: depends on the workload.")
           .flag_named("key-order"),
       field("skew", &T::skew, "zipfian: exponent, between 0 and 1.").flag_named("skew"),
       field("value_size", &T::value_size,
             "Value size in bytes: 256, 128-4096 (uniform) or lognormal:1KiB-64KiB (median and "
             "maximum). Values are random, so they cannot be compressed.")
           .flag_named("value-size"),
       field("seed", &T::seed, "Random seed: the same seed produces the same requests.")
           .flag_named("seed"),
       field("prefix", &T::prefix,
             "Prefix of all keys. It must not contain other keys, because all are deleted "
             "afterwards.")
           .rule([](const std::string& text) -> config::ValueError {
             if (!text.empty()) return std::nullopt;
             return "must not be empty: all keys under it are deleted afterwards";
           })
           .flag_named("prefix")});
  return kSchema;
}

const Schema& SafetyOptions::schema() {
  using T = SafetyOptions;
  static const auto kSchema = Schema::of<T>(
      "Safety",
      {field("force", &T::force, "Run even if the cluster is unhealthy, near its quota or busy.")
           .flag_named("force"),
       field("test_cluster", &T::test_cluster,
             "The cluster is not in use: ignore its other traffic, and do not abort on a leader "
             "change.")
           .flag_named("test-cluster"),
       field("busy_above", &T::busy_above,
             "Refuse to run if other traffic exceeds this many requests per second, unless --force "
             "is "
             "given.")
           .min(0)
           .flag_named("busy-above"),
       field("abort_p99", &T::abort_p99,
             "Abort when the P99 is above this value for three seconds.")
           .min(1ms)
           .flag_named("abort-p99"),
       field("abort_on_leader_change", &T::abort_on_leader_change,
             "Abort when the leader changes. Unset: true except with --test-cluster.")
           .flag_named("abort-on-leader-change"),
       field("clean_up", &T::clean_up, "Delete the keys afterwards.").flag_named("clean-up"),
       field("clear_prefix", &T::clear_prefix,
             "First delete the keys that an earlier benchmark left under the prefix.")
           .flag_named("clear-prefix"),
       field("compact", &T::compact,
             "Compact etcd's history afterwards. Watchers of other programs that lag behind must "
             "then restart.")
           .flag_named("compact")});
  return kSchema;
}

const Schema& Options::schema() {
  using T = Options;
  static const auto kSchema = Schema::of<T>(
      "Workload",
      {field("load", &T::load, "Amount of load."),
       field("length", &T::length, "Length of the run."),
       field("search", &T::search, "Search for the highest rate."),
       field("shape", &T::workload_options, "Workload-specific options."),
       field("target", &T::target, "Members that receive the load.").flag_named("target"),
       field("settle", &T::settle,
             "Before reads are measured, wait until etcd 3.4 has released its buffer of recent "
             "writes.")
           .flag_named("settle"),
       field("http2", &T::http2,
             "HTTP/2 encoder: raw is optimised; reference is slower and has the same results.")
           .flag_named("http2"),
       field("data", &T::data, "Keys and values."),
       field("safety", &T::safety, "Protection of clusters that are in use.")});
  return kSchema;
}

RunSpec spec_of(const Options& options, std::string workload, std::uint64_t default_ops) {
  RunSpec spec;
  spec.workload = std::move(workload);
  const auto& load = options.load;
  const bool open = load.rate > 0 || options.search.enabled;
  const auto clients = load.clients.value_or(open ? kOpenClients : kClients);
  spec.load = {.clients = clients,
               .connections = load.connections != 0 ? load.connections
                                                    : std::max(connections_for(clients),
                                                               std::min(load.threads, clients)),
               .threads = load.threads,
               .rate = load.rate,
               .arrivals = load.arrivals,
               .ramp_to = load.ramp_to,
               .patience = load.patience};
  const auto& length = options.length;
  spec.ops = length.ops.value_or(length.duration.count() > 0 ? 0 : default_ops);
  spec.duration = length.duration;
  spec.warm_up = length.warm_up;
  spec.timeout = length.timeout;
  if (options.search.enabled) spec.search = options.search.search;
  spec.setup_rate = spec.search ? spec.search->max : load.rate;
  const auto& data = options.data;
  spec.keys = {
      .order = data.key_order, .space = data.key_space, .size = data.key_size, .skew = data.skew};
  spec.values = data.value_size;
  spec.seed = data.seed;
  spec.prefix = data.prefix;
  spec.workload_options = options.workload_options;
  spec.target = options.target;
  spec.settle = options.settle;
  spec.http2 = options.http2;
  const auto& safety = options.safety;
  spec.abort.p99 = safety.abort_p99;
  spec.abort.leader_change = safety.abort_on_leader_change.value_or(!safety.test_cluster);
  spec.clean_up = safety.clean_up;
  return spec;
}

std::vector<config::FlagSpec> option_flags() {
  auto flags = config::flags_of(Options::schema());
  for (auto& flag : flags) flag.environment.clear();
  return flags;
}

std::vector<config::Issue> apply_flags(Options& options, std::span<const config::FlagValue> flags) {
  config::Loader loader(options, config::read_file);
  loader.apply_flags(flags);
  loader.check();
  return loader.issues();
}

std::vector<std::pair<std::string, std::string>> settings_of(const Options& options) {
  std::vector<std::pair<std::string, std::string>> settings;
  for (const auto& binding : config::bindings_of(Options::schema())) {
    const void* owner = &options;
    for (const auto* step : binding.chain) {
      if (step == &binding.field()) break;
      owner = step->section(owner, 0);
    }
    const auto shown = binding.field().to_node(owner);
    if (shown.kind != config::Node::Kind::kNull)
      settings.emplace_back(binding.flag.name, shown.text);
  }
  return settings;
}

const Preset* find_preset(std::string_view name) {
  const auto* const found = std::ranges::find(kPresets, name, &Preset::name);
  return found == kPresets.end() ? nullptr : found;
}

void apply_preset(Options& options, const Preset& preset) {
  options.load.clients = preset.clients;
  options.load.connections = preset.clients;
  options.load.rate = preset.rate;
  options.length.ops = 0;
  options.length.duration = 60s;
  options.data.key_size = kPresetKey;
  options.data.value_size =
      SizeDistribution{SizeDistribution::Kind::kFixed, kPresetValue, kPresetValue};
}

}  // namespace etcdmon::bench
