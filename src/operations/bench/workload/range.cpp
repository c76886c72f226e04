#include "bench/workload/factories.hpp"
#include "bench/workload/requests.hpp"

namespace etcdmon::bench {

namespace {

/// Reads pages of `limit` keys, each from a chosen key on. With count-only: counts the keys from
/// there on.
class Range final : public Workload {
 public:
  Range(const RunSpec& spec, WorkerShare share)
      : options_(spec.workload_options),
        random_(spec.seed * 53 + share.worker),
        choose_(spec.keys, spec.keys.order.value_or(Keys::Order::kUniform), share),
        key_(spec) {}

  std::span<const OperationKind> operations() const override {
    static constexpr OperationKind kKinds[] = {{"range"}};
    return kKinds;
  }

  Request begin(Client& /*client*/, ProtoWriter& message) override {
    message.clear();
    message.text(1, key_(choose_(random_)));
    message.text(2, key_.end());
    message.number(3, options_.count_only ? 0 : options_.limit);
    message.number(7, options_.serializable ? 1 : 0);
    message.number(8, options_.keys_only ? 1 : 0);
    message.number(9, options_.count_only ? 1 : 0);
    return {.path = path::kRange};
  }

  NextStep on_response(Client& /*client*/, std::span<const std::byte> message) override {
    std::uint64_t keys = 0;
    std::uint64_t count = 0;
    ProtoReader fields(message);
    while (const auto field = fields.next()) {
      if (field->number == 2) ++keys;
      if (field->number == 4) count = field->value;
    }
    const bool found = options_.count_only ? count > 0 : keys > 0;
    return found ? NextStep::done() : NextStep::failed(ErrorCode::kNotFound, kPreparedKeyMissing);
  }

 private:
  WorkloadOptions options_;
  Random random_;
  KeyChooser choose_;
  KeyFormatter key_;
};

}  // namespace

std::unique_ptr<Workload> make_range(const RunSpec& spec, WorkerShare share) {
  return std::make_unique<Range>(spec, share);
}

}  // namespace etcdmon::bench
