#include "bench/workload/factories.hpp"
#include "bench/workload/requests.hpp"

namespace etcdmon::bench {

namespace {

class Mixed final : public Workload {
 public:
  Mixed(const RunSpec& spec, WorkerShare share)
      : reads_(spec.workload_options.reads),
        random_(spec.seed * 41 + share.worker),
        gets_(spec, order_of(spec), share),
        puts_(spec, spec.keys, order_of(spec), share) {}

  std::span<const OperationKind> operations() const override {
    static constexpr OperationKind kKinds[] = {{"read"}, {"write"}};
    return kKinds;
  }
  Request begin(Client& /*client*/, ProtoWriter& message) override {
    return random_.chance(reads_) ? gets_.next(message, kRead) : puts_.next(message, kWrite);
  }
  NextStep on_response(Client& client, std::span<const std::byte> message) override {
    return client.operation == kRead ? GetRequests::check(message) : NextStep::done();
  }

 private:
  static constexpr std::uint8_t kRead = 0;
  static constexpr std::uint8_t kWrite = 1;
  static Keys::Order order_of(const RunSpec& spec) {
    return spec.keys.order.value_or(Keys::Order::kUniform);
  }

  double reads_;
  Random random_;
  GetRequests gets_;
  PutRequests puts_;
};

}  // namespace

std::unique_ptr<Workload> make_mixed(const RunSpec& spec, WorkerShare share) {
  return std::make_unique<Mixed>(spec, share);
}

}  // namespace etcdmon::bench
