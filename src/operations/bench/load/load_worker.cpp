#include "bench/load/load_worker.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "os/process.hpp"

namespace etcdmon::bench {

namespace {

using namespace std::chrono_literals;

// For the responses to open calls after a stop.
constexpr Duration kStopGrace = 1s;
constexpr Duration kDisconnectedAfter = 10s;
// A throttled pass makes up for at most this much lost time.
constexpr Duration kThrottleSlack = 50ms;

double to_seconds(Duration duration) {
  return std::chrono::duration<double>(duration).count();
}

bool is_outcome_unknown(ErrorCode code) {
  return code == ErrorCode::kDeadlineExceeded || code == ErrorCode::kUnavailable ||
         code == ErrorCode::kCancelled || code == ErrorCode::kUnknown;
}

std::int64_t whole_seconds(Duration duration) {
  return std::chrono::floor<std::chrono::seconds>(duration).count();
}

ConnectionPoolOptions pool_options(const LoadWorkerOptions& options,
                                   std::shared_ptr<net::TlsContext> tls) {
  const auto connections = part_of(options.spec->load.connections, options.share);
  return {.spec = *options.spec,
          .endpoints = options.endpoints,
          .first = connections.first,
          .size = connections.count,
          .token = options.token,
          .tls = std::move(tls),
          .random_seed = options.spec->seed * 43 + options.share.worker};
}

}  // namespace

NumberRange part_of(std::uint32_t total, WorkerShare share) {
  const auto begin =
      static_cast<std::uint32_t>(std::uint64_t{total} * share.worker / share.workers);
  const auto end =
      static_cast<std::uint32_t>(std::uint64_t{total} * (share.worker + 1) / share.workers);
  return {begin, end - begin};
}

Result<std::unique_ptr<LoadWorker>> LoadWorker::make(const LoadWorkerOptions& options) {
  std::shared_ptr<net::TlsContext> tls;
  if (options.spec->tls) {
    // A context must not be shared between threads.
    ETCDMON_TRY(tls, net::TlsContext::client(*options.spec->tls));
  }
  return std::unique_ptr<LoadWorker>(new LoadWorker(options, std::move(tls)));
}

LoadWorker::LoadWorker(const LoadWorkerOptions& options, std::shared_ptr<net::TlsContext> tls)
    : options_(options),
      spec_(*options.spec),
      connections_(pool_options(options, std::move(tls)), *this, *this),
      connection_clients_(connections_.size()) {
  const auto clients = part_of(spec_.load.clients, options.share);
  const auto watchers = part_of(options.watchers, options.share);
  client_count_ = clients.count;
  clients_.resize(clients.count + watchers.count);
  for (std::uint32_t i = 0; i < clients_.size(); ++i) {
    auto& client = clients_[i];
    client.is_watcher = i >= client_count_;
    client.number = client.is_watcher ? watchers.first + (i - client_count_) : clients.first + i;
    client.connection = i % connections_.size();
    client.call.tag = client.stream.tag = i;
    client.stream.kind = Call::Kind::kStream;
    if (client.is_watcher) connection_clients_[client.connection].watchers.push_back(i);
  }
  free_clients_.reserve(client_count_);
  for (auto& users : connection_clients_)
    users.waiting.reserve(client_count_ / connections_.size() + 1);
}

LoadWorker::~LoadWorker() = default;

Result<void> LoadWorker::connect() {
  connections_.open();
  const auto deadline = connections_.now() + spec_.dial_timeout;
  while (connections_.is_opening() && connections_.now() < deadline && !is_stopping()) {
    connections_.flush();
    poll(connections_.now() + ConnectionPool::kTick);
  }
  connections_.flush();
  if (connections_.open_count() > 0 || is_stopping()) return {};
  return connections_.first_error().value_or(
      Error{ErrorCode::kDeadlineExceeded,
            fmt::format("no connection within {}", format_duration(spec_.dial_timeout)),
            Cause::kTimeout});
}

void LoadWorker::close() {
  connections_.close();
}

PassResult LoadWorker::run(const WorkerPass& pass) {
  begin_pass(pass);
  wait_for_watchers();
  const double cpu_before = os::thread_cpu_seconds();
  const double queued_before = os::thread_queued_seconds();
  connections_.update_now();
  const auto began = connections_.now();
  pass_.waited = Duration(0);
  pass_.last_connected = began;
  pass_.measure_from = pass_.last_end = began + pass.warm_up;
  pass_.ends = pass.duration.count() > 0 ? pass_.measure_from + pass.duration : SteadyTime::max();
  pass_.second = whole_seconds(since_measure_from());
  if (pass.pace) pass_.pacer.emplace(*pass.pace, began);
  while (!is_finished()) {
    start_due();
    connections_.flush();
    poll(next_start());
    if (whole_seconds(since_measure_from()) > pass_.second) report_seconds(false);
  }
  pass_.is_running = false;
  // If the time limit ended the pass, the time without responses at its end counts.
  const bool all_started = pass.workload->exhausted() || (pass.ops && pass_.started >= *pass.ops);
  if (!all_started)
    pass_.last_end = std::max(pass_.last_end, std::min(connections_.now(), pass_.ends));
  const auto missing = pass.workload->missing_events();
  for (std::uint64_t i = 0; i < missing.count; ++i)
    pass_.counters.fail(missing.operation, ErrorCode::kDeadlineExceeded, missing.why);
  cancel_calls();
  report_seconds(true);
  pass.totals->finish_worker(pass_.second);
  PassResult result;
  result.measured = std::max(pass_.last_end - pass_.measure_from, Duration(0));
  result.cpu_seconds = os::thread_cpu_seconds() - cpu_before;
  const auto length = to_seconds(connections_.now() - began);
  const double needed = result.cpu_seconds + os::thread_queued_seconds() - queued_before;
  if (length > 0)
    result.busy = std::min(std::max(length - to_seconds(pass_.waited), needed) / length, 1.0);
  return result;
}

// All clients are free and have no state of an earlier pass.
void LoadWorker::begin_pass(const WorkerPass& pass) {
  os::use_precise_timers();  // an open loop needs precise waits
  shared_.halted = false;
  shared_.ended_operations = 0;
  pass_ = PassState();
  pass_.pass = pass;
  pass_.counters = WorkerCounters(pass.workload->operations().size());
  free_clients_.clear();
  for (auto& users : connection_clients_) users.waiting.clear();
  for (std::uint32_t i = 0; i < clients_.size(); ++i) {
    auto& client = clients_[i];
    client.busy = false;
    client.state = {};
    if (i < client_count_) release(client);
  }
}

void LoadWorker::wait_for_watchers() {
  connections_.update_now();
  pass_.is_running = true;
  pass_.last_connected = connections_.now();
  pass_.measure_from = pass_.ends = SteadyTime::max();
  const auto deadline = connections_.now() + spec_.timeout;
  const auto watchers = pass_.pass.uses_watchers
                            ? static_cast<std::uint32_t>(clients_.size()) - client_count_
                            : std::uint32_t{0};
  for (std::uint32_t i = 0; i < connections_.size(); ++i) open_missing_watches(i);
  while (pass_.pass.workload->ready_watchers() < watchers && connections_.now() < deadline &&
         !is_stopping()) {
    connections_.flush();
    poll(connections_.next_tick());
  }
}

void LoadWorker::cancel_calls() {
  for (auto& client : clients_) {
    if (client.busy) ++stats_.unanswered;
    const auto& transport = connections_[client.connection].transport;
    if (!transport) continue;
    transport->cancel(client.call);
    transport->cancel(client.stream);
    client.busy = false;
    connections_.mark_unflushed(client.connection);
  }
  connections_.flush();
}

bool LoadWorker::may_start() const {
  // Operations that were due before the end are sent, even if they are late.
  const bool has_due = pass_.pacer && pass_.pacer->next() < pass_.ends;
  if ((connections_.now() >= pass_.ends && !has_due) || is_stopping() ||
      pass_.pass.workload->exhausted())
    return false;
  return !pass_.pass.ops || pass_.started < *pass_.pass.ops ||
         connections_.now() < pass_.measure_from;
}

bool LoadWorker::is_stopping() const {
  if (shared_.halted.load(std::memory_order_relaxed)) return true;
  return !pass_.pass.ignores_stop && options_.stop != nullptr &&
         options_.stop->load(std::memory_order_relaxed);
}

bool LoadWorker::is_finished() {
  if (is_disconnected()) return true;
  const auto now = connections_.now();
  if (is_stopping()) {
    if (pass_.stopping_since == SteadyTime{}) pass_.stopping_since = now;
    return pass_.in_progress == 0 || now - pass_.stopping_since > kStopGrace;
  }
  pass_.stopping_since = SteadyTime{};
  if (may_start() || pass_.in_progress > 0) return false;
  return !pass_.pass.workload->expects_events() || now - pass_.last_end > spec_.timeout;
}

SteadyTime LoadWorker::next_start() const {
  auto next = connections_.next_tick();
  if (pass_.pacer && !free_clients_.empty() && may_start())
    next = std::min(next, pass_.pacer->next());
  if (connections_.now() < pass_.ends) next = std::min(next, pass_.ends);
  return next;
}

void LoadWorker::poll(SteadyTime until) {
  pass_.waited += connections_.poll(until);
  if (connections_.now() >= connections_.next_tick()) tick();
}

void LoadWorker::tick() {
  check_timeouts();
  connections_.tick(!is_stopping());
  if (!pass_.is_running) return;
  const auto now = connections_.now();
  if (connections_.open_count() > 0) pass_.last_connected = now;
  if (now - pass_.last_connected > std::max<Duration>(kDisconnectedAfter, spec_.timeout))
    shared_.disconnected = true;
  drop_overdue();
}

void LoadWorker::start_due() {
  drop_overdue();
  auto& pacer = pass_.pacer;
  while (!free_clients_.empty() && may_start()) {
    if (pacer && pacer->next() > connections_.now()) break;
    auto& client = clients_[free_clients_.pop()];
    if (!connections_[client.connection].can_start_calls()) {
      release(client);
      continue;
    }
    if (!pacer) {
      start(client, connections_.now());
      continue;
    }
    const auto due = pacer->next();
    pacer->advance();
    if (pass_.had_free_client && due >= pass_.measure_from) {
      pass_.counters.lateness.record(
          static_cast<std::uint64_t>((connections_.now() - due).count()));
    }
    start(client, pass_.pass.is_throttled ? connections_.now() : due);
  }
  pass_.had_free_client = !free_clients_.empty();
}

// Without it, the operations that were due while a member hung would form an endless queue.
void LoadWorker::drop_overdue() {
  auto& pacer = pass_.pacer;
  if (!pacer) return;
  if (pass_.pass.is_throttled) {
    while (connections_.now() - pacer->next() > kThrottleSlack) pacer->advance();
    return;
  }
  while (may_start() && connections_.now() - pacer->next() > pass_.pass.patience) {
    if (pacer->next() >= pass_.measure_from) {
      ++pass_.counters.dropped;
      ++pass_.started;
    }
    pacer->advance();
  }
}

void LoadWorker::start(Client& client, SteadyTime due) {
  client.busy = true;
  client.due = due;
  client.measured = due >= pass_.measure_from;
  if (client.measured) ++pass_.started;
  ++pass_.in_progress;
  const auto request = pass_.pass.workload->begin(client, message_);
  send(client, request);
}

// Without the budget, the operation is taken back, and the pass ends.
bool LoadWorker::take_budget(Client& client, const Request& request) {
  const bool adds_data =
      request.path == path::kPut || request.path == path::kTxn || request.path == path::kLeaseGrant;
  client.write_cost = adds_data ? WriteBudget::cost_of(message_.view().size()) : 0;
  if (!adds_data || options_.budget->take(client.write_cost)) return true;
  halt();
  client.busy = false;
  --pass_.in_progress;
  release(client);
  return false;
}

void LoadWorker::send(Client& client, const Request& request) {
  if (!take_budget(client, request)) return;
  auto& transport = *connections_[client.connection].transport;
  client.operation = request.operation;
  client.sent = connections_.now();
  client.next_step = NextStep::wait();
  connections_.mark_unflushed(client.connection);
  if (request.kind == Request::Kind::kUnary) {
    transport.start(client.call, request.path, message_.view(), Transport::HalfClose::kYes);
  } else if (client.stream.idle()) {
    transport.start(client.stream, request.path, message_.view(), Transport::HalfClose::kNo);
  } else {
    transport.send(client.stream, message_.view());
  }
}

void LoadWorker::on_message(Call& call, std::span<const std::byte> message) {
  auto& client = clients_[call.tag];
  const auto header = read_response_header(message);
  if (header) on_header(*header);
  if (client.is_watcher) {
    if (header && pass_.is_running)
      pass_.pass.workload->on_watch_response(client, message, *this, connections_.now());
    return;
  }
  if (!client.busy) return;
  const auto step = header ? pass_.pass.workload->on_response(client, message)
                           : NextStep::failed(ErrorCode::kInternal,
                                              "the response is not an etcd message with a header");
  // The status of a unary call follows its message.
  if (call.kind == Call::Kind::kUnary) {
    client.next_step = step;
  } else {
    apply(client, step);
  }
}

void LoadWorker::on_header(const ResponseHeader& header) {
  stats_.revision = std::max(stats_.revision, header.revision);
  const auto before = raft_term();
  if (header.raft_term <= before) return;
  shared_.raft_term.store(header.raft_term, std::memory_order_relaxed);
  if (before != 0 && pass_.is_running) {
    stats_.leader_changes.push_back(LeaderChange{
        .at = since_measure_from(), .term_before = before, .term_after = header.raft_term});
  }
}

void LoadWorker::on_end(Call& call, const Error* error) {
  auto& client = clients_[call.tag];
  if (call.kind == Call::Kind::kStream && pass_.is_running && !client.is_watcher)
    pass_.pass.workload->on_stream_closed(client);
  if (client.is_watcher || !client.busy) return;
  if (error == nullptr || !is_outcome_unknown(error->code))
    options_.budget->settle(std::exchange(client.write_cost, 0));
  if (error != nullptr) {
    if (error->code == ErrorCode::kUnauthenticated && options_.token != nullptr)
      connections_[client.connection].token_rejected = true;
    if (error->reason == ErrorReason::kNoSpace) shared_.no_space = true;
    fail(client, error->code, error->message);
  } else if (call.kind == Call::Kind::kStream) {
    fail(client, ErrorCode::kUnavailable, "the member closed the stream");
  } else {
    apply(client, client.next_step);
  }
}

void LoadWorker::apply(Client& client, const NextStep& step) {
  switch (step.kind) {
    case NextStep::Kind::kDone:
      succeed(client);
      return;
    case NextStep::Kind::kFailed:
      fail(client, step.code, step.why);
      return;
    case NextStep::Kind::kRequest: {
      if (!connections_[client.connection].can_start_calls()) {
        fail(client, ErrorCode::kUnavailable, "the connection was lost during the operation");
        return;
      }
      const auto since_sent = connections_.now() - client.sent;
      if (step.attempt_counts_as && client.measured)
        pass_.counters.succeed(*step.attempt_counts_as, since_sent);
      if (step.restart_timing) client.due += since_sent;
      const auto request = pass_.pass.workload->continue_operation(client, message_);
      send(client, request);
      return;
    }
    case NextStep::Kind::kWait:
      return;
  }
}

void LoadWorker::succeed(Client& client) {
  const auto latency = connections_.now() - client.due;
  if (client.measured) {
    pass_.counters.succeed(client.operation, latency);
  } else {
    pass_.counters.warm_up.record(
        static_cast<std::uint64_t>(std::max<std::int64_t>(latency.count(), 0)));
  }
  finish(client);
}

void LoadWorker::fail(Client& client, ErrorCode code, std::string_view why) {
  if (is_outcome_unknown(code)) ++stats_.unanswered;
  if (client.measured) pass_.counters.fail(client.operation, code, why);
  finish(client);
}

void LoadWorker::finish(Client& client) {
  client.busy = false;
  --pass_.in_progress;
  if (client.measured) pass_.last_end = connections_.now();
  shared_.ended_operations.store(ended_operations() + 1, std::memory_order_relaxed);
  if (!pass_.pacer && pass_.is_running && may_start() &&
      connections_[client.connection].can_start_calls()) {
    start(client, connections_.now());
  } else {
    release(client);
  }
}

void LoadWorker::release(Client& client) {
  const auto index = client.call.tag;
  if (connections_[client.connection].can_start_calls()) {
    free_clients_.push(index);
  } else {
    connection_clients_[client.connection].waiting.push_back(index);
  }
}

void LoadWorker::on_connected(std::uint32_t connection) {
  if (!connections_[connection].can_start_calls()) return;
  auto& waiting = connection_clients_[connection].waiting;
  for (const auto index : waiting) free_clients_.push(index);
  waiting.clear();
  if (pass_.is_running) open_missing_watches(connection);
}

std::size_t LoadWorker::open_watches(std::uint32_t connection) const {
  return static_cast<std::size_t>(
      std::ranges::count_if(connection_clients_[connection].watchers,
                            [this](std::uint32_t i) { return !clients_[i].stream.idle(); }));
}

void LoadWorker::open_missing_watches(std::uint32_t connection) {
  if (!pass_.pass.uses_watchers || !connections_[connection].can_start_calls()) return;
  for (const auto index : connection_clients_[connection].watchers) {
    auto& watcher = clients_[index];
    if (!watcher.stream.idle()) continue;
    const auto request = pass_.pass.workload->open_watch(watcher, message_);
    connections_[connection].transport->start(watcher.stream, request.path, message_.view(),
                                              Transport::HalfClose::kNo);
    connections_.mark_unflushed(connection);
  }
}

bool LoadWorker::record(std::uint8_t operation, SteadyTime since, SteadyTime now) {
  if (since < pass_.measure_from) return false;
  pass_.counters.succeed(operation, now - since);
  pass_.last_end = now;
  return true;
}

void LoadWorker::check_timeouts() {
  const auto now = connections_.now();
  Duration longest{0};
  if (pass_.pacer && may_start()) longest = std::max(longest, now - pass_.pacer->next());
  for (std::uint32_t i = 0; pass_.in_progress > 0 && i < client_count_; ++i) {
    auto& client = clients_[i];
    if (!client.busy) continue;
    longest = std::max(longest, now - client.due);
    if (now - client.sent < spec_.timeout) continue;
    auto& transport = *connections_[client.connection].transport;
    transport.cancel(client.call);
    if (!client.stream.idle()) {
      transport.cancel(client.stream);
      pass_.pass.workload->on_stream_closed(client);
    }
    connections_.mark_unflushed(client.connection);
    fail(client, ErrorCode::kDeadlineExceeded,
         fmt::format("no response within {}", format_duration(spec_.timeout)));
  }
  shared_.longest_wait.store(longest.count(), std::memory_order_relaxed);
}

void LoadWorker::report_seconds(bool is_last) {
  const auto until = whole_seconds(since_measure_from());
  for (; pass_.second < until; ++pass_.second) report_second(1s);
  if (!is_last || pass_.second < 0) return;
  const auto length = pass_.last_end - pass_.measure_from - std::chrono::seconds(pass_.second);
  report_second(std::max<Duration>(length, Duration(0)));
  ++pass_.second;
}

void LoadWorker::report_second(Duration length) {
  if (const auto& pacer = pass_.pacer) {
    // No operation is due after the end, although late ones may still be sent.
    const auto begin = pass_.measure_from + std::chrono::seconds(pass_.second);
    const auto due_for = std::clamp<Duration>(pass_.ends - begin, Duration(0), length);
    pass_.counters.offered = pacer->rate_at(begin + length / 2) * to_seconds(due_for);
    pass_.counters.backlog =
        static_cast<std::uint64_t>(pacer->backlog(std::min(connections_.now(), pass_.ends)));
  }
  pass_.pass.totals->add(pass_.second, length, pass_.counters);
}

WorkerStats LoadWorker::stats() const {
  auto stats = stats_;
  stats.connections = connections_.stats();
  return stats;
}

}  // namespace etcdmon::bench
