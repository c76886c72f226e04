#include <algorithm>

#include "bench/workload/conditional_txn.hpp"
#include "bench/workload/factories.hpp"
#include "bench/workload/requests.hpp"
#include "bench/workload/watches.hpp"

namespace etcdmon::bench {

namespace {

/// The requests of Kubernetes API servers: reads of single objects and of pages; updates of objects
/// and of small node leases by transactions that fail after a concurrent change; events that expire
/// with an etcd lease; and watches on all keys.
class Kubernetes final : public Workload {
 public:
  Kubernetes(const RunSpec& spec, WorkerShare share)
      : page_size_(spec.workload_options.limit),
        nodes_(std::max<std::uint64_t>(spec.keys.space / kPodsPerNode, 1)),
        random_(spec.seed * 73 + share.worker),
        choose_(spec.keys, spec.keys.order.value_or(Keys::Order::kUniform), share),
        keys_{KeyFormatter(spec), KeyFormatter(spec, "leases/"), KeyFormatter(spec, "events/")},
        object_values_(spec.values),
        small_values_({.kind = SizeDistribution::Kind::kFixed, .min = 400, .max = 400}),
        watches_(spec, share),
        lease_{.id = first_lease(share),
               .ttl = static_cast<std::uint64_t>(spec.workload_options.lease_ttl.count())},
        next_event_(share.worker),
        workers_(share.workers) {}

  std::span<const OperationKind> operations() const override {
    static constexpr OperationKind kKinds[] = {{"get"},         {"list"},  {"update"},
                                               {"node-lease"},  {"event"}, {"conflict", false},
                                               {"watch", false}};
    return kKinds;
  }
  LeaseRange leases() const override { return {lease_.id, lease_.requested ? 1ULL : 0ULL}; }

  Request begin(Client& client, ProtoWriter& message) override {
    if (!lease_.requested) {
      lease_.requested = true;
      client.state[kStage] = kGrantingLease;
      message.clear();
      message.number(1, lease_.ttl);
      message.number(2, lease_.id);
      return {.path = path::kLeaseGrant, .operation = kEvent};
    }
    const double dice = random_.unit();
    if (dice < 0.25) return get(client, message);
    if (dice < 0.30) return list(client, message);
    if (dice < 0.60) return update(client, kUpdate, choose_(random_), message);
    if (dice < 0.85 || !lease_.granted)
      return update(client, kNodeLease, random_.below(nodes_), message);
    return create_event(client, message);
  }

  NextStep on_response(Client& client, std::span<const std::byte> message) override {
    switch (client.state[kStage]) {
      case kGrantingLease:
        lease_.granted = true;
        return NextStep::request_and_restart_timing();
      case kReading:
        return GetRequests::check(message);
      case kReadingRevision:
        client.state[kRevision] = first_revision(message);
        client.state[kStage] = kWriting;
        return NextStep::request();
      default:
        break;
    }
    const auto reply = ConditionalTxn::read(message);
    if (reply.written) return NextStep::done();
    client.state[kRevision] = reply.revision;
    return NextStep::retry(kConflict);
  }

  Request continue_operation(Client& client, ProtoWriter& message) override {
    if (client.state[kStage] == kWriting) return write(client, message);
    return begin(client, message);
  }

  Request open_watch(Client& watcher, ProtoWriter& message) override {
    return watches_.open(watcher, message);
  }
  void on_watch_response(Client& watcher, std::span<const std::byte> message,
                         EventRecorder& recorder, SteadyTime now) override {
    watches_.receive(watcher, message, kWatch, recorder, now);
  }
  std::uint32_t ready_watchers() const override { return watches_.ready(); }

 private:
  static constexpr std::uint64_t kPodsPerNode = 50;
  enum Operation : std::uint8_t { kGet, kList, kUpdate, kNodeLease, kEvent, kConflict, kWatch };
  enum StateIndex : std::size_t { kStage, kRevision, kKey };
  enum Stage : std::uint64_t { kGrantingLease = 1, kReading, kReadingRevision, kWriting };

  struct KeySets {
    KeyFormatter object;
    KeyFormatter node;
    KeyFormatter event;
  };
  // Events expire with it.
  struct EventLease {
    std::uint64_t id = 0;
    std::uint64_t ttl = 0;
    bool requested = false;
    bool granted = false;
  };

  Request get(Client& client, ProtoWriter& message) {
    client.state[kStage] = kReading;
    message.clear();
    message.text(1, keys_.object(choose_(random_)));
    return {.path = path::kRange, .operation = kGet};
  }

  Request list(Client& client, ProtoWriter& message) {
    client.state[kStage] = kReading;
    message.clear();
    message.text(1, keys_.object(choose_(random_)));
    message.text(2, keys_.object.end());
    message.number(3, page_size_);
    return {.path = path::kRange, .operation = kList};
  }

  // An API server has the object's revision in its watch cache; this client must read it first.
  Request update(Client& client, Operation operation, std::uint64_t key, ProtoWriter& message) {
    client.state[kStage] = kReadingRevision;
    client.state[kKey] = key;
    message.clear();
    message.text(1, operation == kUpdate ? keys_.object(key) : keys_.node(key));
    return {.path = path::kRange, .operation = operation};
  }

  Request write(Client& client, ProtoWriter& message) {
    const bool is_object = client.operation == kUpdate;
    const auto number = client.state[kKey];
    const auto key = is_object ? keys_.object(number) : keys_.node(number);
    const auto value = is_object ? object_values_(random_) : small_values_(random_);
    ConditionalTxn txn(message);
    txn.compare(key, client.state[kRevision]);
    txn.put(key, watches_.stamp(value, client.due));
    txn.else_get(key);
    return {.path = path::kTxn, .operation = client.operation};
  }

  Request create_event(Client& client, ProtoWriter& message) {
    client.state[kStage] = kWriting;
    const auto key = keys_.event(next_event_);
    next_event_ += workers_;
    ConditionalTxn txn(message);
    txn.compare(key, 0);
    txn.put(key, watches_.stamp(small_values_(random_), client.due), lease_.id);
    return {.path = path::kTxn, .operation = kEvent};
  }

  std::uint32_t page_size_;
  std::uint64_t nodes_;
  Random random_;
  KeyChooser choose_;
  KeySets keys_;
  ValueGenerator object_values_;
  ValueGenerator small_values_;
  PrefixWatches watches_;
  EventLease lease_;
  std::uint64_t next_event_;
  std::uint64_t workers_;
};

}  // namespace

std::unique_ptr<Workload> make_kubernetes(const RunSpec& spec, WorkerShare share) {
  return std::make_unique<Kubernetes>(spec, share);
}

}  // namespace etcdmon::bench
