#include "api/metrics/member_counters.hpp"

#include <algorithm>
#include <array>
#include <numeric>
#include <string>
#include <string_view>

#include "model/counters.hpp"
#include "model/rejections.hpp"

namespace etcdmon::api {

namespace {

using model::Counted;
using model::TimedOperation;

struct CounterFamily {
  std::string_view name;
  std::string_view help;
  Counted first;  ///< kCount: the family has the member's model::Rejections
  /// With a label, the family has a series for each value: `first` and the enumerators after it.
  std::string_view label{};
  std::span<const std::string_view> label_values{};
};

struct HistogramFamily {
  std::string_view name;
  std::string_view help;
  TimedOperation operation;
};

constexpr auto kMethodLabels =
    std::to_array<std::string_view>({"range", "put", "delete", "txn", "lease", "other"});
constexpr auto kCodeLabels = std::to_array<std::string_view>(
    {"unavailable", "deadline_exceeded", "canceled", "resource_exhausted", "other"});

constexpr auto kCounterFamilies = std::to_array<CounterFamily>({
    {"etcdmon_member_requests_total", "Requests started by method, without the monitor's.",
     Counted::kRangeRequests, "method", kMethodLabels},
    {"etcdmon_member_read_requests_total", "Read requests started, without the monitor's.",
     Counted::kReadRequests},
    {"etcdmon_member_write_requests_total",
     "Put, DeleteRange and Txn requests started, without the monitor's.", Counted::kWriteRequests},
    {"etcdmon_member_request_errors_total",
     "Requests that were canceled or failed with a server-side error code, without the monitor's.",
     Counted::kUnavailableErrors, "code", kCodeLabels},
    {"etcdmon_member_rejected_requests_total",
     "Requests that were rejected as invalid or not permitted, without the monitor's.",
     Counted::kCount},
    {"etcdmon_member_cpu_seconds_total", "CPU time of the member's process.", Counted::kCpuSeconds},
    {"etcdmon_member_client_receive_bytes_total", "Bytes received from gRPC clients.",
     Counted::kClientReceivedBytes},
    {"etcdmon_member_client_send_bytes_total", "Bytes sent to gRPC clients.",
     Counted::kClientSentBytes},
    {"etcdmon_member_peer_receive_bytes_total", "Bytes received from peers.",
     Counted::kPeerReceivedBytes},
    {"etcdmon_member_peer_send_bytes_total", "Bytes sent to peers.", Counted::kPeerSentBytes},
    {"etcdmon_member_host_receive_bytes_total", "Bytes received by the host, from node_exporter.",
     Counted::kHostReceivedBytes},
    {"etcdmon_member_host_send_bytes_total", "Bytes sent by the host, from node_exporter.",
     Counted::kHostSentBytes},
    {"etcdmon_member_puts_total", "Keys put, as counted by the store.", Counted::kPuts},
    {"etcdmon_member_ranges_total", "Ranges read from the store, without the monitor's.",
     Counted::kRanges},
    {"etcdmon_member_deletes_total", "Delete operations of the store.", Counted::kDeletes},
    {"etcdmon_member_txns_total", "Transactions of the store with more than one operation.",
     Counted::kTxns},
    {"etcdmon_member_proposals_committed_total", "Raft proposals committed.",
     Counted::kProposalsCommitted},
    {"etcdmon_member_proposals_applied_total", "Raft proposals applied.",
     Counted::kProposalsApplied},
    {"etcdmon_member_proposals_failed_total", "Raft proposals that failed.",
     Counted::kProposalsFailed},
    {"etcdmon_member_slow_applies_total", "Requests that took too long to apply.",
     Counted::kSlowApplies},
    {"etcdmon_member_slow_read_indexes_total",
     "Linearizable reads that waited too long for their read index.", Counted::kSlowReadIndexes},
    {"etcdmon_member_read_indexes_failed_total",
     "Linearizable reads that failed to get a read index.", Counted::kReadIndexesFailed},
    {"etcdmon_member_heartbeat_failures_total", "Heartbeats that the leader sent too late.",
     Counted::kHeartbeatFailures},
    {"etcdmon_member_events_total", "Events sent to watchers.", Counted::kEvents},
});

constexpr auto kHistogramFamilies = std::to_array<HistogramFamily>({
    {"etcdmon_member_wal_fsync_duration_seconds", "Fsync time of the write-ahead log.",
     TimedOperation::kWalFsync},
    {"etcdmon_member_backend_commit_duration_seconds", "Commit time of the database.",
     TimedOperation::kBackendCommit},
    {"etcdmon_member_apply_duration_seconds", "Time to apply a request; etcd 3.5 and newer.",
     TimedOperation::kApply},
    {"etcdmon_member_server_read_duration_seconds",
     "Time of a read, measured by the server; includes failed reads and the monitor's.",
     TimedOperation::kServerRead},
    {"etcdmon_member_server_write_duration_seconds",
     "Time of a write, measured by the server; includes failed writes and the monitor's.",
     TimedOperation::kServerWrite},
    {"etcdmon_member_peer_rtt_duration_seconds", "Round-trip time to all connected peers.",
     TimedOperation::kPeerRtt},
    {"etcdmon_member_probe_read_duration_seconds", "Time of the monitor's linearizable reads.",
     TimedOperation::kProbeRead},
    {"etcdmon_member_probe_write_duration_seconds", "Time of the monitor's write probes.",
     TimedOperation::kProbeWrite},
});

void write_totals(ExpositionWriter& writer, const CounterFamily& family, const std::string& labels,
                  const model::MemberCounters& counters, SteadyTime now) {
  if (family.label.empty()) writer.sample(labels, counters.total(family.first, now));
  for (std::size_t i = 0; i < family.label_values.size(); ++i) {
    auto with_value = labels;
    append_label(with_value, family.label, family.label_values[i]);
    const auto counted = static_cast<Counted>(static_cast<std::size_t>(family.first) + i);
    writer.sample(with_value, counters.total(counted, now));
  }
}

// A series begins with the first rejection of its kind.
void write_rejections(ExpositionWriter& writer, const std::string& labels,
                      const model::MemberFacts& member) {
  if (!member.metrics || !member.metrics->rejections) return;
  for (const auto& kind : member.metrics->rejections->kinds) {
    auto with_kind = labels;
    append_label(with_kind, "grpc_code", kind.code);
    append_label(with_kind, "grpc_method", kind.method);
    writer.sample(with_kind, kind.total);
  }
}

metrics::Histogram::Snapshot snapshot_of(const model::DurationHistogram& histogram) {
  const auto finite = std::span(histogram.counts).first(histogram.bounds.size());
  metrics::Histogram::Snapshot snapshot;
  snapshot.bounds = histogram.bounds;
  snapshot.cumulative.resize(finite.size());
  std::partial_sum(finite.begin(), finite.end(), snapshot.cumulative.begin());
  snapshot.count = snapshot.cumulative.back() + histogram.counts[finite.size()];
  snapshot.sum = histogram.sum;
  return snapshot;
}

}  // namespace

std::size_t count_counter_families() {
  return kCounterFamilies.size() + kHistogramFamilies.size();
}

void begin_counter_family(ExpositionWriter& writer, std::size_t family) {
  if (family < kCounterFamilies.size()) {
    const auto& row = kCounterFamilies[family];
    writer.family(row.name, row.help, metrics::Kind::kCounter);
  } else {
    const auto& row = kHistogramFamilies[family - kCounterFamilies.size()];
    writer.family(row.name, row.help, metrics::Kind::kHistogram);
  }
}

void append_counter_samples(ExpositionWriter& writer, std::size_t family,
                            std::span<const ClusterExposition::Labelled> clusters) {
  for (const auto& cluster : clusters) {
    const auto& members = cluster.view->members;
    const auto now = cluster.view->observation.at.steady;
    for (std::size_t i = 0; i < std::min(members.size(), cluster.members.size()); ++i) {
      const auto& labels = cluster.members[i];
      const auto& counters = members[i].counters;
      if (!counters || labels.empty() || members[i].values.get(model::Metric::kUp) == 0.0) continue;
      if (family < kCounterFamilies.size()) {
        if (kCounterFamilies[family].first != Counted::kCount)
          write_totals(writer, kCounterFamilies[family], labels, *counters, now);
        else if (now <= counters->page_current_until)
          write_rejections(writer, labels, cluster.view->observation.members[i]);
        continue;
      }
      const auto operation = kHistogramFamilies[family - kCounterFamilies.size()].operation;
      if (const auto* const histogram = counters->histogram(operation, now))
        writer.histogram(labels, snapshot_of(*histogram));
    }
  }
}

}  // namespace etcdmon::api
