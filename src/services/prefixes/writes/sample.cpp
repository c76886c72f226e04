#include "prefixes/writes/sample.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "async/timeout.hpp"
#include "etcd/watch.hpp"
#include "etcd/watch_observer.hpp"
#include "prefixes/key_segments.hpp"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::prefixes {

namespace {

// A transaction has at most 128 operations by default. A revision with more events deletes a range
// or revokes a lease, which is too rare to stand for other revisions.
constexpr int kMaxTypicalEvents = 128;
// So is a single deletion with this many times the events of a typical revision.
constexpr int kRareDeletionFactor = 10;
// Of one revision: counting all events of a huge deletion would hold up the loop.
constexpr int kMaxCountedEvents = 500;

struct EventRun {
  int begin = 0;
  int count = 0;
  double bytes = 0;
  bool is_bulk = false;  ///< it stands only for itself

  /// Of the events that are counted.
  int stride() const { return (count + kMaxCountedEvents - 1) / kMaxCountedEvents; }
};

void mark_bulk(std::vector<EventRun>& runs, const wire::WatchResponse& read) {
  if (runs.empty()) return;
  std::vector<int> counts;
  counts.reserve(runs.size());
  for (const auto& run : runs) counts.push_back(run.count);
  const auto median = counts.begin() + std::ssize(counts) / 2;
  std::ranges::nth_element(counts, median);
  const auto is_large_deletion = [&read, least = kRareDeletionFactor * *median](const auto& run) {
    return run.count >= least && read.events(run.begin).type() == wire::Event::DELETE;
  };
  const bool is_rare = std::ranges::count_if(runs, is_large_deletion) == 1;
  for (auto& run : runs)
    run.is_bulk = run.count > kMaxTypicalEvents || (is_rare && is_large_deletion(run));
}

/// The revisions of a plan that are not read.
struct UnreadRevisions {
  std::vector<double> before_burst{};  ///< by minute; no read revision stands for them
  std::vector<double> shares{};        ///< of each minute in the others
  double all_before_burst = 0;
};

UnreadRevisions find_unread(const ReadPlan& plan) {
  UnreadRevisions unread;
  if (plan.minutes.size() < 2) return unread;
  double others = 0;
  auto previous = plan.last - plan.pending;
  for (const auto& minute : plan.minutes) {
    const auto count = static_cast<double>(
        std::max<std::int64_t>(0, std::min(minute.last_revision, plan.first - 1) - previous));
    previous = minute.last_revision;
    unread.before_burst.push_back(minute.precedes_burst ? count : 0);
    unread.shares.push_back(minute.precedes_burst ? 0 : count);
    unread.all_before_burst += unread.before_burst.back();
    others += unread.shares.back();
  }
  for (auto& share : unread.shares) share /= std::max(1.0, others);
  return unread;
}

// A revision counts once in its own minute. The rest of `weight` is where the unread ones are.
std::vector<double> weights_by_minute(const ReadPlan& plan, const UnreadRevisions& unread,
                                      std::int64_t revision, double weight) {
  auto weights = unread.shares;
  if (weights.empty()) return weights;
  for (auto& each : weights) each *= weight - 1;
  const auto own =
      std::ranges::lower_bound(plan.minutes, revision, {}, &ReadPlan::MinuteShare::last_revision);
  weights.at(static_cast<std::size_t>(own - plan.minutes.begin())) += 1;
  return weights;
}

std::vector<EventRun> runs_by_revision(const wire::WatchResponse& read, std::int64_t last) {
  std::vector<EventRun> runs;
  std::int64_t revision = 0;
  for (int i = 0; i < read.events_size(); ++i) {
    const auto& kv = read.events(i).kv();
    if (kv.mod_revision() > last) break;
    if (runs.empty() || kv.mod_revision() != revision) runs.push_back({.begin = i});
    revision = kv.mod_revision();
    ++runs.back().count;
    runs.back().bytes += static_cast<double>(kv.key().size() + kv.value().size());
  }
  mark_bulk(runs, read);
  return runs;
}

KeySet counted_keys(const wire::WatchResponse& read, const std::vector<EventRun>& runs) {
  std::vector<std::string_view> keys;
  for (const auto& run : runs) {
    for (int i = 0; i < run.count; i += run.stride())
      keys.emplace_back(read.events(run.begin + i).kv().key());
  }
  return KeySet(std::move(keys));
}

void count_run(WriteEstimate& estimate, const wire::WatchResponse& read, const KeySet& keys,
               const EventRun& run, double weight, const std::vector<double>& by_minute,
               snapshot::WriterClock& clock, WallTime now) {
  const int stride = run.stride();
  for (int i = 0; i < run.count; i += stride) {
    const auto& event = read.events(run.begin + i);
    const auto& kv = event.kv();
    const auto writer = clock.writer_of(kv.value(), now);
    const auto shared = keys.shared_length(kv.key());
    const WriteTally::Write write{.key = kv.key(),
                                  .group = write_group_of(kv.key(), shared),
                                  .value_size = kv.value().size(),
                                  .is_delete = event.type() == wire::Event::DELETE,
                                  .writer = writer,
                                  .shared = shared};
    const int events = std::min(stride, run.count - i);
    const double stands_for = weight * events;
    estimate.tally.count(write, stands_for);
    for (std::size_t minute = 0; minute < by_minute.size(); ++minute) {
      if (by_minute[minute] > 0) estimate.minutes[minute].count(write, by_minute[minute] * events);
    }
    if (!write.is_delete)
      estimate.put_bytes += stands_for * static_cast<double>(write.key.size() + write.value_size);
  }
  estimate.read_writes += run.count;
}

/// Tells the observer about the end of the watch, also after a cancellation.
class ObservedWatch {
 public:
  explicit ObservedWatch(etcd::WatchObserver* observer) : observer_(observer) {
    if (observer_ != nullptr) observer_->on_watch_started();
  }
  ~ObservedWatch() {
    if (observer_ != nullptr) observer_->on_watch_ended();
  }
  ObservedWatch(const ObservedWatch&) = delete;
  ObservedWatch& operator=(const ObservedWatch&) = delete;

