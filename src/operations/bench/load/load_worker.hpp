// bench/load/load_worker.hpp: the clients of one thread, and the loop that runs their operations.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/units.hpp"
#include "bench/load/connection_pool.hpp"
#include "bench/load/counters.hpp"
#include "bench/load/index_queue.hpp"
#include "bench/load/pacer.hpp"
#include "bench/load/write_budget.hpp"

namespace etcdmon::bench {

/// Consecutive numbers: a worker's part of the clients, connections or watchers of a run.
struct NumberRange {
  std::uint32_t first = 0;
  std::uint32_t count = 0;
};
NumberRange part_of(std::uint32_t total, WorkerShare share);

struct LoadWorkerOptions {
  const RunSpec* spec = nullptr;
  std::vector<net::Endpoint> endpoints;
  WorkerShare share;
  std::uint32_t watchers = 0;    ///< of the whole run
  SharedToken* token = nullptr;  ///< nullptr: no authentication
  const std::atomic<bool>* stop = nullptr;
  WriteBudget* budget = nullptr;  ///< of the whole run; never nullptr
};

/// One period of load: preparation, measurement, a step of a search, or clean-up. The numbers are
/// those of one worker.
struct WorkerPass {
  Workload* workload = nullptr;
  RunTotals* totals = nullptr;
  std::optional<std::uint64_t> ops;  ///< to measure; unset: no limit
  Duration warm_up{0};
  Duration duration{0};  ///< after the warm-up; 0: no limit
  std::optional<PacerOptions> pace;
  Duration patience{0};
  bool uses_watchers = false;
  bool ignores_stop = false;  ///< continues when the run is stopped; only halt() ends it
  /// `pace` is only an upper limit: a late operation is neither dropped nor made up for.
  bool is_throttled = false;
};

struct PassResult {
  Duration measured{0};
  double busy = 0;  ///< see ClientStats
  double cpu_seconds = 0;
};

struct WorkerStats {
  std::int64_t revision = 0;
  std::uint64_t unanswered = 0;  ///< see RunResult
  std::vector<LeaderChange> leader_changes;
  ConnectionStats connections;
};

/// Threads:  one at a time, except for the functions marked "any thread".
/// Lifetime: close() before destruction.
class LoadWorker final : private CallEvents, private ConnectionEvents, private EventRecorder {
 public:
  static Result<std::unique_ptr<LoadWorker>> make(const LoadWorkerOptions& options);
  ~LoadWorker() override;

  /// Opens all connections. Errors: the first one, if no connection is up before the timeout.
  Result<void> connect();
  /// Blocks until all operations are done or the time is over, until the run is stopped, or until
  /// no endpoint has been reachable for a while.
  PassResult run(const WorkerPass& pass);
  void close();
  /// To be called between passes.
  WorkerStats stats() const;

  /// Ends the current pass. Any thread.
  void halt() { shared_.halted.store(true, std::memory_order_relaxed); }
  /// Operations of the current pass that have ended, including the warm-up. Any thread.
  std::uint64_t ended_operations() const {
    return shared_.ended_operations.load(std::memory_order_relaxed);
  }
  /// Any thread.
  std::uint64_t raft_term() const { return shared_.raft_term.load(std::memory_order_relaxed); }
  /// The database is full. Any thread.
  bool no_space() const { return shared_.no_space.load(std::memory_order_relaxed); }
  /// No endpoint has been reachable for a while. Any thread.
  bool is_disconnected() const { return shared_.disconnected.load(std::memory_order_relaxed); }
  /// The age of the oldest operation without a response. Any thread.
  Duration longest_wait() const {
    return Duration(shared_.longest_wait.load(std::memory_order_relaxed));
  }

 private:
  // The clients that use a connection.
  struct ConnectionClients {
    std::vector<std::uint32_t> waiting;  // until the connection is up
    std::vector<std::uint32_t> watchers;
  };
  // The state of the current pass.
  struct PassState {
    WorkerPass pass;
    std::optional<Pacer> pacer;  // of an open loop
    WorkerCounters counters{0};
    SteadyTime measure_from;
    SteadyTime ends;
    SteadyTime last_end;      // of a measured operation
    std::int64_t second = 0;  // the next one to report, since measure_from
    std::uint64_t started = 0;
    std::uint32_t in_progress = 0;
    bool is_running = false;
    bool had_free_client = true;
    SteadyTime stopping_since;
    SteadyTime last_connected;
    Duration waited{0};  // for events
  };
  // Read by other threads.
  struct SharedState {
    std::atomic<bool> halted{false};
    std::atomic<std::uint64_t> ended_operations{0};
    std::atomic<std::uint64_t> raft_term{0};
    std::atomic<bool> no_space{false};
    std::atomic<bool> disconnected{false};
    std::atomic<std::int64_t> longest_wait{0};
  };

  LoadWorker(const LoadWorkerOptions& options, std::shared_ptr<net::TlsContext> tls);

  void on_message(Call& call, std::span<const std::byte> message) override;
  void on_end(Call& call, const Error* error) override;
  void on_connected(std::uint32_t connection) override;
  std::size_t open_watches(std::uint32_t connection) const override;
  bool record(std::uint8_t operation, SteadyTime since, SteadyTime now) override;

  // The loop.
  void begin_pass(const WorkerPass& pass);
  void wait_for_watchers();
  void poll(SteadyTime until);
  void tick();
  bool is_finished();
  bool is_stopping() const;
  void cancel_calls();
  SteadyTime next_start() const;
  Duration since_measure_from() const { return connections_.now() - pass_.measure_from; }
  void report_seconds(bool is_last);
  void report_second(Duration length);

  // Operations.
  bool may_start() const;
  void start_due();
  void drop_overdue();
  void start(Client& client, SteadyTime due);
  void send(Client& client, const Request& request);
  bool take_budget(Client& client, const Request& request);
  void apply(Client& client, const NextStep& step);
  void succeed(Client& client);
  void fail(Client& client, ErrorCode code, std::string_view why);
  void finish(Client& client);
  void release(Client& client);
  void check_timeouts();
  void on_header(const ResponseHeader& header);
  void open_missing_watches(std::uint32_t connection);

  LoadWorkerOptions options_;
  const RunSpec& spec_;
  ConnectionPool connections_;
  std::vector<Client> clients_;     // the watchers are the last ones
  std::uint32_t client_count_ = 0;  // without watchers
  std::vector<ConnectionClients> connection_clients_;
  IndexQueue free_clients_;
  ProtoWriter message_;  // of the request that is being sent
  PassState pass_;
  WorkerStats stats_;
  SharedState shared_;
};

}  // namespace etcdmon::bench
