#include "bench/workload/conditional_txn.hpp"
#include "bench/workload/factories.hpp"

namespace etcdmon::bench {

namespace {

/// Compare-and-swap until it succeeds. With `read_first` each operation begins with a read, as
/// software transactions do; otherwise with the last revision that the client knows.
class CompareAndSwap final : public Workload {
 public:
  CompareAndSwap(const RunSpec& spec, WorkerShare share, bool read_first)
      : options_(spec.workload_options),
        read_first_(read_first),
        random_(spec.seed * 59 + share.worker),
        key_(spec),
        values_(spec.values) {}

  std::span<const OperationKind> operations() const override {
    static constexpr OperationKind kSwap[] = {{"txn"}, {"conflict", false}};
    static constexpr OperationKind kLock[] = {{"lock"}, {"conflict", false}};
    return read_first_ ? kLock : kSwap;
  }

  Request begin(Client& client, ProtoWriter& message) override {
    auto& group = client.state[kGroup];
    const auto before = group;
    group = options_.contended == 0 ? client.number : random_.below(options_.contended);
    if (group != before) client.state[kRevision] = 0;
    if (!read_first_) return attempt(client, message);
    client.state[kReading] = 1;
    message.clear();
    message.text(1, key_(group * options_.txn_ops));
    return {.path = path::kRange};
  }

  NextStep on_response(Client& client, std::span<const std::byte> message) override {
    if (client.state[kReading] != 0) {
      client.state[kReading] = 0;
      client.state[kRevision] = first_revision(message);
      return NextStep::request();
    }
    const auto reply = ConditionalTxn::read(message);
    client.state[kRevision] = reply.revision;
    return reply.written ? NextStep::done() : NextStep::retry(kConflict);
  }

  Request continue_operation(Client& client, ProtoWriter& message) override {
    return attempt(client, message);
  }

 private:
  static constexpr std::uint8_t kConflict = 1;
  enum StateIndex : std::size_t { kGroup, kRevision, kReading };

  // All keys of a group are written together, so they have the same mod revision.
  Request attempt(Client& client, ProtoWriter& message) {
    const auto first = client.state[kGroup] * options_.txn_ops;
    ConditionalTxn txn(message);
    for (std::uint32_t i = 0; i < options_.txn_ops; ++i)
      txn.compare(key_(first + i), client.state[kRevision]);
    for (std::uint32_t i = 0; i < options_.txn_ops; ++i) txn.put(key_(first + i), values_(random_));
    txn.else_get(key_(first));
    return {.path = path::kTxn};
  }

  WorkloadOptions options_;
  bool read_first_;
  Random random_;
  KeyFormatter key_;
  ValueGenerator values_;
};

}  // namespace

std::unique_ptr<Workload> make_txn(const RunSpec& spec, WorkerShare share) {
  return std::make_unique<CompareAndSwap>(spec, share, false);
}

std::unique_ptr<Workload> make_lock(const RunSpec& spec, WorkerShare share) {
  return std::make_unique<CompareAndSwap>(spec, share, true);
}

}  // namespace etcdmon::bench
