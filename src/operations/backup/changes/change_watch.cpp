#include "backup/changes/change_watch.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <tuple>
#include <utility>

#include "async/task_scope.hpp"
#include "backup/changes/coverage.hpp"
#include "backup/majority.hpp"
#include "etcd/address_book.hpp"
#include "etcd/errors.hpp"
#include "etcd/leader_probe.hpp"
#include "etcd/lease.hpp"
#include "etcd/maintenance.hpp"
#include "etcd/member_connections.hpp"
#include "etcd/watch.hpp"
#include "wire/lease.pb.h"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::backup {

namespace {

using namespace std::chrono_literals;

constexpr Duration kCallTimeout = 5s;
// For past changes. etcd reads a million deleted keys within seconds.
constexpr Duration kLongestWait = 1min;
constexpr Duration kFirstRetry = 50ms;
constexpr Duration kLongestRetry = 5s;
// etcd hashes the password for each login.
constexpr Duration kRetryLoginAfter = 1min;
// A comparison scans the whole database of each member.
constexpr Duration kCompareAgainAfter = 10min;
// Raft entries: less than a second of a busy cluster.
constexpr std::uint64_t kUpToDate = 5'000;

Deadline call_deadline() {
  return std::chrono::steady_clock::now() + kCallTimeout;
}

// Reads no value, and the key need not exist. `revision` 0: the latest.
Task<Result<ClusterHead>> read_head(etcd::ClusterConnection& connection, std::int64_t revision,
                                    Deadline deadline) {
  const auto at = SystemClock{}.now().wall;
  etcd::Kv kv(connection);
  etcd::GetOptions options{
      .range = etcd::KeyRange::one("health"), .revision = revision, .count_only = true};
  const auto read = co_await kv.get(std::move(options), deadline);
  if (!read) co_return read.error();
  co_return ClusterHead{.id = ClusterId{read->header().cluster_id()},
                        .revision = read->header().revision(),
                        .at = at};
}

Task<Result<bool>> is_compacted(etcd::ClusterConnection& connection, std::int64_t revision) {
  const auto read = co_await read_head(connection, revision, call_deadline());
  if (read || read.error().code == ErrorCode::kOutOfRange) co_return !read;
  co_return read.error();
}

ChangeBatch batch_of(const wire::WatchResponse& response) {
  ChangeBatch batch{.member_revision = response.header().revision()};
  batch.changes.reserve(static_cast<std::size_t>(response.events_size()));
  for (const auto& event : response.events()) {
    const auto& kv = event.kv();
    batch.changes.push_back({.key = kv.key(),
                             .value = kv.value(),
                             .revision = kv.mod_revision(),
                             .create_revision = kv.create_revision(),
                             .version = kv.version(),
                             .lease = kv.lease(),
                             .is_deletion = event.type() == wire::Event::DELETE});
  }
  return batch;
}

// Sizes are best compared at the same member.
DatabaseSize size_to_compare(const etcd::ClusterState& cluster, MemberId measured,
                             MemberId watched) {
  const auto* member = cluster.find(measured);
  if (member == nullptr || !member->up) member = cluster.find(watched);
  return {.member = member->id, .revision = member->revision, .bytes = member->db_size_in_use};
}

std::vector<net::Endpoint> endpoints_of_members(const std::vector<model::MemberEntry>& members) {
  std::vector<net::Endpoint> endpoints;
  const etcd::AddressBook book(members);
  for (const auto& member : book.members()) {
    for (const auto& url : book.own_addresses(member))
      if (auto endpoint = net::parse_endpoint(url)) endpoints.push_back(*std::move(endpoint));
  }
  return endpoints;
}

Error chain_has_ended(const Recorder& recorder) {
  return {ErrorCode::kAborted,
          std::string(explanation_of(recorder.end().value_or(ChainCause::kSkipped)))};
}

}  // namespace

struct ChangeWatch::Session {
  Session(Executor executor, net::Resolver& resolver, const etcd::ClusterConnectionOptions& options,
          etcd::ClusterState state)
      : connection(executor, resolver, options, Logger{}), cluster(std::move(state)) {}

  void end(const Error& error) {
    if (!ended.is_set()) why = error;
    ended.set();
  }

