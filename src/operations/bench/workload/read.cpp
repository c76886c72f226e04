#include "bench/workload/factories.hpp"
#include "bench/workload/requests.hpp"

namespace etcdmon::bench {

namespace {

class Read final : public Workload {
 public:
  Read(const RunSpec& spec, WorkerShare share)
      : gets_(spec, spec.keys.order.value_or(Keys::Order::kUniform), share) {}

  std::span<const OperationKind> operations() const override {
    static constexpr OperationKind kKinds[] = {{"read"}};
    return kKinds;
  }
  Request begin(Client& /*client*/, ProtoWriter& message) override {
    return gets_.next(message, 0);
  }
  NextStep on_response(Client& /*client*/, std::span<const std::byte> message) override {
    return GetRequests::check(message);
  }

 private:
  GetRequests gets_;
};

}  // namespace

NextStep GetRequests::check(std::span<const std::byte> message) {
  ProtoReader fields(message);
  while (const auto field = fields.next()) {
    if (field->number == 2) return NextStep::done();
  }
  return NextStep::failed(ErrorCode::kNotFound, kPreparedKeyMissing);
}

std::unique_ptr<Workload> make_read(const RunSpec& spec, WorkerShare share) {
  return std::make_unique<Read>(spec, share);
}

}  // namespace etcdmon::bench
