// bench/workload/factories.hpp: creates each workload.
#pragma once

#include <memory>

#include "bench/workload/workload.hpp"

namespace etcdmon::bench {

std::unique_ptr<Workload> make_delete(const RunSpec& spec, WorkerShare share);
std::unique_ptr<Workload> make_kubernetes(const RunSpec& spec, WorkerShare share);
std::unique_ptr<Workload> make_lease_grant(const RunSpec& spec, WorkerShare share);
std::unique_ptr<Workload> make_lease_keepalive(const RunSpec& spec, WorkerShare share);
std::unique_ptr<Workload> make_lock(const RunSpec& spec, WorkerShare share);
std::unique_ptr<Workload> make_mixed(const RunSpec& spec, WorkerShare share);
std::unique_ptr<Workload> make_range(const RunSpec& spec, WorkerShare share);
std::unique_ptr<Workload> make_read(const RunSpec& spec, WorkerShare share);
std::unique_ptr<Workload> make_scale(const RunSpec& spec, WorkerShare share);
std::unique_ptr<Workload> make_txn(const RunSpec& spec, WorkerShare share);
std::unique_ptr<Workload> make_txn_mixed(const RunSpec& spec, WorkerShare share);
std::unique_ptr<Workload> make_watch_get(const RunSpec& spec, WorkerShare share);
std::unique_ptr<Workload> make_watch_latency(const RunSpec& spec, WorkerShare share);
std::unique_ptr<Workload> make_write(const RunSpec& spec, WorkerShare share);

/// Puts each key of the key space once, in order.
std::unique_ptr<Workload> make_key_preparation(const RunSpec& spec, WorkerShare share);
/// Puts the first key repeatedly.
std::unique_ptr<Workload> make_history_preparation(const RunSpec& spec, WorkerShare share);

}  // namespace etcdmon::bench