  etcd::ClusterConnection connection;
  etcd::ClusterState cluster;
  SteadyTime heard_at = std::chrono::steady_clock::now();
  async::Event has_new_lease;
  async::Event ended;
  Error why;
};

const etcd::MemberState* member_to_watch(const etcd::ClusterState& cluster, MemberId failed,
                                         std::span<const MemberId> majority) {
  const auto newest = cluster.newest_applied_index();
  const auto rank = [&](const etcd::MemberState& member) {
    return std::tuple(member.applied_index + kUpToDate < newest, member.id == failed,
                      member.leader);
  };
  const etcd::MemberState* best = nullptr;
  for (const auto& member : cluster.members) {
    const bool may_be_corrupt = cluster.has_alarm(model::AlarmType::kCorrupt) &&
                                std::ranges::count(majority, member.id) == 0;
    if (!member.up || member.learner || member.follows.none() || may_be_corrupt) continue;
    if (best == nullptr || rank(member) < rank(*best)) best = &member;
  }
  return best;
}

Task<> ChangeWatch::run() {
  auto wait = kFirstRetry;
  while (true) {
    const auto began = std::chrono::steady_clock::now();
    const auto error = co_await watch_once();
    const auto now = std::chrono::steady_clock::now();
    const bool has_worked = !std::exchange(member_, {}).empty();
    wait =
        has_worked && now - began > kLongestRetry ? kFirstRetry : std::min(2 * wait, kLongestRetry);
    // An expired token is refused once.
    const bool is_refused = etcd::is_not_authorised(error) && wait > 1s;
    outage_ = Outage{.since = outage_ ? outage_->since : now,
                     .why = error.message,
                     .is_refused = is_refused && error.code != ErrorCode::kUnauthenticated};
    parts_.on_change();
    co_await async::sleep_for(is_refused ? kRetryLoginAfter : wait);
    while (parts_.spool.is_full()) co_await async::sleep_for(1s);
  }
}

Task<Result<etcd::ClusterState>> ChangeWatch::read_cluster_at(
    std::vector<net::Endpoint> endpoints) {
  etcd::ClusterConnections::Options options{.connection = options_};
  options.connection.endpoints = std::move(endpoints);
  etcd::ClusterConnections connections(parts_.executor, resolver_, std::move(options), Logger{});
  Result<etcd::ClusterState> cluster = Error{ErrorCode::kUnavailable, "no member has a leader"};
  // The list needs a quorum, and etcd would count each retry as a failed request of a client.
  const bool is_leaderless = co_await etcd::lacks_leader(connections);
  if (!is_leaderless) cluster = co_await etcd::read_cluster_state(connections);
  co_await connections.close();
  co_return cluster;
}

Task<Result<etcd::ClusterState>> ChangeWatch::read_cluster() {
  auto options = co_await parts_.find_cluster(resolver_);
  if (!options) co_return std::move(options).error();
  if (options_.tokens) options->tokens = options_.tokens;
  options_ = *std::move(options);
  auto cluster = co_await read_cluster_at(options_.endpoints);
  auto& known = parts_.known;
  auto others = endpoints_of_members(known.members);
  if (!cluster && !etcd::is_not_authorised(cluster.error()) && !others.empty()) {
    auto again = co_await read_cluster_at(std::move(others));
    // Another cluster may have these addresses by now.
    if (again && again->id == known.id) cluster = std::move(again);
  }
  if (!cluster) co_return cluster;
  known = {.id = cluster->id};
  for (const auto& member : cluster->members) {
    known.members.push_back(
        {.id = member.id, .peer_urls = member.peer_urls, .client_urls = member.client_urls});
  }
  co_return cluster;
}

Task<> ChangeWatch::compare_members(const etcd::ClusterState& cluster) {
  Comparison next{.at = std::chrono::steady_clock::now()};
  for (const auto& member : cluster.members)
    if (member.up && !member.learner) next.asked.push_back(member.id);
  if (next.asked == compared_.asked && next.at - compared_.at < kCompareAgainAfter) co_return;
  etcd::ClusterConnections::Options options{.connection = options_};
  etcd::ClusterConnections connections(parts_.executor, resolver_, std::move(options), Logger{});
  std::vector<DataHash> hashes;
  for (const auto id : next.asked) {
    const auto connection = connections.connect_to_member(cluster.find(id)->endpoint);
    if (!connection) continue;
    const auto hash = co_await read_data_hash(**connection, id);
    if (hash) hashes.push_back(*hash);
  }
  co_await connections.close();
  next.majority = find_majority(hashes, cluster.voters());
  compared_ = std::move(next);
}

