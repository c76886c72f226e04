#include "prefixes/prefix_writes.hpp"

#include <chrono>
#include <limits>
#include <optional>
#include <utility>

#include "async/timeout.hpp"
#include "etcd/watch.hpp"
#include "snapshot/kubernetes.hpp"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::prefixes {

namespace {

constexpr std::chrono::seconds kWatchFor{5};
constexpr std::int64_t kMaxWatchedBytes = 8 << 20;

// nullopt: enough has arrived.
Task<std::optional<Error>> count_writes(etcd::Watch& watch, std::int64_t last,
                                        WriteSample& sample) {
  while (sample.bytes() < kMaxWatchedBytes && watch.next_revision() <= last) {
    const auto response = co_await watch.next();
    if (!response) co_return response.error();
    for (const auto& event : response->events()) {
      const auto& kv = event.kv();
      if (event.type() == wire::Event::DELETE) continue;
      sample.add(kv.key(), static_cast<std::int64_t>(kv.key().size() + kv.value().size()),
                 snapshot::writer_of(kv.value()));
    }
  }
  co_return std::nullopt;
}

Task<Result<WriteSample>> sample_writes(etcd::ClusterConnection& connection,
                                        etcd::WatchOptions options, std::int64_t last) {
  etcd::Watch watch(connection, std::move(options));
  WriteSample sample;
  auto counting = count_writes(watch, last, sample);
  const auto ended = co_await async::with_deadline(std::move(counting),
                                                   std::chrono::steady_clock::now() + kWatchFor);
  if (ended && *ended) co_return **ended;
  co_return sample;
}

}  // namespace

std::string choose_watched_member(const model::ClusterView& view) {
  std::string leader;
  for (std::size_t i = 0; i < view.assessment.members.size(); ++i) {
    const auto& member = view.assessment.members[i];
    if (!member.voter || !member.state.has_status()) continue;
    if (!member.leader) return view.observation.members[i].endpoint;
    leader = view.observation.members[i].endpoint;
  }
  return leader;
}

Task<Result<WriteSample>> watch_writes(etcd::ClusterConnection& connection) {
  return sample_writes(connection,
                       {.range = etcd::KeyRange::all(), .fragment = true, .no_delete = true},
                       std::numeric_limits<std::int64_t>::max());
}

// With deletions, since the last revision may be one.
Task<Result<WriteSample>> read_past_writes(etcd::ClusterConnection& connection, std::int64_t first,
                                           std::int64_t last) {
  return sample_writes(connection,
                       {.range = etcd::KeyRange::all(), .start_revision = first, .fragment = true},
                       last);
}

}  // namespace etcdmon::prefixes