  void on_response(const wire::WatchResponse& response) const {
    if (observer_ != nullptr)
      observer_->on_watch_response(static_cast<std::size_t>(response.events_size()),
                                   response.ByteSizeLong());
  }

 private:
  etcd::WatchObserver* observer_;
};

Task<Result<ReadRevisions>> receive_revisions(etcd::ClusterConnection& connection,
                                              const ReadPlan& plan, etcd::WatchObserver* observer) {
  const ObservedWatch observed(observer);
  // Without fragments: etcd needs quadratic time to split a revision with many events.
  etcd::Watch watch(
      connection,
      {.range = etcd::KeyRange::all(), .start_revision = plan.first, .reconnect = false});
  auto all = std::make_shared<wire::WatchResponse>();
  auto confirmed = std::chrono::steady_clock::now();
  while (watch.next_revision() <= plan.last) {
    auto response = co_await watch.next();
    if (!response) co_return std::move(response).error();
    observed.on_response(*response);
    if (response->created()) confirmed = std::chrono::steady_clock::now();
    if (all->events().empty()) {
      *all = *std::move(response);
    } else {
      all->MergeFrom(*response);
    }
  }
  co_return ReadRevisions{std::move(all), std::chrono::steady_clock::now() - confirmed};
}

}  // namespace

WriteEstimate estimate_writes(const ReadPlan& plan, const wire::WatchResponse& read,
                              snapshot::WriterClock& clock) {
  const auto runs = runs_by_revision(read, plan.last);
  double bulk = 0;
  double large = 0;
  for (const auto& run : runs) {
    if (run.is_bulk) {
      ++bulk;
    } else if (run.bytes >= plan.large_from) {
      ++large;
    }
  }
  const double typical = static_cast<double>(runs.size()) - bulk;
  const auto unread = find_unread(plan);
  const double pending = static_cast<double>(plan.pending) - unread.all_before_burst;
  const double similar = std::min(pending, static_cast<double>(plan.similar));
  const double large_weight = std::max(1.0, (similar - bulk) / std::max(1.0, typical));
  const double rest = pending - bulk - large * large_weight;
  const double small_weight = std::max(1.0, rest / std::max(1.0, typical - large));
  const auto keys = counted_keys(read, runs);
  WriteEstimate estimate;
  estimate.minutes.resize(unread.shares.size());
  for (const auto& run : runs) {
    const double usual_weight = run.bytes >= plan.large_from ? large_weight : small_weight;
    const double weight = run.is_bulk ? 1 : usual_weight;
    const auto revision = read.events(run.begin).kv().mod_revision();
    count_run(estimate, read, keys, run, weight, weights_by_minute(plan, unread, revision, weight),
              clock, plan.to);
  }
  // Nothing that was read resembles these revisions.
  const double unknown = typical == large ? std::max(0.0, rest) : 0;
  estimate.tally.total.writes += unknown + unread.all_before_burst;
  for (std::size_t i = 0; i < estimate.minutes.size(); ++i)
    estimate.minutes[i].total.writes += unknown * unread.shares[i] + unread.before_burst[i];
  return estimate;
}

Task<Result<ReadRevisions>> read_revisions(etcd::ClusterConnection& connection,
                                           const ReadPlan& plan, etcd::WatchObserver* observer,
                                           Deadline deadline) {
  auto receiving = receive_revisions(connection, plan, observer);
  auto read = co_await async::with_deadline(std::move(receiving), deadline);
  if (!read) co_return Error{ErrorCode::kDeadlineExceeded, "the member did not respond in time"};
  co_return *std::move(read);
}

}  // namespace etcdmon::prefixes
