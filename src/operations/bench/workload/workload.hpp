// bench/workload/workload.hpp: the interface of workloads, which produce requests and interpret
// responses.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "bench/http2/transport.hpp"
#include "bench/protobuf.hpp"
#include "bench/spec.hpp"

namespace etcdmon::bench {

/// A request whose message the workload has written into the given ProtoWriter.
struct Request {
  enum class Kind : std::uint8_t {
    kUnary,
    kStream,  ///< sent on the client's stream, which is opened if necessary
  };
  std::string_view path;
  std::uint8_t operation = 0;  ///< index into Workload::operations()
  Kind kind = Kind::kUnary;
};

/// How an operation continues after a response.
struct NextStep {
  enum class Kind : std::uint8_t {
    kDone,
    kFailed,   ///< with `code` and `why`
    kRequest,  ///< continue_operation() provides the next request of the same operation
    kWait,     ///< for another message on the stream
  };
  Kind kind = Kind::kDone;
  bool restart_timing = false;  ///< kRequest: the time until now is not part of the latency
  ErrorCode code = ErrorCode::kInternal;
  std::string_view why{};  ///< static text
  /// kRequest: the last attempt is also counted as an operation of this kind ("conflict").
  std::optional<std::uint8_t> attempt_counts_as{};

  static NextStep done() { return {}; }
  static NextStep wait() { return {.kind = Kind::kWait}; }
  static NextStep request() { return {.kind = Kind::kRequest}; }
  static NextStep retry(std::uint8_t attempt_counts_as) {
    return {.kind = Kind::kRequest, .attempt_counts_as = attempt_counts_as};
  }
  /// The requests so far were preparation: the measured part begins now.
  static NextStep request_and_restart_timing() {
    return {.kind = Kind::kRequest, .restart_timing = true};
  }
  static NextStep failed(ErrorCode code, std::string_view why) {
    return {.kind = Kind::kFailed, .code = code, .why = why};
  }
};

/// A simulated etcd client. It runs one operation at a time; a watcher only receives events.
struct Client {
  Call call;
  Call stream;
  std::uint32_t number = 0;      ///< unique in the whole run, from 0
  std::uint32_t connection = 0;  ///< index within its load worker
  std::uint8_t operation = 0;    ///< kind of the current operation
  bool busy = false;
  bool measured = false;  ///< false during the warm-up
  bool is_watcher = false;
  NextStep next_step;                    ///< from the response of `call`, applied when it ends
  SteadyTime due;                        ///< start of the latency
  SteadyTime sent;                       ///< start of the timeout
  std::uint64_t write_cost = 0;          ///< of `call`: see WriteBudget
  std::array<std::uint64_t, 4> state{};  ///< for the workload; zero at first
};

struct OperationKind {
  std::string_view name;
  bool counted = true;  ///< in the totals of the run
};

/// Receives the latencies that watchers measure.
class EventRecorder {
 public:
  virtual ~EventRecorder() = default;
  /// False: `since` is before the measurement, and the event does not count.
  virtual bool record(std::uint8_t operation, SteadyTime since, SteadyTime now) = 0;
};

/// Which part of a run a load worker does.
struct WorkerShare {
  std::uint32_t worker = 0;
  std::uint32_t workers = 1;
  std::uint32_t run = 0;  ///< differs between runs, so that their lease ids differ
};

/// Leases with consecutive ids.
struct LeaseRange {
  std::uint64_t first = 0;
  std::uint64_t count = 0;
};
/// The first lease id of a worker.
constexpr std::uint64_t first_lease(WorkerShare share) {
  return (share.run & 0x3fff'ffffULL) << 32U | std::uint64_t{share.worker} << 26U | 1U;
}

/// Produces the operations of one load worker.
///
/// Threads: one.
class Workload {
 public:
  virtual ~Workload() = default;

  virtual std::span<const OperationKind> operations() const = 0;

  /// Writes the first request of the client's next operation.
  virtual Request begin(Client& client, ProtoWriter& message) = 0;
  /// `message` has a valid etcd response header.
  virtual NextStep on_response(Client& client, std::span<const std::byte> message) = 0;
  /// Writes the next request after NextStep::Kind::kRequest.
  virtual Request continue_operation(Client& client, ProtoWriter& message) {
    return begin(client, message);
  }
  /// True when there are no more operations to begin.
  virtual bool exhausted() const { return false; }
  /// True while events of completed operations are outstanding.
  virtual bool expects_events() const { return false; }
  /// Events that did not arrive before the end of the run.
  struct Missing {
    std::uint8_t operation = 0;
    std::uint64_t count = 0;
    std::string_view why{};
  };
  virtual Missing missing_events() const { return {}; }
  /// The leases to revoke after the run.
  virtual LeaseRange leases() const { return {}; }
  virtual void on_stream_closed(Client& /*client*/) {}

  /// Writes the request that opens a watcher's stream, also after a lost connection.
  virtual Request open_watch(Client& /*watcher*/, ProtoWriter& /*message*/) { return {}; }
  virtual void on_watch_response(Client& /*watcher*/, std::span<const std::byte> /*message*/,
                                 EventRecorder& /*recorder*/, SteadyTime /*now*/) {}
  /// Watches that etcd has confirmed. Operations begin when all watchers are ready.
  virtual std::uint32_t ready_watchers() const { return 0; }
};

/// The registry's entry of a workload.
struct WorkloadType {
  WorkloadEntry entry;
  std::unique_ptr<Workload> (*make)(const RunSpec& spec, WorkerShare share) = nullptr;
  /// How many puts must precede the measurement; nullptr: none.
  std::uint64_t (*puts_to_prepare)(const RunSpec& spec) = nullptr;
  /// Creates the workload that makes these puts.
  std::unique_ptr<Workload> (*make_preparation)(const RunSpec& spec, WorkerShare share) = nullptr;
  /// Watchers in the whole run; nullptr: none.
  std::uint32_t (*watchers)(const RunSpec& spec) = nullptr;
};
/// nullptr: unknown name.
const WorkloadType* find_workload(std::string_view name);
/// A workload that revokes `leases`.
std::unique_ptr<Workload> make_revoke(LeaseRange leases);

}  // namespace etcdmon::bench
