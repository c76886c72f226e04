#include "bench/workload/factories.hpp"
#include "bench/workload/requests.hpp"

namespace etcdmon::bench {

namespace {

/// Also prepares the keys of other workloads, and makes the puts of `scale`.
class Write final : public Workload {
 public:
  Write(const RunSpec& spec, const Keys& keys, Keys::Order order, WorkerShare share)
      : puts_(spec, keys, order, share) {}

  std::span<const OperationKind> operations() const override {
    static constexpr OperationKind kKinds[] = {{"write"}};
    return kKinds;
  }
  Request begin(Client& /*client*/, ProtoWriter& message) override {
    return puts_.next(message, 0);
  }
  NextStep on_response(Client& /*client*/, std::span<const std::byte> /*message*/) override {
    return NextStep::done();
  }

 private:
  PutRequests puts_;
};

Keys with_space(Keys keys, std::uint64_t space) {
  keys.space = space;
  return keys;
}

}  // namespace

std::unique_ptr<Workload> make_write(const RunSpec& spec, WorkerShare share) {
  return std::make_unique<Write>(spec, spec.keys,
                                 spec.keys.order.value_or(Keys::Order::kSequential), share);
}

std::unique_ptr<Workload> make_scale(const RunSpec& spec, WorkerShare share) {
  return std::make_unique<Write>(spec, with_space(spec.keys, spec.ops), Keys::Order::kSequential,
                                 share);
}

std::unique_ptr<Workload> make_key_preparation(const RunSpec& spec, WorkerShare share) {
  return std::make_unique<Write>(spec, spec.keys, Keys::Order::kSequential, share);
}

std::unique_ptr<Workload> make_history_preparation(const RunSpec& spec, WorkerShare share) {
  return std::make_unique<Write>(spec, with_space(spec.keys, 1), Keys::Order::kSequential, share);
}

}  // namespace etcdmon::bench
