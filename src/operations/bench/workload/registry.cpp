#include <algorithm>

#include "bench/workload/factories.hpp"

namespace etcdmon::bench {

namespace {

std::uint64_t key_space_size(const RunSpec& spec) {
  return spec.keys.space;
}
std::uint64_t past_event_count(const RunSpec& spec) {
  return spec.workload_options.events;
}
std::uint32_t watcher_count(const RunSpec& spec) {
  return spec.workload_options.watchers;
}

// In the order of the help text.
const std::vector<WorkloadType>& types() {
  static const std::vector<WorkloadType> kAll = {
      {.entry = {"write", "puts, sequential keys", true}, .make = make_write},
      {.entry = {"read", "single-key reads, random keys", false},
       .make = make_read,
       .puts_to_prepare = key_space_size,
       .make_preparation = make_key_preparation},
      {.entry = {"mixed", "reads and writes, 70 % reads", true},
       .make = make_mixed,
       .puts_to_prepare = key_space_size,
       .make_preparation = make_key_preparation},
      {.entry = {"range", "pages of keys", false},
       .make = make_range,
       .puts_to_prepare = key_space_size,
       .make_preparation = make_key_preparation},
      {.entry = {"delete", "deletes of existing keys", true},
       .make = make_delete,
       .puts_to_prepare = key_space_size,
       .make_preparation = make_key_preparation},
      {.entry = {"txn", "compare-and-swap of one or more keys", true}, .make = make_txn},
      {.entry = {"txn-mixed", "transactions that either read or write", true},
       .make = make_txn_mixed,
       .puts_to_prepare = key_space_size,
       .make_preparation = make_key_preparation},
      {.entry = {"watch-latency", "from put to event at every watcher", true},
       .make = make_watch_latency,
       .watchers = watcher_count},
      {.entry = {"watch-get", "watches that read past events, which etcd serves every 100 ms",
                 false},
       .make = make_watch_get,
       .puts_to_prepare = past_event_count,
       .make_preparation = make_history_preparation},
      {.entry = {"lease-grant", "new leases", true}, .make = make_lease_grant},
      {.entry = {"lease-keepalive", "keep-alives of leases", false}, .make = make_lease_keepalive},
      {.entry = {"lock", "software transactions: read a key, then write it if it is unchanged",
                 true},
       .make = make_lock},
      {.entry = {"kubernetes", "API server traffic: conditional updates, pages, watches, leases",
                 true},
       .make = make_kubernetes,
       .puts_to_prepare = key_space_size,
       .make_preparation = make_key_preparation,
       .watchers = watcher_count},
      {.entry = {"scale", "writes keys and shows how latency and memory use grow", true},
       .make = make_scale},
  };
  return kAll;
}

}  // namespace

const std::vector<WorkloadEntry>& workloads() {
  static const std::vector<WorkloadEntry> kEntries = [] {
    std::vector<WorkloadEntry> entries;
    for (const auto& type : types()) entries.push_back(type.entry);
    return entries;
  }();
  return kEntries;
}

const WorkloadType* find_workload(std::string_view name) {
  const auto found = std::ranges::find_if(
      types(), [name](const WorkloadType& type) { return type.entry.name == name; });
  return found == types().end() ? nullptr : &*found;
}

}  // namespace etcdmon::bench
