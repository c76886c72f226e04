#include "bench/workload/factories.hpp"
#include "bench/workload/requests.hpp"

namespace etcdmon::bench {

namespace {

/// Transactions without a condition, each with `txn_ops` reads or `txn_ops` writes.
class TxnMixed final : public Workload {
 public:
  TxnMixed(const RunSpec& spec, WorkerShare share)
      : options_(spec.workload_options),
        random_(spec.seed * 61 + share.worker),
        choose_(spec.keys, spec.keys.order.value_or(Keys::Order::kUniform), share),
        space_(spec.keys.space),
        key_(spec),
        values_(spec.values) {}

  std::span<const OperationKind> operations() const override {
    static constexpr OperationKind kKinds[] = {{"read"}, {"write"}};
    return kKinds;
  }

  Request begin(Client& /*client*/, ProtoWriter& message) override {
    const bool read = random_.chance(options_.reads);
    // Consecutive keys: etcd rejects a transaction that puts one key twice.
    const auto first = choose_(random_);
    message.clear();
    for (std::uint32_t i = 0; i < options_.txn_ops && i < space_; ++i) {
      const auto key = key_((first + i) % space_);
      const auto success = message.begin_message(2);
      const auto request = message.begin_message(read ? 1 : 2);
      message.text(1, key);
      if (!read) message.bytes(2, values_(random_));
      if (read) message.number(7, options_.serializable ? 1 : 0);
      message.end_message(request);
      message.end_message(success);
    }
    return {.path = path::kTxn, .operation = read ? kRead : kWrite};
  }

  NextStep on_response(Client& client, std::span<const std::byte> message) override {
    std::uint32_t responses = 0;
    ProtoReader fields(message);
    while (const auto field = fields.next()) {
      if (field->number != 3) continue;
      ++responses;
      if (client.operation == kRead && !found(field->bytes))
        return NextStep::failed(ErrorCode::kNotFound, kPreparedKeyMissing);
    }
    return responses > 0
               ? NextStep::done()
               : NextStep::failed(ErrorCode::kInternal, "the response to a transaction is empty");
  }

 private:
  static constexpr std::uint8_t kRead = 0;
  static constexpr std::uint8_t kWrite = 1;

  static bool found(std::span<const std::byte> response) {
    ProtoReader fields(response);
    while (const auto field = fields.next()) {
      if (field->number == 1) return GetRequests::check(field->bytes).kind == NextStep::Kind::kDone;
    }
    return false;
  }

  WorkloadOptions options_;
  Random random_;
  KeyChooser choose_;
  std::uint64_t space_;
  KeyFormatter key_;
  ValueGenerator values_;
};

}  // namespace

std::unique_ptr<Workload> make_txn_mixed(const RunSpec& spec, WorkerShare share) {
  return std::make_unique<TxnMixed>(spec, share);
}

}  // namespace etcdmon::bench