Task<Error> ChangeWatch::watch_once() {
  const auto cluster = co_await read_cluster();
  if (!cluster) co_return cluster.error();
  if (cluster->has_alarm(model::AlarmType::kCorrupt)) {
    co_await compare_members(*cluster);
    if (compared_.majority.empty()) {
      co_return Error{
          ErrorCode::kUnavailable,
          "the CORRUPT alarm is active, and no majority of the members has the same data"};
    }
  } else {
    compared_ = {};
  }
  const auto* const member = member_to_watch(*cluster, failed_, compared_.majority);
  if (member == nullptr)
    co_return Error{ErrorCode::kUnavailable, "no voting member with a leader can be reached"};
  failed_ = member->id;
  auto endpoint = net::parse_endpoint(member->endpoint);
  if (!endpoint) co_return std::move(endpoint).error();
  auto options = options_;
  options.endpoints = {*std::move(endpoint)};
  const auto session = std::make_shared<Session>(parts_.executor, resolver_, options, *cluster);
  session->connection.on_disconnected([own = session.get()](const Error& why) { own->end(why); });
  const auto start = co_await find_start(*session);
  if (!start) session->end(start.error());
  if (!session->ended.is_set()) {
    session_ = session;
    async::TaskScope scope(parts_.executor, Logger{}, [](std::string_view) { std::abort(); });
    scope.spawn("changes", receive(*session, *start));
    scope.spawn("leases", read_leases(*session));
    scope.spawn("supervision", supervise(*session));
    co_await session->ended.wait();
    co_await scope.close();
    session_.reset();
    note_end(*session);
    // The cluster may be lost, and its restore needs these changes now.
    parts_.recorder.close_segment(std::chrono::steady_clock::now());
  }
  co_await session->connection.close();
  co_return session->why;
}

void ChangeWatch::note_end(const Session& session) {
  auto& recorder = parts_.recorder;
  const auto& why = session.why;
  if (recorder.end() || parts_.spool.is_full()) return;
  const bool is_too_large = why.code == ErrorCode::kResourceExhausted && why.cause == Cause::kLocal;
  const bool was_catching_up = !recorder.is_caught_up();
  if (is_too_large || (was_catching_up && why.cause == Cause::kTimeout)) {
    recorder.end_chain(ChainCause::kBehind);
  } else if (was_catching_up && !member_.empty() && !etcd::is_not_authorised(why)) {
    recorder.note_broken_watch();
  }
}

Task<Result<std::int64_t>> ChangeWatch::find_start(Session& session) {
  auto& recorder = parts_.recorder;
  Result<bool> has_compacted = false;
  if (recorder.position() > 1)
    has_compacted = co_await is_compacted(session.connection, recorder.position() - 1);
  if (!has_compacted) co_return has_compacted.error();
  auto head = co_await read_head(session.connection, 0, call_deadline());
  if (!head) co_return head.error();
  head->size = size_to_compare(session.cluster, recorder.backlog().basis().member, failed_);
  co_return recorder.connect(*head, *has_compacted, SystemClock{}.now());
}

Task<> ChangeWatch::receive(Session& session, std::int64_t start) {
  etcd::Watch watch(session.connection, {.range = etcd::KeyRange::all(), .start_revision = start});
  // The watch would continue by itself, without proof that the history is still the same.
  watch.on_interrupted([&session](const Error& why) { session.end(why); });
  while (!session.ended.is_set()) {
    const auto response = co_await watch.next();
    if (session.ended.is_set()) co_return;
    if (!response) {
      if (response.error().code == ErrorCode::kOutOfRange)
        parts_.recorder.end_chain(ChainCause::kCompacted);
      session.end(response.error());
      co_return;
    }
    session.heard_at = std::chrono::steady_clock::now();
    if (response->created()) {
      // Behind a shared address, it may not be the chosen one.
      const MemberId id{response->header().member_id()};
      const auto* const member = session.cluster.find(id);
      member_ = member == nullptr || member->name.empty() ? to_hex(id) : member->name;
      outage_.reset();
      parts_.on_change();
    }
    if (response->events().empty()) continue;
    auto batch = batch_of(*response);
    const auto recorded = co_await record(session, std::move(batch));
    if (!recorded) session.end(recorded.error());
    session.heard_at = std::chrono::steady_clock::now();
  }
}

