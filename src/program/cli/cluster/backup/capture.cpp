// `backup capture`, which the monitor runs for each cluster.
#include "backup/changes/capture.hpp"

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <tuple>

#include <boost/asio/signal_set.hpp>
#include <fmt/format.h>

#include "async/run_on.hpp"
#include "cli/cluster/backup/backup.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "collect/discovery.hpp"
#include "os/signals.hpp"
#include "os/wake_signal.hpp"

namespace etcdmon::cli {

namespace {

using CaptureSignals = asio::basic_signal_set<Executor>;

// The monitor kills the process after 800 ms.
constexpr std::chrono::milliseconds kTimeToStore{700};

Task<Result<etcd::ClusterConnectionOptions>> discover_root_connection(app::ClusterSettings cluster,
                                                                      net::Resolver& resolver) {
  if (!cluster.discovery_srv.empty()) {
    const auto found = co_await collect::discover_endpoints(
        resolver, cluster.discovery_srv, cluster.discovery_srv_name, app::wants_tls(cluster.tls));
    if (!found && cluster.endpoints.empty()) co_return found.error();
    if (found) cluster.endpoints.insert(cluster.endpoints.end(), found->begin(), found->end());
  }
  co_return root_connection(cluster);
}

Task<bool> capture_until_stopped(backup::Capture& capture, CaptureSignals& signals) {
  capture.start();
  while (true) {
    const int number = co_await signals.async_wait(use_task);
    if (number != os::kSigWake) break;
    capture.refresh();
  }
  co_return co_await capture.finish(std::chrono::steady_clock::now() + kTimeToStore);
}

void print_capture_report(const backup::CaptureReport& report) {
  fmt::print("{}\n", to_json_text(report));
  std::ignore = std::fflush(stdout);
}

}  // namespace

Result<Exit> capture_changes(const BackupRequest& request) {
  const auto& cluster = *request.clusters.front();
  backup::Job job(job_options(request.settings, cluster));
  if (const auto archive = backup::Archive::open(job); !archive)
    return backup_failed(cluster.name, archive.error());
  CaptureSignals signals(job.loop().get_executor(), os::kSigTerm, os::kSigInt, os::kSigWake);
  const os::StopRequests stop_requests({.wakes_loop = true});
  backup::Capture capture(job.loop().get_executor(),
                          {.job = job.options(),
                           .find_cluster =
                               [&cluster](net::Resolver& resolver) {
                                 return discover_root_connection(cluster, resolver);
                               },
                           .known = cluster.known,
                           .basis = request.capture.basis,
                           .skips_backlog = request.capture.skips_backlog,
                           .on_report = &print_capture_report});
  const bool is_stored = run_on(job.loop(), capture_until_stopped(capture, signals));
  if (!is_stored) {
    print_warning(
        "{}: the last changes were not stored in time; the next start requests them again",
        cluster.name);
  }
  // Without destructors: a call to the storage may hang.
  std::_Exit(static_cast<int>(is_stored ? Exit::kOk : Exit::kFailed));
}

}  // namespace etcdmon::cli
