#include "recovery/history/live_versions.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "async/first_value.hpp"
#include "async/timeout.hpp"
#include "etcd/kv.hpp"
#include "etcd/watch.hpp"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::recovery {

namespace {

// Before 3.4.25 and 3.5.8, etcd reports progress at once, even if past events are still to come. It
// sends those every 100 ms.
constexpr std::chrono::seconds kProgressInterval{1};

// nullopt: the task does not decide it.
using WatchOutcome = std::optional<Result<void>>;

Task<WatchOutcome> keep_requesting_progress(etcd::Watch& watch) {
  for (;;) {
    co_await async::sleep_for(kProgressInterval);
    co_await watch.request_progress();
  }
}

LiveVersion live_version_of(const wire::KeyValue& kv) {
  return {kv.value(), kv.mod_revision(), kv.create_revision(), kv.version(), kv.lease()};
}

// A watch does not say when it has sent all past events. They are complete at the key's current
// version; if the key does not exist, at a progress notification after its deletion.
bool has_all_versions(const std::vector<LiveVersion>& versions, const wire::RangeResponse& now,
                      bool follows_progress) {
  const auto revision = versions.empty() ? 0 : versions.back().revision;
  if (!now.kvs().empty()) return revision >= now.kvs(0).mod_revision();
  return revision >= now.header().revision() ||
         (follows_progress && (versions.empty() || versions.back().version == 0));
}

Task<WatchOutcome> collect_past_events(etcd::MemberConnections& cluster, etcd::Watch& watch,
                                       const wire::RangeResponse& now,
                                       std::vector<LiveVersion>& versions) {
  for (bool is_progress = false; !has_all_versions(versions, now, is_progress);) {
    const auto deadline =
        std::max(cluster.deadline(), std::chrono::steady_clock::now() + 3 * kProgressInterval);
    auto response = co_await async::with_deadline(watch.next(), deadline);
    if (!response) {
      co_return Result<void>(
          Error{ErrorCode::kDeadlineExceeded,
                "the history is incomplete: etcd did not send it within --command-timeout"});
    }
    if (!*response) co_return Result<void>(response->error());
    const auto& message = **response;
    is_progress = message.events().empty() && !message.created();
    for (const auto& event : message.events()) versions.push_back(live_version_of(event.kv()));
  }
  co_return Result<void>{};
}

}  // namespace

Task<Result<LiveVersions>> watch_versions(etcd::MemberConnections& cluster, std::string key) {
  etcd::Kv kv(cluster.cluster());
  etcd::GetOptions options{.range = etcd::KeyRange::one(std::move(key))};
  const auto now = co_await kv.get(options, cluster.deadline());
  if (!now) co_return now.error();
  LiveVersions live;
  // A watch that begins before the compacted revision is cancelled, and names that revision.
  while (live.compact_revision < now->header().revision()) {
    const auto start = live.compact_revision + 1;
    etcd::Watch watch(cluster.cluster(), {.range = options.range, .start_revision = start});
    std::vector<Task<WatchOutcome>> tasks;
    tasks.push_back(collect_past_events(cluster, watch, *now, live.versions));
    tasks.push_back(keep_requesting_progress(watch));
    const auto done = co_await async::first_value(std::move(tasks));
    if (!done || *done) break;
    if (watch.compact_revision() < start) {
      live.failure = done->error();
      break;
    }
    options.revision = watch.compact_revision();
    const auto oldest = co_await kv.get(options, cluster.deadline());
    if (!oldest) co_return oldest.error();
    live = {.compact_revision = options.revision};
    if (!oldest->kvs().empty()) live.versions.push_back(live_version_of(oldest->kvs(0)));
  }
  co_return live;
}

}  // namespace etcdmon::recovery
