#include "bench/workload/factories.hpp"
#include "bench/workload/watches.hpp"

namespace etcdmon::bench {

namespace {

/// Clients put keys, and each watcher receives every put. The latency is the time from when a put
/// was due to its event at each watcher.
class WatchLatency final : public Workload {
 public:
  WatchLatency(const RunSpec& spec, WorkerShare share)
      : random_(spec.seed * 67 + share.worker),
        choose_(spec.keys, spec.keys.order.value_or(Keys::Order::kSequential), share),
        key_(spec),
        values_(spec.values),
        watches_(spec, share) {}

  std::span<const OperationKind> operations() const override {
    static constexpr OperationKind kKinds[] = {{"event"}, {"put", false}};
    return kKinds;
  }

  Request begin(Client& client, ProtoWriter& message) override {
    message.clear();
    message.text(1, key_(choose_(random_)));
    message.bytes(2, watches_.stamp(values_(random_), client.due));
    return {.path = path::kPut, .operation = kPut};
  }
  NextStep on_response(Client& client, std::span<const std::byte> /*message*/) override {
    if (client.measured) expected_ += watches_.ready() + watches_.cancelled();
    return NextStep::done();
  }

  Request open_watch(Client& watcher, ProtoWriter& message) override {
    return watches_.open(watcher, message);
  }
  void on_watch_response(Client& watcher, std::span<const std::byte> message,
                         EventRecorder& recorder, SteadyTime now) override {
    received_ += watches_.receive(watcher, message, kEvent, recorder, now);
  }
  std::uint32_t ready_watchers() const override { return watches_.ready(); }

  // With several load workers, the watchers also receive the puts of the others: `received_` may
  // exceed `expected_`, and the number of missing events is a lower bound.
  bool expects_events() const override { return received_ < expected_; }
  Missing missing_events() const override {
    return {.operation = kEvent,
            .count = expected_ > received_ ? expected_ - received_ : 0,
            .why = watches_.cancelled() > 0 ? "etcd has cancelled a watch"
                                            : "a watcher did not receive an event"};
  }

 private:
  static constexpr std::uint8_t kEvent = 0;
  static constexpr std::uint8_t kPut = 1;

  Random random_;
  KeyChooser choose_;
  KeyFormatter key_;
  ValueGenerator values_;
  PrefixWatches watches_;
  std::uint64_t expected_ = 0;
  std::uint64_t received_ = 0;
};

}  // namespace

std::unique_ptr<Workload> make_watch_latency(const RunSpec& spec, WorkerShare share) {
  return std::make_unique<WatchLatency>(spec, share);
}

}  // namespace etcdmon::bench
