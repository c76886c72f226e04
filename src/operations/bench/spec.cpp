#include "bench/spec.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/units.hpp"
#include "config/suggest.hpp"

namespace etcdmon::bench {

namespace {

constexpr std::uint32_t kMaxValueSize = 64U << 20U;
// Default of etcd's --max-request-bytes.
constexpr std::uint64_t kMaxRequestSize = 3U << 19U;

Result<std::uint32_t> parse_size(std::string_view text) {
  ETCDMON_TRY(const Bytes bytes, parse_bytes(text));
  if (bytes.value > kMaxValueSize) {
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("{} is too large for a value: at most 64MiB", text)};
  }
  return static_cast<std::uint32_t>(bytes.value);
}

class SpecErrors {
 public:
  void require(bool condition, std::string error) {
    if (!condition) errors_.push_back(std::move(error));
  }
  void add(std::string error) { errors_.push_back(std::move(error)); }
  std::vector<std::string> take() && { return std::move(errors_); }

 private:
  std::vector<std::string> errors_;
};

void check_load(const RunSpec& spec, SpecErrors& errors) {
  const auto& load = spec.load;
  errors.require(load.clients > 0 && load.clients <= 100'000,
                 "clients must be between 1 and 100000");
  errors.require(load.connections > 0 && load.connections <= 50'000,
                 "connections must be between 1 and 50000");
  errors.require(load.connections <= load.clients,
                 fmt::format("{} connections for {} clients: each connection needs a client",
                             load.connections, load.clients));
  errors.require(load.threads > 0 && load.threads <= 64, "threads must be between 1 and 64");
  errors.require(load.threads <= load.connections,
                 fmt::format("{} threads for {} connections: each thread needs a connection",
                             load.threads, load.connections));
  errors.require(std::isfinite(load.rate) && load.rate >= 0 && load.rate <= 1e7,
                 "rate must be between 0 (closed loop) and 10000000 operations per second");
  errors.require(
      std::isfinite(load.ramp_to) && load.ramp_to >= 0 && load.ramp_to <= 1e7,
      "the rate at the end of the ramp must be between 0 and 10000000 operations per second");
  errors.require(load.ramp_to == 0 || (load.rate > 0 && spec.duration.count() > 0),
                 "a ramp needs a rate and a duration");
  errors.require(load.patience.count() > 0, "patience must be greater than 0");
}

void check_search(const RunSpec& spec, SpecErrors& errors) {
  if (!spec.search) return;
  const auto& search = *spec.search;
  errors.require(std::isfinite(search.from) && search.from >= 1 && search.from <= search.max,
                 "the search must start at a rate between 1 and its maximum");
  errors.require(std::isfinite(search.max) && search.max <= 1e7,
                 "the maximum rate of the search is 10000000 operations per second");
  errors.require(search.step >= Milliseconds(1'000), "a step of the search must take at least 1s");
  errors.require(search.p99.count() > 0, "the P99 of the search must be above 0");
  errors.require(search.precision >= 0.01 && search.precision <= 0.5,
                 "the precision of the search must be between 0.01 and 0.5");
  errors.require(spec.load.ramp_to == 0, "a run cannot be a ramp and a search at the same time");
  errors.require(spec.workload != "scale", "the scale workload cannot search for a rate");
}

void check_data(const RunSpec& spec, SpecErrors& errors) {
  errors.require(spec.keys.space > 0 && spec.keys.space <= 1'000'000'000,
                 "the key space must be between 1 and 1000000000 keys");
  errors.require(spec.keys.size >= 8 && spec.keys.size <= 8'192,
                 "keys must have 8 to 8192 bytes after the prefix");
  errors.require(spec.keys.skew > 0 && spec.keys.skew < 1, "skew must be between 0 and 1");
  errors.require(spec.values.min <= spec.values.max && spec.values.max <= kMaxValueSize,
                 "the maximum value size must be between the minimum and 64MiB");
  errors.require(spec.values.kind != SizeDistribution::Kind::kLogNormal || spec.values.min > 0,
                 "a lognormal value size needs a median of at least 1");
  errors.require(!spec.prefix.empty(),
                 "the prefix must not be empty: all keys under it are deleted");
}

void check_shape(const RunSpec& spec, SpecErrors& errors) {
  const auto& workload_options = spec.workload_options;
  errors.require(workload_options.reads >= 0 && workload_options.reads <= 1,
                 "reads must be between 0 and 1");
  errors.require(!(workload_options.count_only && workload_options.keys_only),
                 "count-only and keys-only are mutually exclusive");
  errors.require(workload_options.txn_ops > 0 && workload_options.txn_ops <= 128,
                 "a transaction must have 1 to 128 operations (etcd's --max-txn-ops)");
  errors.require(workload_options.watchers > 0 && workload_options.watchers <= 1'000'000,
                 "watchers must be between 1 and 1000000");
  errors.require(workload_options.events > 0 && workload_options.events <= 100'000,
                 "events must be between 1 and 100000");
  errors.require(workload_options.lease_ttl.count() >= 1, "the lease TTL must be at least 1s");
  errors.require(workload_options.steps > 0 && workload_options.steps <= 1'000,
                 "steps must be between 1 and 1000");
  errors.require(spec.workload != "scale" || spec.ops > 0,
                 "the scale workload needs ops, the number of keys to write");
  if (spec.workload != "delete") return;
  errors.require(!spec.search && spec.warm_up.count() == 0 && spec.ops <= spec.keys.space,
                 "the delete workload deletes each key once: it does not support a search or a "
                 "warm-up, and needs at "
                 "least as many keys as operations");
}

}  // namespace

std::vector<std::string> validation_errors(const RunSpec& spec) {
  SpecErrors errors;
  if (auto error = workload_error(spec.workload)) errors.add(*std::move(error));
  errors.require(!spec.endpoints.empty(), "no endpoint was given");
  const bool wants_tls = std::ranges::any_of(spec.endpoints, &net::Endpoint::tls);
  errors.require(!wants_tls || spec.tls.has_value(), "an https endpoint needs TLS options");
  errors.require(spec.user.empty() || !spec.password.empty(), "a user needs a password");
  check_load(spec, errors);
  check_search(spec, errors);
  errors.require(spec.search || spec.ops > 0 || spec.duration.count() > 0,
                 "a run needs a number of operations, a duration, or both");
  errors.require(spec.warm_up.count() >= 0 && spec.duration.count() >= 0,
                 "durations must not be negative");
  errors.require(spec.timeout >= Milliseconds(10),
                 "the timeout of an operation must be at least 10ms");
  check_data(spec, errors);
  check_shape(spec, errors);
  return std::move(errors).take();
}

std::optional<std::string> size_warning(const RunSpec& spec) {
  const bool has_many_keys = spec.workload.starts_with("txn");
  const std::uint64_t keys = has_many_keys ? spec.workload_options.txn_ops : 1;
  const auto request = keys * (spec.prefix.size() + spec.keys.size + spec.values.max);
  if (request <= kMaxRequestSize) return std::nullopt;
  return fmt::format(
      "the largest requests are {} bytes, but etcd rejects more than {} unless "
      "--max-request-bytes is raised on every member",
      request, kMaxRequestSize);
}

std::optional<std::string> workload_error(const std::string& name,
                                          std::vector<std::string> other_words) {
  auto names = std::move(other_words);
  for (const auto& workload : workloads()) names.emplace_back(workload.name);
  if (std::ranges::find(names, name) != names.end()) return std::nullopt;
  const auto closest = config::closest(name, names);
  if (!closest.empty())
    return fmt::format("unknown workload {:?}; did you mean {}?", name, closest);
  return fmt::format("unknown workload {:?}; use one of {}", name, fmt::join(names, ", "));
}

Result<SizeDistribution> parse_size_distribution(std::string_view text) {
  constexpr std::string_view kLogNormal = "lognormal:";
  SizeDistribution sizes;
  auto rest = text;
  if (rest.starts_with(kLogNormal)) {
    sizes.kind = SizeDistribution::Kind::kLogNormal;
    rest.remove_prefix(kLogNormal.size());
  }
  const auto dash = rest.find('-');
  if (dash == std::string_view::npos) {
    if (sizes.kind == SizeDistribution::Kind::kLogNormal) {
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("{:?}: use lognormal:MEDIAN-MAX", text)};
    }
    ETCDMON_TRY(sizes.min, parse_size(rest));
    sizes.max = sizes.min;
    return sizes;
  }
  if (sizes.kind == SizeDistribution::Kind::kFixed) sizes.kind = SizeDistribution::Kind::kUniform;
  ETCDMON_TRY(sizes.min, parse_size(rest.substr(0, dash)));
  ETCDMON_TRY(sizes.max, parse_size(rest.substr(dash + 1)));
  if (sizes.min > sizes.max) {
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("{:?}: the larger size must come second", text)};
  }
  return sizes;
}

std::string to_string(const SizeDistribution& sizes) {
  if (sizes.kind == SizeDistribution::Kind::kFixed) return format_bytes(Bytes{sizes.min});
  return fmt::format("{}{}-{}",
                     sizes.kind == SizeDistribution::Kind::kLogNormal ? "lognormal:" : "",
                     format_bytes(Bytes{sizes.min}), format_bytes(Bytes{sizes.max}));
}

std::string_view name_of(LoadTarget target) {
  switch (target) {
    case LoadTarget::kAll:
      return "all";
    case LoadTarget::kLeader:
      return "leader";
    case LoadTarget::kFollowers:
      return "followers";
  }
  return "all";
}

std::string_view name_of(Keys::Order order) {
  switch (order) {
    case Keys::Order::kSequential:
      return "sequential";
    case Keys::Order::kUniform:
      return "uniform";
    case Keys::Order::kZipfian:
      return "zipfian";
  }
  return "sequential";
}

}  // namespace etcdmon::bench