Task<Result<void>> ChangeWatch::record(Session& session, ChangeBatch batch) {
  auto& recorder = parts_.recorder;
  const auto arrival = SystemClock{}.now();
  if (parts_.spool.is_full()) {
    recorder.blame_storage();
    co_return Error{ErrorCode::kResourceExhausted, "too many changes wait for the storage"};
  }
  if (recorder.may_lack_deletions(batch)) {
    const auto is_lost =
        co_await is_compacted(session.connection, batch.changes.front().revision - 1);
    if (!is_lost) co_return is_lost.error();
    if (*is_lost) recorder.end_chain(ChainCause::kCompacted);
  }
  const auto before = std::tuple(recorder.is_caught_up(), parts_.spool.is_drained());
  if (!recorder.add(batch, arrival)) co_return chain_has_ended(recorder);
  if (parts_.spool.unknown_lease()) session.has_new_lease.set();
  if (before != std::tuple(recorder.is_caught_up(), parts_.spool.is_drained())) parts_.on_change();
  // Before the next response is read: once its buffers are empty, etcd reads the whole backlog.
  if (recorder.needs_size()) co_await measure(session, call_deadline());
  co_return Result<void>{};
}

Task<> ChangeWatch::measure(Session& session, Deadline deadline) {
  etcd::Maintenance maintenance(session.connection);
  const auto status = co_await maintenance.status(deadline);
  if (session.ended.is_set()) co_return;
  DatabaseSize size;
  if (status) {
    size = {.member = MemberId{status->header().member_id()},
            .revision = status->header().revision(),
            .bytes = status->db_size_in_use()};
  }
  parts_.recorder.measure(size);
  if (parts_.recorder.end()) session.end(chain_has_ended(parts_.recorder));
}

Task<> ChangeWatch::read_leases(Session& session) {
  etcd::Leases leases(session.connection);
  while (true) {
    session.has_new_lease.reset();
    const auto id = parts_.spool.unknown_lease();
    if (!id) {
      co_await session.has_new_lease.wait();
      continue;
    }
    const auto lease = co_await leases.time_to_live(*id, false, call_deadline());
    if (!lease && lease.error().code != ErrorCode::kNotFound) {
      co_await async::sleep_for(1s);
      continue;
    }
    const bool is_known = lease && lease->granted_ttl() > 0;
    parts_.spool.set_lease(
        {.id = *id,
         .ttl_seconds = is_known ? lease->granted_ttl() : snapshot::kUnknownLeaseSeconds});
  }
}

Task<> ChangeWatch::supervise(Session& session) {
  auto& recorder = parts_.recorder;
  while (true) {
    co_await async::sleep_for(1s);
    const auto now = std::chrono::steady_clock::now();
    recorder.note_running(now);
    if (recorder.needs_confirmation()) {
      session.heard_at = now;
      co_await settle(now + kCallTimeout);
    } else if (member_.empty() || !recorder.is_caught_up()) {
      const auto silence = now - session.heard_at;
      if (silence > kCallTimeout) recorder.note_silence();
      if (recorder.end() || silence > kLongestWait) {
        session.end({ErrorCode::kDeadlineExceeded, "the member does not send the expected changes",
                     Cause::kTimeout});
      }
    }
  }
}

Task<> ChangeWatch::settle(Deadline deadline) {
  const auto session = session_;
  if (!session) co_return;
  parts_.recorder.note_read(std::chrono::steady_clock::now());
  const auto head = co_await read_head(session->connection, 0, deadline);
  if (!head || session->ended.is_set()) co_return;
  parts_.recorder.note_running(std::chrono::steady_clock::now());
  parts_.recorder.confirm(*head);
  co_await measure(*session, deadline);
  while (parts_.recorder.position() < head->revision && !session->ended.is_set() &&
         std::chrono::steady_clock::now() < deadline)
    co_await async::sleep_for(5ms);
}

}  // namespace etcdmon::backup
